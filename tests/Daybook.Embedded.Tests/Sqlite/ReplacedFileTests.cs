using Daybook.Embedded.Sqlite;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Projections;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>The file of the read models is deleted or replaced while the book runs.</summary>
public sealed class ReplacedFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Path => _folder["read.db"];

    public void Dispose() => _folder.Dispose();

    [SkippableTheory, InlineData(true), InlineData(false)]
    public async Task New_file_gets_every_event_before_a_wait_returns(bool isReplaced)
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not delete or replace a database that is open.");
        await using var book = await new DaybookBuilder().UseMemory().UseSqliteProjections(Path).AddHandlers(typeof(JarHandlers))
            .AddProjection<Levels, Level>().Configure(o => o.Partitions = 1).OpenAsync();
        await FillAsync(book, 1);
        Execute($"VACUUM INTO '{_folder["older.db"]}'");
        var last = await FillAsync(book, 2);
        Assert.Equal(new Level(3), await book.ReadModel<Level>().GetAsync("jar/a"));

        if (isReplaced)
            File.Move(_folder["older.db"], Path, overwrite: true);
        else
            File.Delete(Path);
        await book.Projections.WaitForAsync("levels", last);

        Assert.Equal(new Level(3), await book.ReadModel<Level>().GetAsync("jar/a"));
        Assert.Equal(book.Partitions[0].Head!.Value.Value, Execute("SELECT next_offset FROM daybook_checkpoints"));
        Assert.Equal("ok", Execute("PRAGMA integrity_check"));
    }

    [SkippableFact]
    public async Task Reaction_whose_checkpoint_went_with_the_file_is_told_to_start_again()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not delete or replace a database that is open.");
        await using var books = new SqliteBooks();
        var progress = books.Sink.Checkpoints("reaction:mail");
        await progress.StartAsync(default, new Epoch(1), default);

        File.Delete(books.Path);
        var lost = await Assert.ThrowsAsync<DaybookException>(
            async () => await progress.AdvanceAsync(default, new Epoch(1), default, new JournalOffset(1)));

        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(lost));
    }

    [SkippableFact]
    public async Task Commit_to_a_file_that_was_deleted_meanwhile_is_not_acknowledged()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not delete or replace a database that is open.");
        await using var books = new SqliteBooks();

        var lost = await Assert.ThrowsAsync<DaybookException>(
            async () => await books.Sink.Database.Writes.RunAsync(_ => File.Delete(books.Path), default));

        Assert.Equal(ErrorCode.Unavailable, lost.Code);
    }

    [SkippableFact]
    public async Task Folder_that_was_moved_away_is_not_created_again()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows does not delete or replace a database that is open.");
        await using var sink = new SqliteProjections(new() { Path = System.IO.Path.Combine(_folder["data"], "read.db") });
        var progress = sink.Checkpoints("reaction:mail");
        await progress.StartAsync(default, new Epoch(1), new JournalOffset(7));

        Directory.Move(_folder["data"], _folder["away"]);
        var gone = await Assert.ThrowsAsync<DaybookException>(async () => await sink.OpenAsync());

        Assert.Equal((ErrorCode.Unavailable, false), (gone.Code, Directory.Exists(_folder["data"])));
        Directory.Move(_folder["away"], _folder["data"]);
        Assert.Equal(new JournalOffset(7), await progress.StartAsync(default, new Epoch(1), default));
    }

    private static async Task<Position> FillAsync(Book book, int by)
    {
        var accepted = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Fill("a", by), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("levels", accepted.Position);
        return accepted.Position;
    }

    private object? Execute(string sql)
    {
        using var connection = new SqliteConnection($"Data Source={Path};Pooling=False");
        connection.Open();
        using var command = connection.CreateCommand();
        command.CommandText = sql;
        return command.ExecuteScalar();
    }
}
