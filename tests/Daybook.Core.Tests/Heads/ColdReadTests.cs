using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Heads;

public sealed class ColdReadTests
{
    private readonly PagedBook _book = new();

    [Fact]
    public async Task Reading_a_state_that_is_too_large_for_its_head_writes_no_run()
    {
        await using (var first = await OpenAsync())
        {
            Assert.IsType<Outcome.Accepted>(await first.Insist(new PostParcel("one")));
            await first.OwnerOf(default).Heads.FlushAsync();
        }
        await using var book = await OpenAsync();
        var flushes = (await _book.ManifestAsync()).Heads!.Runs[^1].Last;

        Assert.Equal(600, (await book.ReadAsync<Parcel>("one")).State!.Address.Length);
        await book.OwnerOf(default).Heads.FlushAsync();

        Assert.Equal(flushes, (await _book.ManifestAsync()).Heads!.Runs[^1].Last);
    }

    private ValueTask<Book> OpenAsync() => _book.Builder().AddHandlers(typeof(Parcels)).OpenAsync();

    [EventType("test.parcel-addressed")]
    public sealed record Addressed(string Line);

    public sealed record PostParcel(string Parcel);

    public sealed record Parcel(string Address)
    {
        public static Parcel Create(Addressed e) => new(e.Line);

        public Parcel Apply(Addressed e) => new(Address + e.Line);
    }

    public static class Parcels
    {
        public static Decision Handle(PostParcel c, Parcel? parcel) =>
            Decision.Emit(new Addressed(new string('a', 300))).And(new Addressed(new string('b', 300)));
    }
}
