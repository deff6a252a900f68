using System.Text;
using Daybook.Embedded.Coordination;
using Daybook.Files;
using Daybook.Testing.Faults;

namespace Daybook.Embedded.Tests.Coordination;

/// <summary>A large file of records is appended to, if the level of the book allows it.</summary>
public sealed class AppendedRecordsTests
{
    internal const string Folder = "coordination";

    private static readonly string s_records = Path.Combine(Folder, "records");

    private readonly SimulatedFileSystem _files = new();

    [Fact]
    public async Task Each_write_adds_only_its_own_bytes_and_all_survive_a_crash()
    {
        var coordinator = await OpenLargeAsync(_files);
        for (var i = 0; i < 300; i++)
        {
            var before = Read();
            await coordinator.CreateAsync($"letters/{i}", new byte[1000]);
            var after = Read();
            Assert.InRange(after.Length - before.Length, 1000, 1100);
            Assert.True(after.AsSpan().StartsWith(before));
        }
        await coordinator.DeleteAsync("letters/7", (await coordinator.ReadAsync("letters/7"))!.Version);
        Assert.StartsWith("daybook-coordination 2 ", Format(), StringComparison.Ordinal);

        _files.Crash();

        await using var reopened = await LocalCoordinator.OpenAsync(Folder, _files);
        Assert.Equal((299, null), ((await reopened.ListAsync("letters")).Count, await reopened.ReadAsync("letters/7")));
    }

    [Fact]
    public async Task File_does_not_grow_without_bound_and_is_whole_after_closing()
    {
        var coordinator = await OpenLargeAsync(_files);
        var record = await coordinator.CreateAsync("changing", new byte[1000]);
        for (var i = 0; i < 300; i++)
            record = await coordinator.UpdateAsync(record.Key, record.Value, record.Version);
        Assert.InRange(Read().Length, 40_000, 90_000);

        await coordinator.DisposeAsync();

        Assert.False(CoordinationFile.IsAppendable(Read()));
        Assert.Equal(record.Version, CoordinationFile.TryRead(Read())!.Records[record.Key].Version);
    }

    [Theory, InlineData(FileOperation.Write), InlineData(FileOperation.Sync)]
    public async Task C2_failed_append_is_in_doubt_and_later_writes_are_kept(FileOperation operation)
    {
        var coordinator = await OpenLargeAsync(_files);
        _files.Faults.FailNext(operation);
        await Assert.ThrowsAsync<InDoubtException>(() => coordinator.CreateAsync("a", new byte[5000]).AsTask());
        var exists = await coordinator.ReadAsync("a") is not null;
        await coordinator.CreateAsync("b", new byte[1]);
        await coordinator.CreateAsync("c", new byte[1]);

        _files.Crash();

        await using var reopened = await LocalCoordinator.OpenAsync(Folder, _files);
        Assert.Equal((exists, true), (await reopened.ReadAsync("a") is not null, await reopened.ReadAsync("c") is not null));
    }

    [Fact]
    public void Format_keeps_its_bytes_and_only_the_last_frame_may_be_torn()
    {
        var first = CoordinationState.Empty.RaiseEpoch("l").Write("a", [1], null);
        var second = first.Delete("a", 1).Write("b", [2, 3], null);
        var head = CoordinationFile.ToAppendable(first);
        byte[] file = [.. head, .. CoordinationFile.ToFrame(head.Length, second, [], ["a", "b"])];

        Assert.Equal(
            "444159424F4F4B430200000029000000D55E06603D4EBDEB01000000000000000100000001000000016C0100000000000000016101000000000000000100" +
            "0000012E000000D68C382B5D005B890200000000000000000000000200000001610000000000000000FFFFFFFF01620200000000000000020000000203",
            Convert.ToHexString(file));
        Assert.Equal(["b"], CoordinationFile.TryRead(file)!.Records.Keys);
        for (var at = 0; at < file.Length; at++)
        {
            byte[] flipped = [.. file];
            flipped[at] ^= 0x10;
            long? expected = at < head.Length ? null : first.LastVersion;
            Assert.Equal((expected, expected),
                (CoordinationFile.TryRead(flipped)?.LastVersion, CoordinationFile.TryRead(file[..at])?.LastVersion));
        }
        byte[] longer = [.. file, .. CoordinationFile.ToFrame(file.Length, second.RaiseEpoch("l"), ["l"], [])];
        longer[head.Length] ^= 1;
        Assert.Null(CoordinationFile.TryRead(longer));
    }

    /// <summary>Opens a coordinator whose records take 40,000 bytes.</summary>
    internal static async Task<LocalCoordinator> OpenLargeAsync(SimulatedFileSystem files)
    {
        var coordinator = await LocalCoordinator.OpenAsync(Folder, files);
        _ = await coordinator.ReadAsync("large") ?? await coordinator.CreateAsync("large", new byte[40_000]);
        return coordinator;
    }

    private byte[] Read() => SmallFiles.ReadAll(_files, s_records);

    private string Format() => Encoding.ASCII.GetString(SmallFiles.ReadAll(_files, Path.Combine(Folder, "FORMAT")));
}
