using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook;

/// <summary>
/// The extension point for plugins. Adds modules to what the application has registered, and swaps them while the book runs. Changes are
/// applied one at a time, and one that fails has no effect. The derived class decides which modules there are.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
internal abstract class ModuleHost<TModule>(DaybookBuilder builder) : IBookExtension
    where TModule : BookModule
{
    private readonly ModuleComposer _composer = new(builder);
    private readonly ModuleUnloader _unloader = new();
    private volatile IReadOnlyList<TModule> _modules = [];
    private AsyncLock? _changing;
    private Book? _book;
    private bool _isAlone;

    /// <summary>The modules in use, in the order in which they were added.</summary>
    public IReadOnlyList<TModule> Modules => _modules;

    /// <summary>Whether the book has been started with its first modules.</summary>
    public bool HasBegun => _changing is not null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: it is not open yet.</exception>
    public Book Book => _book ?? throw NotOpen();

    /// <summary>The host's container; null if there is none.</summary>
    public IServiceProvider? Services { get; private set; }

    public ILoggerFactory Logging { get; private set; } = NullLoggerFactory.Instance;

    public TimeProvider Time { get; private set; } = TimeProvider.System;

    public Scheduler Scheduler => builder.Scheduler;

    /// <summary>Is canceled when the book closes.</summary>
    public CancellationToken Closing => Book.Closing;

    IEnumerable<KeyValuePair<string, string>> IBookExtension.Quarantined =>
        from module in _modules.OrderBy(module => module.Name, StringComparer.Ordinal)
        from command in module.Quarantined
        select KeyValuePair.Create($"command {command.Key} of plugin {module.Name}", command.Value);

    /// <summary>A process that is alone starts with all its modules, so a reaction that it lacks is gone.</summary>
    DeclaredConsumers IBookExtension.FirstConsumers => BookModule.ConsumersOf(_modules, []) with { IsGivenUp = _ => _isAlone };

    /// <summary>The module host of a book; null if it has none.</summary>
    public static ModuleHost<TModule>? Of(Book book) => book.Extension as ModuleHost<TModule>;

    public static DaybookException NotOpen() => new(ErrorCode.Closed, "The book that hosts these plugins is not open.");

    /// <summary>Makes this the module host of the book that the builder opens.</summary>
    /// <returns>False if the builder has one already.</returns>
    public bool TryInstall() => (builder.Setup.Extension ??= this) == this;

    /// <inheritdoc/>
    public abstract ValueTask AgreeAsync(StoredBook storage, bool considers, CancellationToken cancellationToken);

    /// <inheritdoc/>
    public virtual ValueTask CheckAgreedAsync(StoredBook storage, CancellationToken cancellationToken) => default;

    /// <inheritdoc cref="BookClient.AgreeAsync"/>
    public Task AgreeEverywhereAsync(bool considers, CancellationToken cancellationToken) =>
        Book.Client.AgreeAsync(considers, cancellationToken);

    /// <summary>Gives up all partitions, because this process cannot run the agreed modules.</summary>
    public void StepDown(DaybookException reason) => Book.StepDown(reason);

    /// <summary>Whether a replaced version of a module is still in memory.</summary>
    public bool IsUnloading(string name) => _unloader.IsUnloading(name);

    /// <summary>Replaces the modules. Commands in flight finish with those that they started with.</summary>
    /// <param name="change">Returns the next modules, or its argument to change nothing.</param>
    /// <param name="cancellationToken">Stops waiting for other changes.</param>
    /// <exception cref="DaybookException">They cannot be used; the message has the reason.</exception>
    public async ValueTask ChangeAsync(
        Func<IReadOnlyList<TModule>, ValueTask<IReadOnlyList<TModule>>> change, CancellationToken cancellationToken)
    {
        using var turn = await (_changing ?? throw NotOpen()).EnterAsync(cancellationToken).ConfigureAwait(false);
        var next = await change(_modules).ConfigureAwait(false);
        if (next == _modules)
            return;
        var (added, replaced) = (next.Except(_modules).ToArray(), _modules.Except(next).ToArray());
        var model = await PrepareAsync(next, added, recordsShapes: true, storage: null, cancellationToken).ConfigureAwait(false);
        Use(next, model);
        Book.Adopt(model);
        foreach (var module in replaced)
        {
            await module.StopAsync(Book).ConfigureAwait(false);
            _unloader.Add(module, Book);
        }
        foreach (var module in added)
            module.Start(Book);
    }

    /// <summary>Checks that <see cref="ChangeAsync"/> would succeed, and discards the modules that it would add.</summary>
    /// <param name="change">Returns the next modules.</param>
    /// <param name="storage">The store of the book, which may still be opening.</param>
    /// <param name="cancellationToken">Stops waiting for other changes.</param>
    /// <inheritdoc cref="ChangeAsync" path="/exception"/>
    public async ValueTask CheckAsync(
        Func<IReadOnlyList<TModule>, ValueTask<IReadOnlyList<TModule>>> change, StoredBook storage, CancellationToken cancellationToken)
    {
        using var turn = await (_changing ?? throw NotOpen()).EnterAsync(cancellationToken).ConfigureAwait(false);
        var next = await change(_modules).ConfigureAwait(false);
        var added = next.Except(_modules).ToArray();
        await PrepareAsync(next, added, recordsShapes: false, storage, cancellationToken).ConfigureAwait(false);
        await DiscardAsync(added).ConfigureAwait(false);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var module in _modules)
            await module.DisposeAsync().ConfigureAwait(false);
        await _unloader.DisposeAsync().ConfigureAwait(false);
    }

    BookModel IBookExtension.Begin(IServiceProvider? services, ILoggerFactory logging, bool isAlone)
    {
        if (HasBegun)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "A builder with AddPlugins can open only one book. Create a new builder for each book.");
        (Services, Logging) = (services, logging);
        _isAlone = isAlone;
        var first = LoadFirst(isAlone);
        Validate(first);
        var model = _composer.Compose(first);
        Use(first, model);
        _changing = new AsyncLock(Scheduler);
        return model;
    }

    void IBookExtension.Attach(Book book)
    {
        (_book, Time, book.Extension) = (book, book.Time, this);
        foreach (var module in _modules)
            _composer.Prepare(module, book, book.Model);
        foreach (var module in _modules)
            module.Start(book);
    }

    /// <summary>Loads the modules that the book starts with.</summary>
    /// <param name="isAlone">Whether this process owns the whole book. Otherwise <see cref="AgreeAsync"/> will be called.</param>
    protected abstract IReadOnlyList<TModule> LoadFirst(bool isAlone);

    /// <exception cref="DaybookException">The modules cannot be used together.</exception>
    protected abstract void Validate(IReadOnlyList<TModule> modules);

    private static async ValueTask DiscardAsync(TModule[] unused)
    {
        foreach (var module in unused)
        {
            await module.DisposeAsync().ConfigureAwait(false);
            module.Unload();
        }
    }

    /// <summary>Does everything that can fail.</summary>
    private async ValueTask<BookModel> PrepareAsync(
        IReadOnlyList<TModule> next, TModule[] added, bool recordsShapes, StoredBook? storage, CancellationToken cancellationToken)
    {
        try
        {
            Validate(next);
            var model = _composer.Compose(next);
            Book.Running.Check(model);
            foreach (var module in added)
            {
                _composer.Prepare(module, Book, model);
                await module.CheckAsync(cancellationToken).ConfigureAwait(false);
            }
            if (storage is null)
                await Book.Storage.TriedAsync(cancellationToken).ConfigureAwait(false);
            if ((storage ?? Book.Storage.Value) is { } stored) // otherwise the model is checked when the store opens
            {
                var admission = new BookAdmission(stored, Book.Engine.Plan) { OfPlugins = BookModule.ConsumersOf(next, _modules) };
                await admission.AdmitPluginsAsync(model, recordsShapes, cancellationToken).ConfigureAwait(false);
            }
            return model;
        }
        catch
        {
            await DiscardAsync(added).ConfigureAwait(false);
            throw;
        }
    }

    private void Use(IReadOnlyList<TModule> modules, BookModel model)
    {
        foreach (var module in modules)
            module.Models.Add(new(model));
        _modules = modules;
    }
}
