using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>The stored form of a command, to be read once its type is known.</summary>
/// <param name="Body">The bytes.</param>
/// <param name="Serializer">Reads them.</param>
internal sealed record CommandBody(ReadOnlyMemory<byte> Body, IEventSerializer Serializer) : ICommandVisitor<SentCommand>
{
    /// <exception cref="DaybookException">The body is none of such a command (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public SentCommand Visit<TCommand>(CommandBinding<TCommand> binding)
        where TCommand : notnull
    {
        var body = binding.Form.Open(Body.Span, out var isChecked);
        var command = Read<TCommand>(body);
        return new SentCommand<TCommand>(binding, command) { Foreign = binding.Form.Check(Body.Span, body, isChecked, command) };
    }

    private TCommand Read<TCommand>(ReadOnlySpan<byte> body)
    {
        try
        {
            return (TCommand)Serializer.Deserialize(typeof(TCommand), body);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            var cause = e is DaybookException { InnerException: { } inner } ? inner : e;
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The body is not a valid command '{CommandFingerprint.NameOf(typeof(TCommand))}': {ExceptionText.Of(cause)}", e);
        }
    }
}
