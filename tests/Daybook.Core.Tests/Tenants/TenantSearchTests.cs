using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Tenants;

/// <summary>The search for one tenant jumps through the stream index.</summary>
public sealed class TenantSearchTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Tenant_is_found_in_any_category_among_others(bool isFlushed) => ClubBook.Run(async club =>
    {
        string[] prefixes = ["a/0", "a/@tenant:north-2/", "a/@tenant:west/", "a/z", "a-b/@tenant:east/", "b/@tenant:a/", "c/", "d"];
        EventData[] events = [new("raw", default)];
        foreach (var name in prefixes.SelectMany(start => Enumerable.Range(0, 10).Select(i => $"{start}{i}")).Append("b/@tenant:north/1"))
            await club.Book.Streams.AppendAsync(new StreamId(name), ExpectedVersion.Any, events, club.NewId());
        if (isFlushed)
            await club.Book.OwnerOf(default).Heads.FlushAsync();

        foreach (var tenant in (string[])["a", "east", "north", "north-2", "west"])
            Assert.Equal(TenantState.Active, (await club.Book.Admin.GetTenantAsync(tenant)).State);
        await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Book.Admin.GetTenantAsync("nort").AsTask());
    }, book => book.Configure(options => options.Partitions = 1));

    [Fact]
    public void Request_keeps_its_bytes()
    {
        const string Golden = "0302056E6F727468";
        var (written, again) = (new RecordEncoder(), new RecordEncoder());
        var decoder = new RecordDecoder(Convert.FromHexString(Golden));

        new TenantSearchQuery(new PartitionId(3), TenantSearch.RecentRecords, "north").Write(written);
        TenantSearchQuery.Read(ref decoder).Write(again);

        Assert.Equal((Golden, Golden), (Convert.ToHexString(written.WrittenSpan), Convert.ToHexString(again.WrittenSpan)));
    }
}
