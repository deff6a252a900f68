using System.Reflection;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Records;

/// <summary>Two partitions driven by hand, one turn for each piece of work, so that the entries they write are the same every
/// time.</summary>
internal sealed class TwoPartitions
{
    public static readonly Epoch Epoch = new(7);
    private static readonly DateTime s_start = new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
    private readonly Queue<(int Partition, PartitionInput Work)> _mail = [];
    private readonly List<byte[]>[] _entries = [[], []];
    private readonly PartitionContext[] _contexts;
    private readonly PartitionMachine[] _machines;
    private readonly BookModel _model;
    private int _turns;

    public TwoPartitions()
    {
        var builder = ModelFactory.NewBuilder();
        foreach (var handler in typeof(WalletHandlers).GetMethods(BindingFlags.Public | BindingFlags.Static | BindingFlags.DeclaredOnly))
            builder.AddHandler(handler);
        _model = builder.Build();
        _contexts = [Context(0), Context(1)];
        _machines = Array.ConvertAll(_contexts, context => new PartitionMachine(context));
    }

    /// <summary>Gives snapshots the fingerprints of a program without IL, which do not depend on the compiler.</summary>
    public TwoPartitions WithoutFolds()
    {
        foreach (var aggregate in _model.Aggregates)
            aggregate.Fold = FoldIdentity.Unknown;
        return this;
    }

    public IReadOnlyList<byte[]> Entries(int partition) => _entries[partition];

    public Outcome Send<T>(T command, int id, CommandOptions? options = null)
        where T : notnull => Run(Post(command, id, options));

    public Outcome Append(string stream, ExpectedVersion expected, int id, params EventData[] events)
    {
        var name = new StreamId(stream);
        var work = new RawAppend(
            name, expected, EventCodec.Encode(events), events.Length, CommandFingerprint.Of(name, events), Id(id), CommandOptions.None);
        _mail.Enqueue((PartitionOf(work), work));
        return Run(work);
    }

    public WriteRequest Post<T>(T command, int id, CommandOptions? options = null)
        where T : notnull
    {
        var work = new CommandRequest<T>(_model.Command<T>(), command, Id(id), options ?? CommandOptions.None);
        _mail.Enqueue((PartitionOf(work), work));
        return work;
    }

    /// <summary>Goes on until everything is done.</summary>
    public Outcome Run(WriteRequest work)
    {
        while (_mail.Count > 0)
            Turn();
        return work.Task.GetAwaiter().GetResult();
    }

    /// <summary>Goes on until a transaction is decided and not yet resolved, and all that was written is durable.</summary>
    public void RunUntilDecided()
    {
        while (_contexts[0].State.Prepared.Count == 0 || _contexts[1].State.Decided.Count == 0
            || _contexts.Any(c => c.Batches.InFlight > 0))
            Turn();
    }

    public (IReadOnlyList<byte[]> Entries, JournalOffset Offset) RecoveryPoint(int partition, LedgerId ledger)
    {
        var context = _contexts[partition];
        var entries = new List<byte[]>();
        using var capture = new RecoveryPointCapture(context.State, context.Batches.Open.Entry.Next, ledger);
        while (capture.Next(streams: 10, Epoch) is { } entry)
        {
            using (entry)
                entries.Add(entry.Bytes.ToArray());
        }
        return (entries, capture.Offset);
    }

    public static CommandId Id(int number) => new(new Guid(number, 0, 0, [0, 0, 0, 0, 0, 0, 0, 1]));

    private static int PartitionOf(WriteRequest work) => new PartitionMap(2).Of(work.First.Stream).Value;

    private PartitionContext Context(int partition)
    {
        var ownership = new Ownership(new PartitionId(partition), new PartitionMap(2), Epoch, new LedgerId(partition + 1), default,
            _ => false);
        var limits = new PartitionLimits { SnapshotEvery = 3, ResendAfter = TimeSpan.FromDays(1) };
        return new PartitionContext(ownership, new PartitionState(1000), _model, limits, new HandlerWatch());
    }

    private void Turn()
    {
        var (partition, input) = _mail.Dequeue();
        var (machine, output) = (_machines[partition], new PartitionOutput());
        machine.BeginTurn(s_start.AddSeconds(_turns++).Ticks, default, output);
        machine.Step(input, output);
        machine.EndTurn(output);
        foreach (var message in output.Messages)
            _mail.Enqueue((message.To.Value, message));
        foreach (var batch in output.Entries)
        {
            _entries[partition].Add(batch.Entry.Bytes.ToArray());
            _mail.Enqueue((partition, new EntryDurable()));
        }
        foreach (var reply in output.Replies)
            reply.Deliver();
        Assert.Empty(output.Loads); // all states are cached
        Assert.Empty(output.Lookups); // no command comes twice
    }
}
