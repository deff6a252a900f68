namespace Daybook.Projections;

/// <summary>A decoder that knows the personal data of events.</summary>
internal interface IRedactingDecoder
{
    /// <inheritdoc cref="Core.Model.IValueTransform.Redact"/>
    string Redact(RecordedEvent? recorded, string text);
}

/// <summary>Redacts with any decoder.</summary>
internal static class Redaction
{
    /// <summary>The text as it is if the decoder knows no personal data.</summary>
    public static string Redact(this IEventDecoder decoder, RecordedEvent? recorded, string text) =>
        (decoder as IRedactingDecoder)?.Redact(recorded, text) ?? text;
}
