using System.Diagnostics.CodeAnalysis;
using System.Text;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// The parameter that takes what was prepared. The result travels and is recorded as a header of the command; the handler gets what is read
/// back from it, so that all attempts decide by the same, in whichever process.
/// </summary>
internal abstract class PreparedSlot<TCommand> : ParameterSlot<TCommand>
{
    public override bool IsOfCommand => true;

    /// <summary>The interface that prepares it.</summary>
    public abstract Type Interface { get; }

    /// <summary>The type of the result, and what writes it.</summary>
    public abstract (Type Type, JsonEventSerializer Serializer) Value { get; }

    /// <summary>Calls what prepares it.</summary>
    /// <returns>The result as JSON.</returns>
    public abstract ValueTask<string> PrepareAsync(
        object preparation, TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken);

    public override void Collect(TCommand command, List<Target> targets, KeyNaming naming)
    {
    }

    [RequiresDynamicCode(TypeReflection.Needed)]
    public static PreparedSlot<TCommand> Of(Type result) => (PreparedSlot<TCommand>)Activator.CreateInstance(
        typeof(PreparedSlot<,>).MakeGenericType(typeof(TCommand), result), new JsonEventSerializer())!;
}

/// <inheritdoc/>
/// <param name="json">Writes and reads results.</param>
internal sealed class PreparedSlot<TCommand, TResult>(JsonEventSerializer json) : PreparedSlot<TCommand>
    where TCommand : notnull
    where TResult : class
{
    private ValueCheck? _check;
    private Shape? _shape;
    private byte[] _body = [];
    private object? _unused;

    public override Type Interface => typeof(IPrepare<TCommand, TResult>);

    public override (Type Type, JsonEventSerializer Serializer) Value => (typeof(TResult), json);

    public override async ValueTask<string> PrepareAsync(
        object preparation, TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
    {
        var result = await ((IPrepare<TCommand, TResult>)preparation).PrepareAsync(command, id, options,
            cancellationToken).ConfigureAwait(false)
            ?? throw new DaybookException(ErrorCode.HandlerFailed,
                $"{preparation.GetType().Name} returned null for '{typeof(TCommand).Name}'; return a value.");
        try
        {
            return Encoding.UTF8.GetString((_check ??= new(typeof(TResult), json)).Write(result));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"The '{typeof(TResult)}' that was prepared for '{typeof(TCommand).Name}' cannot be serialized: {ExceptionText.Of(e)}", e);
        }
    }

    public override ParameterSlot<TCommand> For(TCommand command, CommandOptions options)
    {
        var prepared = options.Headers?.GetValueOrDefault(PreparedAttribute.Header) ?? throw new DaybookException(ErrorCode.InvalidArgument,
            $"Nothing was prepared for the command '{typeof(TCommand).Name}': it came from a process that does not have the same " +
            "handlers.");
        var body = Encoding.UTF8.GetBytes(prepared);
        _shape ??= new ContractShapes(json.Options).Of(typeof(TResult));
        if (BodyCheck.IsSuspect(_shape, body) && BodyCheck.Loss(_shape, body) is { } loss)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The value prepared for the command '{typeof(TCommand).Name}' does not match '{typeof(TResult)}'. {loss}");
        return new PreparedSlot<TCommand, TResult>(json) { _body = body, _unused = json.Deserialize(typeof(TResult), body) };
    }

    /// <summary>Each call of the handler gets a separate value, because an earlier one may have changed its own.</summary>
    public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next) =>
        Interlocked.Exchange(ref _unused, null) ?? json.Deserialize(typeof(TResult), _body);
}
