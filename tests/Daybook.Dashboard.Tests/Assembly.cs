// These tests start web servers, in this process or in others.
[assembly: Integration]
