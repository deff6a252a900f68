namespace Daybook.Coordination;

/// <summary>A coordinator that can tell whether its records were moved or copied here. Unlike <see cref="ILocatedCoordinator"/>, it
/// treats doubt as the same place, because a mismatch stops the application.</summary>
internal interface IPlacedCoordinator
{
    /// <returns>Null if this storage cannot tell.</returns>
    ValueTask<StoragePlace?> FindPlaceAsync(CancellationToken cancellationToken);
}

/// <summary>Where the records of a book are stored.</summary>
/// <param name="Marks">A restart, a renaming or a failover keeps at least one of them, and a copy keeps none.</param>
/// <param name="Address">What the tool takes after <c>--book</c>.</param>
/// <param name="Adopt">The C# call that declares a move.</param>
/// <param name="Separate">The C# call that declares a copy.</param>
internal sealed record StoragePlace(IReadOnlyList<string> Marks, string Address, string Adopt, string Separate);
