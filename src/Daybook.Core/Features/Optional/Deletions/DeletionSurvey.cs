using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>What the dry run of a deletion counts. The numbers cross the network.</summary>
internal enum TraceKind : byte
{
    Version = 1,
    Tombstone = 2,
    Snapshot = 3,
    Timer = 4,
    Rejection = 5,

    /// <summary>An event in another stream that has the aggregate as a tag.</summary>
    Copy = 6,

    /// <summary>An event of a unique value that it has held.</summary>
    Claim = 7,

    /// <summary>A record of a command that has changed other streams too.</summary>
    SharedCommand = 8,

    /// <summary>Its journal has lost records, which may have shown copies and claims.</summary>
    Truncation = 9,
}

/// <summary>One kind of trace of an aggregate.</summary>
/// <param name="Kind">The kind.</param>
/// <param name="Stream">The aggregate.</param>
/// <param name="Holder">The other stream that has the trace; empty for none.</param>
internal readonly record struct TraceKey(TraceKind Kind, string Stream, string Holder = "");

/// <summary>The dry run of a deletion in one partition. It writes nothing.</summary>
internal sealed class DeletionSurvey(string[] streams, RemovalContext context)
{
    /// <summary>Further streams with copies are counted without their names.</summary>
    private const int MostHolders = 1000;

    private readonly DeletedContent _content = new(streams, context.Host.Services.Models, local: [], context.Host.Running.Level.Value);
    private int _holders;

    public Dictionary<TraceKey, long> Found { get; } = [];

    /// <summary>Finds the versions of the aggregates that the partition has.</summary>
    public async ValueTask LookUpAsync(CancellationToken cancellationToken)
    {
        foreach (var stream in streams.Where(each => context.Host.Partitions.Map.Of(new StreamId(each)) == context.Partition))
        {
            var look = new ReadRequest(new StreamId(stream), null);
            context.Owner.Post(look);
            Found[new(TraceKind.Version, stream)] = (await look.AnswerAsync(cancellationToken).ConfigureAwait(false)).Version;
            if (context.Host.Services.Tombstones.Has(stream))
                Count(new(TraceKind.Tombstone, stream));
            if (context.Owner.Journal.Manifest.Start.Value > 0)
                Count(new(TraceKind.Truncation, stream));
        }
    }

    /// <summary>Reads the whole journal.</summary>
    public async ValueTask SearchAsync(CancellationToken cancellationToken)
    {
        var owner = context.Owner;
        await foreach (var entry in owner.Journal.ReadAsync(owner.Journal.Manifest.Start, owner.Feed.Head, cancellationToken)
            .ConfigureAwait(false))
            Search(entry);
        if (!streams.Any(each => context.Host.Partitions.Map.Of(new StreamId(each)) == context.Partition))
            return;
        var codec = context.Host.Services.Models.Now.Codec;
        foreach (var stream in (await DeletedTimers.FindAsync(owner, codec, _content.Has, cancellationToken).ConfigureAwait(false)).Pending)
            Count(new(TraceKind.Timer, stream));
    }

    private void Search(JournalEntry entry)
    {
        for (var cursor = entry.Records; cursor.MoveNext();)
        {
            var record = cursor.Read();
            if (record.IsSnapshot && !record.Snapshot.State.IsEmpty && _content.Editor.Has(record.Snapshot.Stream))
                Count(new(TraceKind.Snapshot, Encoding.UTF8.GetString(record.Snapshot.Stream)));
            foreach (var stream in record.IsFailure ? _content.Editor.NamedBy(record) : [])
                Count(new(TraceKind.Rejection, stream));
            for (var groups = record.Groups; groups.Left > 0;)
            {
                var group = groups.Next();
                var isShared = record.Groups.Left > 1 || record.Step != TransactionStep.None;
                if (!_content.Editor.IsDeleted(group.Stream))
                    SearchTags(group);
                else if (isShared && _content.Editor.Has(group.Stream))
                    Count(new(TraceKind.SharedCommand, Encoding.UTF8.GetString(group.Stream)));
            }
        }
    }

    private void SearchTags(in EventGroup group)
    {
        var events = new RecordDecoder(group.Events);
        for (var i = 0; i < group.Count && !group.HasExpired; i++)
        {
            var stored = StoredEvent.Read(ref events);
            for (var position = 0; stored.Attributes.TryReadTag(ref position, out var tag);)
            {
                if (!_content.Editor.Has(tag))
                    continue;
                var trace = AggregateEditor.IsClaim(stored) ? TraceKind.Claim : TraceKind.Copy;
                var key = new TraceKey(trace, Encoding.UTF8.GetString(tag), Encoding.UTF8.GetString(group.Stream));
                Count(Found.ContainsKey(key) || ++_holders <= MostHolders ? key : key with { Holder = "" });
            }
        }
    }

    private void Count(TraceKey key) => Found[key] = Found.GetValueOrDefault(key) + 1;
}
