using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>A value that equals or contains an old value, in a field that is not redacted.</summary>
/// <param name="Text">The value.</param>
/// <param name="IsOfRedactedCommand">Whether the command of a redacted event recorded it.</param>
/// <param name="IsEncrypted">Whether it is encrypted personal data.</param>
internal sealed record KeptValue(string Text, bool IsOfRedactedCommand, bool IsEncrypted);

/// <summary>Finds the other values that a match may have been copied from. A stream that has not been read yet yields none and is noted, so
/// repeat the work while <see cref="LoadAsync"/> returns true. Not thread-safe.</summary>
internal sealed class KeptValues(RedactionPlan plan, EventCodec codec)
{
    private const int MostStreams = 1000;

    private readonly Dictionary<string, Dictionary<KeptValue, long>> _firstVersions = new(StringComparer.Ordinal);
    private readonly HashSet<string> _wanted = new(StringComparer.Ordinal);

    /// <summary>Limits the memory. Call it between pieces of work.</summary>
    public void Trim()
    {
        if (_firstVersions.Count > MostStreams)
            _firstVersions.Clear();
    }

    /// <summary>Those of some streams. If none of them is redacted, any redacted stream may have been read too.</summary>
    public IEnumerable<KeptValue> In(IReadOnlyList<string> streams)
    {
        foreach (var stream in streams.Any(plan.Streams.Contains) ? streams : plan.Streams.Union(streams))
        {
            if (!_firstVersions.TryGetValue(stream, out var values))
                _wanted.Add(stream);
            foreach (var (value, _) in values ?? [])
                yield return value;
        }
    }

    /// <summary>The check for the state of a stream at a version. Only the first call reads the events, which come newest first.
    /// </summary>
    public async ValueTask<CopyCheck> CheckOfStateAsync(
        string stream, long version, IAsyncEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        if (!_firstVersions.TryGetValue(stream, out var values))
            _firstVersions[stream] = values = await ReadAsync(events, cancellationToken).ConfigureAwait(false);
        return new(plan.CertainOnly, CopyPlace.Data, values.Where(each => each.Value <= version).Select(each => each.Key));
    }

    /// <returns>False if nothing was needed.</returns>
    public async ValueTask<bool> LoadAsync(IPartitionClient partitions, CancellationToken cancellationToken)
    {
        if (_wanted.Count == 0)
            return false;
        foreach (var stream in _wanted)
        {
            var events = partitions.KeptEventsAsync(new StreamId(stream), cancellationToken);
            _firstVersions[stream] = await ReadAsync(events, cancellationToken).ConfigureAwait(false);
        }
        _wanted.Clear();
        return true;
    }

    private async ValueTask<Dictionary<KeptValue, long>> ReadAsync(
        IAsyncEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        var (values, encrypted) = (new Dictionary<KeptValue, long>(), new EncryptedValues(codec.Personal.Keys));
        await foreach (var recorded in events.ConfigureAwait(false))
        {
            if (EngineEvents.Has(recorded.Type))
                continue;
            encrypted.Clear();
            do
                Collect(plan.Redact(recorded), encrypted, values);
            while (await encrypted.LoadAsync(cancellationToken).ConfigureAwait(false));
        }
        return values;
    }

    private void Collect(RecordedEvent recorded, EncryptedValues encrypted, Dictionary<KeptValue, long> values) =>
        encrypted.Replace(recorded.Data.Span, token =>
        {
            if (plan.Old.ReplacementOf(token, Reach.All, CopyCheck.None) is null)
                return null;
            var isEncrypted = !JsonValues.Read(recorded.Data.Span)!.Exists(plain => plain.Text == token.Text);
            values[new(token.Text, plan.HasCommand(recorded.Metadata.CommandId.Value), isEncrypted)] = recorded.Version.Value;
            return null;
        }, recorded.Type);
}
