using Daybook.Core.Model;

namespace Daybook.Projections;

/// <summary>Makes a projection's batch of a run of the feed.</summary>
internal static class BatchDecoder
{
    /// <summary>Decodes every event up to the first that cannot be decoded; that one is the poison.
    /// What is to be skipped is set apart. An event that is to stay undecoded has itself as its body.</summary>
    internal static DecodedBatch Decode(FeedBatch batch, JournalOffset head, string projection, IEventDecoder decoder,
        Func<RecordedEvent, bool> skips, Func<RecordedEvent, bool> staysUndecoded)
    {
        var decoded = new DecodedBatch(batch.Next, head, new List<ProjectedEvent>(batch.Events.Count));
        var allowedPrefixes = decoder.AllowedPrefixes;
        foreach (var recorded in batch.Events)
        {
            if (skips(recorded))
            {
                decoded.Skipped.Add(recorded);
                continue;
            }
            if (decoder.Ignores(recorded))
                continue;
            try
            {
                var body = decoder.Decode(recorded) ?? (staysUndecoded(recorded) ? recorded : throw Unknown(recorded));
                if (body is TenantDeleted notice && !decoder.Applies(notice))
                    continue;
                var named = TenantEvents.WithTenant(recorded, body, new ReservedKeys(allowedPrefixes));
                decoded.Events.Add(new ProjectedEvent(body, named)
                {
                    AllowedPrefixes = allowedPrefixes,
                    HasOtherSubject = decoder.HasOtherSubject(recorded),
                });
            }
            catch (Exception error) when (error is not LoadNeededException) // a key was evicted, so the batch is read again
            {
                return decoded with { Poison = new PoisonEventException(projection, recorded, error) };
            }
        }
        return decoded;
    }

    /// <summary>The same for the merged events of an ordered build, of which many are decoded on several threads.</summary>
    internal static DecodedBatch DecodeMerged(
        List<RecordedEvent> events, string projection, ProjectionRunnerContext context, Func<RecordedEvent, bool> skips)
    {
        var count = context.PartRunner?.CountFor(events.Count) ?? 1;
        if (count == 1)
            return DecodeAll(events);
        var parts = new DecodedBatch[count];
        context.PartRunner!.Run(count, part => parts[part] = DecodeAll(events[StartOf(part)..StartOf(part + 1)]));
        var whole = new DecodedBatch(default, default, new List<ProjectedEvent>(events.Count));
        foreach (var part in parts)
        {
            whole.Events.AddRange(part.Events);
            whole.Skipped.AddRange(part.Skipped);
            if (part.Poison is not null)
                return whole with { Poison = part.Poison };
        }
        return whole;

        int StartOf(int part) => (int)((long)events.Count * part / count);

        DecodedBatch DecodeAll(List<RecordedEvent> some) =>
            Decode(new(default, default, some), default, projection, context.Decoder, skips, static _ => false);
    }

    /// <summary>The part of decoded events that lies before an offset; records are never split.</summary>
    internal static IReadOnlyList<ProjectedEvent> Before(List<ProjectedEvent> events, JournalOffset limit)
    {
        var count = CountBefore(events, limit);
        return count == events.Count ? events : events.GetRange(0, count);
    }

    /// <summary>How many of a partition's events lie before an offset.</summary>
    internal static int CountBefore(List<ProjectedEvent> events, JournalOffset offset)
    {
        var (low, high) = (0, events.Count);
        while (low < high)
        {
            var middle = (low + high) >>> 1;
            (low, high) = events[middle].Recorded.Position.Offset < offset ? (middle + 1, high) : (low, middle);
        }
        return low;
    }

    private static DaybookException Unknown(RecordedEvent recorded) => new(ErrorCode.UnknownType,
        $"no event type '{recorded.Type}' is registered, so it is not known whether the projection needs it. {EventCodec.Cure}");
}
