using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook;

/// <summary>Describes the commands, aggregates and events of one model to the packages around the engine. Immutable.</summary>
internal sealed class BookCatalog
{
    // A catalog lives no longer than its model, so that it does not keep a replaced plugin in memory.
    private static readonly ConditionalWeakTable<BookModel, BookCatalog> s_catalogs = [];

    private readonly BookModel _model;
    private readonly CommandBinding[] _commands;

    private BookCatalog(BookModel model, IEnumerable<CommandBinding> commands) => (_model, _commands) = (model, [.. commands]);

    public IEnumerable<Type> Commands => _commands.Select(command => command.CommandType);

    /// <summary>The commands by their full names, and by their short names where those are unambiguous.</summary>
    public IReadOnlyDictionary<string, Type> CommandNames =>
        field ??= Names.Known.ToDictionary(known => known.Key, known => known.Value.CommandType);

    public IReadOnlyList<AggregateInfo> Aggregates => field ??= [.. _model.Aggregates.Select(aggregate => new AggregateInfo(aggregate))];

    /// <summary>The JSON options with which values are stored; null with a custom serializer.</summary>
    public JsonSerializerOptions? Json => (_model.Codec.Serializer as JsonEventSerializer)?.Options;

    private CommandNames Names => field ??= new(_commands);

    public static BookCatalog Of(BookModel model) => s_catalogs.GetValue(model, static model => new(model, model.Commands));

    /// <summary>The name of a command type without its namespace.</summary>
    public static string NameOf(Type command) => CommandFingerprint.NameOf(command);

    /// <summary>Finds a member that a JSON body gives, but that was lost when the body was deserialized.</summary>
    /// <returns>A message that names the member and the fix; null if nothing was lost.</returns>
    public static string? FindLostMember(ReadOnlySpan<byte> body, object value, JsonTypeInfo contract) =>
        UnsettableMembers.Loss(value, body, contract);

    /// <summary>A catalog with some of the commands only. Its error messages do not reveal the others.</summary>
    public BookCatalog WithCommands(Func<Type, bool> predicate) => new(_model, _commands.Where(command => predicate(command.CommandType)));

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: the name is unknown or ambiguous.</exception>
    public Type Command(string name) => Names.Find(name).CommandType;

    /// <summary>Whether any command has this name, ignoring namespaces.</summary>
    public bool HasCommandLike(string name) => Commands.Select(NameOf).Contains(RecordedOutcomes.ShortName(name));

    /// <summary>The type of the result that a command's handler returns; null if it has none, or the command is unknown.</summary>
    public Type? ResultOf(Type command) => Array.Find(_commands, binding => binding.CommandType == command)?.Result?.Type;

    /// <summary>The aggregates that a command names, in the order of its handler's parameters.</summary>
    /// <exception cref="DaybookException">The command is unknown, or one of its keys is invalid.</exception>
    public List<(string Category, StreamId Stream)> TargetsOf<TCommand>(TCommand command)
        where TCommand : notnull
    {
        var targets = new List<Target>();
        _model.Command<TCommand>().Collect(command, targets);
        return targets.ConvertAll(target => (target.Model.Category, target.Stream));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: it is not registered.</exception>
    public AggregateInfo Aggregate(Type state) => new(_model.Aggregate(state));

    /// <summary>Identifies the code with which methods outside the model fold the book's events; 0 if it cannot be read.</summary>
    public uint FoldOf(IEnumerable<MethodInfo> methods) => FoldIdentity.IdOf(
        TypeReflection.IsSupported ? FoldCode.Describe(methods, _model.Codec.Registered) : "", version: 1);

    /// <summary>The stored form of an event.</summary>
    public EventData Encode(object @event) => _model.Codec.Encode(@event);

    /// <summary>Whether an upcast may need the version and metadata that a new event gets when it is stored.</summary>
    public bool NeedsMetadata(object @event) => _model.Codec.NeedsMetadata(@event);

    /// <summary>The body of a stored event, decrypted and upcast; null if the book ignores events of its type.</summary>
    /// <exception cref="DaybookException">The type is not registered, or the body cannot be read.</exception>
    public async ValueTask<object?> DecodeAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        if (_model.Codec.IsIgnored(recorded.Type))
            return null;
        await _model.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
        return _model.Codec.Read(recorded);
    }
}
