using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>What the editors of one partition share: which records a redaction covers, and what was loaded to edit them.</summary>
/// <param name="plan">The redaction.</param>
/// <param name="context">The partition.</param>
internal sealed class RedactionScope(RedactionPlan plan, RemovalContext context)
{
    private readonly byte[][] _streams = [.. plan.Streams.Select(Encoding.UTF8.GetBytes)];
    private readonly byte[] _tenant = Encoding.UTF8.GetBytes(plan.Tenant ?? "");
    private readonly KeptValues _kept = new(plan, context.Host.Services.Models.Now.Codec);

    public RedactionPlan Plan => plan;

    public RemovalContext Context => context;

    public BookModel Model => context.Host.Services.Models.Now;

    public EncryptedValues Encrypted { get; } = new(context.Host.Services.Models.Now.Codec.Personal.Keys);

    public StreamCommands Commands { get; } = new(plan, context.Host.Partitions);

    /// <summary>Collects the changes in a dry run; otherwise null.</summary>
    public Findings? Findings { get; set; }

    /// <summary>Repeats an attempt until it has had all the keys and answers that it asks for. They stay until the next call.</summary>
    public async ValueTask<T> LoadedAsync<T>(Func<T> attempt, CancellationToken cancellationToken)
    {
        Encrypted.Clear();
        Commands.Clear();
        _kept.Trim();
        while (true)
        {
            var result = attempt();
            if (!await Encrypted.LoadAsync(cancellationToken).ConfigureAwait(false)
                && !await Commands.LoadAsync(cancellationToken).ConfigureAwait(false)
                && !await _kept.LoadAsync(context.Host.Partitions, cancellationToken).ConfigureAwait(false))
                return result;
        }
    }

    /// <summary>Whether a name in UTF-8 is that of one of the plan's streams.</summary>
    public bool Has(ReadOnlySpan<byte> stream)
    {
        foreach (var name in _streams)
        {
            if (stream.SequenceEqual(name))
                return true;
        }
        return false;
    }

    /// <summary>Whether a stream is in the tenant's scope.</summary>
    public bool Covers(StreamId stream) => Model.Codec.Reserved.ScopeOf(stream).Tenant == plan.Tenant;

    /// <summary>The same for an event. Those in a partition's own stream name their tenant in their metadata.</summary>
    public bool Covers(StreamId stream, EventMetadata metadata) =>
        EngineEvents.IsPartitionStream(stream) ? plan.Tenant is null || metadata.Tenant == plan.Tenant : Covers(stream);

    /// <summary>The same for the record of a command. No command spans tenants.</summary>
    public bool Covers(in JournalRecord record)
    {
        if (record.Command.Bytes.IsEmpty)
            return false;
        for (var groups = record.Groups; groups.Left > 0;)
        {
            var stream = groups.Next().Stream;
            if (EngineEvents.IsPartitionStream(stream) ? Covers(RecordDecoder.StreamOf(stream), record.Command.Metadata())
                : Covers(RecordDecoder.StreamOf(stream)))
                return true;
        }
        return record.Groups.Left == 0
            && (plan.HasCommand(record.Command.Id.Value) || record.Command.Header(TenantScope.Header).SequenceEqual(_tenant));
    }

    /// <summary>A stored result or command with the old values replaced, encrypted or not; null if nothing changes.</summary>
    public byte[]? Mask(ReadOnlySpan<byte> json, Reach reach, CopyCheck check) =>
        Encrypted.Replace(json, token => plan.Old.ReplacementOf(token, reach, check));

    /// <summary>The check for one place. Use it inside <see cref="LoadedAsync"/>.</summary>
    /// <param name="place">The place.</param>
    /// <param name="streams">The streams that its record names.</param>
    /// <param name="command">The command that wrote it, if that is known.</param>
    public CopyCheck CheckOf(CopyPlace place, IReadOnlyList<string> streams, Guid? command = null) =>
        new(plan.CertainOnly, place, _kept.In(streams)) { IsOfRedactedCommand = command is { } id && plan.HasCommand(id) };
}
