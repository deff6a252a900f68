namespace Daybook.Testing.Tests.Lives;

/// <summary>A consumer of one tenant's events, or of one key prefix within a scope.</summary>
/// <param name="Name">Its subscription.</param>
/// <param name="Scope">Its scope.</param>
/// <param name="Group">Its key prefix; null for the whole tenant.</param>
internal sealed record Follower(string Name, Scope Scope, string? Group)
{
    public EventFilter Filter => new() { Group = Group };

    /// <summary>Identifies an event in any scope, in any of its streams, and after a re-partitioning.</summary>
    public static string NameOf(RecordedEvent recorded, Func<object> body) =>
        recorded.Type == DataSubjectForgotten.Type ? $"forgotten {KeyOf(((DataSubjectForgotten)body()).Subject)}"
        : recorded.Tags is null ? $"{PlaceOf(recorded.Stream, recorded.Version)} of {recorded.Metadata.CommandId}"
        : $"tagged by {recorded.Metadata.CommandId}";

    public static string PlaceOf(StreamId stream, StreamVersion version) => $"{stream.Value.Split('/')[0]}/{KeyOf(stream.Value)}@{version}";

    public IEventStore StreamsIn(Book book) => Scope.In(book).Streams;

    public bool Wants(StreamId stored, Grouping groups) => Scope.Of(stored) == Scope && (Group is null || groups.PrefixOf(stored) == Group);

    public bool HasOnePartition(Grouping groups) => Group is not null || groups.Tenants.Contains(Scope.Tenant);

    private static string KeyOf(string stream) => stream[(stream.LastIndexOf('/') + 1)..];
}
