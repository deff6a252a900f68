using System.Text;
using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Servers.Leaks;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Redacts the card of a charge while the shop is busy, and while its process crashes or the book is moved.</summary>
internal sealed class Redactions(Life life)
{
    public const string Leak = "leak", InTimerTable = "timer table";

    private static readonly string?[] s_replacements = [null, "", "removed at the request of the card's holder"];

    private Deployment Deployment => life.Deployment;

    /// <summary>Whether a read model may be unable to follow a removal, so that the operator forces it.</summary>
    public bool NeedsForce => life.Expected.HasLostEvents || !life.Expected.Paused.IsEmpty || Deployment.Outside.PoisonsDigests;

    /// <summary>The places in the book's stores that have any of some values.</summary>
    public static async Task<string> SearchAsync(Life life, IEnumerable<string> values)
    {
        var (search, deployment) = (new LeakSearch(values), life.Deployment);
        await search.InLedgersAsync(deployment.Book.Storage.Value!.Ledgers);
        await search.InRecordsAsync(deployment.Site.Records);
        if (await new OffloadedLedgers(deployment.Site.Records).ReadRootAsync(default) is var (root, _))
            await search.InObjectsAsync(deployment.Under, root);
        foreach (var (_, rows) in deployment.Sink.Now.Documents.Where(each => each.Key.Name == TimerTable.Name))
            search.In(InTimerTable, JsonSerializer.SerializeToUtf8Bytes(rows.Values));
        await deployment.Scheduler.YieldAsync();
        return string.Join(", ", search.Places.Except(deployment.ObjectsOfCopies.Select(name => $"object {name}")));
    }

    /// <summary>Only a finalized book can force a removal past a read model.</summary>
    public async Task AllowForceAsync(Random random)
    {
        if (NeedsForce)
            await new Levels(life).FinalizeAsync(random);
    }

    public async Task<bool> RunAsync(Random random)
    {
        await AllowForceAsync(random);
        await life.Clients.WorkAsync(random);
        var charges = life.Expected.Features.OfType<Tenants>().SelectMany(tenants => tenants.Models).OfType<Cards>()
            .OrderBy(cards => cards.Scope.Tenant, StringComparer.Ordinal)
            .SelectMany(cards => cards.Charges.Select(charge => (cards.Scope, Charge: charge)))
            .Where(each => !life.Expected.Redacted.ContainsKey(each.Charge.Card)).ToList();
        if (charges.Count == 0)
            return false;
        var (scope, chosen) = charges[random.Next(charges.Count)];
        var stream = random.Next(2) == 0 ? StreamId.For("payer", scope.Stored(chosen.Payer))
            : StreamId.For("merchant", scope.Stored(chosen.Merchant));
        if (await VersionOfAsync(stream, chosen.Card) is not { } version)
            return false;
        if (await SearchAsync(life, [chosen.Card]) == "")
            throw new DifferenceException([new Difference("search", $"for {chosen.Card}", "its ledger", "nothing")]);
        var replacement = s_replacements[random.Next(s_replacements.Length)];
        if (!await TryStartAsync(new RedactionRequest(stream, [version], [new("card", replacement)], "PCI") { ExcludeDoubtful = true }))
            return false;
        life.Expected.Redacted = life.Expected.Redacted.Add(chosen.Card, replacement ?? "[redacted]");
        if (life.Expected.Level < BookLevels.V07)
            life.Clients.CardsWithoutType.Add(chosen.Card);
        for (var left = random.Next(3); left > 0; left--)
            await InterruptAsync(random);
        await FinishAsync(random);
        return true;
    }

    private async Task<bool> TryStartAsync(RedactionRequest request)
    {
        life.Log.Note($"  redacts {request.Stream} at {request.Versions[0]}");
        try
        {
            await Deployment.Book.Client.Redactions.StartAsync(request with { Force = NeedsForce }, () => Task.CompletedTask, default);
            return true;
        }
        finally
        {
            await Deployment.Scheduler.YieldAsync();
        }
    }

    /// <summary>The steps of a redaction follow each other within microseconds, with pauses of a few milliseconds at each restart.
    /// </summary>
    public async Task InterruptAsync(Random random)
    {
        await Deployment.PauseAsync(TimeSpan.FromMilliseconds(random.Next(2) * random.Next(8) * 5));
        var (processes, choice) = (new Processes(life), random.Next(10));
        life.Log.Note($"  interrupted ({choice})");
        await (choice switch
        {
            < 5 => processes.CrashAsync(random),
            < 7 => processes.TakeOverAsync(random),
            7 => processes.RestartAsync(random),
            8 => new Copies(life).PromoteAsync(random),
            _ => new Repartitions(life).RunAsync(random),
        });
    }

    /// <summary>Clients keep copying the card from its states for as long as those have it.</summary>
    /// <param name="random">Makes the choices.</param>
    /// <param name="force">Repeats a deletion that waits for a stopped consumer.</param>
    public async Task FinishAsync(Random random, Func<ValueTask>? force = null)
    {
        for (var round = 0; await Deployment.Book.Client.Removals.ListAsync(default) is [var first, ..]; round++)
        {
            if (force is not null && first.Error?.Contains("has not handled all events", StringComparison.Ordinal) == true)
                await force();
            await Deployment.Scheduler.YieldAsync();
            if (round < 2)
                await life.Clients.WorkAsync(random);
            await Deployment.PauseAsync(TimeSpan.FromMilliseconds(Math.Min(5 << Math.Min(round, 10), 500)));
        }
        await Deployment.Scheduler.YieldAsync();
    }

    /// <returns>Null if the event was truncated.</returns>
    private async Task<long?> VersionOfAsync(StreamId stream, string card)
    {
        try
        {
            var found = await Deployment.Book.Streams.ReadAsync(stream, direction: ReadDirection.Backwards)
                .FirstAsync(e => Encoding.UTF8.GetString(e.Data.Span).Contains(card, StringComparison.Ordinal));
            return found.Version.Value;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return null;
        }
        finally
        {
            await Deployment.Scheduler.YieldAsync();
        }
    }
}
