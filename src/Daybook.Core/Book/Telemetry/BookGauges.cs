using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Projections;

namespace Daybook;

/// <summary>What can be seen of a book at any time: how its partitions and projections are. Looks only when it is asked.</summary>
/// <remarks>All books of the process share the instruments. OpenTelemetry knows an instrument by its name,
/// and drops it for all when one of that name is disposed of.</remarks>
internal sealed class BookGauges : IDisposable
{
    private static readonly ConcurrentDictionary<BookGauges, bool> s_books = new();
    private static readonly SafeMeter s_meter = new(BookTelemetry.Name);

    private readonly Func<IReadOnlyList<PartitionStatus>> _partitions;
    private readonly Func<IReadOnlyList<ProjectionStatus>> _projections;
    private readonly PartitionRouter _router;
    private readonly MemoryAccount _memory;
    private readonly CommandTotals _commands;
    private readonly KeyValuePair<string, object?>[] _name;

    static BookGauges()
    {
        Observe("daybook.partition.owned", null, "1 for each partition that this process owns, else 0.",
            Partitions(each => each.IsOwned ? 1 : 0));
        Observe("daybook.partition.stalled", "s", "For how long requests have waited for the ledger.",
            Partitions(each => each.StalledFor.TotalSeconds));
        Observe("daybook.transaction.in_doubt", "s", "For how long the oldest prepared transaction has waited for its decision.",
            Partitions(each => each.InDoubtFor.TotalSeconds));
        Observe("daybook.command.oldest_id", "s", "The age of the oldest command id that a partition remembers.", book =>
            from owner in book._router.Owners
            let age = owner.OldestCommand.Age()
            where age is not null
            select new Measurement<double>(age.Value.TotalSeconds, [new("daybook.partition", owner.Id.Value), .. book._name]));
        Observe("daybook.projection.lag", null, "How many records a projection or reaction is behind.", Projections(each => each.Lag));
        Observe("daybook.projection.halted", null, "1 for each projection or reaction that is parked or stopped, else 0.",
            Projections(each => each.State is ProjectionState.Parked or ProjectionState.Stopped ? 1 : 0));
        Observe("daybook.reaction.dead_letters", null, "How many dead letters of a reaction wait to be replayed or dropped.",
            Projections(each => each.DeadLetters, ProjectionId.ReactionPrefix));
        Observe("daybook.job.stuck", null, "How many jobs have had work for too long without making progress.",
            Jobs(jobs => jobs.Count(job => job.IsStuck)));
        Observe("daybook.job.failing", null, "How many jobs have failed in their last attempt.",
            Jobs(jobs => jobs.Count(job => job.State == JobState.Failing)));
        Observe("daybook.job.stalled", "s", "The longest time that a job has had work without making progress.",
            Jobs(jobs => jobs.Max(job => job.StalledFor.TotalSeconds)));
        Observe("daybook.job.last_success", "s", "The Unix time at which a job last made progress; 0 if none has.",
            Jobs(jobs => jobs.Max(job => job.LastSuccess?.ToUnixTimeSeconds() ?? 0)));
        Observe("daybook.memory.budget", "By", "The memory budget of the book.",
            book => [new Measurement<double>(book._memory.Budget, book._name)]);
        Observe("daybook.memory.held", "By", "The estimated memory that a cache, consumer or queue holds.", Holders(use => use.Bytes));
        Observe("daybook.memory.waiting", null, "How many of a holder's requests wait for memory.", Holders(use => use.Waiting));
        Count("daybook.partition.commands", "The commands whose outcome a partition has recorded.", total => total.All);
        Count("daybook.partition.crossing_commands", "Those that also locked a stream of another partition.", total => total.Crossing);
    }

    /// <param name="name">Distinguishes the book from others of the process; empty for the only one.</param>
    /// <param name="partitions">How its partitions are.</param>
    /// <param name="projections">How its projections are.</param>
    /// <param name="router">Has the owners of its partitions.</param>
    /// <param name="memory">Its memory account.</param>
    public BookGauges(
        string name, Func<IReadOnlyList<PartitionStatus>> partitions, Func<IReadOnlyList<ProjectionStatus>> projections,
        PartitionRouter router, MemoryAccount memory)
    {
        (_router, _memory, _commands) = (router, memory, new CommandTotals(router.Status));
        (_partitions, _projections, _name) = (partitions, projections, name.Length > 0 ? [new("daybook.book", name)] : []);
        s_books[this] = true;
    }

    public void Dispose() => s_books.TryRemove(this, out _);

    private static void Observe(string name, string? unit, string description, Func<BookGauges, IEnumerable<Measurement<double>>> read) =>
        s_meter.Publish(meter => meter.CreateObservableGauge(name, () => s_books.Keys.SelectMany(read), unit, description));

    private static void Count(string name, string description, Func<CommandCounts, long> value) =>
        s_meter.Publish(meter => meter.CreateObservableCounter(
            name,
            () => from book in s_books.Keys
                  from each in book._commands.Read()
                  select new Measurement<long>(value(each.Total), [new("daybook.partition", each.Partition.Value), .. book._name]),
            unit: null, description));

    private static Func<BookGauges, IEnumerable<Measurement<double>>> Partitions(Func<PartitionStatus, double> value) =>
        book => book._partitions()
            .Select(each => new Measurement<double>(value(each), [new("daybook.partition", each.Partition.Value), .. book._name]));

    private static Func<BookGauges, IEnumerable<Measurement<double>>> Holders(Func<MemoryUse, double> value) =>
        book => book._memory.Snapshot()
            .Select(use => new Measurement<double>(value(use), [new("daybook.holder", use.Holder), .. book._name]));

    /// <summary>One series for each kind of job: partitions and instances would make thousands.</summary>
    private static Func<BookGauges, IEnumerable<Measurement<double>>> Jobs(Func<IEnumerable<JobStatus>, double> value) =>
        book => book._router.Jobs.Status().GroupBy(job => job.Name)
            .Select(kind => new Measurement<double>(value(kind), [new("daybook.job", kind.Key), .. book._name]));

    private static Func<BookGauges, IEnumerable<Measurement<double>>> Projections(
        Func<ProjectionStatus, double> value, string prefix = "") =>
        book => book._projections().Where(each => each.Projection.Name.StartsWith(prefix, StringComparison.Ordinal))
            .Select(each => new Measurement<double>(
                value(each),
                [new("daybook.projection", each.Projection.Name), new("daybook.partition", each.Partition.Value), .. book._name]));
}
