namespace Daybook.Core.Model;

/// <summary>How a book names the claims of unique values.</summary>
internal enum ClaimStage
{
    /// <summary>By the value, which is where Daybook 0.6.0 looks. A process that already knows of the next level may have used a hash.
    /// </summary>
    Plain,

    /// <summary>By a hash of the value. Earlier values may have only their plain claims.</summary>
    Switching,

    /// <summary>By a hash of the value. Plain claims are not read.</summary>
    Hashed,
}

/// <summary>The <see cref="ClaimStage"/> of a book as this process knows it. It may be behind, but never ahead. Thread-safe.</summary>
internal sealed class ClaimNaming
{
    private volatile string[]? _erasing;

    /// <summary>Whether the book's level allows hashed names.</summary>
    public Func<bool> AllowsHashes { get; set; } = static () => true;

    /// <summary>The categories whose plain claims are still to be erased; null until all values have their hashed claims.</summary>
    public string[]? Erasing
    {
        get => _erasing;
        set => _erasing = value ?? _erasing;
    }

    public ClaimStage Stage => _erasing is not null ? ClaimStage.Hashed : AllowsHashes() ? ClaimStage.Switching : ClaimStage.Plain;
}
