using Daybook.Scheduling;

[assembly: Unsupervised("This package plays the world around a book: devices, networks and faults. The test that drives it notices.")]
