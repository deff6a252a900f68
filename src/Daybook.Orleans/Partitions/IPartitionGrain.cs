using System.Runtime.InteropServices;
using Orleans.Concurrency;

namespace Daybook.Orleans.Partitions;

/// <summary>A partition of the cluster's book. Its key is the number of the partition.</summary>
[Alias("daybook.partition")]
internal interface IPartitionGrain : IGrainWithIntegerKey
{
    /// <summary>Takes questions of another process. Each is answered when its answer is there, so that none waits for another; some may be
    /// lost. <see cref="Letter.AskingAfter"/> finds out which.</summary>
    [Alias("ask")]
    [OneWay]
    Task AskAsync(IAnswers asker, [Immutable] Letter[] questions);

    /// <summary>Takes messages between partitions. They may be lost.</summary>
    [Alias("receive")]
    [OneWay]
    Task ReceiveAsync([Immutable] byte[][] messages);

    /// <summary>Does nothing. Its reply corrects what the silos on the way believe of the place of the grain.</summary>
    [Alias("locate")]
    [ResponseTimeout("00:00:05")]
    Task LocateAsync();

    /// <summary>Sees to it that a silo has the partition.</summary>
    /// <returns>What a client needs to know of the book.</returns>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <summary>Has another partition move to the silo that has this one.</summary>
    [Alias("bring")]
    [ResponseTimeout("00:00:05")]
    Task BringAsync(int partition);
}

/// <summary>A process that asks partitions.</summary>
[Alias("daybook.answers")]
internal interface IAnswers : IGrainObserver
{
    /// <summary>Takes answers, each with the number of its question. They may be lost.</summary>
    /// <param name="answers">The answers; an empty one for a question that is not known.</param>
    [Alias("answer")]
    [OneWay]
    Task AnswerAsync([Immutable] Letter[] answers);
}

/// <summary>A question or its answer.</summary>
/// <param name="Number">Chosen by the asker.</param>
/// <param name="Bytes">Its bytes.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.letter")]
internal readonly record struct Letter([property: Id(0)] long Number, [property: Id(1)] byte[] Bytes)
{
    private const long None = 0;

    /// <summary>Names questions that have waited for long. Each that was answered gets its answer again,
    /// and each that is not known an empty one.</summary>
    public static Letter AskingAfter(long[] questions) => new(None, MemoryMarshal.AsBytes<long>(questions).ToArray());

    /// <summary>The questions that are asked after, if that is what the letter does.</summary>
    public bool AsksAfter(out ReadOnlySpan<long> questions)
    {
        questions = Number == None ? MemoryMarshal.Cast<byte, long>(Bytes) : [];
        return Number == None;
    }
}

/// <summary>What a client needs to know of a book.</summary>
/// <param name="Book">Its id.</param>
/// <param name="Partitions">The number of its partitions.</param>
/// <param name="Placement">Its placement rule; null if it has no groups.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.book")]
internal readonly record struct BookDescription(
    [property: Id(0)] Guid Book, [property: Id(1)] int Partitions, [property: Id(2)] string? Placement);
