using Daybook.Core.Features;

namespace Daybook;

public sealed partial class Book
{
    /// <summary>What its checks of keys and unique values have found.</summary>
    internal CheckFindings Findings { get; } = new();

    /// <summary>The book as its features read it.</summary>
    internal CheckedBook Checked => new(Client.Models, Client.Partitions,
        async token => (await Storage.OpenedAsync(token).ConfigureAwait(false)).Coordinator, Scheduler, Time) { Findings = Findings };
}
