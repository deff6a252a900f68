using Daybook.Projections;

namespace Daybook.Postgres.Tests.Documents;

/// <summary>Each folder's document has its parent's title. A rename finds the children in the parent's document.</summary>
[Projection("folders")]
internal class Folders : ILookupProjection<Folders.Page>
{
    public static Titled Handle(Entitle c, Folder? folder) => new(c.Title, c.Parent);

    public IEnumerable<string> KeysOf(ProjectedEvent projected, IDocuments<Page> documents) => projected.Body switch
    {
        Titled { Parent: { } parent } => [projected.Recorded.Stream.Key, parent],
        Titled => [projected.Recorded.Stream.Key, .. documents.Find(projected.Recorded.Stream.Key)?.Children ?? []],
        _ => [],
    };

    public Page? Apply(string key, Page? document, ProjectedEvent projected, IDocuments<Page> documents)
    {
        var (own, (title, parent)) = (projected.Recorded.Stream.Key, (Titled)projected.Body);
        if (key == own)
            return new(title, parent is null ? "" : documents.Find(parent)!.Title, document?.Children ?? []);
        if (key != parent)
            return document! with { Path = $"{document.Path}>{documents.Find(own)!.Title}" };
        document!.Children.Add(own); // in place, which a discarded call must not leave behind
        return document;
    }

    internal sealed record Page(string Title, string Path, List<string> Children);

    internal sealed record Entitle(string Folder, string Title, string? Parent = null);

    [EventType("folders.titled")]
    internal sealed record Titled(string Title, string? Parent);

    internal sealed class Folder
    {
        public string Title { get; private set; } = "";

        public void Apply(Titled e) => Title = e.Title;
    }

    [Projection("folders", Version = 2)]
    internal sealed class Rebuilt : Folders;
}
