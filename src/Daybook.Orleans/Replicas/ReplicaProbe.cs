using System.Net;
using System.Net.Sockets;
using Daybook.Orleans.Supervision;

namespace Daybook.Orleans.Replicas;

/// <summary>Finds out whether a replica that has not joined can reach a listed one.</summary>
internal sealed class ReplicaProbe(
    MemberStore store, GrainServices<IPingService> silos, ReplicaConnections connections, ILocalSiloDetails self,
    [ClusterClock] TimeProvider time)
{
    private static readonly TimeSpan s_connectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_whenBusy = TimeSpan.FromSeconds(10);

    /// <summary>Why two replicas cannot reach each other, if their addresses alone show it.</summary>
    public static string? MismatchOf(ILocalSiloDetails self, Member member)
    {
        var (here, there) = (self.SiloAddress.Endpoint, member.Address.Endpoint);
        return member.HostName != self.DnsHostName && (IPAddress.IsLoopback(here.Address) || IPAddress.IsLoopback(there.Address))
            ? $"this one listens at {here} on {self.DnsHostName} and another one at {there} on {member.HostName}"
            : null;
    }

    public static string SameAddress(ILocalSiloDetails self) => $"this one and another one both advertise {self.SiloAddress.Endpoint}";

    /// <summary>Tries until the replica responds or its lease ends.</summary>
    /// <param name="member">The replica.</param>
    /// <param name="patience">Longer than a lease, so that a crashed replica is not taken for an unreachable one.</param>
    /// <param name="cancellationToken">Stops trying.</param>
    /// <returns>Null if it has responded or has gone.</returns>
    public async Task<string?> WhyUnreachableAsync(Member member, TimeSpan patience, CancellationToken cancellationToken)
    {
        var (start, mayBeBusy) = (time.GetTimestamp(), false);
        var obstacle = await TryAsync(member, cancellationToken).ConfigureAwait(false);
        if (obstacle is null || await store.LeaseEndsAsync(member.Address, unless: IsSettledAsync, cancellationToken).ConfigureAwait(false))
            return null;
        var row = (await store.ReadAsync(cancellationToken).ConfigureAwait(false)).Find(member.Address);
        return row is null || row.Status.IsTerminating() ? null : obstacle?.Cause;

        async Task<bool> IsSettledAsync()
        {
            obstacle = await TryAsync(member, cancellationToken).ConfigureAwait(false);
            mayBeBusy |= obstacle is { MayBeBusy: true };
            return obstacle is null || (time.GetElapsedTime(start) > (mayBeBusy ? patience + s_whenBusy : patience)
                && await MayHaveLeaseAsync(member, cancellationToken).ConfigureAwait(false));
        }
    }

    /// <summary>Tries once.</summary>
    /// <returns>Null if the replica has responded.</returns>
    public async Task<string?> WhyUnreachableNowAsync(Member member, CancellationToken cancellationToken) =>
        (await TryAsync(member, cancellationToken).ConfigureAwait(false))?.Cause;

    /// <summary>A coordinator that does not know who holds this replica's lease cannot tell.</summary>
    private async Task<bool> MayHaveLeaseAsync(Member member, CancellationToken cancellationToken) =>
        await store.HasLeaseAsync(member.Address, cancellationToken).ConfigureAwait(false)
        || !await store.HasLeaseAsync(self.SiloAddress, cancellationToken).ConfigureAwait(false);

    /// <summary>Connects without Orleans first, because Orleans logs every failed attempt.</summary>
    private async Task<Obstacle?> TryAsync(Member member, CancellationToken cancellationToken)
    {
        var there = member.Address.Endpoint;
        if ((there.Equals(self.SiloAddress.Endpoint) ? SameAddress(self) : MismatchOf(self, member)) is { } mismatch)
            return new(mismatch);
        if (await ConnectAsync(there, cancellationToken).ConfigureAwait(false) is not SocketError.Success and var error)
            return new($"a connection to the running replica at {there} fails ({error})");
        return connections.NotePing(await silos.RespondsAsync(member.Address, cancellationToken).ConfigureAwait(false))
            ? null
            : new($"{there} accepts connections, but the running replica does not respond there", MayBeBusy: true);
    }

    private async Task<SocketError> ConnectAsync(IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(s_connectTimeout, time);
        try
        {
            using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(endpoint, timeout.Token).ConfigureAwait(false);
            return SocketError.Success;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (e as SocketException)?.SocketErrorCode ?? SocketError.TimedOut;
        }
    }

    private sealed record Obstacle(string Cause, bool MayBeBusy = false);
}
