using System.Reflection;
using Daybook.Coordination;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Ledgers;

namespace Daybook.Releases.Tests.Support;

/// <summary>The stores of a sample's folder in a process that is killed before one of its writes. No later write reaches them.</summary>
internal sealed class DyingStores(EmbeddedLedgerStore ledgers, LocalCoordinator records, int writes) : IAsyncDisposable
{
    private static readonly string[] s_writes =
        ["CreateAsync", "UpdateAsync", "DeleteAsync", "AcquireAsync", "RecoverAsync", "AppendAsync", "CloseAsync"];

    private readonly TaskCompletionSource _died = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _left = writes;

    public Task Died => _died.Task;

    /// <param name="sample">Has the folder.</param>
    /// <param name="writes">How many writes succeed.</param>
    public static async Task<DyingStores> OpenAsync(Sample sample, int writes) => new(
        await EmbeddedLedgerStore.OpenAsync(Path.Combine(sample.BookFolder, "ledgers"), Sample.SmallStore),
        await LocalCoordinator.OpenAsync(Path.Combine(sample.BookFolder, "coordination")), writes);

    public DaybookBuilder Use(DaybookBuilder builder) =>
        builder.UseLedgers(_ => new(Wrap<ILedgerStore>(ledgers))).UseCoordinator(_ => new(Wrap<ICoordinator>(records)));

    public async ValueTask DisposeAsync()
    {
        await records.DisposeAsync();
        await ledgers.DisposeAsync();
    }

    private T Wrap<T>(T target)
        where T : class
    {
        var proxy = DispatchProxy.Create<T, Proxy>();
        ((Proxy)(object)proxy).Call = (method, arguments) => Call(target, method, arguments);
        return proxy;
    }

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Reliability", "CA2012", Justification = "The proxy returns the task to its caller.")]
    private object? Call(object target, MethodInfo method, object?[]? arguments)
    {
        if (s_writes.Contains(method.Name) && Interlocked.Decrement(ref _left) < 0)
        {
            _died.TrySetResult();
            throw new DaybookException(ErrorCode.StoreFailed, "The process was killed.");
        }
        if (method.Name == nameof(DisposeAsync) && Died.IsCompleted) // a writer would close its ledger
            return ValueTask.CompletedTask;
        var result = method.Invoke(target, BindingFlags.DoNotWrapExceptions, null, arguments, null);
        return result is ValueTask<ILedgerWriter> created ? WrapAsync(created) : result;
    }

    private async ValueTask<ILedgerWriter> WrapAsync(ValueTask<ILedgerWriter> created) => Wrap(await created);

    [System.Diagnostics.CodeAnalysis.SuppressMessage("Performance", "CA1852", Justification = "DispatchProxy derives from it.")]
    private class Proxy : DispatchProxy
    {
        public Func<MethodInfo, object?[]?, object?> Call { get; set; } = null!;

        protected override object? Invoke(MethodInfo? targetMethod, object?[]? args) => Call(targetMethod!, args);
    }
}
