using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json.Serialization;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Generated;

/// <summary>
/// Receives the source generator's registrations, which replace reflection. It is for generated code only, and may change in any version.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ModelRegistration
{
    /// <summary>The members that stand in the fingerprint of a state, by which snapshots of another shape are passed over.</summary>
    private const DynamicallyAccessedMemberTypes Shape =
        DynamicallyAccessedMemberTypes.PublicConstructors | DynamicallyAccessedMemberTypes.NonPublicConstructors
        | DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.NonPublicProperties
        | DynamicallyAccessedMemberTypes.PublicFields | DynamicallyAccessedMemberTypes.NonPublicFields;

    private readonly BookModelBuilder _model;
    private JsonEventSerializer _json = new();

    internal ModelRegistration(BookModelBuilder model) => _model = model;

    /// <summary>Registers the model's JSON context. It must be called first.</summary>
    public void AddJson(JsonSerializerContext context)
    {
        ArgumentNullException.ThrowIfNull(context);
        _json = new JsonEventSerializer(context);
        _model.AddJson(context);
        _model.Types.Assemblies.Add(context.GetType().Assembly);
        _model.Unregistered.Scanned.Add(context.GetType().Assembly);
    }

    /// <summary>Adds a warning that the book logs when it opens.</summary>
    /// <param name="text">The finding and its remedy.</param>
    /// <param name="unlessReflected">Whether it applies only to a program without reflection.</param>
    public void Warn(string text, bool unlessReflected = false)
    {
        if (!unlessReflected || !TypeReflection.IsSupported)
            _model.Warnings.Add(text);
    }

    /// <summary>Adds a mistake that keeps the book from opening.</summary>
    /// <param name="text">The finding and its remedy.</param>
    public void Refuse(string text) => _model.Mistakes.Add(text);

    /// <summary>Declares that a type has personal data, which a trimmed program cannot encrypt.</summary>
    public void HasPersonalData<T>() => _model.Feature<PersonalDataFeature>().Marked.Add(typeof(T));

    /// <summary>Declares a reaction or behavior that its own project never registers.</summary>
    /// <param name="name">The full name of its class.</param>
    /// <param name="isReaction">False for a behavior.</param>
    public void Expect(string name, bool isReaction) => _model.Unregistered.Declared.Add((name, isReaction));

    /// <summary>Adds an event type.</summary>
    /// <param name="name">Its stable name.</param>
    /// <param name="changesState">Whether a state must have a method for it.</param>
    /// <param name="isIdentity">Whether JSON gives back a value that equals the stored one, and neither can be changed.</param>
    /// <param name="tags">The event's tags, which name additional aggregates that it belongs to.</param>
    public void AddEvent<TEvent>(string name, bool changesState, bool isIdentity, params ModelTag<TEvent>[] tags)
        where TEvent : notnull
    {
        _model.Types.Add(typeof(TEvent), isIdentity);
        _model.Feature<TagsFeature>().Declare(typeof(TEvent), Array.ConvertAll(tags, tag => tag.Declared));
        _model.AddEvent(typeof(TEvent), name, changesState);
        _model.FoundEvents.Add(typeof(TEvent));
    }

    /// <summary>Adds a state type, unless it is already registered. Its events are added separately.</summary>
    /// <param name="category">The category of its streams.</param>
    /// <param name="isIdentity">Whether JSON gives back a value that equals the stored one, and neither can be changed.</param>
    /// <param name="creates">Its <c>Create</c> methods by the type of their parameter.</param>
    /// <param name="applies">Its <c>Apply</c> methods by the type of their parameter.</param>
    /// <param name="unique">The properties whose values no two of the aggregates share.</param>
    public void AddState<[DynamicallyAccessedMembers(Shape)] TState>(
        string category, bool isIdentity, Dictionary<Type, Func<object, object>> creates,
        Dictionary<Type, Func<object, object, object>> applies, params ModelUnique<TState>[] unique)
        where TState : class
    {
        if (_model.AggregateOf(typeof(TState)) is not null)
            return;
        _model.Types.Add(typeof(TState), isIdentity);
        if (unique.Length > 0)
            _model.Feature<UniqueValuesFeature>().Declare(
                typeof(TState), UniqueProperties.Of(typeof(TState), Array.ConvertAll(unique, property => property.Declared)));
        _model.AddAggregate(new AggregateModel(typeof(TState), category, new(typeof(TState), "Create", creates),
            new(typeof(TState), "Apply", applies)));
    }

    /// <summary>Preserves the members of a type used in states when the program is trimmed.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void KeepShape<[DynamicallyAccessedMembers(Shape)] T>()
    {
    }

    /// <summary>Adds a handler, unless it is already registered.</summary>
    /// <param name="handler">Its declaration, for messages.</param>
    /// <param name="parameters">Describes its parameters beside the command.</param>
    /// <param name="decide">Calls it with the command and one argument for each parameter.</param>
    public void AddHandler<TCommand>(
        string handler, Action<HandlerRegistration<TCommand>> parameters, Func<TCommand, object?[], CommandContext, Decision?> decide)
        where TCommand : notnull
    {
        ArgumentNullException.ThrowIfNull(parameters);
        if (_model.HasHandler(typeof(TCommand), handler))
            return;
        var registration = new HandlerRegistration<TCommand>(_model, _json);
        parameters(registration);
        _model.AddHandler(registration.Bind(decide), handler, registration.Declarer);
    }

    /// <summary>Converts a decision with a result to the form that <see cref="AddHandler"/> takes.</summary>
    public static Decision? Whole<TResult>(Decision<TResult> decision)
        where TResult : notnull => decision.Whole;

    /// <summary>Declares that a registered state is stored with its private members.</summary>
    /// <param name="setsId">Has no effect. Plugins that were built with 0.6.0 pass it.</param>
    public void AsPlainClass<TState>(bool setsId = true) => _model.AggregateOf(typeof(TState))!.IsPlainClass = true;

    /// <summary>Declares that the folds of a registered state receive an <see cref="EventWithContext"/>.</summary>
    public void WithContext<TState>() => _model.AggregateOf(typeof(TState))!.WrapsEvents = true;

    /// <summary>Preserves the <c>ShouldDelete</c> methods of a state when the program is trimmed.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void KeepMethods<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)] TState>()
    {
    }

    /// <summary>Calls the parameterless constructor of a state, which may be private.</summary>
    public static TState Empty<[DynamicallyAccessedMembers(Shape)] TState>() =>
        (TState?)typeof(TState).GetConstructor(BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance, Type.EmptyTypes)
            ?.Invoke(BindingFlags.DoNotWrapExceptions, null, null, null)
        ?? throw new DaybookException(ErrorCode.InvalidArgument, $"'{typeof(TState)}' has no parameterless constructor.");

    /// <summary>Converts the result of a query to the form that <see cref="AddHandler"/> takes.</summary>
    public static Decision Answer(object? result) => CommandBinding.Answer(result);

    /// <summary>Converts the events that a handler returns to the form that <see cref="AddHandler"/> takes.</summary>
    public static Decision Emitting(object? events) => CommandBinding.Emitting(events);

    /// <summary>Registers a key type that consists of several values.</summary>
    public void AddCompositeKey<TKey>(params Func<TKey, object?>[] parts) => AddCompositeKeyWithMembers(null, parts);

    /// <summary>Registers a key type that consists of several values, with their names and types.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void AddCompositeKeyWithMembers<TKey>((string Name, Type Type)[]? members, params Func<TKey, object?>[] parts) =>
        KeyText.Add(KeyText.Composite(
            [.. parts.Select(part => (KeyPart<TKey>)((key, _, ref text) => KeyText.Append(KeyText.Of(part(key)), ref text)))], members));

    /// <summary>Adds a class that prepares commands.</summary>
    public void AddPreparation<[DynamicallyAccessedMembers(Preparations.Needed)] TPreparation>()
        where TPreparation : class => _model.AddPreparation(typeof(TPreparation));

    /// <summary>Registers a key type whose text can be parsed back to an equal value.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void AddKey<TKey>()
        where TKey : IFormattable, IParsable<TKey> => KeyText.Add(KeyFormats.Checked<TKey>());

    /// <summary>Registers a key type that can be formatted but not parsed.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void AddFormattableKey<TKey>()
        where TKey : IFormattable => KeyText.Add(KeyFormats.Unchecked<TKey>());

    /// <summary>Registers a key type that wraps one public property.</summary>
    [SuppressMessage("Performance", "CA1822:Mark members as static", Justification = "Generated code calls all of this in one way.")]
    public void AddKey<TKey, TValue>(string property, Func<TKey, TValue?> read)
        where TKey : notnull => KeyText.Add(KeyText.Whole(property, read));
}
