using Daybook.Memory;
using Daybook.Testing.Compliance;
using Daybook.Testing.Faults;

namespace Daybook.Tiering.Tests.UnderStores;

public sealed class FolderUnderStoreTests : UnderStoreCompliance, IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public static TheoryData<string> Statements => [.. StatementsOf<UnderStoreCompliance>()];

    [Theory, MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    public void Dispose() => _folder.Dispose();

    protected override ValueTask<IUnderStore> OpenStoreAsync() => ValueTask.FromResult<IUnderStore>(new FolderUnderStore(_folder["under"]));

    protected override async ValueTask<IUnderStore?> RestartAsync(IUnderStore store) => await OpenStoreAsync();
}

/// <summary>The reference.</summary>
public sealed class MemoryUnderStoreTests : UnderStoreCompliance
{
    public static TheoryData<string> Statements => [.. StatementsOf<UnderStoreCompliance>()];

    [Theory, MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    protected override ValueTask<IUnderStore> OpenStoreAsync() => ValueTask.FromResult<IUnderStore>(new MemoryUnderStore());
}

/// <summary>The suite once more, where a restart is a crash of the machine that loses what was not synced;
/// and what a failing disk does.</summary>
public sealed class SimulatedFolderUnderStoreTests : UnderStoreCompliance
{
    private readonly SimulatedFileSystem _files = new(seed: 3) { Faults = { SharingViolationRate = 0.2 } };

    public static TheoryData<string> Statements => [.. StatementsOf<UnderStoreCompliance>()];

    [Theory, MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    [Fact]
    public async Task Object_is_whole_or_missing_after_a_crash_at_any_step()
    {
        var content = Enumerable.Range(0, 100_000).Select(i => (byte)i).ToArray();
        for (var step = 1; ; step++)
        {
            var (files, name) = (new SimulatedFileSystem(step), "a/b");
            var store = new FolderUnderStore("under", files);
            files.Faults.CrashAfter(step);
            var crashed = await Record.ExceptionAsync(() => store.PutAsync(name, content).AsTask());
            if (crashed is null)
                break;
            files.Faults.Clear();
            files.Crash();
            var read = new byte[content.Length];
            if (await store.ListAsync("").ContainsAsync(name))
                Assert.Equal(content.Length, await store.ReadAsync(name, 0, read));
            await store.PutAsync(name, content);
            await store.ReadAsync(name, 0, read);
            Assert.Equal(content, read);
            Assert.All(await store.ListAsync("").ToListAsync(),
                listed => Assert.True(listed == name || listed.EndsWith(".tmp", StringComparison.Ordinal)));
        }
    }

    [Theory]
    [InlineData(FileOperation.Write)]
    [InlineData(FileOperation.Sync)]
    [InlineData(FileOperation.Rename)]
    [InlineData(FileOperation.SyncDirectory)]
    public async Task Put_that_fails_names_the_place_and_can_be_repeated(FileOperation operation)
    {
        var store = await OpenStoreAsync();
        _files.Faults.FailNext(operation);
        var failure = await Assert.ThrowsAsync<DaybookException>(() => store.PutAsync("a", new byte[] { 1 }).AsTask());
        Assert.Equal(ErrorCode.Unavailable, failure.Code);
        Assert.Contains("Object 'a' in folder 'under'", failure.Message, StringComparison.Ordinal);
        await store.PutAsync("a", new byte[] { 1 });
        Assert.Equal(1, await store.ReadAsync("a", 0, new byte[2]));
    }

    protected override ValueTask<IUnderStore> OpenStoreAsync() => ValueTask.FromResult<IUnderStore>(new FolderUnderStore("under", _files));

    protected override async ValueTask<IUnderStore?> RestartAsync(IUnderStore store)
    {
        _files.Crash();
        return await OpenStoreAsync();
    }
}
