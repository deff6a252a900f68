using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>What a <see cref="CommandSearch"/> selects; the numbers cross the network.</summary>
internal enum SearchKind : byte
{
    /// <summary>The rejections and conflicts that name a stream, within the command retention.</summary>
    Rejections = 1,

    /// <summary>All records with a correlation id.</summary>
    Correlation = 2,

    /// <summary>The records of one command, around its offset or time. It takes one page.</summary>
    Command = 3,
}

/// <summary>Asks a journal for one page of commands. Pages go from its end towards its start.</summary>
/// <param name="Kind">What is selected.</param>
/// <param name="Text">The stored name of the stream, the correlation id, or the command id.</param>
internal sealed record CommandSearch(SearchKind Kind, string Text)
{
    public const int LeastSpan = 4096, MostSpan = 1 << 20, MostCommands = 1000;

    /// <summary>The page ends before this offset; null for the end of the journal. For one command, the offset to look around.</summary>
    public JournalOffset? Offset { get; init; }

    /// <summary>How many records the page covers at most.</summary>
    public int Span { get; init; } = LeastSpan;

    /// <summary>How many commands it has at most.</summary>
    public int Most { get; init; } = MostCommands;

    /// <summary>Later rejections are left out. For one command without an offset, the time to look around.</summary>
    public DateTimeOffset Time { get; init; } = DateTimeOffset.MaxValue;

    /// <summary>For one command, the transaction whose records are wanted; null for any.</summary>
    public TransactionId? Transaction { get; init; }

    /// <summary>Whether to look for rejections that name no streams, for <see cref="CommandPage.HasUnattributed"/>.</summary>
    public bool WantsUnattributed { get; init; }

    /// <summary>Whether the owner decrypts the details of rejections.</summary>
    public bool OpensDetails { get; init; }
}

/// <summary>The response to a <see cref="CommandSearch"/>.</summary>
/// <param name="Commands">The matching records, newest first.</param>
/// <param name="Next">The offset of the next page; null after the last.</param>
internal sealed record CommandPage(IReadOnlyList<LoggedCommand> Commands, JournalOffset? Next)
{
    /// <summary>How many records were read, as opposed to skipped.</summary>
    public long Read { get; init; }

    /// <summary>Whether it met a rejection in the stream's scope that names no streams.</summary>
    public bool HasUnattributed { get; init; }

    /// <summary>Whether matching records may have been deleted, or be outside what a search for one command reads.</summary>
    public bool MayLackRecords { get; init; }
}

/// <summary>Tests records against a <see cref="CommandSearch"/>, without decoding those that do not match.</summary>
internal sealed class CommandMatcher(CommandSearch search)
{
    private readonly byte[] _text = Encoding.UTF8.GetBytes(search.Text);
    private readonly CommandId _id = search.Kind == SearchKind.Command ? new(Guid.Parse(search.Text)) : default;
    private readonly byte[] _scope =
        search.Kind == SearchKind.Rejections ? Encoding.UTF8.GetBytes(TenantScope.Of(new StreamId(search.Text)).Tenant ?? "") : [];

    /// <inheritdoc cref="CommandPage.HasUnattributed"/>
    public bool HasUnattributed { get; private set; }

    /// <summary>The ranges that may have a match; null for all.</summary>
    public RangeFilter? Filter { get; } = search.Kind switch
    {
        SearchKind.Rejections => RangeFilter.OfRejections(search.WantsUnattributed ? [search.Text, ""] : [search.Text]),
        SearchKind.Correlation => RangeFilter.OfTraits(RangeTraits.Correlated),
        _ => search.Transaction is null ? null : RangeFilter.OfTraits(RangeTraits.Branches),
    };

    public bool Matches(in JournalRecord record) => !record.Command.Bytes.IsEmpty && search.Kind switch
    {
        SearchKind.Rejections => record.IsFailure && record.Command.Ticks <= search.Time.UtcTicks && NamesStream(record),
        SearchKind.Correlation => record.Command.Correlation.SequenceEqual(_text),
        _ => record.Command.Id == _id && (search.Transaction is null || record.Transaction == search.Transaction),
    };

    private bool NamesStream(in JournalRecord record)
    {
        var names = RejectionHeaders.StreamsIn(record);
        HasUnattributed |= names.IsEmpty && record.Command.Header(TenantScope.Header).SequenceEqual(_scope);
        foreach (var name in names.Split(RejectionHeaders.Separator))
        {
            if (names[name].SequenceEqual(_text))
                return true;
        }
        return false;
    }
}
