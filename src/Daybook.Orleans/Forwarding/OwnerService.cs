using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Services;

namespace Daybook.Orleans.Forwarding;

/// <summary>
/// What replicas of 0.2.0 call and offer. Replicas with one owner send this way below level 0.3.0. The interface's full name, the aliases
/// and the signatures must stay as that release has them.
/// </summary>
[Alias("daybook.owner")]
internal interface IOwnerService : IGrainService
{
    /// <summary>Whether this replica has the book's lease.</summary>
    [Alias("owns")]
    [ResponseTimeout("00:00:01")]
    Task<bool> OwnsAsync();

    [Alias("ask")]
    [OneWay]
    Task AskAsync(SiloAddress sender, [Immutable] UnframedLetter[] requests);

    [Alias("answer")]
    [OneWay]
    Task AnswerAsync([Immutable] UnframedLetter[] answers);
}

/// <summary>A request or a response, as 0.2.0 sends it.</summary>
[GenerateSerializer]
[Immutable]
[Alias("daybook.letter")]
internal readonly record struct UnframedLetter([property: Id(0)] long Number, [property: Id(1)] byte[] Bytes);

/// <inheritdoc cref="IOwnerService"/>
internal sealed class OwnerService(
    GrainId id, global::Orleans.Runtime.Silo silo, ILoggerFactory logging, IBookHost host, ClusterNetwork network)
    : GrainService(id, silo, logging), IOwnerService
{
    public Task<bool> OwnsAsync() => Task.FromResult(host.Node.OwnsBook);

    public Task AskAsync(SiloAddress sender, UnframedLetter[] requests)
    {
        network.ReceiveRequests(sender, requests.Select(letter => (letter.Number, letter.Bytes)));
        return Task.CompletedTask;
    }

    public Task AnswerAsync(UnframedLetter[] answers)
    {
        foreach (var (number, bytes) in answers)
            network.ReceiveResponse(number, bytes);
        return Task.CompletedTask;
    }
}
