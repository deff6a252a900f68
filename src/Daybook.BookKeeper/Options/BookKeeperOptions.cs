using System.Net.Security;
using Daybook.Scheduling;
using Daybook.ZooKeeper;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.BookKeeper;

/// <summary>Options for the BookKeeper client.</summary>
/// <param name="ZooKeeper">The connection options for the cluster's ZooKeeper.</param>
public sealed record BookKeeperOptions(ZooKeeperOptions ZooKeeper)
{
    /// <summary>The ZooKeeper path under which ledger metadata is stored. Default <c>/ledgers</c>.</summary>
    public string LedgersRoot { get; init; } = "/ledgers";

    /// <summary>The wire protocol for appends and reads. Default <see cref="BookieProtocol.V3"/>.</summary>
    public BookieProtocol Protocol { get; init; } = BookieProtocol.V3;

    /// <summary>The TLS options for bookies that support START_TLS. Requires protocol v3. Default null: plain TCP.</summary>
    public SslClientAuthenticationOptions? Tls { get; init; }

    /// <summary>The maximum size of a network message, in bytes. Match the bookies' <c>nettyMaxFrameSizeBytes</c>. Default 5 MiB.</summary>
    public int MaxFrameBytes { get; init; } = 5 * 1024 * 1024;

    /// <summary>How long to try to connect to a bookie. Default 10 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for a bookie's response before an append counts as failed on that bookie. Default 5 s.</summary>
    public TimeSpan AddTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long to wait for a bookie's response before a read counts as failed on that bookie. Default 5 s.</summary>
    public TimeSpan ReadTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>How long to wait for a bookie's response before also sending the read to the next bookie. Default 2 s.</summary>
    public TimeSpan SpeculativeReadAfter { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>How long a bookie holds a reader's request open while waiting for new entries. Default 1 s.</summary>
    public TimeSpan LongPollTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long an idle writer waits before telling the bookies that its latest entries are confirmed, which lets readers see them. Zero
    /// disables this. Default 100 ms.
    /// </summary>
    /// <remarks>LAC is BookKeeper's "last add confirmed": the last acknowledged entry.</remarks>
    public TimeSpan ExplicitLacAfter { get; init; } = TimeSpan.FromMilliseconds(100);

    /// <summary>
    /// The maximum bytes queued or in flight for one bookie. Above it, further appends treat the bookie as failed. Default 256 MiB.
    /// </summary>
    public long MaxPendingBytesPerBookie { get; init; } = 256L * 1024 * 1024;

    /// <summary>The maximum number of entries that a writer has in flight. Further entries are queued. Default 5,000.</summary>
    public int MaxPendingAdds { get; init; } = 5000;

    /// <summary>
    /// The most unacknowledged bytes that a ledger writer sends; further entries wait. A larger entry is sent alone. Default 64 MiB.
    /// </summary>
    public long MaxPendingAddBytes { get; init; } = 64L * 1024 * 1024;

    /// <summary>How long to prefer other bookies after a write to one fails. Repeated failures extend the time. Default 30 s.</summary>
    public TimeSpan AvoidFor { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>How long to try to reach ZooKeeper before an operation on metadata fails. Default 30 s.</summary>
    public TimeSpan MetadataTimeout { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The policy that chooses each ledger's bookies. Default null: random placement.</summary>
    public IEnsemblePlacement? Placement { get; init; }

    /// <summary>The time provider, which tests can replace. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Runs the client's background work and supplies its random numbers. Tests can replace it. Default: the thread pool, or the book's
    /// scheduler.
    /// </summary>
    /// <remarks>The random numbers are used for placement, creation tokens and retry jitter.</remarks>
    public Scheduler Scheduler { get; init; } = Scheduler.ThreadPool;

    /// <summary>The logger factory. Default: the book's, if any; otherwise no logging.</summary>
    public ILoggerFactory Logging { get; init; } = NullLoggerFactory.Instance;

    /// <exception cref="BookKeeperException"><see cref="BookKeeperError.IncorrectParameter"/>,
    /// naming the option and its bounds.</exception>
    internal void Validate()
    {
        var (moment, hour) = (TimeSpan.FromMilliseconds(10), TimeSpan.FromHours(1));
        Given(nameof(ZooKeeper), ZooKeeper);
        Given(nameof(LedgersRoot), LedgersRoot);
        Given(nameof(Time), Time);
        Given(nameof(Scheduler), Scheduler);
        Given(nameof(Logging), Logging);
        if (!LedgersRoot.StartsWith('/') || LedgersRoot.Length < 2 || LedgersRoot.EndsWith('/')
            || LedgersRoot.Contains("//", StringComparison.Ordinal))
            throw Bad(nameof(LedgersRoot), LedgersRoot, "an absolute path without a trailing slash");
        Within(nameof(MaxFrameBytes), MaxFrameBytes, 1024, 1 << 30);
        Within(nameof(ConnectTimeout), ConnectTimeout, moment, hour);
        Within(nameof(AddTimeout), AddTimeout, moment, hour);
        Within(nameof(ReadTimeout), ReadTimeout, moment, hour);
        Within(nameof(SpeculativeReadAfter), SpeculativeReadAfter, TimeSpan.FromMilliseconds(1), hour);
        Within(nameof(LongPollTimeout), LongPollTimeout, moment, hour);
        Within(nameof(ExplicitLacAfter), ExplicitLacAfter, TimeSpan.Zero, hour);
        Within(nameof(MaxPendingBytesPerBookie), MaxPendingBytesPerBookie, 2L * MaxFrameBytes, 1L << 40);
        Within(nameof(MaxPendingAdds), MaxPendingAdds, 1, 1_000_000);
        Within(nameof(MaxPendingAddBytes), MaxPendingAddBytes, 1, 1L << 40);
        Within(nameof(AvoidFor), AvoidFor, TimeSpan.Zero, TimeSpan.FromDays(1));
        if (!Enum.IsDefined(Protocol))
            throw Bad(nameof(Protocol), Protocol, $"{BookieProtocol.V2} or {BookieProtocol.V3}");
        if (Tls is not null && Protocol != BookieProtocol.V3)
            throw Bad(nameof(Protocol), Protocol, $"{BookieProtocol.V3} when {nameof(Tls)} is set, as only v3 encrypts");
    }

    private static void Given(string option, object? value)
    {
        if (value is null)
            throw Bad(option, "null", "given");
    }

    private static void Within<T>(string option, T value, T least, T most)
        where T : IComparable<T>
    {
        if (value.CompareTo(least) < 0 || value.CompareTo(most) > 0)
            throw Bad(option, value, $"from {least} to {most}");
    }

    private static BookKeeperException Bad(string option, object value, string must) => new(
        BookKeeperError.IncorrectParameter,
        FormattableString.Invariant($"the option {nameof(BookKeeperOptions)}.{option} is {value}; it must be {must}"));
}

/// <summary>The versions of BookKeeper's wire protocol.</summary>
public enum BookieProtocol
{
    /// <summary>Version 2, a compact binary protocol that costs less per message and supports batch reads.</summary>
    /// <remarks>Requests that it lacks, such as explicit LACs and long polls, use a second connection with v3.</remarks>
    V2 = 2,

    /// <summary>The Protobuf protocol. All requests to a bookie share one connection.</summary>
    V3 = 3,
}
