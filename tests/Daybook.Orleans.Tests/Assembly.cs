// These tests start silos, in this process or in others.
[assembly: Integration]
