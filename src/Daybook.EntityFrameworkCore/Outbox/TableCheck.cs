using System.Collections.Concurrent;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.EntityFrameworkCore;

/// <summary>Rejects a context whose table is not the relay's, since its rows would never be sent.</summary>
internal sealed class TableCheck(RelayContexts relay)
{
    private readonly ConcurrentDictionary<TableAddress, bool> _verified = new();
    private volatile string? _identity;

    /// <summary>The early check, before a command is added. It opens the connection only for an unknown address.</summary>
    public void RequireAddress(DbContext context)
    {
        relay.RequireOwnConnection();
        var address = TableAddress.Of(context);
        if (address == relay.Facts.Address || _verified.ContainsKey(address))
            return;
        if (_identity is null)
            RefreshAsync(CancellationToken.None).GetAwaiter().GetResult();
        context.Database.OpenConnection();
        try
        {
            RequireTableAsync(context, isAsync: false, CancellationToken.None).GetAwaiter().GetResult();
        }
        finally
        {
            context.Database.CloseConnection();
        }
        _verified[address] = true;
    }

    /// <summary>The final check, on the open connection that is about to write. A process without an open book has no connection in
    /// reserve, so it trusts the relay's address unless an interceptor can redirect it.</summary>
    public async Task RequireTableAsync(DbContext context, bool isAsync, CancellationToken cancellationToken)
    {
        if (_identity is null && TableAddress.Of(context) == relay.Facts.Address && !CanBeRedirected(context))
            return;
        var found = await TableAddress.IdentifyAsync(context, isAsync, cancellationToken).ConfigureAwait(false);
        if (found != _identity && found != await RefreshAsync(cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"This {context.GetType().Name} uses another database or schema than one that is created outside a request, so the " +
                "relay would not find the command. An outbox needs one table for all requests.");
    }

    /// <summary>The identity changes when the server restarts or the table is created again.</summary>
    public async Task<string> RefreshAsync(CancellationToken cancellationToken) => _identity = await relay
        .UseAsync(own => TableAddress.IdentifyAsync(own, isAsync: true, cancellationToken), cancellationToken).ConfigureAwait(false);

    private static bool CanBeRedirected(DbContext context) => OutboxInterceptor.AllOf(context).OfType<IDbConnectionInterceptor>().Any();
}
