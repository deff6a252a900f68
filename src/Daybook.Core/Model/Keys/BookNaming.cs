namespace Daybook.Core.Model;

/// <summary>How one book spells keys in the names of its streams (docs/design/compatibility.md#key-naming-and-older-models).</summary>
/// <param name="Chosen">Its naming; null for a mixed book whose owner has not chosen one.</param>
/// <param name="IsMixed">Whether it may have streams of both namings.</param>
internal sealed record BookNaming(KeyNaming? Chosen, bool IsMixed)
{
    public static BookNaming Exact { get; } = new(KeyNaming.Exact, false);

    public static BookNaming Preview { get; } = new(KeyNaming.Preview, false);

    public static BookNaming Mixed { get; } = new(null, true);

    /// <summary>The naming of keys for which no stream decides.</summary>
    public KeyNaming Default => Chosen ?? KeyNaming.Exact;

    /// <summary>Whether any stream may have the preview's spelling.</summary>
    public bool HasPreviewNames => this != Exact;

    /// <summary>This naming after the application has chosen one. The streams that exist stay, so a change makes the book mixed.</summary>
    public BookNaming With(KeyNaming? choice) => choice is null || choice == Chosen ? this : new(choice, true);

    /// <summary>Chooses between the two spellings of a key in a mixed book.</summary>
    /// <param name="exact">Its stream under the exact naming.</param>
    /// <param name="hasExact">Whether that stream has events.</param>
    /// <param name="preview">Its stream under the preview naming.</param>
    /// <param name="hasPreview">Whether that stream has events.</param>
    /// <exception cref="DaybookException">The streams do not decide, and no naming was chosen.</exception>
    public KeyNaming Choose(Target exact, bool hasExact, Target preview, bool hasPreview) => (hasExact, hasPreview) switch
    {
        (false, true) when !KeyFormats.MayBeExactTextOfAnother(preview.Key) => KeyNaming.Preview,
        (true, false) when !KeyFormats.MayBePreviewTextOfAnother(exact.Key) => KeyNaming.Exact,
        (false, false) when !KeyFormats.MayBePreviewTextOfAnother(exact.Key) => Default,
        _ => Chosen ?? throw Ambiguous(exact.Stream, preview.Stream),
    };

    /// <summary>The error for a key that may mean either of two streams.</summary>
    public static DaybookException Ambiguous(StreamId exact, StreamId preview) => new(ErrorCode.InvalidArgument,
        $"The key may mean stream '{preview}', as 0.1.0-preview named it, or '{exact}', as 0.1.0 named it, and both releases have " +
        "written to this book. Nothing was changed. Choose one with UseKeyNaming; see \"Stream names\" in docs/deploy/upgrading.md.");
}
