using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Jobs;
using Daybook.Scheduling;

namespace Daybook;

/// <summary>
/// Unloads replaced modules. Their services are disposed when their last command has finished. Such a command leaves states and events of
/// the old version in the partitions' caches, so those are cleared, with a back-off, until the module has left memory.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class ModuleUnloader : IAsyncDisposable
{
    private static readonly Backoff s_backoff = new(TimeSpan.FromSeconds(0.1), TimeSpan.FromMinutes(1));

    private readonly Lock _lock = new();
    private readonly List<Unloading> _unloading = [];
    private bool _isRunning;

    /// <summary>Whether a replaced version of a module is still in memory.</summary>
    public bool IsUnloading(string name)
    {
        lock (_lock)
            return _unloading.Exists(each => each.Name == name && each.Code.IsAlive);
    }

    /// <summary>Starts unloading a module that the book has stopped using.</summary>
    public void Add(BookModule module, Book book)
    {
        lock (_lock)
        {
            _unloading.Add(new Unloading(module.Name, module.Unload(), module.Models) { Module = module });
            if (_isRunning)
                return;
            _isRunning = true;
        }
        var rounds = 1;
        book.Jobs.Start(
            new("plugin-unloading") { First = NextRun.After(s_backoff.After(1)) }, (_, _) => StepAsync(book, ++rounds), book.Closing);
    }

    /// <summary>Disposes the remaining services when the book closes.</summary>
    public ValueTask DisposeAsync() => DisposeServicesAsync(_ => true);

    private async ValueTask<NextRun> StepAsync(Book book, int round)
    {
        await DisposeServicesAsync(each => !each.IsInUse).ConfigureAwait(false);
        book.Adopt(null);
        JsonEventSerializer.ForgetUnusedTypes();
        return IsAnyLeft() ? NextRun.After(s_backoff.After(round)) : NextRun.Done;
    }

    private async ValueTask DisposeServicesAsync(Func<Unloading, bool> predicate)
    {
        Unloading[] unused;
        lock (_lock)
            unused = [.. _unloading.Where(predicate)];
        foreach (var each in unused)
        {
            if (each.Module is { } module)
                await module.DisposeAsync().ConfigureAwait(false);
            each.Module = null;
        }
    }

    private bool IsAnyLeft()
    {
        lock (_lock)
        {
            _unloading.RemoveAll(each => !each.Code.IsAlive);
            return _isRunning = _unloading.Count > 0;
        }
    }

    private sealed record Unloading(string Name, WeakReference Code, IReadOnlyList<WeakReference<BookModel>> Models)
    {
        /// <summary>Null once its services are disposed. Until then this keeps it in memory.</summary>
        public BookModule? Module { get; set; }

        /// <summary>Whether a command that started on one of its models is still in flight.</summary>
        public bool IsInUse => Models.Any(weak => weak.TryGetTarget(out var model) && model.CommandsUnderWay > 0);
    }
}
