// These tests start brokers, in this process or in others.
[assembly: Integration]
