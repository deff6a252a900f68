// The tests compile their plugins.
[assembly: Integration]
