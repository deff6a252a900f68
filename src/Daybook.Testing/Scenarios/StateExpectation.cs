namespace Daybook.Testing.Scenarios;

/// <summary>What should be true of an aggregate's state.</summary>
internal abstract class StateExpectation
{
    /// <returns>What is wrong; null when all is well.</returns>
    public abstract ValueTask<string?> CheckAsync(Book book);
}

/// <inheritdoc/>
internal sealed class StateExpectation<TState>(object key, Func<TState, bool> holds, string text) : StateExpectation
    where TState : class
{
    public override async ValueTask<string?> CheckAsync(Book book)
    {
        var read = await book.ReadAsync<TState>(key);
        if (read.State is null)
            return $"'{read.Stream}' has no events, so there is no state to check against {text}.";
        return holds(read.State) ? null : $"'{read.Stream}' at version {read.Version} is {read.State}, which does not satisfy {text}.";
    }
}
