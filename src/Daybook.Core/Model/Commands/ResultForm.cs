using System.Buffers;
using System.Collections;
using Daybook.Core.Common;

namespace Daybook.Core.Model;

/// <summary>
/// How the results of a handler are stored. An outcome carries its result in the stored form until it reaches the sender, so that the first
/// attempt gets what a retry gets.
/// </summary>
/// <param name="type">The type that the handler declares.</param>
internal sealed class ResultForm(Type type)
{
    private StateForm _form = StateForm.AsObjects;

    public Type Type => type;

    /// <summary>The name that is stored beside a result, to find its type by.</summary>
    public string Name { get; } = type.ToString();

    /// <summary>Its shape; null with a custom serializer.</summary>
    public TypeShape? Shape { get; set; }

    /// <summary>States how its values are written and read.</summary>
    public void Complete(StateForm form) => _form = form;

    /// <exception cref="DaybookException"><see cref="ErrorCode.HandlerFailed"/>: it cannot be written and read back.</exception>
    public EventData Write(object result)
    {
        var bytes = EncoderPool.Take();
        try
        {
            if (type.IsInterface && KnownTypes.IsOfFramework(type) && result is IEnumerable && !IsList(result)) // it is read back as a list
                bytes.Write(_form.Serialized(result));
            else
                _form.Write(_form.Keep(result)!, bytes);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed, $"The result of type '{type}' cannot be stored: {ExceptionText.Of(e)}", e);
        }
        var stored = new EventData(Name, bytes.WrittenSpan.ToArray());
        EncoderPool.Return(bytes);
        return stored;
    }

    public object Read(ReadOnlySpan<byte> stored) => _form.Read(stored);

    private static bool IsList(object result) => result.GetType() is { Namespace: "System.Collections.Generic", IsPublic: true };

    /// <summary>The outcome for the sender. A result that cannot be read any more stays in its stored form: the command took effect all the
    /// same.</summary>
    public Outcome Open(Outcome outcome)
    {
        if (outcome is not Outcome.Accepted { Result: EventData stored } accepted)
            return outcome;
        if (stored.Type != Name && Shape is not null && BodyCheck.Loss(Shape.Shape, stored.Data.Span) is not null)
            return outcome; // an earlier release returned another type, whose shape the book did not compare with this one
        if (Shape?.Guard?.WhyUnreadable(stored.Data.Span) is not null)
            return outcome;
        try
        {
            return accepted with { Result = _form.Read(stored.Data.Span) };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return outcome;
        }
    }
}
