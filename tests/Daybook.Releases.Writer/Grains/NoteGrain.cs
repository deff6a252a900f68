namespace Daybook.Releases.Grains;

[GenerateSerializer]
public sealed class Note
{
    [Id(0)]
    public List<string> Lines { get; set; } = [];
}

public interface INoteGrain : IGrainWithStringKey
{
    /// <summary>Adds a line to both states.</summary>
    Task AddAsync(string line);

    /// <summary>Clears the state in the default provider.</summary>
    Task ClearAsync();

    Task<string> DescribeAsync();
}

/// <summary>A grain with one persistent state in the default storage provider, and one in a named provider.</summary>
[GrainType("note")]
public sealed class NoteGrain(
    [PersistentState("note")] IPersistentState<Note> note, [PersistentState("copy", NoteGrain.Provider)] IPersistentState<Note> copy)
    : Grain, INoteGrain
{
    public const string Provider = "copies";

    public async Task AddAsync(string line)
    {
        note.State.Lines.Add(line);
        await note.WriteStateAsync();
        copy.State.Lines.Add(line.ToUpperInvariant());
        await copy.WriteStateAsync();
    }

    public Task ClearAsync() => note.ClearStateAsync();

    public Task<string> DescribeAsync() => Task.FromResult($"{Describe(note)}; {Describe(copy)}");

    private static string Describe(IPersistentState<Note> state) =>
        $"{(state.RecordExists ? string.Join(", ", state.State.Lines) : "absent")} with ETag {state.Etag ?? "null"}";
}
