using Daybook.Orleans.Partitions;
using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Services;

namespace Daybook.Orleans.Forwarding;

/// <summary>A replica of a book with one owner. It is addressed by its silo, so a failover does not wait for a grain directory.</summary>
[Alias("daybook.owner")]
internal interface IOwnerService : IGrainService
{
    /// <summary>Whether this replica has the book's lease.</summary>
    [Alias("owns")]
    [ResponseTimeout("00:00:01")]
    Task<bool> OwnsAsync();

    /// <summary>Takes the requests of a replica, for any partitions. They may be lost.</summary>
    [Alias("ask")]
    [OneWay]
    Task AskAsync(SiloAddress sender, [Immutable] Letter[] requests);

    /// <inheritdoc cref="IAnswers.AnswerAsync"/>
    [Alias("answer")]
    [OneWay]
    Task AnswerAsync([Immutable] Letter[] answers);
}

/// <inheritdoc cref="IOwnerService"/>
internal sealed class OwnerService(
    GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, IBookHost host, ForwardedRequests forwarded,
    OwnerNetwork network)
    : GrainService(id, silo, logging), IOwnerService
{
    public Task<bool> OwnsAsync() => Task.FromResult(host.Node.OwnsBook);

    public Task AskAsync(SiloAddress sender, Letter[] requests)
    {
        forwarded.Take(sender, requests);
        return Task.CompletedTask;
    }

    public Task AnswerAsync(Letter[] answers)
    {
        network.Take(answers);
        return Task.CompletedTask;
    }
}
