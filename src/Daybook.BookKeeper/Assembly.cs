using Daybook.Scheduling;

[assembly: Unsupervised("A protocol client on the commit path: its errors reach callers.")]
