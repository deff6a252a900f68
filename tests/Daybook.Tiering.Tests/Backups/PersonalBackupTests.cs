using Daybook.Embedded;
using Daybook.Embedded.Subjects;

namespace Daybook.Tiering.Tests.Backups;

/// <summary>A backup holds personal data as ciphertext alone.</summary>
[Slow]
public sealed class PersonalBackupTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    [Fact]
    public async Task Restored_book_shows_personal_data_only_with_its_keys()
    {
        await using (var book = await Open("book"))
        {
            await book.SendAsync(new Arrive("1", "Ann"), CommandId.From("arrive", "1"));
            await book.BackUpAsync(Under.Folder(_folder["backups"]));
        }
        await new DaybookBuilder().UseEmbedded(_folder["restored"]).RestoreAsync(Under.Folder(_folder["backups"]));
        Assert.Equal(ErrorCode.Corrupted, (await Assert.ThrowsAsync<DaybookException>(async () => await Open("restored"))).Code);
        File.Copy(_folder["book/subject-keys.db"], _folder["restored/subject-keys.db"]);
        await using var restored = await Open("restored");
        Assert.Equal("Ann", (await restored.ReadAsync<Guest>("1")).State!.Name);
    }

    [Fact]
    public async Task Who_was_forgotten_after_a_backup_stays_forgotten_in_the_restored_and_the_promoted_book()
    {
        await using (var book = await Open("book"))
        {
            await book.SendAsync(new Arrive("1", "Ann"), CommandId.From("arrive", "1"));
            await book.SendAsync(new Arrive("2", "Bob"), CommandId.From("arrive", "2"));
            await book.BackUpAsync(Under.Folder(_folder["backups"]));
            await book.PersonalData.ForgetAsync(StreamId.For("guest", "1"));
            await book.PromoteAsync(new DaybookBuilder().UseEmbedded(_folder["larger"]));
        }
        await new DaybookBuilder().UseEmbedded(_folder["restored"]).RestoreAsync(Under.Folder(_folder["backups"]));
        foreach (var name in new[] { "restored", "larger" })
        {
            File.Copy(_folder["book/subject-keys.db"], _folder[$"{name}/subject-keys.db"]);
            await using var book = await Open(name);
            Assert.Equal((null, "Bob"), ((await book.ReadAsync<Guest>("1")).State!.Name, (await book.ReadAsync<Guest>("2")).State!.Name));
            Assert.IsType<Outcome.Rejected>(await book.SendAsync(new Arrive("1", "Ann"), CommandId.From("arrive", "again")));
        }
    }

    [Fact]
    public async Task Older_keys_bring_nobody_back_in_a_restored_or_repartitioned_book()
    {
        await using (var book = await Open("book"))
        {
            await book.SendAsync(new Arrive("1", "Ann"), CommandId.From("arrive", "1"));
            File.Copy(_folder["book/subject-keys.db"], _folder["old.db"]);
            await book.PersonalData.ForgetAsync(StreamId.For("guest", "1"));
            await book.BackUpAsync(Under.Folder(_folder["backups"]));
            await book.RepartitionAsync(new DaybookBuilder().UseEmbedded(_folder["smaller"]), 3);
        }
        await new DaybookBuilder().UseEmbedded(_folder["restored"]).RestoreAsync(Under.Folder(_folder["backups"]));
        foreach (var name in new[] { "restored", "smaller" })
        {
            File.Copy(_folder["old.db"], _folder[$"{name}/subject-keys.db"]);
            await using var book = await new DaybookBuilder().UseEmbedded(_folder[name]).AddHandlers(typeof(GuestHandlers))
                .Configure(options => options.Partitions = name == "smaller" ? 3 : options.Partitions).OpenAsync();
            Assert.Null((await book.ReadAsync<Guest>("1")).State!.Name);
            Assert.True((await new SqliteSubjectKeyStore(_folder[$"{name}/subject-keys.db"]).FindAsync(["guest/1"]))[0].Key.IsEmpty);
        }
    }

    public void Dispose() => _folder.Dispose();

    private ValueTask<Book> Open(string name) => new DaybookBuilder().UseEmbedded(_folder[name]).AddHandlers(typeof(GuestHandlers))
        .OpenAsync();

    [EventType("test.arrived")]
    internal sealed record Arrived([PersonalData] string? Name);

    internal sealed record Guest(string? Name)
    {
        public static Guest Create(Arrived e) => new(e.Name);

        public Guest Apply(Arrived e) => this with { Name = e.Name };
    }

    internal sealed record Arrive(string Guest, [PersonalData] string? Name);

    internal static class GuestHandlers
    {
        public static Decision Handle(Arrive c, Guest? guest) => Decision.Emit(new Arrived(c.Name));
    }
}
