using Orleans.GrainDirectory;
using Orleans.Placement;
using Orleans.Runtime.Placement;

namespace Daybook.Orleans.Partitions;

/// <summary>A grain that is there to be moved.</summary>
[Alias("daybook.rehearsal")]
internal interface IRehearsalGrain : IGrainWithStringKey, IAnswers
{
    /// <summary>Goes to another silo after this call.</summary>
    [Alias("go")]
    [ResponseTimeout("00:00:02")]
    Task GoAsync(SiloAddress silo);

    /// <summary>Returns the letters as soon as the grain has arrived.</summary>
    [Alias("arrive")]
    [ResponseTimeout("00:00:02")]
    Task<Letter[]> ArriveAsync(IAnswers asker, Letter[] letters);
}

/// <inheritdoc cref="IRehearsalGrain"/>
[GrainDirectory(PartitionGrain.Directory)]
[RandomPlacement]
[Immovable(ImmovableKind.Any)]
internal sealed class RehearsalGrain : Grain, IRehearsalGrain
{
    public Task GoAsync(SiloAddress silo)
    {
        RequestContext.Set(IPlacementDirector.PlacementHintKey, silo);
        MigrateOnIdle();
        return Task.CompletedTask;
    }

    public Task<Letter[]> ArriveAsync(IAnswers asker, Letter[] letters) => Task.FromResult(letters);

    public Task AnswerAsync(Letter[] answers) => Task.CompletedTask;
}
