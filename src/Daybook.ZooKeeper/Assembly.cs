using Daybook.Scheduling;

[assembly: Unsupervised("A protocol client: its errors reach callers, or end a session and its leases.")]
