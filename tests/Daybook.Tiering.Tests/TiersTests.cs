using System.Text;
using Daybook.Tiering.Copies;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests;

/// <summary>Options, and records of other versions.</summary>
public sealed class TiersTests
{
    [Theory]
    [InlineData("1 MiB", 1L << 20)]
    [InlineData("512MiB", 512L << 20)]
    [InlineData("1.5 GiB", 3L << 29)]
    [InlineData("2048 KiB", 2L << 20)]
    [InlineData("2 TiB", 2L << 40)]
    public void Size_is_read(string text, long bytes)
    {
        var options = new Tiers().Memory(text).Disk("cache", "1 GiB").Offload(Under.Folder("under"), TimeSpan.FromMinutes(1)).ToOptions();
        Assert.Equal(bytes, options.MemoryBytes);
        Assert.Equal((Path.GetFullPath("cache"), 1L << 30, TimeSpan.FromMinutes(1)),
            (options.DiskFolder, options.DiskBytes, options.OffloadAfter));
    }

    [Theory]
    [InlineData("")]
    [InlineData("512")]
    [InlineData("512 MB")]
    [InlineData("-1 MiB")]
    [InlineData("1,5 GiB")]
    [InlineData("MiB")]
    [InlineData("1 MiB KiB")]
    [InlineData("9999999999999999999999999999999999 TiB")]
    public void What_is_no_size_is_refused(string text)
    {
        var refused = Assert.Throws<DaybookException>(() => new Tiers().Memory(text));
        Assert.Equal($"The size of the memory tier is '{text}'; write it as '512 MiB' or '20 GiB'.", refused.Message);
        Assert.Throws<DaybookException>(() => new Tiers().Disk("cache", text));
    }

    [Fact]
    public void Tiers_that_cannot_be_are_refused_when_the_book_is_configured()
    {
        Expect("No under-store was chosen", t => t.Memory("64 MiB"));
        Expect("MemoryBytes is 1024; the minimum is 1048576", t => t.Memory("1 KiB").Offload(Under.Folder("under")));
        Expect("DiskBytes is 1048576; the minimum is 67108864", t => t.Disk("cache", "1 MiB").Offload(Under.Folder("under")));
        Expect("OffloadAfter is -", t => t.Offload(Under.Folder("under"), TimeSpan.FromSeconds(-1)));
    }

    [Fact]
    public async Task Record_of_a_newer_format_is_refused_by_name()
    {
        var attic = new Attic();
        await attic.Coordinator.CreateAsync("offloaded/5", Encoding.ASCII.GetBytes("""{"format":2,"place":"moon"}"""));
        var newer = await Assert.ThrowsAsync<DaybookException>(async () => await attic.Open().OpenAsync(new LedgerId(5)));
        Assert.Equal(ErrorCode.NewerFormat, newer.Code);
        Assert.Contains("'offloaded/5' has format 2; this version reads up to 1", newer.Message, StringComparison.Ordinal);
        await attic.Coordinator.CreateAsync("offloaded/6", Encoding.ASCII.GetBytes("nothing"));
        var damaged = await Assert.ThrowsAsync<DaybookException>(async () => await attic.Open().OpenAsync(new LedgerId(6)));
        Assert.Equal(ErrorCode.Corrupted, damaged.Code);
    }

    [Fact]
    public async Task Bytes_of_a_copy_are_those_of_the_documentation()
    {
        var objects = new List<byte[]>();
        using var packer = new PagePacker((_, content) =>
        {
            objects.Add(content.ToArray());
            return default;
        });
        await packer.AddAsync("abc"u8.ToArray());
        await packer.AddAsync(new byte[PageIndex.PageBytes - 14]);
        await packer.AddAsync("de"u8.ToArray());
        var index = await packer.EndAsync(new LedgerId(7), new byte[] { 9 });

        var pages = Assert.Single(objects);
        Assert.Equal("03000000616263F2FF0000", Convert.ToHexString(pages.AsSpan(0, 11)));
        Assert.Equal("000000020000006465", Convert.ToHexString(pages.AsSpan(PageIndex.PageBytes - 3))); // no length lies across two pages
        Assert.Equal(
            "444159424F4F4B50" + "01000000" + "01000000" + "0700000000000000" + "0300000000000000" + "0600010000000000" + "09" +
            $"{Hex(pages.AsSpan(0, PageIndex.PageBytes))}0000000000000000" + $"{Hex("\u0002\0\0\0de"u8)}0200000000000000",
            Convert.ToHexString(index));
    }

    private static string Hex(ReadOnlySpan<byte> page) => Convert.ToHexString(BitConverter.GetBytes(Crc32C.Compute(page)));

    private static void Expect(string message, Action<Tiers> choose)
    {
        var refused = Assert.Throws<DaybookException>(() => new DaybookBuilder().WithTiers(choose));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains(message, refused.Message, StringComparison.Ordinal);
    }
}
