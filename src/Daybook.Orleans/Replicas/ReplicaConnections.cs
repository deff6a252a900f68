using System.IO.Pipelines;
using Daybook.Orleans.Relay;
using Daybook.Orleans.Supervision;
using Daybook.Scheduling;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace Daybook.Orleans.Replicas;

/// <summary>
/// Closes connections that stay silent while pings fail, so that Orleans makes new ones. After a long loss of packets, TCP waits up to two
/// minutes before it sends again, and a connection that a firewall has forgotten never recovers.
/// </summary>
internal sealed class ReplicaConnections(
    Scheduler scheduler, [ClusterClock] TimeProvider time) : IPostConfigureOptions<SiloConnectionOptions>
{
    /// <summary>Counted instead of timed, so that a pause of this process is not taken for silence.</summary>
    private const int SilentChecks = 5;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(5);

    private readonly LastTime _responded = new(time), _missed = new(time);

    /// <summary>Whether another replica has responded to a recent ping.</summary>
    public bool ReachesAny => _responded.IsWithin(s_recent);

    /// <summary>Notes the result of a ping, and returns it.</summary>
    public bool NotePing(bool hasResponded)
    {
        (hasResponded ? _responded : _missed).Mark();
        return hasResponded;
    }

    public void PostConfigure(string? name, SiloConnectionOptions options)
    {
        options.ConfigureSiloInboundConnection(builder => builder.Use(next => connection => WatchAsync(connection, next)));
        options.ConfigureSiloOutboundConnection(builder => builder.Use(next => connection => WatchAsync(connection, next)));
    }

    [Unsupervised("Part of a connection, which ends with it.")]
    private async Task WatchAsync(ConnectionContext connection, ConnectionDelegate next)
    {
        var transport = new WatchedTransport(connection.Transport);
        connection.Transport = transport;
        using var silent = new CancellationTokenSource();
        using var closing = silent.Token.Register(() => connection.Abort(new("The other replica has stopped responding.")));
        await using (time.CreateTimer(_ => Check(), null, s_interval, s_interval).ConfigureAwait(false))
            await next(connection).ConfigureAwait(false);

        void Check()
        {
            if (transport.CountCheck() > SilentChecks && _missed.IsWithin(s_recent))
                _ = scheduler.CancelAsync(silent); // an exception must not reach the timer's thread
        }
    }

    private sealed class WatchedTransport(IDuplexPipe inner) : PipeReader, IDuplexPipe
    {
        private readonly PipeReader _input = inner.Input;
        private int _checks;

        public PipeReader Input => this;

        public PipeWriter Output { get; } = inner.Output;

        /// <returns>The number of checks since bytes last arrived.</returns>
        public int CountCheck() => Interlocked.Increment(ref _checks);

        public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
        {
            Volatile.Write(ref _checks, 0);
            _input.AdvanceTo(consumed, examined);
        }

        public override ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default) =>
            _input.ReadAsync(cancellationToken);

        public override bool TryRead(out ReadResult result) => _input.TryRead(out result);

        public override void CancelPendingRead() => _input.CancelPendingRead();

        public override void Complete(Exception? exception = null) => _input.Complete(exception);

        public override ValueTask CompleteAsync(Exception? exception = null) => _input.CompleteAsync(exception);
    }
}
