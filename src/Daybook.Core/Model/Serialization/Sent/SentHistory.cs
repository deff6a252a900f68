namespace Daybook.Core.Model;

/// <summary>A shape that another release gives a command.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Shape">The shape, with its defaults.</param>
/// <param name="IsNewer">Whether it came to the book after the shape of this process.</param>
internal sealed record SentShape(string Id, Shape Shape, bool IsNewer);

/// <summary>The shapes of one command in other releases. A shape is as old as its first record, so a rollback stays the older release.
/// </summary>
internal sealed class SentHistory
{
    /// <param name="own">The command in this process.</param>
    /// <param name="recorded">The shapes of the book, oldest first.</param>
    /// <param name="introduced">The shapes of clients. One that no node has recorded counts as newer.</param>
    public SentHistory(TypeShape own, IReadOnlyList<RecordedShape> recorded, IReadOnlyList<RecordedShape> introduced)
    {
        Recorded = recorded;
        Introduced = introduced;
        var records = recorded.Where(shape => KnownShapes.Describes(shape, own)).ToList();
        var unrecorded = introduced.Where(shape => KnownShapes.Describes(shape, own) && !records.Exists(each => each.Id == shape.Id));
        var ownAge = FirstOf(own.Name, own.Id);
        Shapes =
        [
            .. records.Select(shape => new SentShape(shape.Id, shape.Parse(), ownAge >= 0 && FirstOf(shape.Name, shape.Id) > ownAge)),
            .. unrecorded.Select(shape => new SentShape(shape.Id, shape.Parse(), IsNewer: true)),
        ];

        int FirstOf(string name, string id) => records.FindIndex(shape => shape.Name == name && shape.Id == id);
    }

    public IReadOnlyList<RecordedShape> Recorded { get; }

    public IReadOnlyList<RecordedShape> Introduced { get; }

    public IReadOnlyList<SentShape> Shapes { get; }
}
