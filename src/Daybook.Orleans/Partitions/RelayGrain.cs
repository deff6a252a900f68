using Microsoft.Extensions.DependencyInjection;
using Orleans.Concurrency;

namespace Daybook.Orleans.Partitions;

/// <summary>
/// Runs on whichever gateway gets the call, and takes a client's requests for the partitions there. It passes the others on to a silo of
/// the book: a gateway that has not called <c>OnSilos</c> cannot route to partitions, because it lacks their directory and placement.
/// </summary>
[Alias("daybook.relay")]
internal interface IRelayGrain : IGrainWithIntegerKey
{
    /// <inheritdoc cref="IPartitionGrain.AskAsync"/>
    [Alias("ask")]
    [OneWay]
    Task AskAsync(int partition, IAnswers asker, [Immutable] Letter[] questions);

    /// <summary>The same for any partitions.</summary>
    [Alias("deliver")]
    [OneWay]
    Task DeliverAsync(IAnswers asker, [Immutable] AddressedLetter[] questions);

    /// <summary>The partitions that this silo owns.</summary>
    [Alias("owned")]
    [ResponseTimeout("00:00:02")]
    Task<int[]> OwnedAsync();

    /// <inheritdoc cref="IPartitionGrain.DescribeAsync"/>
    [Alias("describe")]
    [ResponseTimeout("00:00:05")]
    Task<BookDescription> DescribeAsync();

    /// <summary>Has a partition move to the silo that has another one.</summary>
    [Alias("move")]
    [ResponseTimeout("00:00:05")]
    Task MoveAsync(int partition, int beside);
}

/// <summary>A request with the number of its partition.</summary>
[GenerateSerializer]
[Immutable]
[Alias("daybook.addressed")]
internal readonly record struct AddressedLetter([property: Id(0)] int Partition, [property: Id(1)] Letter Letter);

/// <inheritdoc cref="IRelayGrain"/>
[StatelessWorker(1)]
[Reentrant]
internal sealed class RelayGrain(IServiceProvider services) : Grain, IRelayGrain
{
    private readonly BookSilos _silos = ActivatorUtilities.CreateInstance<BookSilos>(services);
    private readonly RemoteSilos _remote = new(services);
    private readonly SiloPartitions? _here = services.GetService<SiloPartitions>();
    private readonly Askers? _askers = services.GetService<Askers>();

    public Task AskAsync(int partition, IAnswers asker, Letter[] questions) => SiloFor(partition).AskAsync(partition, asker, questions);

    public Task DeliverAsync(IAnswers asker, AddressedLetter[] questions)
    {
        var (known, elsewhere) = (default(Asker), default(List<AddressedLetter>));
        foreach (var question in questions)
        {
            if (_here?.IsActive(new PartitionId(question.Partition)) == true)
                (known ??= _askers!.Of(asker)).Take(question.Letter);
            else
                (elsewhere ??= []).Add(question);
        }
        return elsewhere is null ? Task.CompletedTask : PassOnAsync(asker, elsewhere);
    }

    public Task<int[]> OwnedAsync() => Task.FromResult<int[]>(
        _here is { } silo ? [.. silo.Active.Keys.Where(partition => silo.Node.Owns(partition)).Select(partition => partition.Value)] : []);

    public Task<BookDescription> DescribeAsync() => SiloFor(0).DescribeAsync();

    public Task MoveAsync(int partition, int beside) => SiloFor(beside).MoveAsync(partition, beside);

    private Task PassOnAsync(IAnswers asker, List<AddressedLetter> questions) => Task.WhenAll(questions
        .GroupBy(question => question.Partition, question => question.Letter)
        .Select(letters => AskAsync(letters.Key, asker, [.. letters])));

    /// <summary>This silo if it has the book; otherwise one that is likely to have the partition.</summary>
    private IPartitionService SiloFor(int partition)
    {
        var silos = _silos.Among(_silos.Active());
        return _remote.Of(silos.Contains(_silos.Self) ? _silos.Self : silos.MaxBy(silo => PartitionPlaces.Score(silo, (ulong)partition))!);
    }
}
