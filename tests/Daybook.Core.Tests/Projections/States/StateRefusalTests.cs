using System.Text.Json.Serialization;
using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Projections.States.Theater;

namespace Daybook.Core.Tests.Projections.States;

/// <summary><c>AddReadModel</c> refuses states whose documents would be unsafe or wrong.</summary>
public sealed class StateRefusalTests
{
    [Fact]
    public Task Personal_data_is_refused() => ExpectAsync(
        () => new DaybookBuilder().UseMemory().AddAggregate<Patron>().AddReadModel<Patron>(), "[PersonalData]", "DataSubjectForgotten");

    [Fact]
    public Task Tagged_state_that_can_read_versions_is_refused() => ExpectAsync(
        () => new DaybookBuilder().UseMemory().AddAggregate<Stage>().AddReadModel<Stage>(), "tags name it", "AddProjection");

    [Fact]
    public Task State_that_is_never_stored_is_refused() => ExpectAsync(
        () => new DaybookBuilder().UseMemory().Configure(options => options.SnapshotEvery = 0).AddAggregate<Draft>().AddReadModel<Draft>(),
        "does not read back from JSON", "AddProjection");

    [Fact]
    public Task Private_setter_is_named() => ExpectAsync(
        () => new DaybookBuilder().UseMemory().AddAggregate<Diary>().AddReadModel<Diary>(), "Last", "JsonInclude");

    [Fact]
    public Task Ignored_member_that_the_fold_uses_is_named() => ExpectAsync(
        () => new DaybookBuilder().UseMemory().AddAggregate<Cart>().AddReadModel<Cart>(), "'LastNote'", "JsonInclude");

    [Fact]
    public async Task Ignored_member_that_the_fold_leaves_alone_is_accepted()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddAggregate<Pad>().AddReadModel<Pad>().OpenAsync();

        Assert.Equal(0, await book.ReadModel<Pad>().Query().CountAsync());
    }

    [Fact]
    public Task State_without_a_registration_is_refused() =>
        ExpectAsync(() => new DaybookBuilder().UseMemory().AddReadModel<Seat>(), "Seat", "AddAggregate");

    [Fact]
    public Task Second_read_model_of_a_state_is_refused() =>
        ExpectAsync(() => Builder().AddReadModel<Seat>().AddReadModel<Seat>(name: "other"), "already has a read model", "Remove");

    [Fact]
    public Task Invalid_name_is_refused() => ExpectAsync(() => Builder().AddReadModel<Seat>(name: "a.b"), "'a.b'", "Pass a name");

    [Fact]
    public Task Shared_name_is_refused() =>
        ExpectAsync(() => Builder().AddReadModel<Seat>(name: "play").AddReadModel<Play>(), "AddReadModel<Play>", "must differ");

    [Fact]
    public async Task Value_that_JSON_loses_parks_the_read_model()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Lists)).AddReadModel<GuestList>().OpenAsync();

        var outcome = await book.Send(new Invite("premiere", "Ann"));

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await book.Projections.WaitForAsync("guest_list", outcome));
        Assert.Contains("'guest-list/premiere' does not read back", error.Message, StringComparison.Ordinal);
    }

    private static async Task ExpectAsync(Func<DaybookBuilder> builder, string cause, string remedy)
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await builder().OpenAsync());

        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.Contains(remedy, error.Message, StringComparison.Ordinal);
    }

    [EventType("theater.joined.v1")]
    public sealed record Joined([PersonalData] string? Name);

    [EventType("theater.booked.v1")]
    public sealed record Booked([Tag] string Stage);

    public sealed class Cart
    {
        public int Notes { get; set; }

        [JsonIgnore]
        public string? LastNote { get; set; }

        public void Apply(Noted e)
        {
            Notes++;
            LastNote = e.Text;
        }
    }

    public sealed class Pad
    {
        public int Notes { get; set; }

        [JsonIgnore]
        public List<string> Drafts { get; } = [];

        public void Apply(Noted e) => Notes += e.Text.Length;
    }

    public sealed record Patron(string? Name)
    {
        public static Patron Create(Joined e) => new(e.Name);
    }

    public sealed record Stage(long Since)
    {
        public static Stage Create(Booked e, EventContext context) => new(context.Version.Value);
    }

    public sealed record Draft
    {
        public string Text { get; private init; } = "";

        public static Draft Create(Noted e) => new() { Text = e.Text };
    }

    public sealed class Diary
    {
        public string Last { get; private set; } = "";

        public void Apply(Noted e) => Last = e.Text;
    }

    public sealed record GuestList(HashSet<string> Names)
    {
        public static GuestList Create(Noted e) => new(new HashSet<string>(StringComparer.OrdinalIgnoreCase) { e.Text });
    }

    public sealed record Invite(string GuestList, string Name);

    public static class Lists
    {
        public static Decision Handle(Invite c, GuestList? guestList) => Decision.Emit(new Noted(c.Name));
    }
}
