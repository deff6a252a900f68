namespace Daybook.Testing.Tests.Lives;

/// <summary>The operations that end and start processes, or take their read models away.</summary>
internal sealed class Processes(Life life)
{
    private Deployment Deployment => life.Deployment;

    private int Release => life.Expected.Release;

    public Task RestartAsync(Random random) => life.DuringWorkAsync(random, async () =>
    {
        await Deployment.StopAsync();
        await Deployment.StartAsync(Release);
    });

    public Task CrashAsync(Random random) => life.DuringWorkAsync(random, async () =>
    {
        await Deployment.CrashAsync();
        await Deployment.StartAsync(Release);
    });

    /// <summary>The book is down for days, and then crashes again while it recovers and catches up on its timers.</summary>
    public async Task CrashRepeatedlyAsync(Random random)
    {
        await Deployment.CrashAsync();
        Deployment.Calendar.Skip(random.Next(1, 40));
        for (var crashes = random.Next(1, 3); crashes > 0; crashes--)
        {
            Deployment.Server = Deployment.Launch(Release);
            await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 1_500)));
            await Deployment.CrashAsync();
        }
        await Deployment.StartAsync(Release);
    }

    /// <summary>A standby, which may have its own sink, takes over from an owner that has crashed or wakes up too late.</summary>
    public async Task TakeOverAsync(Random random)
    {
        if (random.Next(2) == 0)
            life.ReplaceSink();
        var (owner, standby) = (Deployment.Server!, Deployment.Launch(Release));
        await Deployment.PauseAsync(TimeSpan.FromMilliseconds(500)); // it begins to follow the journals
        await life.DuringWorkAsync(random, async () =>
        {
            if (random.Next(2) == 0)
                owner.Crash();
            else
                owner.Freeze();
            Deployment.Server = standby;
            await Deployment.ExpireLeasesAsync();
            await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 1_000)));
            owner.Thaw();
            await Deployment.Book.ReadyAsync();
        });
        await owner.StopAsync();
    }

    /// <summary>Moves on to the next release. Its first process may live and end without ever reaching the sink.</summary>
    public async Task<bool> DeployAsync(Random random)
    {
        if (Release == Application.LastRelease)
            return false;
        await Deployment.StopAsync();
        if (++life.Expected.Release == Application.LastRelease)
            life.Expected.ExpectRebuild();
        if (random.Next(2) == 0)
        {
            Deployment.Sink.IsDown = true;
            Deployment.Server = Deployment.Launch(Release);
            await life.Clients.WorkAsync(random);
            await Deployment.StopAsync();
            Deployment.Sink.IsDown = false;
        }
        await Deployment.StartAsync(Release);
        return true;
    }

    /// <summary>The sink loses its last commits: while the book is closed, busy or idle.</summary>
    /// <param name="random">Chooses when.</param>
    /// <param name="share">The share of its commits that it keeps.</param>
    public async Task RewindSinkAsync(Random random, double share)
    {
        life.Expected.ExpectRebuild();
        await (random.Next(3) switch
        {
            0 => life.DuringWorkAsync(random, WhileClosedAsync),
            1 => life.DuringWorkAsync(random, RewindAsync),
            _ => RewindAsync(),
        });

        async Task WhileClosedAsync()
        {
            await Deployment.StopAsync();
            await RewindAsync();
            await Deployment.StartAsync(Release);
        }

        Task RewindAsync()
        {
            Deployment.Sink.Rewind(share);
            return Task.CompletedTask;
        }
    }
}
