using Daybook.Postgres.Coordination;
using Daybook.Servers;

namespace Daybook.Postgres.Tests.Store;

/// <summary>The coordinators, stores and servers that a test opens, closed at its end in reverse order.</summary>
internal sealed class OpenedParts : IAsyncDisposable
{
    private readonly Stack<IAsyncDisposable> _opened = [];

    /// <summary>Options for a test server, with times that a slow machine does not reach.</summary>
    internal static PostgresOptions OptionsFor(string connectionString) =>
        new() { ConnectionString = connectionString, RequiresFsync = false, LeaseTime = Wait.Limit, Timeout = Wait.Limit };

    /// <summary>Expects an error, and that its message names the cause.</summary>
    internal static async Task<DaybookException> FailsAsync(ErrorCode code, string cause, Func<Task> call)
    {
        var error = await Assert.ThrowsAnyAsync<DaybookException>(() => call().WaitAsync(Wait.Limit));
        Assert.Contains(cause, error.Message, StringComparison.Ordinal);
        Assert.Equal(code, error.Code);
        return error;
    }

    internal T Own<T>(T part)
        where T : IAsyncDisposable
    {
        _opened.Push(part);
        return part;
    }

    internal async Task<PostgresCoordinator> CoordinatorAsync(PostgresOptions options) => Own(await PostgresCoordinator.OpenAsync(options));

    internal Task<PostgresCoordinator> CoordinatorAsync(string connectionString) => CoordinatorAsync(OptionsFor(connectionString));

    public async ValueTask DisposeAsync()
    {
        while (_opened.TryPop(out var part))
        {
            var closing = part.DisposeAsync().AsTask();
            await Wait.UntilAsync(() => closing.IsCompleted, $"the {part.GetType().Name} was closed");
            await closing;
        }
    }
}
