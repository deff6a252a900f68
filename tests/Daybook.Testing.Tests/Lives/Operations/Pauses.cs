namespace Daybook.Testing.Tests.Lives;

/// <summary>Pauses and resumes consumers while the shop is busy. A pause lasts through the steps that follow.</summary>
internal sealed class Pauses(Life life)
{
    private static readonly string[] s_consumers =
    [
        Receipts.Name, Billing.Name, Topic.Outlet, "balances", "contacts", "totals", Trial.Name, CommandDigests.Name, RecordDigests.Name,
    ];

    private Deployment Deployment => life.Deployment;

    private ExpectedBook Expected => life.Expected;

    public static bool IsReaction(string consumer) => consumer.StartsWith("reaction:", StringComparison.Ordinal);

    /// <summary>Expects the book to refuse a call for a reason.</summary>
    public async Task ExpectRefusalAsync(string reason, Func<Task> call, ErrorCode code = ErrorCode.InvalidArgument)
    {
        var error = await Record.ExceptionAsync(call);
        await Deployment.Scheduler.YieldAsync();
        if ((error as DaybookException)?.Code != code || !error!.Message.Contains(reason, StringComparison.Ordinal))
            throw new DifferenceException([new Difference("pause", "refusal", reason, error?.Message ?? "none")]);
    }

    /// <summary>The first release has no receipts.</summary>
    public Task<bool> PauseAnyAsync(Random random) =>
        PauseAsync(s_consumers[random.Next(Expected.Release < 2 ? 1 : 0, s_consumers.Length)], random);

    public async Task<bool> PauseAsync(string name, Random random)
    {
        life.Log.Note($"  pauses {name}");
        await life.DuringWorkAsync(random, async () =>
        {
            await CallAsync(random, admin => admin.PauseConsumerAsync(name));
            Expected.Paused = Expected.Paused.Add(name);
        });
        return true;
    }

    public async Task<bool> ResumeAnyAsync(Random random)
    {
        if (Expected.Paused.IsEmpty)
            return false;
        await ResumeAsync(Expected.Paused[random.Next(Expected.Paused.Count)], random);
        return true;
    }

    /// <summary>The process may crash while the consumer catches up.</summary>
    public Task ResumeAsync(string name, Random random) => life.DuringWorkAsync(random, async () =>
    {
        life.Log.Note($"  resumes {name}");
        Expected.Paused = Expected.Paused.Remove(name);
        await CallAsync(random, admin => admin.ResumeConsumerAsync(name));
        if (random.Next(3) == 0)
            await CrashSoonAsync(random, microseconds: 1_000);
    });

    /// <returns>Whether any was paused.</returns>
    public async Task<bool> ResumeAllAsync(Func<string, bool> which)
    {
        var names = Expected.Paused.Where(which).ToList();
        foreach (var name in names)
        {
            Expected.Paused = Expected.Paused.Remove(name);
            await Deployment.Book.Admin.ResumeConsumerAsync(name);
            await Deployment.Scheduler.YieldAsync();
        }
        return names.Count > 0;
    }

    /// <summary>The process may crash during the call. The operator then repeats it.</summary>
    public async Task CallAsync(Random random, Func<BookAdmin, ValueTask> call)
    {
        if (random.Next(4) == 0)
        {
            _ = call(Deployment.Book.Admin).AsTask();
            await CrashSoonAsync(random, microseconds: 60);
        }
        await call(Deployment.Book.Admin);
        await Deployment.Scheduler.YieldAsync();
    }

    private async Task CrashSoonAsync(Random random, int microseconds)
    {
        await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, microseconds)));
        life.Log.Note("  crashes");
        await Deployment.CrashAsync();
        await Deployment.StartAsync(Expected.Release);
    }
}
