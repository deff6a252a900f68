using Daybook.Core.Features;
using Daybook.Core.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Plugins;

/// <summary>One version of a plugin in memory, and what it adds to a book.</summary>
internal sealed class LoadedPlugin : IReadModelSource
{
    private readonly PluginContext _context;
    private readonly PluginRegistrations _registrations = new();
    private readonly Dictionary<Type, HandlerRecord> _handlers = [];
    private readonly PluginSurroundings _host;
    private ProjectionSet? _projections;

    /// <exception cref="DaybookException">It is refused; the message names the folder and the reason.</exception>
    public LoadedPlugin(PluginPackage package, PluginSurroundings host)
    {
        (Package, _host, _context) = (package, host, new PluginContext(package, host.Options.SharedAssemblies));
        _registrations.Services.AddSingleton<IReadModelSource>(this);
        Services = new PluginServices(_registrations.Services, host);
        try
        {
            Check(() =>
            {
                Entry().Register(_registrations);
                Declarations.Check(package.Manifest, _registrations);
            });
        }
        catch
        {
            _context.Unload();
            throw;
        }
    }

    public PluginPackage Package { get; }

    /// <summary>The models that it has been part of, and which may still be in use.</summary>
    public List<WeakReference<BookModel>> Models { get; } = [];

    /// <summary>Makes its objects.</summary>
    public PluginServices Services { get; }

    /// <summary>Those that it makes.</summary>
    public ReadModels ReadModels => _projections?.Models
        ?? throw new DaybookException(ErrorCode.Closed, $"The read models of the plugin '{Package.Name}' are not open.");

    /// <summary>The names of its projections and reactions.</summary>
    public IEnumerable<string> Projections => _registrations.Projections.Names.Select(projection => projection.Name);

    /// <summary>Its commands, once it is part of a model.</summary>
    public IReadOnlyCollection<HandlerRecord> Handlers => _handlers.Values;

    /// <summary>Adds it to a model.</summary>
    /// <exception cref="DaybookException">It does not fit the others; the message names the folder and what is in two places.</exception>
    public void Register(BookModelBuilder model)
    {
        model.Services = Services;
        model.Guard = command => _handlers.TryGetValue(command, out var known) ? known
            : _handlers[command] = new HandlerRecord(
                Package.Name, CommandFingerprint.NameOf(command), _host.Options.FailuresBeforeQuarantine);
        try
        {
            Check(() => _registrations.All.ForEach(registration => registration(model)));
        }
        finally
        {
            (model.Guard, model.Services) = (null, null);
        }
    }

    /// <summary>Makes everything that can fail, for a plugin that is about to serve.</summary>
    /// <exception cref="DaybookException">Something cannot be made; the message names the folder and the reason.</exception>
    public void Make(BookModel model) => Check(() =>
    {
        _host.Book.Client.Models.Objects.MakeAll(model.Injected.Where(injected => injected.Own == Services));
        if (_registrations.Projections.Classes.Count == 0)
            return;
        foreach (var projection in _registrations.Projections.Classes)
            _ = new InjectedClass(projection, Services).Make(null);
        var codec = ModelFactory.Build([.. _host.Builder.Registrations, Register]).Codec;
        _projections = _host.Book.NewProjections(_host.PlanOf(_registrations.Projections, new PluginDecoder(codec), Services));
    });

    /// <summary>Starts its projections and reactions.</summary>
    public void Start()
    {
        if (_projections is not null)
            _host.Book.Running.Add(_projections, _host.Book);
    }

    /// <summary>Ends its projections and reactions, so that another version can go on with them.</summary>
    public async ValueTask StopAsync()
    {
        // what reads from them now fails as closed, and not at their closed sink
        if (Interlocked.Exchange(ref _projections, null) is { } ending)
            await _host.Book.Running.RemoveAsync(ending).ConfigureAwait(false);
    }

    /// <summary>Ends one that has not served.</summary>
    public async ValueTask DiscardAsync()
    {
        await Services.DisposeAsync().ConfigureAwait(false);
        Unload();
    }

    /// <summary>Has it leave memory as soon as nothing uses it any more.</summary>
    /// <returns>Shows when it has.</returns>
    public WeakReference Unload()
    {
        _context.Unload();
        return new WeakReference(_context);
    }

    private IPlugin Entry()
    {
        var manifest = Package.Manifest;
        var type = _context.LoadMain().GetType(manifest.EntryType)
            ?? throw new TypeLoadException($"its assembly has no type '{manifest.EntryType}'");
        return type.IsAssignableTo(typeof(IPlugin)) && type.GetConstructor(Type.EmptyTypes) is not null
            ? (IPlugin)Activator.CreateInstance(type)!
            : throw new TypeLoadException($"'{type}' does not implement {nameof(IPlugin)}, or has no constructor without parameters");
    }

    /// <summary>Runs what is code of others, and refuses the plugin when it fails.</summary>
    private void Check(Action step)
    {
        try
        {
            step();
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw PluginPackage.Refused(Package.Folder, WhyNot(e), e);
        }
    }

    private string WhyNot(Exception e) => e switch
    {
        BadImageFormatException => $"'{Package.Manifest.Assembly}' is no .NET assembly that can be loaded here",
        DaybookException or TypeLoadException => e.Message,
        System.Reflection.TargetInvocationException { InnerException: { } inner } =>
            $"'{Package.Manifest.EntryType}' threw {ExceptionText.Of(inner)}",
        _ => $"'{Package.Manifest.EntryType}' threw {ExceptionText.Of(e)}",
    };
}
