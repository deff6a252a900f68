using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Pauses, resumes and rewinds consumers. It only sends requests to the owners, so it works in any process that reaches them.
/// </summary>
internal sealed partial class ConsumerControl(IPartitionClient partitions)
{
    private const int LongestReason = 200;

    private static readonly PartitionId s_first = new(0);

    /// <summary>The reason of a pause as it is stored; null for a blank one.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is too long.</exception>
    public static string? CheckedReason(string? reason) => reason?.Length > LongestReason
        ? throw new DaybookException(
            ErrorCode.InvalidArgument, $"The reason has {reason.Length} characters. Shorten it to {LongestReason} or fewer.")
        : string.IsNullOrWhiteSpace(reason) ? null : reason;

    /// <inheritdoc cref="ConsumerAdminExtensions.PauseConsumerAsync"/>
    public Task PauseAsync(string name, string? reason, CancellationToken cancellationToken) =>
        ChangeAsync(name, pauses: true, CheckedReason(reason), cancellationToken);

    /// <inheritdoc cref="ConsumerAdminExtensions.ResumeConsumerAsync"/>
    public Task ResumeAsync(string name, CancellationToken cancellationToken) => ChangeAsync(name, pauses: false, null, cancellationToken);

    /// <inheritdoc cref="ConsumerAdminExtensions.ListPausedConsumersAsync"/>
    public Task<IReadOnlyList<PausedConsumer>> ListAsync(CancellationToken cancellationToken) =>
        AskAsync(new ListPausesQuery(s_first), cancellationToken);

    /// <summary>A cancellation must not leave some owners untold, so it only ends the wait.</summary>
    private async Task ChangeAsync(string name, bool pauses, string? reason, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        await RecordAndTellAsync().WaitAsync(cancellationToken).ConfigureAwait(false);

        async Task RecordAndTellAsync()
        {
            var revision = await AskAsync(new ChangePauseQuery(s_first, name, pauses, reason), CancellationToken.None)
                .ConfigureAwait(false);
            if (revision > 0)
                await Task.WhenAll(partitions.Map.All.Select(each => TellAsync(each, revision))).ConfigureAwait(false);
        }

        async Task TellAsync(PartitionId partition, long revision)
        {
            try
            {
                await AskAsync(new FollowPauseQuery(partition, name, revision), CancellationToken.None).ConfigureAwait(false);
            }
            catch (DaybookException e)
            {
                throw new DaybookException(e.Code, $"'{name}' is recorded as {(pauses ? "paused" : "resumed")}, but partition " +
                    $"{partition} has not confirmed it. Repeat the call. {e.Message}", e);
            }
        }
    }

    private async Task<T> AskAsync<T>(RpcRequest<T> request, CancellationToken cancellationToken) =>
        await partitions.QueryAsync(request, cancellationToken).ConfigureAwait(false);
}
