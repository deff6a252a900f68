using System.Buffers;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The personal values that the application's code could see of a command, and so may have quoted in an exception.</summary>
internal static class SeenTexts
{
    /// <inheritdoc cref="IValueTransform.MaskOf"/>
    public static List<string> Of(PersonalValues values, IEventSerializer serializer, object? command, CommandOptions? options,
        ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var texts = values.TextsOf(command, withNumbers: true);
        if (command is not null && options is not null)
            texts.AddRange(values.PreparedTextsOf(command, options));
        for (var i = 0; i < targets.Length && i < states.Length; i++)
        {
            if (targets[i] is { Model.HoldsPersonalData: true } target && states[i].State is { } state)
                texts.AddRange(InState(serializer, target, state));
        }
        return texts;
    }

    /// <summary>A state has no marks, so all its text counts, except its key.</summary>
    public static List<string> InState(IEventSerializer serializer, Target target, object kept)
    {
        try
        {
            var json = new ArrayBufferWriter<byte>();
            serializer.Serialize(target.Model.Form.Open(kept)!, json);
            return JsonTexts.In(json.WrittenSpan).FindAll(text => !target.Stream.Value.EndsWith($"/{text}", StringComparison.Ordinal));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return []; // such a state is never stored, so it need not be serializable
        }
    }
}
