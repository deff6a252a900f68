using System.Runtime.CompilerServices;
using Daybook.Projections;

namespace Daybook.Testing.Compliance;

/// <summary>The contract tests that every read model store (<see cref="IProjectionSink"/>) must pass.</summary>
public abstract partial class ProjectionCompliance : ComplianceSuite
{
    private static readonly CountingProjection Code = new();

    /// <summary>
    /// Opens the read model store under test. The first call in each test must return an empty store. The suite does not dispose of it.
    /// </summary>
    protected abstract ValueTask<IProjectionSink> OpenSinkAsync();

    /// <summary>
    /// Override this to simulate a process crash and return the reopened read model store. By default it returns null, which skips the
    /// checks that data survives a restart.
    /// </summary>
    /// <param name="sink">The sink as it was opened.</param>
    protected virtual ValueTask<IProjectionSink?> RestartAsync(IProjectionSink sink) => ValueTask.FromResult<IProjectionSink?>(null);

    private async Task<(IProjectionSink Sink, IProjectionWriter Writer, IReadModel<Tally> Model)> OpenAsync(params int[] partitions)
    {
        var sink = await OpenSinkAsync();
        var writer = sink.Writer(Code);
        foreach (var partition in partitions)
            Expect.Equal(default, await writer.StartAsync(new PartitionId(partition), new Epoch(1)));
        return (sink, writer, sink.ReadModel(Code));
    }

    private static async Task ExpectAsync(IReadModel<Tally> model, string key, decimal sum, long count,
        [CallerMemberName] string statement = "")
    {
        var tally = await model.GetAsync(key);
        Expect.Equal(new Tally(sum, count), tally, $"the document '{key}'", statement);
    }

    private static async Task ExpectNoneAsync(IReadModel<Tally> model, [CallerMemberName] string statement = "") =>
        Expect.Equal("", string.Join(",", await KeysAsync(model.QueryAsync())), "the keys of all documents", statement);

    private static ValueTask<List<string>> KeysAsync(IAsyncEnumerable<KeyValuePair<string, Tally>> query) =>
        query.Select(pair => pair.Key).ToListAsync();

    private static async Task<PoisonEventException> ExpectPoisonAsync(
        IProjectionWriter writer, ProjectionBatch batch, [CallerMemberName] string statement = "")
    {
        try
        {
            await writer.ApplyAsync(batch);
        }
        catch (PoisonEventException poison)
        {
            Expect.True(poison.Message.Contains(poison.Recorded.Position.ToString(), StringComparison.Ordinal),
                "the position in the message", statement);
            return poison;
        }
        throw new ComplianceException($"{statement}: the batch {batch.First} to {batch.Next} should be poison but was applied.");
    }
}
