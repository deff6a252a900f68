using Daybook.Cli.Books;
using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Servers.Processes;
using Daybook.Tiering;

namespace Daybook.Cli.Tests;

/// <summary>Under-stores and backups that are encrypted, by the tool as a program,
/// which takes the keys from the environment or a file.</summary>
public sealed class EncryptedPlaceTests : IDisposable
{
    private static readonly byte[] s_key = [.. Enumerable.Range(1, 32).Select(number => (byte)number)];

    private readonly TemporaryFolder _folder = new();

    private static string Keys => $"1:{Convert.ToBase64String(s_key)}";

    public void Dispose() => _folder.Dispose();

    [Fact, Integration]
    public async Task Book_whose_ledgers_were_encrypted_is_read_and_backed_up_with_the_keys()
    {
        await FillAsync();
        var under = $"encrypted:{_folder["under"]}";
        await File.WriteAllTextAsync(_folder["keys"], $"2:{Convert.ToBase64String(new byte[16])}\n{Keys}\n");
        await ExpectAsync(0, "All checksums match", _folder["keys"], "verify", "--book", _folder["book"], "--under", under);
        await ExpectAsync(0, "is complete", Keys, "backup", "--book", _folder["book"], "--under", under, "--to",
            $"encrypted:{_folder["backups"]}");
        await ExpectAsync(0, "Restored", Keys, "restore", "--from", $"encrypted:{_folder["backups"]}", "--book", _folder["restored"]);
        await ExpectAsync(2, "or it is encrypted", Keys, "restore", "--from", _folder["backups"], "--book", _folder["other"]);
        await using var restored = await new DaybookBuilder().UseEmbedded(_folder["restored"]).Configure(o => o.Partitions = 1).OpenAsync();
        Assert.Equal(2000, await restored.Streams.ReadAllAsync().CountAsync());
    }

    [Fact, Integration]
    public async Task Missing_or_wrong_key_is_named()
    {
        await FillAsync();
        string[] verify = ["verify", "--book", _folder["book"], "--under", $"encrypted:{_folder["under"]}"];
        await ExpectAsync(2, "is encrypted. Set DAYBOOK_UNDER_KEYS to its keys", "", verify);
        await ExpectAsync(2, "which does not exist", _folder["nothing"], verify);
        await ExpectAsync(2, "has no key 1", $"7:{Convert.ToBase64String(s_key)}", verify);
        await ExpectAsync(1, "cannot be decrypted with key 1", $"1:{Convert.ToBase64String(new byte[32])}", verify);
    }

    [Theory]
    [InlineData("1:no base 64", "is not written as ID:BASE64")]
    [InlineData("one:AAAAAAAAAAAAAAAAAAAAAA==", "is not written as ID:BASE64")]
    [InlineData("1:AAAA", "AES needs 16, 24 or 32")]
    [InlineData(" ", "has no key")]
    public void Keys_that_cannot_be_understood_are_refused(string keys, string why) =>
        Assert.Contains(why, Assert.Throws<DaybookException>(() => UnderKeys.Parse(keys)).Message, StringComparison.Ordinal);

    private static async Task ExpectAsync(int code, string output, string keys, params string[] words)
    {
        var run = await Tool.RunAsync("env",
            [$"DAYBOOK_UNDER_KEYS={keys}", "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll"), .. words]);
        Assert.True(run.ExitCode == code, $"{run}");
        Assert.Contains(output, $"{run}", StringComparison.Ordinal);
    }

    /// <summary>Makes a book some of whose ledgers have left for an encrypted place.</summary>
    private async Task FillAsync()
    {
        var under = Under.Encrypted(Under.Folder(_folder["under"]), new KeyRing(new EncryptionKey(1, s_key)));
        var builder = new DaybookBuilder().UseEmbedded(_folder["book"]).Configure(o => (o.Partitions, o.RecoveryPointEvery) = (1, 1000))
            .WithTiers(t => t.Offload(under, TimeSpan.Zero));
        for (var opening = 0; opening < 2; opening++) // each begins a ledger
        {
            await using var book = await builder.OpenAsync();
            var appends = Enumerable.Range(0, 1000).Select(number => book.Streams.AppendAsync(
                new StreamId($"a/{number % 10}"), ExpectedVersion.Any, new[] { new EventData("counted", "1"u8.ToArray()) },
                new CommandId(Guid.NewGuid())).AsTask());
            Assert.All(await Task.WhenAll(appends), outcome => Assert.IsType<Outcome.Accepted>(outcome));
            await ((TieredLedgerStore)(await book.Storage.OpenedAsync(default)).Ledgers).OffloadAsync();
        }
    }
}
