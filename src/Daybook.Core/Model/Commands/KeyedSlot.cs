using System.Collections.Immutable;

namespace Daybook.Core.Model;

/// <summary>A parameter that takes the states of aggregates, which the command names by properties; or a tag of an event.</summary>
/// <param name="property">Their names, for messages.</param>
internal abstract class KeyedSlot<TCommand>(string property) : ParameterSlot<TCommand>
{
    private Type[] _keyTypes = [];
    private AggregateModel? _aggregate;

    /// <summary>The name of the property, or those of several.</summary>
    public string Property => property;

    public sealed override (AggregateModel Aggregate, string Source)? KeySource => _aggregate is null ? null : (_aggregate, property);

    public sealed override bool HasKeysLike(object key, AggregateModel aggregate) =>
        aggregate == _aggregate && KeyTypes.Match(_keyTypes, key);

    public sealed override void Collect(TCommand command, List<Target> targets, KeyNaming naming)
    {
        _aggregate?.RequireCurrentKeys();
        try
        {
            Add(command, targets, naming);
        }
        catch (Exception e)
        {
            throw NamesNone(e);
        }
    }

    /// <summary>The slot for one aggregate.</summary>
    /// <param name="property">The name of the property that holds the key.</param>
    /// <param name="key">Reads it.</param>
    /// <param name="model">The aggregate.</param>
    /// <param name="required">Whether a command without the key, or without the aggregate, is refused.</param>
    /// <exception cref="DaybookException">The type of the key has no text that distinguishes its values.</exception>
    public static KeyedSlot<TCommand> Single<TKey>(string property, Func<TCommand, TKey?> key, AggregateModel model, bool required) =>
        new SingleSlot<TKey>(property, key, model, required).Announce(model, typeof(TKey));

    /// <summary>The slot for one aggregate whose key is made of several properties.</summary>
    /// <param name="parts">The slots of the properties.</param>
    /// <param name="model">The aggregate.</param>
    /// <param name="required">Whether a command without the key, or without the aggregate, is refused.</param>
    public static KeyedSlot<TCommand> Joined(KeyedSlot<TCommand>[] parts, AggregateModel model, bool required)
    {
        if (parts is [var only])
            return only;
        foreach (var part in parts)
            model.KeyUses.Remove(part.Use);
        return new JoinedSlot(parts, model, required).Announce(model, [.. parts.SelectMany(part => part._keyTypes)]);
    }

    /// <summary>The slot for a dictionary of aggregates.</summary>
    /// <param name="property">The name of the property that holds the keys.</param>
    /// <param name="keys">Reads them.</param>
    /// <param name="isOptional">Whether no list holds no keys; else it is an error.</param>
    /// <param name="model">The aggregate.</param>
    /// <param name="required">Whether a command that names an absent aggregate is refused.</param>
    /// <exception cref="DaybookException">The type of the keys has no text that distinguishes its values.</exception>
    public static KeyedSlot<TCommand> Many<TKey, TState>(
        string property, Func<TCommand, IEnumerable<TKey>?> keys, bool isOptional, AggregateModel model, bool required)
        where TKey : notnull
        where TState : class => new ManySlot<TKey, TState>(property, keys, isOptional, model, required).Announce(model, typeof(TKey));

    /// <summary>The aggregate that it names by several properties, and by how many; null where one does.</summary>
    public virtual (AggregateModel Aggregate, int Properties)? JoinedKey => null;

    protected virtual KeyUse Use() => new($"{typeof(TCommand).Name}.{property}", KeyForms.Of(_keyTypes[0], typeof(TCommand), property));

    protected abstract void Add(TCommand command, List<Target> targets, KeyNaming naming);

    /// <summary>The text of the one key that the property holds; null for none.</summary>
    public virtual string? TextOf(TCommand command) => throw new InvalidOperationException($"'{property}' holds several keys.");

    protected DaybookException NamesNone(Exception e) =>
        new(ErrorCode.InvalidArgument, $"'{typeof(TCommand).Name}.{property}' does not name an aggregate: {ExceptionText.Of(e)}", e);

    /// <summary>Tells an aggregate by which types of keys it is named, for readers that have a key as text.</summary>
    private KeyedSlot<TCommand> Announce(AggregateModel model, params Type[] keyTypes)
    {
        _aggregate = model;
        _keyTypes = keyTypes;
        model.KeyUses.Add(Use);
        model.KeyProperties.Add((typeof(TCommand), property));
        if (!model.KeyTypes.Exists(known => known.SequenceEqual(keyTypes)))
            model.KeyTypes.Add(keyTypes);
        return this;
    }

    private static DaybookException Null() => new(ErrorCode.InvalidArgument, "the key is null.");

    private sealed class SingleSlot<TKey>(string property, Func<TCommand, TKey?> key, AggregateModel model, bool required)
        : KeyedSlot<TCommand>(property)
    {
        private readonly Func<TCommand, TKey?> _key = key;
        private readonly KeyFormat<TKey> _format = KeyText.For<TKey>();

        public override bool HasTwoSpellings => _format.HasTwoSpellings;

        protected override void Add(TCommand command, List<Target> targets, KeyNaming naming)
        {
            if (_key(command) is { } key)
                targets.Add(new Target(model.StreamOf(_format.TextOf(key, naming)), model, required) { Naming = naming });
            else if (required)
                throw Null();
        }

        public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next) =>
            _key(command) is null ? null : HandlerCopies.Open(model, states[next++].State);

        public override string? TextOf(TCommand command) => _key(command) is { } key ? _format.TextOf(key, KeyNaming.Exact) : null;
    }

    private sealed class JoinedSlot(KeyedSlot<TCommand>[] parts, AggregateModel model, bool required)
        : KeyedSlot<TCommand>(string.Join(", ", parts.Select(part => part.Property)))
    {
        private readonly KeyedSlot<TCommand>[] _parts = parts;

        public override (AggregateModel Aggregate, int Properties)? JoinedKey => (model, _parts.Length);

        /// <summary>The site leaves out the properties, so that it stays the same when they change.</summary>
        protected override KeyUse Use() => new(typeof(TCommand).Name,
            new(KeyForm.Composite) { Parts = [.. _parts.Select(part => part.Use().Form with { Member = part.Property })] });

        protected override void Add(TCommand command, List<Target> targets, KeyNaming naming)
        {
            if (TextOf(command) is { } key)
                targets.Add(new Target(model.StreamOf(key), model, required));
            else if (required)
                throw Null();
        }

        public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next) =>
            Array.Exists(_parts, part => part.TextOf(command) is null) ? null : HandlerCopies.Open(model, states[next++].State);

        public override string? TextOf(TCommand command)
        {
            var texts = new string[_parts.Length];
            for (var i = 0; i < texts.Length; i++)
            {
                if (_parts[i].TextOf(command) is not { } text)
                    return null;
                texts[i] = text;
            }
            return KeyText.Joined(texts);
        }
    }

    private sealed class ManySlot<TKey, TState>(
        string property, Func<TCommand, IEnumerable<TKey>?> keys, bool isOptional, AggregateModel model, bool required)
        : KeyedSlot<TCommand>(property)
        where TKey : notnull
        where TState : class
    {
        private readonly KeyFormat<TKey> _format = KeyText.For<TKey>();
        private TKey[]? _kept;

        public override bool IsOfCommand => true;

        public override bool HasTwoSpellings => _format.HasTwoSpellings;

        /// <summary>A list of keys is read once, since its owner may change it before the handler runs.</summary>
        public override ParameterSlot<TCommand> For(TCommand command, CommandOptions options)
        {
            try
            {
                var slot = (ManySlot<TKey, TState>)MemberwiseClone();
                slot._kept = KeysOf(command);
                return slot;
            }
            catch (Exception e)
            {
                throw NamesNone(e);
            }
        }

        protected override void Add(TCommand command, List<Target> targets, KeyNaming naming)
        {
            foreach (var key in KeysOf(command))
            {
                var text = key is null ? throw Null() : _format.TextOf(key, naming);
                targets.Add(new Target(model.StreamOf(text), model, required) { Naming = naming });
            }
        }

        public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next)
        {
            var all = KeysOf(command);
            var bound = new Dictionary<TKey, TState?>(all.Length);
            foreach (var key in all)
                bound.Add(key, (TState?)HandlerCopies.Open(model, states[next++].State));
            return bound;
        }

        /// <summary>No list holds no keys, if the property may be null.</summary>
        private TKey[] KeysOf(TCommand command) => _kept ?? keys(command) switch
        {
            null when isOptional => [],
            null or ImmutableArray<TKey> { IsDefault: true } =>
                throw new DaybookException(ErrorCode.InvalidArgument, "it has no list; pass an empty list for no aggregates."),
            var all => Distinct(all.ToArray()),
        };

        /// <summary>A short list without repetitions needs no hash set.</summary>
        private static TKey[] Distinct(TKey[] all)
        {
            const int Few = 16;
            for (var i = 1; i < all.Length; i++)
            {
                if (i == Few || Array.IndexOf(all, all[i], 0, i) >= 0)
                    return [.. all.Distinct()];
            }
            return all;
        }
    }
}
