using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook;

/// <summary>Sends each action on a dead letter to the owner of its partition, in this process or another.</summary>
internal sealed class RoutedDeadLetters(IBookHost host) : IDeadLetters
{
    public async ValueTask<IReadOnlyList<DeadLetter>> ListAsync(string? reaction = null, CancellationToken cancellationToken = default)
    {
        var client = await host.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var name = reaction is null ? null : WithoutPrefix(reaction);
        var letters = host.Local is { } book
            ? await book.LocalLetters.ListAsync(name, cancellationToken).ConfigureAwait(false)
            : await client.Partitions.QueryAsync(new DeadLettersQuery(new PartitionId(0), name), cancellationToken).ConfigureAwait(false);
        if (letters.Count == 0 && name is not null && host.Local is { } local)
            ReportIfUnknown(local, name);
        return letters;
    }

    public ValueTask<ReplayResult> ReplayAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        AskOwnerAsync(reaction, stream, version, letter => new ReplayLetterQuery(letter), cancellationToken);

    public ValueTask<bool> DropAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        AskOwnerAsync(reaction, stream, version, letter => new DropLetterQuery(letter), cancellationToken);

    /// <summary>Statuses and health checks call a reaction <c>reaction:NAME</c>, so that is accepted too.</summary>
    internal static string WithoutPrefix(string reaction) => reaction.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal)
        ? reaction[ProjectionId.ReactionPrefix.Length..]
        : reaction;

    /// <summary>The letters of a removed reaction can still be listed, so an unknown name is not always a mistake.</summary>
    private static void ReportIfUnknown(Book book, string name)
    {
        if (book.Running.MayHave(ProjectionId.ReactionPrefix + name)
            || book.Features.Services.OfType<ILetterSource>().Any(source => WithoutPrefix(source.Name) == name))
            return;
        var reactions =
            from consumer in book.Running.Models.Plan.Classes
            where consumer.Name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal)
            select (WithoutPrefix(consumer.Name), consumer.Class);
        var meant = Misspelling.Of("reaction", name, reactions);
        if (meant is { IsCertain: true })
            throw new DaybookException(ErrorCode.UnknownType, $"The reaction '{name}' does not exist; use its name, '{meant.Meant}'.");
        book.Client.Models.UnknownNames.Warn("A request for dead letters", "reaction", name);
    }

    private async ValueTask<T> AskOwnerAsync<T>(
        string reaction, StreamId stream, StreamVersion version, Func<LetterAddress, RpcRequest<T>> request,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(reaction);
        RequestCheck.Stream(stream);
        var partitions = (await host.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Partitions;
        var letter = new LetterAddress(partitions.Map.Of(stream), WithoutPrefix(reaction), stream, version);
        return await partitions.QueryAsync(request(letter), cancellationToken).ConfigureAwait(false);
    }
}
