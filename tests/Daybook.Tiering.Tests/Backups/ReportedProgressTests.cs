using Daybook.Embedded;
using Daybook.Memory;
using Daybook.Testing.Releases;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>Operations that have no logger report their progress to the caller.</summary>
public sealed class ReportedProgressTests
{
    [Fact]
    public async Task Restore_and_release_check_report_what_they_have_read()
    {
        using var folder = new TemporaryFolder();
        var (under, restored, folded) = (new MemoryUnderStore(), new Counts(), new Counts());
        await using (var book = await new DaybookBuilder().UseMemory().Configure(o => o.Partitions = 1).OpenAsync())
        {
            var events = Enumerable.Repeat(new EventData("noted", default), 100).ToArray();
            for (var i = 0; i < 25; i++)
                await book.Streams.AppendAsync(new StreamId($"note/{i}"), ExpectedVersion.Any, events, new CommandId(Guid.NewGuid()));
            await book.BackUpAsync(under);
        }

        await new DaybookBuilder().UseEmbedded(folder.Path).RestoreAsync(under, new RestoreOptions { Progress = restored });
        await StoredEvents.FoldAsync(book => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 1), folded, default);

        Assert.Equal(Enumerable.Range(1, 25).Select(i => (long)i), restored.Take(25));
        Assert.Equal([1000L, 2000], folded);
        await Assert.ThrowsAsync<NotSupportedException>(() =>
            StoredEvents.FoldAsync(book => book.UseEmbedded(folder.Path).Configure(o => o.Partitions = 1), new Aborting(), default));
    }

    private sealed class Aborting : IProgress<long>
    {
        public void Report(long value) => throw new NotSupportedException();
    }

    private sealed class Counts : List<long>, IProgress<long>
    {
        public void Report(long value) => Add(value);
    }
}
