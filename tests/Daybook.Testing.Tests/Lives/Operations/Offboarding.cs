using System.Text.Json;
using Daybook.Core.Features;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Deletes the <see cref="Guest"/> that arrived in the last such step, so that its data has lived through the steps between.
/// The order is given once; the book has to continue by itself after each crash or takeover.</summary>
internal sealed class Offboarding(Life life)
{
    public const string Subject = "deleted tenant";

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(100);

    private readonly Processes _processes = new(life);
    private Guest _guest = new(life, 0);
    private int _deleted;

    private Deployment Deployment => life.Deployment;

    private BookAdmin Admin => Deployment.Book.Admin;

    /// <param name="random">Makes the choices.</param>
    /// <param name="unblock">Gets an error, and lets the incomplete or paused read models continue that the deletion waits for.</param>
    public async Task<bool> RunAsync(Random random, Func<string, Task<bool>> unblock)
    {
        await _guest.VisitAsync(random);
        await _guest.RegisterAsync();
        Expect("is found before its deletion", true, (await HoldersAsync()).Count > 0);
        if (random.Next(2) == 0 && !Deployment.Outside.HasOutage)
            await SuspendAsync();
        await DeleteAsync(random);
        while ((await StatusAsync()) is not { State: TenantState.Deleted } and var status)
        {
            if (status?.Error is { } error && !await unblock(error))
                life.Log.Note($"  stuck at {status.Step}: {error}");
            await Deployment.PauseAsync(s_look);
        }
        Expect("is still in", "", string.Join(", ", await HoldersAsync()));
        Expect("command", $"{ErrorCode.TenantDeleted}", await _guest.KnockAsync());
        await (_guest = new Guest(life, ++_deleted)).VisitAsync(random);
        return true;
    }

    private async Task SuspendAsync()
    {
        var insisting = _guest.InsistAsync();
        var suspending = Admin.SuspendTenantAsync(_guest.Name).AsTask();
        await Task.WhenAll(insisting, life.Expected.Paused.Any(Pauses.IsReaction)
            ? new Pauses(life).ExpectRefusalAsync("has been paused", () => suspending, ErrorCode.Unavailable)
            : suspending);
        Expect("command while suspended", $"{ErrorCode.TenantSuspended}", await _guest.KnockAsync());
    }

    /// <summary>A takeover begins with half a second in which the standby catches up.</summary>
    private async Task DeleteAsync(Random random)
    {
        var takeover = random.Next(3) == 0 ? _processes.TakeOverAsync(new Random(random.Next())) : null;
        await Deployment.PauseAsync(TimeSpan.FromMilliseconds(takeover is null ? 0 : random.Next(440, 490)));
        await Task.WhenAll(_guest.InsistAsync(), Admin.OrderAsync(TenantOrder.Delete, _guest.Name, default).AsTask());
        await (takeover ?? Task.CompletedTask);
        for (var interruptions = random.Next(4); interruptions > 0; interruptions--)
        {
            await Deployment.PauseAsync(TimeSpan.FromMicroseconds(Math.Pow(10, 1 + (4.3 * random.NextDouble()))));
            await (random.Next(4) == 0 ? _processes.RestartAsync(random) : _processes.CrashAsync(random));
            life.Log.Note($"  the deletion continues with {await StatusAsync()}");
        }
    }

    private async Task<TenantStatus?> StatusAsync()
    {
        try
        {
            return await Admin.GetTenantAsync(_guest.Name);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            return null;
        }
    }

    /// <summary>The ledgers, records, objects, documents and keys that have one of the guest's keys or values.</summary>
    private async Task<List<string>> HoldersAsync() =>
    [
        .. (await Redactions.SearchAsync(life, [_guest.Secret])).Split(", ", StringSplitOptions.RemoveEmptyEntries),
        .. Deployment.Sink.Now.Documents.Where(each => Has(JsonSerializer.Serialize(each.Value))).Select(each => $"documents {each.Key}"),
        .. (await life.Application.Keys.ListAsync("")).Select(key => $"key {key.Subject}").Where(Has),
    ];

    private bool Has(string text) => text.Contains(_guest.Secret, StringComparison.Ordinal);

    private void Expect<T>(string name, T expected, T found)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
            throw new DifferenceException([new Difference(Subject, $"{_guest.Name} {name}", expected, found)]);
    }
}
