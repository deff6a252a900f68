// Daybook.Windows.Tests runs all of these tests under Wine.
[assembly: Portable]
