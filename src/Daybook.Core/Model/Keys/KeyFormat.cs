namespace Daybook.Core.Model;

/// <summary>Writes keys of one type as text.</summary>
internal abstract class KeyFormat
{
    public abstract Type Type { get; }

    /// <summary>Whether some keys of the type are spelled differently under the two namings.</summary>
    public abstract bool HasTwoSpellings { get; }

    /// <summary>Why different keys might share a text, or equal keys might have two; null when neither can happen.</summary>
    public string? Doubt { get; init; }

    /// <summary>The members whose texts make that of a wrapper or a composite key, in order; null for other types.</summary>
    public (string Name, Type Type)[]? Members { get; init; }

    /// <summary>The text of a key.</summary>
    /// <exception cref="DaybookException">It is empty.</exception>
    public abstract string TextOf(object key, KeyNaming naming);
}

/// <inheritdoc/>
/// <param name="text">Writes a key that is not null.</param>
/// <param name="preview">Writes it under <see cref="KeyNaming.Preview"/>; null where that gives the same text.</param>
internal sealed class KeyFormat<TKey>(Func<TKey, string> text, Func<TKey, string>? preview = null) : KeyFormat
{
    public override Type Type => typeof(TKey);

    public override bool HasTwoSpellings => preview is not null;

    public override string TextOf(object key, KeyNaming naming) => TextOf((TKey)key, naming);

    /// <inheritdoc cref="TextOf(object, KeyNaming)"/>
    public string TextOf(TKey key, KeyNaming naming) =>
        KeyText.NotEmpty(naming == KeyNaming.Exact || preview is null ? text(key) : preview(key));
}
