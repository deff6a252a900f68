using System.Text.Json;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;

namespace Daybook.Core.Tests.States;

/// <summary>Values whose runtime type JSON would lose. A generic derived type is as invisible at startup as one of another
/// assembly.</summary>
public sealed class RuntimeTypeTests
{
    public static TheoryData<object, string> Lossy => new()
    {
        { new Planned([new Pause<int>(0, 1)], null), "A value in 'Planned.Steps' is a" },
        { new Planned([], (1, 2)), "its field 'Item1'" },
        { new Planned([], new Dictionary<string, object> { ["a"] = new { Parts = (1, 2) } }), "its field 'Item1'" },
    };

    [Theory]
    [MemberData(nameof(Lossy), DisableDiscoveryEnumeration = true)]
    public async Task Event_that_would_lose_data_fails_its_command(object lossy, string finding)
    {
        await using var book = await OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Emit("a", lossy)));
        Assert.Contains(finding, refused.Message, StringComparison.Ordinal);
        Assert.Null((await book.ReadAsync<Route>("a")).State);
    }

    [Fact]
    public async Task Base_type_and_object_members_that_json_holds_whole_are_stored()
    {
        await using var book = await OpenAsync();
        var extra = new Dictionary<string, object?> { ["a"] = 1m, ["b"] = new { Text = "x" }, ["c"] = null, ["d"] = new object() };
        await book.Send(new Emit("a", new Planned([new(3)], extra)));
        Assert.Equal(3, (await book.ReadAsync<Route>("a")).State!.Last.Length);
    }

    [Fact]
    public async Task State_keeps_a_derived_member_by_doing_without_snapshots()
    {
        await using var book = await OpenAsync();
        await book.Send(new Emit("a", new Paused(7)));
        Assert.Equal(7, Assert.IsType<Pause<int>>((await book.ReadAsync<Route>("a")).State!.Last).Delay);
    }

    [Fact]
    public async Task Result_and_document_that_would_lose_data_fail()
    {
        await using var book = await OpenAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Ask("a")));
        Assert.Contains("A value in 'Route.Last' is a", refused.Message, StringComparison.Ordinal);
        var documents = new DocumentForm<Route>(new JsonSerializerOptions());
        Assert.Contains("'Route.Last'", Assert.Throws<JsonException>(() => documents.Restore(new(new Pause<int>(0, 1)))).Message,
            StringComparison.Ordinal);
    }

    private static ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers))
        .Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 1)).OpenAsync();

    internal record Step<T>(T Length);

    internal sealed record Pause<T>(T Length, int Delay) : Step<T>(Length);

    internal sealed record Emit(string Route, object Event);

    internal sealed record Ask(string Route);

    [EventType("route.planned")]
    internal sealed record Planned(IReadOnlyList<Step<int>> Steps, object? Extra);

    [EventType("route.paused")]
    internal sealed record Paused(int Delay);

    internal sealed record Route(Step<int> Last)
    {
        public static Route Create(Planned e) => new(e.Steps.Count > 0 ? e.Steps[^1] : new(0));

        public static Route Create(Paused e) => new(new Pause<int>(0, e.Delay));
    }

    private static class Handlers
    {
        public static Decision Handle(Emit c, Route? route) => Decision.Emit(c.Event);

        public static Decision<Route> Handle(Ask c, Route? route) => Decision.Nothing.Return(new Route(new Pause<int>(0, 1)));
    }
}
