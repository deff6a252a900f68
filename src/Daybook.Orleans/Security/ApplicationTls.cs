using System.Reflection;
using Microsoft.AspNetCore.Connections;
using Orleans.Connections.Security;

namespace Daybook.Orleans.Security;

/// <summary>Finds out whether the application has put a port behind Orleans' TLS, which keeps its options only in its middleware. If
/// they cannot be found, the port counts as open.</summary>
internal sealed class ApplicationTls(IServiceProvider services) : IConnectionBuilder
{
    private bool _isMutual;

    public IServiceProvider ApplicationServices => services;

    /// <summary>Whether a port admits only peers that present a certificate.</summary>
    /// <param name="configure">Adds the middleware of the port.</param>
    /// <param name="services">The silo's services.</param>
    public static bool IsMutual(Action<IConnectionBuilder> configure, IServiceProvider services)
    {
        var recorder = new ApplicationTls(services);
        configure(recorder);
        return recorder._isMutual;
    }

    public IConnectionBuilder Use(Func<ConnectionDelegate, ConnectionDelegate> middleware)
    {
        _isMutual |= FieldsOf(middleware.Target).Where(held => held?.GetType().Assembly == typeof(TlsOptions).Assembly)
            .SelectMany(FieldsOf).Any(held => held is TlsOptions { RemoteCertificateMode: RemoteCertificateMode.RequireCertificate });
        return this;
    }

    public ConnectionDelegate Build() => static _ => Task.CompletedTask;

    private static IEnumerable<object?> FieldsOf(object? holder) =>
        holder?.GetType().GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Select(each => each.GetValue(holder)) ?? [];
}
