using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Testing.Faults;
using Daybook.Tiering.Backups;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>What goes wrong with backups gets an error that names it, and the truth is left alone.</summary>
[Slow]
public sealed class BadBackupTests : IDisposable
{
    private readonly JarBooks _books = new();
    private readonly FaultyUnderStore _under = new(new MemoryUnderStore());

    [Fact]
    public async Task Under_store_that_is_away_fails_the_backup_and_leaves_the_earlier_one()
    {
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book, 1);
        await book.BackUpAsync(_under);
        await JarBooks.FillAsync(book, 1);
        _under.Throw = name =>
            name.StartsWith("ledgers", StringComparison.Ordinal)
                ? UnderStoreErrors.Unavailable(_under.Place, name, new IOException("The cable is cut.")) : null;
        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.BackUpAsync(_under));
        Assert.Equal(ErrorCode.Unavailable, failed.Code);
        Assert.Contains("ledgers/", failed.Message, StringComparison.Ordinal);
        _under.Throw = null;
        Assert.Single(await new BackupPlace(_under).ListAsync());
        await _books.Book("restored").RestoreAsync(_under);
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(_books.Book("restored")));
    }

    [Fact]
    public async Task Objects_that_were_lost_or_changed_are_named_and_copied_again()
    {
        await BackUpAsync();
        var objects = await _under.ListAsync("ledgers").Where(name => name.EndsWith("/0", StringComparison.Ordinal)).ToListAsync();
        await _under.DeleteAsync(objects[0]);
        await ChangeAsync(objects[1]);
        var found = await new BackupPlace(_under).VerifyAsync();
        Assert.Equal(2, found.Count);
        Assert.Contains(found,
            problem => problem.Contains(objects[0], StringComparison.Ordinal)
                && problem.Contains("does not exist", StringComparison.Ordinal));
        Assert.Contains(found,
            problem => problem.Contains(objects[1], StringComparison.Ordinal) && problem.Contains("other bytes", StringComparison.Ordinal));
        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book("restored").RestoreAsync(_under));
        Assert.True(failed.Code is ErrorCode.NoSuchObject or ErrorCode.Corrupted);
        Assert.Contains("ledgers/", failed.Message, StringComparison.Ordinal);
        await _under.DeleteAsync(objects[1]);

        await using (var book = await _books.Book().OpenAsync())
            await book.BackUpAsync(_under);
        await _books.Book("second").RestoreAsync(_under);
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(_books.Book("second")));
    }

    [Fact, Soak]
    public Task Backup_chain_with_a_missing_link_is_not_cloned() =>
        Backup_chain_with_a_missing_link_is_refused_with_an_error_that_names_object_place_and_cure(clones: true);

    /// <summary>The second backup has copied something that the third one shares.</summary>
    [Theory]
    [InlineData(false)]
    public async Task Backup_chain_with_a_missing_link_is_refused_with_an_error_that_names_object_place_and_cure(bool clones)
    {
        var (backups, copies) = (new List<string>(), new List<HashSet<string>>());
        await using (var book = await _books.Book().OpenAsync())
        {
            for (var backup = 0; backup < 3; backup++)
            {
                for (var i = 0; i < 100; i++)
                    await JarBooks.FillAsync(book, 1);
                backups.Add((await book.BackUpAsync(_under)).Name);
                var manifest = await new BackupObjects(_under).ReadAsync(backups[^1], default);
                copies.Add([.. manifest.Copies().SelectMany(copy => copy.Copy.Names)]);
            }
        }
        var link = copies[1].Except(copies[0]).First(copies[2].Contains);
        await _under.DeleteAsync(link);

        foreach (var refused in new[] { null, backups[2], backups[1] })
            await ExpectRefusedAsync(new RestoreOptions { Backup = refused, SharesLedgers = clones }, ErrorCode.NoSuchObject,
                $"needs object '{link}', which does not exist in memory. Nothing was restored. Restore the object from a copy, or choose");
        var found = Assert.Single(await new BackupPlace(_under).VerifyAsync());
        Assert.Contains($"of backup {backups[1]}, {backups[2]}: Object '{link}' does not exist in memory", found, StringComparison.Ordinal);
        await _books.Book("refused").RestoreAsync(_under, new RestoreOptions { Backup = backups[0] }); // it can go there: nothing was begun
        Assert.Equal(JarBooks.Jars * 100, await JarBooks.SumAsync(_books.Book("refused")));
    }

    [Fact]
    public async Task What_an_interrupted_restore_has_left_neither_opens_nor_is_written_over()
    {
        await BackUpAsync();
        _under.Throw = name => name.EndsWith("/0", StringComparison.Ordinal) ? new IOException("The cable is cut.") : null;
        await Assert.ThrowsAnyAsync<Exception>(async () => await _books.Book("restored").RestoreAsync(_under));
        _under.Throw = null;
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book("restored").RestoreAsync(_under));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("interrupted restore", refused.Message, StringComparison.Ordinal);
        var unopened = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book("restored").OpenAsync());
        Assert.Contains("holds a restore that has not ended", unopened.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_that_exists_is_not_restored_over()
    {
        await BackUpAsync();
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book().RestoreAsync(_under));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Equal(JarBooks.Jars, await JarBooks.SumAsync(_books.Book()));
    }

    [Fact]
    public async Task Of_two_restores_into_one_place_one_is_refused()
    {
        await BackUpAsync();
        var records = new MemoryCoordinator();
        var overtaken = new PacedCoordinator(
            records, async key =>
                await (key == BookKeys.Partitions ? records.CreateAsync(BookKeys.Id, "another restore"u8.ToArray()).AsTask()
                    : Task.CompletedTask));
        var (_, backup) = await BackupChoice.FindAsync(new BackupObjects(_under), new RestoreOptions(), default);
        var restore = new BackupRestore(new MemoryLedgerStore(), overtaken, _under, Scheduler.ThreadPool);
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await restore.RunAsync(backup, new RestoreOptions(), default));
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.Contains("a restore that is under way", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manifest_of_a_newer_format_is_refused()
    {
        var name = await BackUpAsync();
        await ChangeAsync($"backups/{name}/manifest", at: 8, by: 8);
        await ExpectRefusedAsync(new RestoreOptions(), ErrorCode.NewerFormat, name);
        Assert.Contains("Use the version that made the backup", Assert.Single(await new BackupPlace(_under).VerifyAsync()),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Manifest_that_was_changed_is_refused()
    {
        var name = await BackUpAsync();
        await ChangeAsync($"backups/{name}/manifest");
        await ExpectRefusedAsync(new RestoreOptions { Backup = name }, ErrorCode.Corrupted, name);
    }

    [Fact]
    public async Task Position_or_time_that_no_backup_has_is_refused()
    {
        var name = await BackUpAsync();
        await ExpectRefusedAsync(new RestoreOptions { Time = DateTimeOffset.UtcNow.AddDays(1) }, ErrorCode.InvalidArgument, name);
        await ExpectRefusedAsync(new RestoreOptions { Time = DateTimeOffset.UtcNow.AddDays(-1) }, ErrorCode.InvalidArgument,
            "Choose a later");
        await using (var book = await _books.Book().OpenAsync())
        {
            await JarBooks.FillAsync(book, 1);
            await ExpectRefusedAsync(new RestoreOptions { Position = await book.Streams.HeadAsync() }, ErrorCode.InvalidArgument, name);
        }
        await using var other = await _books.Book("other").OpenAsync();
        await ExpectRefusedAsync(new RestoreOptions { Position = await other.Streams.HeadAsync() }, ErrorCode.OtherBook,
            "of which there is no backup");
    }

    [Fact]
    public async Task Place_without_a_backup_or_with_those_of_several_books_is_refused()
    {
        await ExpectRefusedAsync(new RestoreOptions(), ErrorCode.NoSuchObject, "no complete backup");
        var first = await BackUpAsync();
        await using (var other = await _books.Book("other").OpenAsync())
            await other.BackUpAsync(_under);
        await ExpectRefusedAsync(new RestoreOptions(), ErrorCode.InvalidArgument, first);
        await ExpectRefusedAsync(new RestoreOptions { Backup = "yesterday" }, ErrorCode.NoSuchObject, "yesterday");
    }

    [Fact]
    public async Task Ledgers_stay_while_a_backup_is_under_way()
    {
        var first = await BackUpAsync();
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book, 1);
        _under.Throw = name =>
            name.StartsWith("ledgers", StringComparison.Ordinal) ? throw new IOException("The process is killed.") : null;
        await Assert.ThrowsAsync<IOException>(async () => await book.BackUpAsync(_under));
        _under.Throw = null;
        var copied = await _under.ListAsync("ledgers").CountAsync();
        var place = new BackupPlace(_under);
        await place.DropAsync(first);
        Assert.Equal(copied, await _under.ListAsync("ledgers").CountAsync());
        await place.DropAsync(Assert.Single(await place.UnfinishedAsync()));
        Assert.Empty(await _under.ListAsync("").ToListAsync());
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await place.DropAsync(first));
        Assert.Equal(ErrorCode.NoSuchObject, refused.Code);
    }

    [Theory]
    [InlineData("/manifest")]
    [InlineData("/0")]
    public async Task Backup_that_is_dropped_while_all_are_verified_is_no_damage(string reading)
    {
        var (name, place) = (await BackUpAsync(), new BackupPlace(_under));
        var (reached, dropped) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        _under.Throw = read =>
        {
            if (read.EndsWith(reading, StringComparison.Ordinal))
            {
                _under.Stuck = dropped.Task;
                reached.TrySetResult();
            }
            return null;
        };
        var verifying = place.VerifyAsync().AsTask();
        await reached.Task.WaitAsync(Wait.Limit);

        await place.DropAsync(name);
        dropped.SetResult();

        Assert.Empty(await verifying);
    }

    [Fact]
    public async Task Ledger_that_is_deleted_while_its_book_is_verified_is_no_damage()
    {
        var attic = new Attic();
        await attic.WriteAsync(entries: 1);
        var ledgers = new CountedLedgers(attic.Ledgers) { Opening = ledger => attic.Ledgers.DeleteAsync(ledger).AsTask() };

        Assert.Empty(await new BookCheck(ledgers, attic.Coordinator, under: null).RunAsync(default));
        Assert.Equal(1, ledgers.Opened);
    }

    public void Dispose() => _books.Dispose();

    private async Task<string> BackUpAsync()
    {
        await using var book = await _books.Book().OpenAsync();
        await JarBooks.FillAsync(book, 1);
        return (await book.BackUpAsync(_under)).Name;
    }

    private async Task ExpectRefusedAsync(RestoreOptions options, ErrorCode code, string named)
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await _books.Book("refused").RestoreAsync(_under, options));
        Assert.Equal((code, true), (refused.Code, refused.Message.Contains(named, StringComparison.Ordinal)));
    }

    private async Task ChangeAsync(string name, int at = 40, byte by = 255)
    {
        var content = new byte[1 << 20];
        var length = await _under.ReadAsync(name, 0, content);
        content[at] = by == 255 ? (byte)~content[at] : by;
        await _under.DeleteAsync(name);
        await _under.PutAsync(name, content.AsMemory(0, length));
    }
}
