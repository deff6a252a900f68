namespace Daybook.Testing.Tests.Lives;

/// <summary>Runs lives, and shrinks those that fail. It uses one thread at a time.</summary>
/// <param name="fault">A fault to seed; null for none.</param>
internal sealed class Campaign(SeededFault? fault = null)
{
    private const int MostShrinkingRuns = 60;

    private readonly Application _application = new();

    /// <summary>Whether its lives have an outbox. The relay changes the schedule, and so what a seed does.</summary>
    public bool HasOutbox { get; init; }

    /// <summary>Whether every third life bills its orders in the book's order.</summary>
    public bool MayBillInOrder { get; init; }

    /// <summary>How many rows were written to the outbox in the lives so far.</summary>
    public int Queued { get; private set; }

    /// <summary>In how many lives so far each operation took effect.</summary>
    public Dictionary<Operation, int> Effective { get; } = [];

    /// <summary>How many commands were seen to share a batch in the lives so far.</summary>
    public int Batched { get; private set; }

    /// <summary>How many reads at one moment had their total checked in the lives so far.</summary>
    public int Audits { get; private set; }

    /// <summary>Identifies everything that happened in the last life.</summary>
    public ulong LastTrace { get; private set; }

    /// <returns>Null if the book matched its model after every step.</returns>
    public LifeFailure? Run(int seed, Step[] steps, Action<string>? trace = null)
    {
        var life = new Life(seed, _application, trace);
        life.Deployment.Outbox = HasOutbox ? new() : null;
        life.Deployment.Outside.BillsInOrder = MayBillInOrder && seed % 3 == 1;
        life.Deployment.Launching = () => fault?.Strike(life);
        try
        {
            life.Run(steps);
            return null;
        }
        catch (Exception e)
        {
            return new LifeFailure(seed, steps[..life.Begun], life.Current?.Operation, e);
        }
        finally
        {
            foreach (var operation in life.Effective)
                Effective[operation] = Effective.GetValueOrDefault(operation) + 1;
            Queued += life.Deployment.Outbox?.Queued ?? 0;
            Batched += life.Rush.Batched;
            Audits += life.Rush.Auditors.Reads;
            LastTrace = life.Deployment.Scheduler.Trace;
        }
    }

    /// <summary>Leaves out steps, half of them at first and single ones in the end, for as long as the same failure remains.</summary>
    public LifeFailure Shrink(LifeFailure failure)
    {
        var runs = 0;
        for (var size = (failure.Steps.Length + 1) / 2; size > 0; size /= 2)
        {
            for (var end = failure.Steps.Length; end > 0 && runs++ < MostShrinkingRuns; end = Math.Min(end - size, failure.Steps.Length))
            {
                if (Run(failure.Seed, [.. failure.Steps[..Math.Max(end - size, 0)], .. failure.Steps[end..]]) is { } smaller
                    && smaller.Kind == failure.Kind)
                    failure = smaller;
            }
        }
        return failure;
    }

    /// <summary>Describes a failure after shrinking it, with the end of its trace.</summary>
    public string Report(LifeFailure failure)
    {
        var (shrunk, trace) = (Shrink(failure), new List<string>());
        Run(shrunk.Seed, shrunk.Steps, trace.Add);
        return $"{shrunk}\nThe end of its trace:\n{string.Join('\n', trace.TakeLast(30))}";
    }
}

/// <summary>A life that went wrong.</summary>
/// <param name="Seed">Its seed.</param>
/// <param name="Steps">Its steps, up to the one that failed.</param>
/// <param name="Operation">That step's operation; null if the life failed before the first step or after the last.</param>
/// <param name="Cause">The difference between book and model, or any other error.</param>
internal sealed record LifeFailure(int Seed, Step[] Steps, Operation? Operation, Exception Cause)
{
    public string Subject => (Cause as DifferenceException)?.Subject ?? Cause.GetType().Name;

    /// <summary>Failures of one kind probably have one cause.</summary>
    public string Kind => $"{Subject} after {Operation?.ToString() ?? "the last step"}";

    public override string ToString() =>
        $"Seed {Seed} fails in {Kind}. DAYBOOK_LIFE_SEED={Seed} runs it again with a trace.\nSteps: {string.Join(", ", Steps)}\n" +
        (Cause is DifferenceException ? Cause.Message : Cause.ToString());
}
