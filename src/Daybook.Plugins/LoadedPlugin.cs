using System.Reflection;
using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Plugins;

/// <summary>One version of a plugin in its load context.</summary>
internal sealed class LoadedPlugin : BookModule
{
    private readonly PluginContext _context;
    private readonly PluginServices _services;

    /// <exception cref="DaybookException">It is refused; the message names the folder and the reason.</exception>
    [Unsupervised("The caller gets the refusal. What is left only disposes of a plugin that never ran.")]
    public LoadedPlugin(PluginPackage package, PluginHost host)
        : base(package.Name, host.Options.FailuresBeforeQuarantine, host.Logging.CreateSafeLogger<Book>(), host.Time)
    {
        (Package, _context) = (package, new PluginContext(package, host.Options.SharedAssemblies));
        _services = new PluginServices(Builder.Services, host);
        try
        {
            Guarded(() =>
            {
                Own(Entry()).Register(Builder);
                Own(_services);
                Declarations.Check(package.Manifest, this);
            });
        }
        catch
        {
            _ = DisposeAsync().AsTask();
            _context.Unload();
            throw;
        }
    }

    public PluginPackage Package { get; }

    /// <summary>The version that it replaced; null if it is the first.</summary>
    public PluginPackage? Previous { get; init; }

    protected override IServiceProvider Services => _services;

    public override WeakReference Unload()
    {
        _context.Unload();
        return new WeakReference(_context);
    }

    public override DaybookException Refusal(string reason, Exception? cause = null) =>
        PluginPackage.Refused(Package.Folder, reason, cause);

    protected override string Describe(Exception failure) => failure switch
    {
        BadImageFormatException => $"'{Package.Manifest.Assembly}' is not a .NET assembly that can be loaded here",
        DaybookException or TypeLoadException => failure.Message,
        TargetInvocationException { InnerException: { } inner } => $"'{Package.Manifest.EntryType}' threw {ExceptionText.Of(inner)}",
        _ => $"'{Package.Manifest.EntryType}' threw {ExceptionText.Of(failure)}",
    };

    private IPlugin Entry()
    {
        var manifest = Package.Manifest;
        var type = _context.LoadMain().GetType(manifest.EntryType)
            ?? throw new TypeLoadException($"its assembly has no type '{manifest.EntryType}'");
        return type.IsAssignableTo(typeof(IPlugin)) && type.GetConstructor(Type.EmptyTypes) is not null
            ? (IPlugin)Activator.CreateInstance(type)!
            : throw new TypeLoadException($"'{type}' does not implement {nameof(IPlugin)}, or has no parameterless constructor");
    }
}
