using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Daybook.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Model;

/// <summary>The objects that a book has made of the application's classes, one of each for each container. Those of a plugin
/// are kept as long as its container.</summary>
/// <param name="services">The host's container; null when there is none.</param>
/// <param name="logging">Where their failures are logged; null for the container's log.</param>
internal sealed class InjectedObjects(IServiceProvider? services, ILoggerFactory? logging = null) : IInjectedObjects
{
    private readonly ConditionalWeakTable<object, Singletons> _made = [];

    /// <summary>Limits the wait for their disposal.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Takes their failures that reach no caller.</summary>
    public ILogger Logger => field ??=
        (logging ?? services?.GetService(typeof(ILoggerFactory)) as ILoggerFactory)?.CreateSafeLogger("Daybook.Book")
        ?? NullLogger.Instance;

    public CommandScope BeginCommand() => new(this, services?.CreateAsyncScope());

    public ValueTask<T> UseAsync<T>(InjectedClass injected, Func<object, ValueTask<T>> use) =>
        injected.IsScoped ? injected.UseNewAsync(services, Logger, use) : use(Of(injected));

    /// <summary>Disposes of the objects that were created for one container. Never throws.</summary>
    /// <param name="own">The container of a plugin; null for the host's.</param>
    public ValueTask ReleaseAsync(IServiceProvider? own = null) => SingletonsOf(own).Owner.DisposeAsync();

    /// <summary>Makes what a book will need, so that nothing fails later.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one cannot be made;
    /// the message names the class and the reason.</exception>
    public void MakeAll(IEnumerable<InjectedClass> classes)
    {
        var mistakes = new ModelMistakes();
        foreach (var injected in classes)
        {
            mistakes.Collect(() =>
            {
                if (UseAsync(injected, static _ => ValueTask.FromResult(true)).AsTask() is { IsFaulted: true } failed)
                    failed.GetAwaiter().GetResult();
            });
        }
        mistakes.ThrowIfAny();
    }

    private object Of(InjectedClass injected)
    {
        var (byType, owner) = SingletonsOf(injected.Own);
        var made = byType.GetOrAdd(injected.Type, _ => injected.Make(services, owner));
        return owner.IsDisposed && made is IDisposable or IAsyncDisposable ? throw BookClosing.Error() : made;
    }

    private Singletons SingletonsOf(IServiceProvider? own) =>
        _made.GetOrAdd((object?)own ?? this, static (_, self) => new Singletons([], new OwnedObjects(self.Logger, self.Time)), this);

    private sealed record Singletons(ConcurrentDictionary<Type, object> ByType, OwnedObjects Owner);
}
