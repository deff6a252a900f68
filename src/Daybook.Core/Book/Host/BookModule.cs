using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Plugins;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Handlers, projections and reactions that join and leave a running book together: one version of a plugin, as the engine sees it. The
/// derived class loads the code and supplies the container; <see cref="ModuleHost{TModule}"/> calls the rest.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed), RequiresDynamicCode(TypeReflection.Needed)]
internal abstract class BookModule : IAsyncDisposable
{
    private readonly ModuleRegistrations _registrations = new();
    private readonly Dictionary<Type, HandlerQuarantine> _handlers = [];
    private readonly int _maxFailures;
    private readonly OwnedObjects _owned;
    private InjectedObjects? _injected;
    private ProjectionSet? _projections;
    private AmbientTenant? _ambient;

    /// <param name="name">The name that all versions share.</param>
    /// <param name="maxFailures">The number of consecutive failures after which a handler is quarantined.</param>
    /// <param name="logger">Gets the failures to dispose of its objects.</param>
    /// <param name="time">Limits the wait for that.</param>
    protected BookModule(string name, int maxFailures, ILogger logger, TimeProvider time)
    {
        (Name, _maxFailures, _owned) = (name, maxFailures, new OwnedObjects(logger, time));
        _registrations.Services.AddSingleton<Func<ReadModels>>(() => ReadModels);
        _registrations.Services.AddSingleton<Func<TenantScope>>(() => _ambient?.DataScope ?? default);
    }

    public string Name { get; }

    /// <summary>The names of its projections and reactions.</summary>
    public IEnumerable<string> Projections => _registrations.Projections.Names.Select(projection => projection.Name);

    /// <summary>The names of its commands, once it is part of a model.</summary>
    public IEnumerable<string> Commands => _handlers.Values.Select(handler => handler.Command);

    /// <summary>The commands that are rejected because their handlers kept failing, each with the last failure.</summary>
    public Dictionary<string, string> Quarantined => _handlers.Values.Where(handler => handler.LastFailure is not null)
        .ToDictionary(handler => handler.Command, handler => handler.LastFailure!);

    /// <summary>The models that it has been part of. Commands may still be running on them.</summary>
    public List<WeakReference<BookModel>> Models { get; } = [];

    private ReadModels ReadModels => _projections?.Models
        ?? throw new DaybookException(ErrorCode.Closed, $"The read models of the plugin '{Name}' are not open.");

    /// <summary>Receives its registrations.</summary>
    protected IPluginBuilder Builder => _registrations;

    /// <summary>Creates its behaviors, preparations, projections and reactions.</summary>
    protected abstract IServiceProvider Services { get; }

    /// <summary>Disposes of its behaviors and preparations, and then of what was passed to <see cref="Own"/>. Never throws.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_injected is { } injected)
            await injected.ReleaseAsync(Services).ConfigureAwait(false);
        await _owned.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Starts unloading its code.</summary>
    /// <returns>A reference that is alive until the code has left memory.</returns>
    public abstract WeakReference Unload();

    /// <summary>The error that says why it cannot be used.</summary>
    public abstract DaybookException Refusal(string reason, Exception? cause = null);

    /// <summary>Lets its quarantined handlers be called again.</summary>
    public void ReleaseQuarantine()
    {
        foreach (var handler in _handlers.Values)
            handler.Release();
    }

    /// <summary>The names of the commands and event types that it registers by itself.</summary>
    public (string[] Commands, string[] Events) ListTypes()
    {
        var model = ModelFactory.NewBuilder();
        _registrations.AddTo(model);
        return ([.. model.Commands.Select(CommandFingerprint.NameOf)], [.. model.Events]);
    }

    /// <exception cref="DaybookException">It conflicts with what the model has already.</exception>
    public void AddTo(BookModelBuilder model)
    {
        model.Services = Services;
        model.Guard = command => _handlers.TryGetValue(command, out var known) ? known
            : _handlers[command] = new HandlerQuarantine(Name, CommandFingerprint.NameOf(command), _maxFailures);
        try
        {
            Guarded(() => _registrations.AddTo(model));
        }
        finally
        {
            (model.Guard, model.Services) = (null, null);
        }
    }

    /// <summary>The consumers of the modules that replace others.</summary>
    public static DeclaredConsumers ConsumersOf(IReadOnlyList<BookModule> next, IReadOnlyList<BookModule> replaced) => new(
        [.. next.SelectMany(module => module._registrations.Projections.Names)],
        next.SelectMany(module => module._registrations.Projections.Starts).DistinctBy(each => each.Key).ToDictionary())
    {
        IsGivenUp = name => replaced.Any(module => module.Projections.Contains(name)),
    };

    /// <summary>Creates its objects, so that <see cref="Start"/> cannot fail.</summary>
    /// <param name="book">The book that it is about to join.</param>
    /// <param name="model">The model that it is part of.</param>
    /// <param name="plan">Plans its projections.</param>
    /// <exception cref="DaybookException">An object cannot be created.</exception>
    public void Prepare(Book book, BookModel model, Func<ProjectionRegistrations, IServiceProvider, ReadModelPlan> plan) => Guarded(() =>
    {
        (_ambient, _injected) = (book.Client.Models.Ambient, book.Client.Models.Objects);
        _injected.MakeAll(model.Injected.Where(injected => injected.Own == Services));
        if (_registrations.Projections.Classes.Count == 0)
            return;
        _injected.MakeAll(_registrations.Projections.Classes.Select(type => new InjectedClass(type, Services, IsScoped: true)));
        _projections = book.NewProjections(plan(_registrations.Projections, Services));
    });

    /// <summary>Checks its projections and reactions, once it is prepared, so that a version that cannot run replaces none.</summary>
    /// <exception cref="DaybookException">One of them could never run.</exception>
    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (_projections is not null)
                await _projections.Models.CheckAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not (OutOfMemoryException or OperationCanceledException))
        {
            throw Refusal(Describe(e), e);
        }
    }

    /// <summary>Starts its projections and reactions.</summary>
    public void Start(Book book)
    {
        if (_projections is not null)
            book.Running.Add(_projections, book);
    }

    /// <summary>Stops its projections and reactions, so that another version can continue them.</summary>
    public async ValueTask StopAsync(Book book)
    {
        // Cleared first, so that readers fail as closed instead of reaching a closed sink.
        if (Interlocked.Exchange(ref _projections, null) is { } stopping)
            await book.Running.RemoveAsync(stopping).ConfigureAwait(false);
    }

    /// <summary>Has an object disposed with the module, before those that were passed earlier.</summary>
    protected T Own<T>(T part)
        where T : class => _owned.Own(part);

    /// <summary>The reason to give for an exception from its code.</summary>
    protected abstract string Describe(Exception failure);

    /// <summary>Runs code of the module, and turns a failure into a <see cref="Refusal"/>.</summary>
    protected void Guarded(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw Refusal(Describe(e), e);
        }
    }
}
