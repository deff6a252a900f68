using System.Text.Json;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>Collects the shapes of the types that a model stores or sends.</summary>
/// <param name="serializer">The serializer of the book.</param>
/// <param name="known">The shapes of other releases.</param>
/// <param name="upcasts">The type that each upcast returns, by the type that it takes.</param>
internal sealed class ShapeCompiler(IEventSerializer serializer, KnownShapes known, IReadOnlyDictionary<Type, Type> upcasts)
{
    private readonly List<TypeShape> _types = [];
    private readonly List<NamedAggregates> _commands = [];
    private JsonSerializerOptions? _custom;

    public ModelShapes Compile(IEnumerable<KeyValuePair<string, Type>> events, IEnumerable<AggregateModel> aggregates,
        IReadOnlyCollection<CommandBinding> commands, IReadOnlyCollection<CommandBinding> queries)
    {
        foreach (var (name, type) in events.Where(e => !IsOfDaybook(e.Value)))
            Add(StoredKind.Event, name, type);
        foreach (var aggregate in aggregates)
        {
            if (Add(StoredKind.State, aggregate.Category, aggregate.StateType, aggregate, own: aggregate.Form.Serializer) is { } shape)
                aggregate.Form.Shapes = (shape, known);
        }
        foreach (var results in commands.Select(command => command.Result).OfType<ResultForm>().GroupBy(result => result.Type))
        {
            var shape = Add(StoredKind.Result, results.First().Name, results.Key);
            foreach (var result in results)
                result.Shape = shape;
        }
        SetForms(commands);
        SetForms(queries);
        return new ModelShapes(_types, known) { Commands = _commands };
    }

    private void SetForms(IReadOnlyCollection<CommandBinding> commands)
    {
        var byName = commands.ToLookup(command => CommandFingerprint.NameOf(command.CommandType));
        foreach (var command in commands)
        {
            var type = command.CommandType;
            var name = CommandNames.FullNameOf(type);
            var hasNamesake = byName[CommandFingerprint.NameOf(type)].Skip(1).Any();
            var shape = Add(StoredKind.Command, name, type, hasNamesake: hasNamesake, isOnlySent: command.IsQuery);
            var prepared = command.PreparedValue is var (value, json) && shape is not null
                ? Add(StoredKind.Command, $"{name} (prepared)", value, hasNamesake: hasNamesake, own: json, isOnlySent: true)
                : null;
            command.Form = new CommandForm(new ValueCheck(type, serializer) { Hash = command.FingerprintOfAny }, shape, known)
            {
                Prepared = prepared,
            };
            KeyUse[] named = [.. command.KeySources.Select(key => new KeyUse(key.Source, KeyForm.OfConstant(key.Aggregate.Category)))];
            if (named.Length > 0 && !command.IsQuery && !IsOfDaybook(type))
                _commands.Add(new(hasNamesake ? name : CommandFingerprint.NameOf(type), named));
        }
    }

    private static bool IsOfDaybook(Type type) => type.Assembly == typeof(Decision).Assembly || type.Assembly == typeof(BookModel).Assembly;

    /// <returns>Null if the stored form is not known to follow the shape.</returns>
    private TypeShape? Add(StoredKind kind, string name, Type type, AggregateModel? state = null, bool hasNamesake = false,
        IEventSerializer? own = null, bool isOnlySent = false)
    {
        var json = (own ?? serializer) as JsonEventSerializer;
        if (json is null && TypeReflection.IsSupported)
            _custom ??= CustomContracts.NewOptions();
        if ((json?.Options ?? (kind == StoredKind.Command ? null : _custom)) is not { } options)
            return null;
        _types.Add(new TypeShape(kind, name, type, options)
        {
            IsOfCustomSerializer = json is null,
            Fingerprint = state?.RecordedFingerprint,
            Fold = state?.BuiltFold,
            HasNamesake = hasNamesake,
            IsOnlySent = isOnlySent,
            FillsMissing = kind == StoredKind.Event && upcasts.GetValueOrDefault(type) == type,
        });
        return json is null ? null : _types[^1];
    }
}
