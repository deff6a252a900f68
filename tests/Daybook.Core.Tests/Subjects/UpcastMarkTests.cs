using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Only the type that an old event is upcast to marks its personal data.</summary>
public sealed class UpcastMarkTests
{
    private static readonly StreamId s_ann = new("reader/ann");

    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private readonly MemorySubjectKeyStore _keys = new();

    [Fact]
    public async Task Forgetting_is_refused_until_the_old_class_has_the_mark()
    {
        await using (var book = await OpenAsync(builder => builder.AddUpcast<Unmarked, Signed>(old => new($"Ms {old.Name}"))))
        {
            await SignAsync(book);

            var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await book.PersonalData.ForgetAsync(s_ann));

            Assert.Matches(@"'reader\.signed\.v1'.*\[PersonalData\]", refusal.Message);
        }
        await using var marked = await OpenAsync(builder => builder.AddUpcast<Marked, Signed>(old => new($"Ms {old.Name}")));

        await marked.PersonalData.ForgetAsync(s_ann);

        Assert.DoesNotContain("Annabel", (await marked.ReadAsync<Reader>("ann")).State!.Name, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Constant_of_an_upcast_refuses_nothing()
    {
        await using var book = await OpenAsync(builder => builder.AddUpcast<Unmarked, Signed>(_ => new("unknown")));
        await SignAsync(book);

        await book.PersonalData.ForgetAsync(s_ann);

        Assert.Equal("unknown", (await book.ReadAsync<Reader>("ann")).State!.Name);
    }

    private static async Task SignAsync(Book book)
    {
        EventData[] old = [new("reader.signed.v1", """{"name":"Annabel"}"""u8.ToArray())];
        await book.Streams.AppendAsync(s_ann, ExpectedVersion.Any, old, new CommandId(Guid.NewGuid()));
    }

    private ValueTask<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> addUpcast) =>
        addUpcast(Books.Builder(_ledgers, _records, options => options.Partitions = 1).UseSubjectKeys(_keys).AddAggregate<Reader>())
            .OpenAsync();

    [EventType("reader.signed.v1")]
    private sealed record Unmarked(string? Name);

    [EventType("reader.signed.v1")]
    private sealed record Marked([PersonalData] string? Name);

    [EventType("reader.signed.v2")]
    private sealed record Signed([PersonalData] string? Name);

    private sealed record Reader(string? Name)
    {
        public static Reader Create(Signed e) => new(e.Name);
    }
}
