using System.Security.Cryptography;
using Daybook.Cli.Tests;
using Daybook.Embedded;
using Daybook.Embedded.Subjects;
using Daybook.Subjects;
using Daybook.Testing;
using Daybook.Tiering;

namespace Daybook.Dashboard.Tests.Documentation;

/// <summary>The files that the documentation's command lines name, at the times that they name.</summary>
internal static class ShopFolder
{
    /// <summary>Makes a closed book, its backup, and what else operators have.</summary>
    public static async Task FillAsync(TemporaryFolder folder)
    {
        var clock = new SetClock();
        var builder = Orders.Register(new DaybookBuilder()).AddReaction<Thanks>().UseEmbedded(folder["data"]);
        await using (var book = await builder.OpenAsync(time: clock))
        {
            await Orders.FillAsync(book);
            await book.ForTenant("north").SendAsync(new PayOrder("42", 1), new CommandId(Guid.NewGuid()));
            await book.WaitUntilSettledAsync();
            clock.Now = clock.Now.AddMinutes(20);
            await book.Admin.BackUpAsync(Under.Folder(folder["mnt/backups"]));
        }
        await InProcessTool.ToolAsync("export", "--book", folder["data"], "--to", folder["events.jsonl"]);
        await InProcessTool.ToolAsync(
            "export", "--book", folder["data"], "--tenant", "north", "--to", folder["north.jsonl"], "--keys", folder["north-keys.db"]);
        await new SqliteSubjectKeyStore(folder["data/subject-keys.db"]).AddAsync([new SubjectKey("customer/17", new byte[] { 1, 2, 3 })]);
        Directory.CreateDirectory(folder["mnt/history"]);
        Directory.CreateDirectory(folder["plugins/stock"]);
        folder.Write("plugins/stock/plugin.json", "{}");
        folder.Write("map.json", """{ "events": { "order_paid": "order.paid" }, "streams": { "": "order/{id}" } }""");
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        folder.Write("key.pem", key.ExportECPrivateKeyPem());
    }

    private sealed class SetClock : TimeProvider
    {
        public DateTimeOffset Now { get; set; } = new(2026, 12, 22, 6, 10, 0, TimeSpan.Zero);

        public override DateTimeOffset GetUtcNow() => Now;
    }
}
