namespace Daybook.ZooKeeper.Recipes;

/// <summary>Turns the errors that a caller expects into results.</summary>
internal static class ExpectedErrors
{
    /// <summary>The result of a read; null if the node does not exist.</summary>
    public static async Task<T?> OrNullAsync<T>(this Task<T> read) where T : class =>
        await read.IgnoringAsync(ZooKeeperError.NoNode).ConfigureAwait(false) ? await read.ConfigureAwait(false) : null;

    /// <summary>Waits for a request; false if it failed with one of the given errors or, if none is given, with any.</summary>
    public static async Task<bool> IgnoringAsync(this Task request, params ZooKeeperError[] errors)
    {
        try
        {
            await request.ConfigureAwait(false);
            return true;
        }
        catch (ZooKeeperException e) when (errors.Length == 0 || errors.Contains(e.Error))
        {
            return false;
        }
    }
}
