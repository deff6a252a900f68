using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>Reads the closed tenants again while any is suspended. The process that resumes one may stop before it has told all
/// owners.</summary>
internal sealed class SuspensionWatch(OffboardingBook book)
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(10);

    public void Start(JobSupervisor jobs) =>
        book.Closed.Changed += jobs.Start(new("suspended-tenants") { First = NextRun.WhenWoken }, StepAsync).Wake;

    private async ValueTask<NextRun> StepAsync(Job job, CancellationToken cancellationToken)
    {
        if (!book.Closed.HasSuspended)
            return NextRun.WhenWoken;
        await book.Records.RefreshAsync(book.Closed, cancellationToken).ConfigureAwait(false);
        return NextRun.After(s_interval);
    }
}
