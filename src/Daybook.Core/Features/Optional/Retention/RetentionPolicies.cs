using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>
/// Configures how long the events of each aggregate type are kept; see <see cref="RetentionBuilderExtensions.WithRetention"/>.
/// </summary>
public sealed class RetentionPolicies : IPeriodicSettings
{
    private readonly Dictionary<Type, Retention> _policies = [];

    internal RetentionPolicies()
    {
    }

    /// <summary>Chooses how long the events of one kind of aggregate are kept.</summary>
    /// <typeparam name="TState">The state of the aggregates.</typeparam>
    /// <param name="keep">The retention policy.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the category has another policy already.</exception>
    public RetentionPolicies Category<TState>(Retention keep)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(keep);
        if (_policies.TryGetValue(typeof(TState), out var other) && other != keep)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The events of '{typeof(TState)}' cannot be kept both {other} and {keep}; choose one.");
        _policies[typeof(TState)] = keep;
        return this;
    }

    /// <summary>Looks for expired events more often, for simulations, which last seconds.</summary>
    internal TimeSpan Every { get; set; } = TimeSpan.FromMinutes(1);

    void IPeriodicSettings.SetInterval(TimeSpan interval) => Every = interval;

    /// <summary>The policies as the owners of partitions apply them; null when nothing expires.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a policy is for something that is no aggregate of the
    /// book, or whose state could not be kept without its events.</exception>
    internal RetentionRules? For(BookModel model)
    {
        var mistakes = new ModelMistakes();
        mistakes.AddRange(_policies.Select(policy => MistakeIn(policy.Key, policy.Value, model)).OfType<string>());
        mistakes.ThrowIfAny();
        var limited = _policies.Where(policy => policy.Value != Retention.Forever)
            .ToDictionary(policy => model.Aggregate(policy.Key).Category, policy => policy.Value);
        return limited.Count > 0 ? new RetentionRules(limited, Every) : null;
    }

    private static string? MistakeIn(Type state, Retention keep, BookModel model)
    {
        if (model.Aggregates.FirstOrDefault(each => each.StateType == state) is not { } aggregate)
            return $"A retention policy is for '{state}', which is no aggregate of this book. Add it with AddAggregate<T>, or a handler " +
                "that takes it.";
        var obstacle = aggregate.HoldsPersonalData ? "they hold personal data, so its state is not stored separately from them"
            : aggregate.Category.Contains('/', StringComparison.Ordinal) ? $"its category '{aggregate.Category}' contains a '/'"
            : aggregate.NestedCategories is [var nested, ..] ? $"those of the category '{nested}' would expire with them"
            : null;
        return keep == Retention.Forever || obstacle is null ? null
            : $"The events of '{state}' cannot expire: {obstacle}. Remove the policy.";
    }
}
