using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>Extension methods that permanently overwrite (redact) fields of stored events, for example to remove a leaked secret.</summary>
/// <remarks>They work in every process of a book, and in a tenant's scope.</remarks>
public static class RedactionExtensions
{
    /// <summary>
    /// Performs a dry run of a redaction: reports what it would change, and where old values would remain. It reads the whole book, and
    /// changes nothing.
    /// </summary>
    /// <inheritdoc cref="RedactAsync" path="/param"/>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an event or field does not exist, the events could not
    /// be read or folded afterwards, or a unique value would change. <see cref="ErrorCode.Truncated"/>: an event was deleted.</exception>
    public static ValueTask<RedactionReport> PreviewRedactionAsync(
        this BookAdmin admin, RedactionRequest request, CancellationToken cancellationToken = default) =>
        InScopeAsync(admin, request, (client, stored) => client.PreviewAsync(stored, cancellationToken), cancellationToken);

    /// <summary>
    /// Overwrites fields of stored events, and waits until the old values are gone from the book's stores. It cannot be undone.
    /// </summary>
    /// <remarks>
    /// Versions and positions stay, states are folded again, and an <see cref="EventRedacted"/> is recorded. The report names
    /// what keeps the old values, such as earlier backups.
    /// </remarks>
    /// <param name="admin">The administration of the book.</param>
    /// <param name="request">The events and their fields.</param>
    /// <param name="cancellationToken">Stops waiting. A redaction that has started continues, even after a crash. Call this method again
    /// to wait for it.</param>
    /// <exception cref="DaybookException">As for <see cref="PreviewRedactionAsync"/>, or there are undecided doubtful matches
    /// (<see cref="ErrorCode.InvalidArgument"/>). Nothing has changed then.</exception>
    public static ValueTask<RedactionReport> RedactAsync(
        this BookAdmin admin, RedactionRequest request, CancellationToken cancellationToken = default) =>
        InScopeAsync(admin, request, (client, stored) => client.RunAsync(stored, cancellationToken), cancellationToken);

    private static async ValueTask<RedactionReport> InScopeAsync(
        BookAdmin admin, RedactionRequest request, Func<RedactionClient, RedactionRequest, ValueTask<RedactionReport>> run,
        CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(admin);
        ArgumentNullException.ThrowIfNull(request);
        var (client, scope) = await RemovalCall.OfAsync(admin, cancellationToken).ConfigureAwait(false);
        if (scope.IsNone)
            return await run(client.Redactions, request).ConfigureAwait(false);
        RequestCheck.Stream(request.Stream);
        var report = await run(client.Redactions, request with { Stream = scope.Qualify(request.Stream) }).ConfigureAwait(false);
        return Local(report, scope);
    }

    private static RedactionReport Local(RedactionReport report, TenantScope scope) => report with
    {
        Streams = [.. report.Streams.Select(each => each with { Stream = scope.Local(each.Stream) })],
        OtherChanges = scope.Local(report.OtherChanges),
        Doubtful = scope.Local(report.Doubtful),
        Remains = scope.Local(report.Remains),
        Unreachable = scope.Local(report.Unreachable),
    };
}

internal static class RedactionAccess
{
    extension(BookClient client)
    {
        public RedactionClient Redactions =>
            new(client.Models, client.Partitions, client.Options.HandlerTimeout, client.Scheduler, client.Time, client.Level);
    }
}
