using System.Collections.Immutable;
using Daybook.BookKeeper.Metadata;
using Daybook.BookKeeper.Quorums;
using Daybook.BookKeeper.Wire;
using Daybook.BookKeeper.Writing;

namespace Daybook.BookKeeper.Tests.Writing;

/// <summary>A writer's machine on b0, b1 and b2, without a driver. Each input returns its effects as text; none is carried out.</summary>
internal sealed class SteppedWriter : IWriterEffects
{
    private readonly List<string> _effects = [];
    private readonly Dictionary<(string Bookie, long Entry), int> _tags = [];

    public SteppedWriter(int write = 3, int ack = 2, int windowBytes = 1000, RackQuorum? racks = null)
    {
        Created = new LedgerMetadata
        {
            Ledger = new LedgerId(7),
            Sizes = new QuorumSizes(3, write, ack),
            Segments = [new EnsembleSegment(new EntryId(0), Named("b0 b1 b2"))],
        };
        Proposed = new VersionedMetadata(Created, 0);
        Machine = new WriterMachine(
            Proposed, new LedgerCredentials(DigestType.Crc32C, default), new WriterWindow(100, windowBytes), this, racks);
    }

    public WriterMachine Machine { get; }

    public LedgerMetadata Created { get; }

    /// <summary>What the last compare-and-set stores if it succeeds.</summary>
    public VersionedMetadata Proposed { get; private set; }

    public string Step(Action<WriterMachine> input)
    {
        _effects.Clear();
        input(Machine);
        return string.Join(", ", _effects);
    }

    /// <summary>Appends entries of ten bytes.</summary>
    public string Append(int entries = 1) => Step(machine =>
    {
        for (var i = 0; i < entries; i++)
            machine.Append(new byte[10]);
    });

    /// <summary>Bookies answer the last add of an entry that they were sent.</summary>
    public string Answer(string bookies, long entry, BookieStatus status = BookieStatus.Ok) => Step(machine =>
    {
        foreach (var bookie in Named(bookies))
            machine.Answered(bookie, _tags[(bookie.Value, entry)], new EntryId(entry), status);
    });

    public string Break(string bookies, long entry) => Answer(bookies, entry, BookieStatus.IoError);

    public string Offer(params (int Position, string Bookie)[] spares) =>
        Step(machine => machine.Chosen([.. spares.Select(spare => new Replacement(spare.Position, new BookieId(spare.Bookie)))]));

    public string Close() => Step(machine => machine.Close());

    public string LookAgain() => Step(machine => machine.LookAgain());

    public string Written() => Step(machine => machine.Written(Proposed));

    public string Lost(LedgerMetadata to) => Step(machine => machine.Lost(new VersionedMetadata(to, 1)));

    public string Observe(LedgerMetadata now, int version = 1) => Step(machine => machine.Observed(new VersionedMetadata(now, version)));

    public string SeeUnchanged() => Step(machine => machine.Seen(machine.Metadata, null));

    /// <summary>The metadata with other bookies from an entry on.</summary>
    public LedgerMetadata On(string bookies, long from = 0) => Created.ChangeEnsemble(new EntryId(from), Named(bookies));

    void IWriterEffects.Send(BookieId bookie, int tag, in AddRequest request)
    {
        _tags[(bookie.Value, request.Entry.Value)] = tag;
        _effects.Add($"{bookie}:{request.Entry}");
    }

    void IWriterEffects.Complete(EntryId entry) => _effects.Add($"complete {entry}");

    void IWriterEffects.Fail(BookKeeperException failure, EntryId firstUnsent) => _effects.Add($"fail {failure.Error}");

    void IWriterEffects.Avoid(BookieId bookie) => _effects.Add($"avoid {bookie}");

    void IWriterEffects.Choose(ImmutableArray<BookieId> ensemble, ImmutableArray<int> failed) =>
        _effects.Add($"choose for {string.Join(' ', failed.Select(position => ensemble[position]))}");

    void IWriterEffects.Write(LedgerMetadata metadata, int expectedVersion)
    {
        Proposed = new VersionedMetadata(metadata, expectedVersion + 1);
        _effects.Add(metadata.State == LedgerState.Closed
            ? $"write end {metadata.LastEntry}"
            : $"write {string.Join(' ', metadata.Current.Bookies)}");
    }

    void IWriterEffects.Read() => _effects.Add("read");

    void IWriterEffects.TellLac(EntryId lac, ImmutableArray<BookieId> bookies) => _effects.Add($"tell {lac}");

    void IWriterEffects.Closed(BookKeeperException? failure) => _effects.Add(failure is null ? "closed" : $"not closed {failure.Error}");

    private static ImmutableArray<BookieId> Named(string bookies) => [.. bookies.Split(' ').Select(name => new BookieId(name))];
}
