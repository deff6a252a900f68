using System.CommandLine;
using System.Globalization;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Cli.Books;

/// <summary>What decides the partition of each stream in a book.</summary>
internal sealed record BookLayout(int Partitions, PlacementRule Placement)
{
    /// <returns>Null if there is no book.</returns>
    public static async Task<BookLayout?> ReadAsync(ICoordinator coordinator, CancellationToken cancellationToken) =>
        await StoredBook.ReadLayoutAsync(coordinator, cancellationToken).ConfigureAwait(false) is var (partitions, placement)
            ? new(partitions, placement)
            : null;

    /// <summary>Creates the option <c>--placement</c>.</summary>
    /// <param name="fallback">Describes the rule that applies without it.</param>
    public static Option<PlacementRule?> PlacementOption(string fallback) => new("--placement")
    {
        HelpName = "RULE",
        Description = "The placement rule of a new book, such as 'spread', 'tenant' or 'prefix : of customer,wallet'. " +
            $"Default: {fallback}.",
        CustomParser = result =>
        {
            try
            {
                return PlacementRule.Parse(result.Tokens[0].Value);
            }
            catch (DaybookException e)
            {
                result.AddError(e.Message);
                return null;
            }
        },
    };

    /// <summary>Creates the option <c>--allow-unmatched</c>.</summary>
    public static Option<bool> UnmatchedOption() => new("--allow-unmatched")
    {
        Description = "Accept a placement rule with a category, tenant or separator that no stream has yet.",
    };

    /// <summary>Checks <c>--placement</c> against the layout of an existing book.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has another rule.</exception>
    public void ExpectPlacement(PlacementRule? given)
    {
        if (given is not null && !given.Equals(Placement))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The book exists with the placement rule '{Placement}', so it cannot get '{given}'. Nothing was imported. " +
                "Omit --placement, import into a new book, or change the rule with 'daybook repartition'.");
    }

    public DaybookBuilder ApplyTo(DaybookBuilder builder) =>
        builder.Configure(options => options.Partitions = Partitions).UsePlacement(Placement);

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Partitions} partitions")
        + (Placement.IsSpread ? "" : $" and the placement rule '{Placement}'");
}
