using Daybook.Scheduling;

[assembly: Unsupervised("A server without a book: its clients get errors or time out.")]
