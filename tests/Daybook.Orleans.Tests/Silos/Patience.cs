namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that try again, under the same id, until a failing cluster has answered.</summary>
internal static class Patience
{
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(100);

    public static async Task<Outcome> SettleAsync<TCommand>(this IDaybook book, TCommand command, CommandId id)
        where TCommand : notnull
    {
        while (true)
        {
            if (await TryAsync(() => book.SendAsync(command, id)) is not Outcome.InDoubt and var outcome)
                return outcome;
        }
    }

    public static async Task<T> TryAsync<T>(Func<ValueTask<T>> ask)
    {
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (DaybookException e) when (e.IsTransient || IsStall(e))
            {
                await Task.Delay(s_pause);
            }
        }
    }

    /// <summary>A handler that the machine stalled for too long was given up, and wrote nothing.</summary>
    private static bool IsStall(DaybookException e) =>
        e.Code == ErrorCode.HandlerFailed && e.Message.Contains("(option HandlerTimeout)", StringComparison.Ordinal);
}
