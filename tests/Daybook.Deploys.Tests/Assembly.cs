// These tests compile releases of applications, and deploy them to replicas and silos.
[assembly: Integration]
