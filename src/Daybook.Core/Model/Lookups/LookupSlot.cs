namespace Daybook.Core.Model;

/// <summary>A parameter of type <see cref="IAggregates{TState}"/>.</summary>
internal sealed class LookupSlot<TCommand, TState>(AggregateModel model) : ParameterSlot<TCommand> where TState : class
{
    public override AggregateModel LooksUp => model;

    public override void Collect(TCommand command, List<Target> targets, KeyNaming naming)
    {
    }

    public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next) => null;

    public override object Bind(AggregateLookup lookup) => new Argument(lookup, lookup.Call, model);

    private sealed class Argument(AggregateLookup lookup, int call, AggregateModel model) : IAggregates<TState>
    {
        public TState Get(object key) => Step([key], isRequired: true)[0]!;

        public TState? Find(object key) => Step([key], isRequired: false)[0];

        public IReadOnlyList<TState> GetMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull => Step(Listed(keys), isRequired: true)!;

        public IReadOnlyList<TState?> FindMany<TKey>(IEnumerable<TKey> keys) where TKey : notnull => Step(Listed(keys), isRequired: false);

        private static TKey[] Listed<TKey>(IEnumerable<TKey> keys) => keys is string
            ? throw new ArgumentException("A string is one key. Pass a list of keys, or call Get or Find.", nameof(keys))
            : keys as TKey[] ?? [.. keys];

        private TState?[] Step<TKey>(ReadOnlySpan<TKey> keys, bool isRequired) where TKey : notnull => lookup.Call == call
            ? lookup.Step<TState, TKey>(model, keys, isRequired)
            : throw new InvalidOperationException($"An IAggregates<{typeof(TState).Name}> can be used only while its handler runs.");
    }
}
