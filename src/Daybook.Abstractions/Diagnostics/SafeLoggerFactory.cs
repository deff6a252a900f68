using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Diagnostics;

/// <summary>Creates <see cref="SafeLogger"/>s. The inner factory belongs to the application, which disposes it.</summary>
internal sealed class SafeLoggerFactory(ILoggerFactory inner) : ILoggerFactory
{
    public ILogger CreateLogger(string categoryName) => inner.CreateSafeLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose()
    {
    }
}

/// <summary>Calls the application's observers so that their errors do not reach the observed work.</summary>
internal static class SafeObservers
{
    public static ILogger CreateSafeLogger(this ILoggerFactory logging, string category)
    {
        try
        {
            return SafeLogger.Of(logging.CreateLogger(category));
        }
        catch (Exception)
        {
            return NullLogger.Instance;
        }
    }

    public static ILogger CreateSafeLogger<T>(this ILoggerFactory logging) => new SafeLoggerFactory(logging).CreateLogger<T>();
}
