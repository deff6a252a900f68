using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Deploys.Tests.Changes;

/// <summary>Compares the states, read models, reactions and timers of a book with the plain model.</summary>
internal sealed class Comparison(PlainModel model, Mailbox mailbox, Node node)
{
    /// <returns>The first difference, or the error that prevented a read; null if all agree.</returns>
    public async Task<string?> DifferenceAsync()
    {
        try
        {
            return await InBalancesAsync() ?? await InBellsAsync() ?? InLetters() ?? await InPendingTimersAsync();
        }
        catch (DaybookException e)
        {
            return e.Message;
        }
    }

    private async Task<string?> InBalancesAsync()
    {
        foreach (var (account, expected) in model.Balances)
        {
            var found = await node.Application.BalancesAsync(node.Host.Services, account);
            if (found.Any(balance => balance != expected))
                return $"The state and the read models of account {account} have {string.Join(", ", found)} instead of {expected}.";
        }
        return null;
    }

    private async Task<string?> InBellsAsync()
    {
        foreach (var (bell, expected) in model.Rung)
        {
            var found = await node.Application.RungAsync(node.Book, bell);
            if (found != expected)
                return $"The timers of bell {bell} have added {found} instead of {expected}.";
        }
        return null;
    }

    private string? InLetters()
    {
        foreach (var owed in model.Owed.GroupBy(each => each.Reaction, each => each.Letter))
        {
            var sent = mailbox.From(owed.Key);
            if (sent.Distinct().Count() < sent.Length || !model.Letters.IsSupersetOf(sent))
                throw new WrongResultException($"The reaction {owed.Key} has sent a wrong letter, or one under two keys.");
            if (owed.Except(sent).Count() is > 0 and var missing)
                return $"The reaction {owed.Key} has missed {missing} of {owed.Count()} events.";
        }
        return null;
    }

    private async Task<string?> InPendingTimersAsync()
    {
        var filter = new EventFilter { Types = [EngineEvents.Scheduled, EngineEvents.Cancelled] };
        var pending = new HashSet<string>();
        await foreach (var recorded in node.Book.Streams.ReadAllAsync(filter: filter).Select(each => each.Recorded))
        {
            var timer = $"{recorded.Stream} {JsonElement.Parse(recorded.Data.Span).GetProperty("name")}";
            if (recorded.Type == EngineEvents.Cancelled)
                pending.Remove(timer);
            else if (timer.Contains("hold", StringComparison.Ordinal))
                pending.Add(timer);
        }
        pending.SymmetricExceptWith(model.Holds);
        return pending.Count == 0 ? null : $"These timers are pending only in the book or the model: {string.Join(", ", pending)}.";
    }
}
