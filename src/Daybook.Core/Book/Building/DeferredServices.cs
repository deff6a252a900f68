namespace Daybook;

/// <summary>The parts of a book that come from a container, which exists only after the book was configured.</summary>
internal sealed class DeferredServices
{
    private readonly List<Action> _lookups = [];
    private IServiceProvider? _services;

    /// <inheritdoc cref="IStorageBuilder.FromServices"/>
    public Func<TService> Add<TService>(Func<IServiceProvider, TService> find)
        where TService : class
    {
        ArgumentNullException.ThrowIfNull(find);
        var (found, failure) = (default(TService), default(Exception));
        _lookups.Add(() =>
        {
            try
            {
                found = find(_services!);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                failure = e; // reported on use, since a later choice may have replaced this part
            }
        });
        return () => found ?? throw Missing(typeof(TService).Name, failure);
    }

    /// <summary>Looks up all parts. A host calls it before its book exists, so that the container disposes of the book first.</summary>
    /// <param name="services">The container; null for none.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the parts came from another container.</exception>
    public void Resolve(IServiceProvider? services)
    {
        if (services is null || (_services is null && _lookups.Count == 0))
            return;
        if ((_services ??= services) != services)
            throw new DaybookException(ErrorCode.InvalidArgument,
                "This builder has taken parts of its book from another container. Create a new DaybookBuilder for each container.");
        _lookups.ForEach(lookup => lookup());
        _lookups.Clear();
    }

    private DaybookException Missing(string service, Exception? failure) => new(ErrorCode.InvalidArgument,
        $"The book takes its {service} from the container, but " + (_services is null
            ? $"it has none. Add the book to a host with AddDaybook, pass the services to OpenAsync, or pass the {service} itself."
            : $"the lookup {(failure is null ? "returned null." : $"failed: {ExceptionText.Of(failure)}")} Register it in the host's " +
                "services, and check its key."),
        failure);
}
