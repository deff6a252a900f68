using System.Buffers;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// How commands of one type are stored for a timer or sent to another process. Another release may read them, so the JSON can end with a
/// stamp that names the shape in which it was written.
/// </summary>
/// <param name="check">Writes the commands.</param>
/// <param name="shape">The shape of the type; null with a custom serializer.</param>
/// <param name="known">The shapes of other releases.</param>
internal sealed class CommandForm(ValueCheck check, TypeShape? shape, KnownShapes known)
{
    /// <summary>The shape of the value that is prepared for the commands; null if there is none.</summary>
    public TypeShape? Prepared { get; init; }

    /// <summary>The shapes of all that is sent with a command.</summary>
    public RecordedShape[] Describe() => [.. new[] { shape, Prepared }.OfType<TypeShape>().Select(type => type.ToRecord())];

    /// <summary>The body of a timer's command.</summary>
    /// <exception cref="Exception">The command does not survive serialization.</exception>
    public byte[] Store(object command) => ShapeStamp.Add(check.Write(command), shape?.Shape.Kind == ShapeKind.Object ? shape.Id : null);

    /// <summary>The same for a queued command, which must not lose the value of an ignored member either.</summary>
    public byte[] StoreWhole(object command)
    {
        var body = Store(command);
        check.RequireIgnoredKept(command);
        return body;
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
    /// <param name="isChecked">False if the shape is not known, so that <see cref="Check"/> has to compare the body.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the type has changed incompatibly.</exception>
    public ReadOnlySpan<byte> Open(ReadOnlySpan<byte> body, out bool isChecked)
    {
        isChecked = shape is null;
        if (ShapeStamp.Of(body) is not { } id)
            return body;
        var changes = shape is null ? null : known.ChangesSince(id == ShapeStamp.First ? known.FirstIdOf(shape) : id, shape);
        var command = ShapeStamp.Remove(body);
        if (changes?.In(command) is [_, ..] found)
            throw new DaybookException(ErrorCode.InvalidArgument, shape!.Explain(found));
        isChecked |= id == shape?.Id || (changes is not null && id != ShapeStamp.First);
        return command;
    }

    /// <summary>Checks that a command has all that its body gave.</summary>
    /// <param name="stamped">The body as it was given to <see cref="Open"/>.</param>
    /// <param name="body">The body that it returned.</param>
    /// <param name="isChecked">Whether it has compared the shapes.</param>
    /// <param name="command">What was read from the body.</param>
    /// <returns>What must pass the <see cref="MemberGuard"/> before the command is decided; usually null.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a member was renamed or cannot be set.</exception>
    public ForeignBody? Check(ReadOnlySpan<byte> stamped, ReadOnlySpan<byte> body, bool isChecked, object command)
    {
        var stamp = ShapeStamp.Of(stamped);
        if (shape is null || stamp == shape.Id)
            return null;
        if (!BodyCheck.IsSuspect(shape.Shape, body))
            return stamp is null or ShapeStamp.First ? null : ForeignBody.Find(shape, known, body, stamp, isDoubtful: !isChecked);
        var rewritten = TryRewrite(command);
        if (!isChecked && !known.IsAccepted(shape) && LossOf(body, rewritten) is { } loss)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The {shape} does not match its body. {loss}");
        var isDoubtful = (stamp is not null && !isChecked) || !body.SequenceEqual(rewritten);
        return stamp == ShapeStamp.First ? null : ForeignBody.Find(shape, known, body, stamp, isDoubtful);
    }

    /// <summary>The value that another process has prepared, if it must pass the <see cref="MemberGuard"/>.</summary>
    public ForeignBody? CheckPrepared(CommandOptions options)
    {
        if (Prepared is null || options.Headers?.GetValueOrDefault(PreparedAttribute.Header) is not { } json)
            return null;
        var body = Encoding.UTF8.GetBytes(json);
        return Prepared.HasEnums || BodyCheck.IsSuspect(Prepared.Shape, body)
            ? ForeignBody.Find(Prepared, known, body, stamp: null, isDoubtful: false)
            : null;
    }

    /// <summary>A computed property may throw, which is no loss.</summary>
    private byte[]? TryRewrite(object command) => ShapeSource.Try(() => check.Unchecked(command));

    private string? LossOf(ReadOnlySpan<byte> body, byte[]? rewritten) =>
        BodyCheck.Loss(shape!.Shape, body, rewritten is null ? null : () => rewritten);
}
