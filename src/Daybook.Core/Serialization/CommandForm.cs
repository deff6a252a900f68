using System.Buffers;
using System.Text;
using Daybook.Core.Serialization.Shapes;

namespace Daybook.Core.Serialization;

/// <summary>
/// How commands of one type are stored for a timer or sent to another process. Another release may read them, so the JSON can end with a
/// stamp that names the shape in which it was written.
/// </summary>
/// <param name="check">Writes the commands.</param>
/// <param name="shape">The shape of the type; null with a custom serializer.</param>
/// <param name="known">The shapes of other releases.</param>
internal sealed class CommandForm(ValueCheck check, TypeShape? shape, KnownShapes known)
{
    private const int IdLength = 12;

    private static ReadOnlySpan<byte> StampStart => ",\"daybook.shape\":\""u8;

    private static ReadOnlySpan<byte> StampEnd => "\"}"u8;

    /// <summary>The body of a timer's command.</summary>
    /// <exception cref="Exception">The command does not survive serialization.</exception>
    public byte[] Store(object command)
    {
        var body = check.Write(command);
        return shape?.Shape.Kind == ShapeKind.Object && body is [(byte)'{', _, .., (byte)'}']
            ? [.. body.AsSpan(..^1), .. StampStart, .. Encoding.ASCII.GetBytes(shape.Id), .. StampEnd]
            : body;
    }

    /// <summary>Writes a command for another process. Only enums need the stamp there, as the body names its members.</summary>
    /// <exception cref="Exception">The command does not survive serialization.</exception>
    public void Send(object command, IBufferWriter<byte> destination)
    {
        if (shape is { HasEnums: true })
            destination.Write(Store(command));
        else
            check.Write(command, destination);
    }

    /// <summary>Removes the stamp from a body, and compares the shape that it names with that of the code.</summary>
    /// <param name="body">The body.</param>
    /// <param name="isChecked">False if the shape is not known, so that <see cref="Check"/> has to follow.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the type has changed incompatibly.</exception>
    public ReadOnlySpan<byte> Open(ReadOnlySpan<byte> body, out bool isChecked)
    {
        var start = body.Length - StampStart.Length - IdLength - StampEnd.Length;
        isChecked = shape is null;
        if (start <= 0 || !body[start..].StartsWith(StampStart) || !body.EndsWith(StampEnd))
            return body;
        var id = Encoding.ASCII.GetString(body.Slice(start + StampStart.Length, IdLength));
        var changes = shape is null || id == shape.Id ? [] : known.ChangesSince(id, shape);
        if (changes is [_, ..])
            throw new DaybookException(ErrorCode.InvalidArgument, shape!.Explain(changes));
        isChecked = changes is not null;
        return (byte[])[.. body[..start], (byte)'}'];
    }

    /// <summary>Checks that a command has all that its body gave.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a member was renamed or cannot be set.</exception>
    public void Check(ReadOnlySpan<byte> body, object command)
    {
        if (BodyCheck.IsSuspect(shape!.Shape, body) && !known.IsAccepted(shape) && LossOf(body, command) is { } loss)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The {shape} does not match its body. {loss}");
    }

    private string? LossOf(ReadOnlySpan<byte> body, object command) => BodyCheck.Loss(shape!.Shape, body, () => check.Unchecked(command));
}
