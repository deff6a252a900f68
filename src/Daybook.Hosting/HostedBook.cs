using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;

namespace Daybook.Hosting;

/// <summary>
/// Starts and stops a book, or a client of one, with the host. Every hosted service can use it, whatever the order of registration: the
/// book starts at its turn or at the first call, and closes after all services have stopped.
/// </summary>
internal sealed class HostedBook : IHostedLifecycleService
{
    private readonly BookHost _book;
    private readonly StartCheck _check;
    private readonly SettingCheck? _settings;
    private volatile bool _hasLifecycle;

    /// <summary>A host creates all its hosted services before it calls the first.</summary>
    public HostedBook(BookHost book, IServiceProvider services, bool isClient)
    {
        _book = book;
        _check = services.GetRequiredService<StartCheck>();
        _settings = BuildTool.IsRunning ? null : services.GetService<SettingCheck>();
        book.ServicesResolved = () => CloseBefore(services);
        if (!(BuildTool.IsRunning && isClient)) // a client has no substitute in memory
            book.AllowEarlyStart();
    }

    /// <summary>Registers the hosted service of a book.</summary>
    public static void AddTo(IServiceCollection services, Func<IServiceProvider, BookHost> find, bool isClient = false)
    {
        DurationWarning.AddTo(services);
        services.TryAddTransient<Closer>();
        services.TryAddSingleton<StartCheck>();
        services.AddSingleton<IHostedService>(provider => new HostedBook(find(provider), provider, isClient));
    }

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        _hasLifecycle = true;
        _settings?.Run();
        return _check.Before?.Invoke() ?? Task.CompletedTask;
    }

    public Task StartAsync(CancellationToken cancellationToken) =>
        BuildTool.IsRunning ? Task.CompletedTask : _book.StartAsync(cancellationToken);

    public Task StartedAsync(CancellationToken cancellationToken) => _check.After?.Invoke() ?? Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => _book.EndSubscriptionsAsync();

    /// <summary>Code that knows only <see cref="IHostedService"/> never calls <see cref="StoppedAsync"/>.</summary>
    public Task StopAsync(CancellationToken cancellationToken)
    {
        _book.NoteStopping(cancellationToken);
        return _hasLifecycle ? Task.CompletedTask : _book.StopAsync(cancellationToken);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => _book.StopAsync(cancellationToken);

    /// <summary>A host whose start fails is disposed without a stop. Its container disposes of the newest service first, so a new one
    /// closes the book while the services of its reactions and behaviors still work.</summary>
    private void CloseBefore(IServiceProvider services)
    {
        try
        {
            services.GetRequiredService<Closer>().Book = _book;
        }
        catch (ObjectDisposedException)
        {
            // The container is closing the book already.
        }
    }

    internal sealed class Closer : IAsyncDisposable, IDisposable
    {
        public BookHost? Book { get; set; }

        public ValueTask DisposeAsync() => Book?.DisposeAsync() ?? default;

        public void Dispose() => Book?.Dispose();
    }
}
