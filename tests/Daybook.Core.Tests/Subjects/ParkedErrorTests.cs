using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Servers;

namespace Daybook.Core.Tests.Subjects;

/// <summary>A projection throws an exception that quotes personal data.</summary>
public sealed class ParkedErrorTests
{
    [Fact]
    public async Task Status_of_the_parked_projection_has_asterisks_in_its_place()
    {
        await using var book = await new Shop().OpenAsync(builder => builder.AddProjection<Picky, Addressee>());
        await book.Send(new Register("ann", "Annabel", "Bonn"));
        await book.JobsSettledAsync();
        Assert.Contains(book.Projections.Status, status => status.State == ProjectionState.Parked);

        var error = book.Projections.Status.Single(status => status.ParkedAt is not null).Error;
        Assert.Contains("Nobody is called *** in ***", error, StringComparison.Ordinal);
        Assert.DoesNotContain("Annabel", error, StringComparison.OrdinalIgnoreCase);
    }

    [Projection("picky", Version = 1)]
    private sealed class Picky : IDocumentProjection<Addressee>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Registered ? ["all"] : [];

        public Addressee Apply(string key, Addressee? document, ProjectedEvent projected) => projected.Body is Registered e
            ? throw new InvalidOperationException($"Nobody is called {e.Name?.ToUpperInvariant()} in {e.City}")
            : new(0, null);
    }
}
