using System.Reflection;
using System.Reflection.Emit;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Summaries;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Notices;

/// <summary>Every kind of consumer, with every way of handling and of declaring, meets every notice of the engine.</summary>
[Slow]
public sealed class NoticeDeliveryTests
{
    private const string Erasure = DataSubjectForgotten.Type, Deletion = TenantDeleted.Type;

    private readonly SummaryBed _bed = new();
    private readonly MemorySubjectKeyStore _keys = new();

    public NoticeDeliveryTests()
    {
        (Ways.Rule, Ways.Service) = (e => Ways.IsHandled(e.Body), new Rule());
        (Ways.Names, Ways.Method) = (["notice.paid", Ways.Redacted, Erasure, Deletion], typeof(Ways).GetMethod(nameof(Ways.IsHandled))!);
        Ways.StrictRule = e => e.Body is Paid or Sold or DataSubjectForgotten or TenantDeleted ? true : throw new NotSupportedException();
    }

    [Fact]
    public Task Consumer_that_skips_by_summaries_gets_the_notices_that_it_handles_and_survives_the_others() => CheckAllAsync(isLive: false);

    [Fact, Soak]
    public Task Consumer_that_shares_the_tail_gets_the_notices_that_it_handles_and_survives_the_others() => CheckAllAsync(isLive: true);

    [Theory]
    [InlineData(null, null, "order/1 refund/1 order/@tenant:south/1")]
    [InlineData("order", null, "order/1 order/@tenant:south/1")]
    [InlineData(null, "south", "order/1")]
    [InlineData("order", "south", "order/1")]
    [InlineData("refund", "south", "")]
    public async Task Reader_that_names_the_notices_gets_those_about_its_streams(string? category, string? tenant, string redacted)
    {
        await using var book = await Builder().OpenAsync();
        await RecordNoticesAsync(book);
        await PayAsync(book, "refund/1");
        await RedactAsync(book, "refund/1");
        await PayAsync(book.ForTenant("south"), "order/1");
        await RedactAsync(book, "order/@tenant:south/1");
        await book.ForTenant("south").PersonalData.ForgetAsync(new StreamId("customer/2"));
        await SummaryBed.SellAsync(book, 5, clients: 1);

        var filter = new EventFilter { Category = category, Tenant = tenant, Types = [Ways.Redacted, Erasure, Deletion] };
        var notices = await book.Streams.ReadAllAsync(filter: filter).Select(each => each.Deserialize()).ToListAsync();

        Assert.Equal(redacted, string.Join(' ', notices.OfType<EventRedacted>().Select(notice => notice.Stream)));
        Assert.Equal(tenant is null ? "customer/1 customer/@tenant:south/2" : "customer/2",
            string.Join(' ', notices.OfType<DataSubjectForgotten>().Select(notice => notice.Subject)));
        Assert.Equal(tenant is null, notices.OfType<TenantDeleted>().Any());
    }

    [Fact]
    public async Task Projection_that_fails_at_a_redaction_which_it_selects_parks()
    {
        await using var book = await Builder().AddProjection<Faulty, Tally<Faulty>>().OpenAsync();
        await PayAsync(book, "order/1");

        await RedactAsync(book, "order/1");

        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.ParkedAt?.Type == Ways.Redacted), "it parks");
    }

    [Fact]
    public async Task Reaction_that_takes_every_event_and_fails_at_a_redaction_does_not_pass_it()
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Throwing"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Throwing");
        var builder = Builder();
        new Combination(ConsumerKind.Reaction, typeof(Ways.ThrowsInHandler), null, null, null).Generate(module, "throwing").Add(builder);
        await using var book = await builder.OpenAsync(logging: _bed.Log);
        await PayAsync(book, "order/1");

        await RedactAsync(book, "order/1");

        await Wait.UntilAsync(
            () => book.Projections.Status.Any(status => status.ParkedAt?.Type == Ways.Redacted
                && status.Error?.Contains("add [ReceivesEngineEvents]", StringComparison.Ordinal) == true),
            "it parks");
    }

    [Fact]
    public async Task Declaration_of_an_event_of_the_application_fails_the_start()
    {
        var error = await Assert.ThrowsAsync<DaybookException>(
            () => Builder().AddProjection<Mistaken, Tally<Faulty>>().OpenAsync().AsTask());

        Assert.Contains("lists 'Paid', which is not an event of the engine", error.Message, StringComparison.Ordinal);
    }

    private static IEnumerable<Combination> Combinations() =>
        from kind in Enum.GetValues<ConsumerKind>()
        from way in typeof(Ways).GetNestedTypes().Where(type => type.IsClass)
        from categories in new string[]?[] { null, ["order"] }
        from types in new string[]?[] { null, ["notice.paid"] }
        from receives in way == typeof(Ways.DelegateInHandler) || way == typeof(Ways.ByDelegate)
            ? new Type[]?[] { null, [], [typeof(EventRedacted), typeof(TenantDeleted)] }
            : [null]
        let each = new Combination(kind, way, categories, types, receives)
        where (each.IsProjection || (categories ?? types) is null) && (kind != ConsumerKind.Outlet || way.GetMethod("Handles") is null)
        where each.IsProjection || way != typeof(Ways.ThrowsInHandler) // a reaction parks, see UnknownEventTests
        select each;

    private static bool IsUnsureAndTakesAll(Type way) => way == typeof(Ways.DelegateInHandler) || way == typeof(Ways.ThrowsInHandler);

    /// <summary>The code of a document projection gets a deletion only if it is known to handle one.</summary>
    private static IEnumerable<string> Expected(Combination each)
    {
        var (way, wantsNone) = (each.Way, each.Receives is []);
        var ignores = way == typeof(Ways.TakesEverything) || way == typeof(Ways.ThrowsInHandler);
        yield return Erasure;
        if (!wantsNone && !ignores && way != typeof(Ways.ThrowsInSelector))
            yield return Ways.Redacted;
        if (!each.IsProjection || !(wantsNone || ignores || (each.Receives is null && way == typeof(Ways.DelegateInHandler))))
            yield return Deletion;
    }

    private static IEnumerable<string> NoticesAmong(IEnumerable<RecordedEvent> events) => events.Select(e => e.Type)
        .Where(type => type.StartsWith("daybook.", StringComparison.Ordinal)).Distinct().Order(StringComparer.Ordinal);

    private static async Task PayAsync(IDaybook book, string stream) => Assert.IsType<Outcome.Accepted>(await book.Streams.AppendAsync(
        new StreamId(stream), ExpectedVersion.Any, new EventData[] { new("notice.paid", """{"note":"4000123456789010"}"""u8.ToArray()) },
        Books.NewId()));

    private static async Task RedactAsync(Book book, string stream) =>
        await book.Admin.RedactAsync(new RedactionRequest(new StreamId(stream), [1], [new("note")], "Ticket 1"));

    /// <summary>Other events keep each notice in a range of its own.</summary>
    private static async Task RecordNoticesAsync(Book book)
    {
        await PayAsync(book, "order/1");
        await PayAsync(book.ForTenant("north"), "order/1");
        await RedactAsync(book, "order/1");
        await SummaryBed.SellAsync(book, 3, clients: 1);
        await book.PersonalData.ForgetAsync(new StreamId("customer/1"));
        await book.Admin.DeleteTenantAsync("north");
        await SummaryBed.SellAsync(book, 40, clients: 1);
    }

    private async Task CheckAllAsync(bool isLive)
    {
        var module = AssemblyBuilder.DefineDynamicAssembly(new AssemblyName("Consumers"), AssemblyBuilderAccess.Run)
            .DefineDynamicModule("Consumers");
        var all = Combinations().Select((each, i) => (Combination: each, Made: each.Generate(module, $"c{i}"))).ToList();
        if (!isLive)
        {
            await using var earlier = await Builder().OpenAsync();
            await RecordNoticesAsync(earlier);
        }
        var builder = Builder();
        all.ForEach(each => each.Made.Add(builder));
        await using var book = await builder.OpenAsync(logging: _bed.Log);
        if (isLive)
            await RecordNoticesAsync(book);

        await PayAsync(book, "order/last");

        await Wait.UntilAsync(() => book.Projections.Status.Any(status => status.State == ProjectionState.Parked)
            || all.TrueForAll(each => Consumer.HandledBy(each.Made.Class).Any(e => e.Stream.Value == "order/last")), "all have caught up");
        Assert.DoesNotContain(book.Projections.Status, status => status.State == ProjectionState.Parked);
        var wrong = string.Join('\n',
            from each in all
            let got = string.Join(' ', NoticesAmong(Consumer.HandledBy(each.Made.Class)))
            where got != string.Join(' ', Expected(each.Combination))
            select $"{each.Combination} got: {got}");
        Assert.True(wrong.Length == 0, wrong);
        Assert.Equal(all.Count(each => each.Combination.Receives is null && IsUnsureAndTakesAll(each.Combination.Way)),
            _bed.Log.Lines.Count(line => line.Contains("gets EventRedacted, because", StringComparison.Ordinal)));
    }

    private DaybookBuilder Builder() => _bed.Builder(SummaryBed.Tiny, partitions: 1).AddEvent<Paid>().UseSubjectKeys(_keys);

    private sealed class Rule : Ways.IRule
    {
        public bool Selects(object body) => Ways.Method.Invoke(null, [body]) is true;
    }

    [Projection("faulty")]
    private class Faulty : IDocumentProjection<Tally<Faulty>>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => Ways.Rule(projected) ? ["all"] : [];

        public Tally<Faulty>? Apply(string key, Tally<Faulty>? document, ProjectedEvent projected) =>
            new(((Paid)projected.Body).Note.Length);
    }

    [Projection("mistaken"), ReceivesEngineEvents(typeof(Paid))]
    private sealed class Mistaken : Faulty;
}
