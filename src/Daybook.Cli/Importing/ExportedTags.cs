namespace Daybook.Cli.Importing;

/// <summary>Checks that an export has each tagged event in all its streams. Only the lines of the copies have their versions.</summary>
internal sealed class ExportedTags(ExportFile file) : IDisposable
{
    /// <summary>For a type and its tags: the line from which they are unbalanced, and the lines that each tag has had since.</summary>
    private readonly TemporaryMap<Seen> _unbalanced = new();

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its tags are invalid.</exception>
    public void Add(ExportLine line)
    {
        if (line.Event is not { Tags.Count: > 1 } e)
            return;
        string[] tags = [.. e.Tags!];
        var index = Array.IndexOf(tags, e.Stream.Value);
        if (index < 0 || tags.Any(string.IsNullOrEmpty) || tags.Distinct().Count() < tags.Length)
            throw file.ErrorAt(line.Number, "\"tags\" must be distinct stream names, and include \"stream\".");
        if (tags.Any(tag => tag.Length > StreamId.MaxLength || tag.Any(char.IsControl)))
            throw file.ErrorAt(line.Number, $"A tag must have at most {StreamId.MaxLength} characters, and no control characters.");
        if (e.Type is "daybook.value-taken.v1" or "daybook.value-freed.v1")
            return; // a claim names the value's owner, but is not in that stream
        var key = string.Join('\n', tags.Prepend(e.Type));
        var seen = _unbalanced[key] ?? new Seen(line.Number, tags, new long[tags.Length]);
        var count = ++seen.Lines[index];
        _unbalanced[key] = seen.Lines.All(lines => lines == count) ? null : seen;
    }

    /// <param name="hasGap">Whether the file says that events of a stream were deleted.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a stream lacks an event with its tag.</exception>
    public void CheckComplete(Func<string, bool> hasGap)
    {
        var (number, stream) = _unbalanced.InOrder().Select(each => each.Value)
            .SelectMany(seen => seen.Tags.Where((tag, i) => seen.Lines[i] < seen.Lines.Max() && !hasGap(tag)),
                (seen, tag) => (seen.Number, tag))
            .DefaultIfEmpty().MinBy(each => each.Number);
        if (stream is not null)
            throw file.ErrorAt(number,
                $"Events with these tags are missing from stream '{stream}'. Export with --copies and without filters.");
    }

    public void Dispose() => _unbalanced.Dispose();

    private readonly record struct Seen(long Number, string[] Tags, long[] Lines);
}
