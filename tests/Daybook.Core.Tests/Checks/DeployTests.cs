using System.Reflection;
using System.Runtime.Loader;
using Daybook.Core.Tests.Tenants;
using Daybook.Projections;

namespace Daybook.Core.Tests.Checks;

/// <summary>What a start costs does not depend on the size of the book.</summary>
public sealed class DeployTests
{
    [Fact]
    public void New_build_reads_no_more_of_a_large_book_than_of_a_small_one()
    {
        var next = NextBuild().GetType(typeof(DeployTests).FullName!)!
            .GetMethod(nameof(Club), BindingFlags.NonPublic | BindingFlags.Static)!.CreateDelegate<Action<DaybookBuilder>>();

        var (small, large) = (EntriesOfDeploy(50, next), EntriesOfDeploy(1000, next));

        Assert.InRange(small, 0, 10);
        Assert.InRange(large, 0, small + 2);
    }

    [Fact]
    public void Journal_is_searched_for_unsent_timers_only_once() => WatchedBook.Run(async watched =>
    {
        await watched.OpenAsync(builder => Handlers(builder.AddTimers()));
        await JoinAsync(watched, 1500);
        await watched.AgeAsync(Handlers);

        await watched.OpenAsync(Handlers);
        await watched.PassAsync(10);
        Assert.InRange(watched.Entries, 0, 4);

        await watched.OpenAsync(builder => Handlers(builder.AddTimers()));
        await WatchedBook.AcceptAsync(1, _ => watched.Book.SendAsync(new Promise("m0", 1, InSeconds: 86_400), watched.NewId()));
        await watched.OpenAsync(Handlers);
        await watched.PassAsync(10);
        Assert.Single(watched.Book.Projections.Status, status => status.State == ProjectionState.Parked);
    });

    [Fact]
    public void Erasures_are_searched_for_the_mark_of_timers_only_once() => WatchedBook.Run(async watched =>
    {
        await watched.OpenAsync(Handlers);
        for (var i = 0; i < 100; i++)
            await watched.Book.PersonalData.ForgetAsync(StreamId.For("member", $"m{i}"), new RemovalOptions { Force = true });
        await watched.AgeAsync(Handlers);

        await watched.OpenAsync(Handlers);
        await watched.PassAsync(10);

        Assert.Equal(0, watched.Entries);
    });

    [Fact]
    public void Opening_waits_for_a_slow_replay_and_logs_its_progress() => WatchedBook.Run(async watched =>
    {
        await WriteEntriesAsync(watched);
        watched.Reading = token => watched.PassAsync(20, token);

        await watched.OpenAsync(Handlers);

        Assert.True(watched.Entries >= 5);
        Assert.Contains(watched.Log.Lines, line => line.StartsWith("Information: The replay of partition", StringComparison.Ordinal));
    });

    [Fact]
    public void Opening_gives_up_on_a_replay_that_is_stuck() => WatchedBook.Run(async watched =>
    {
        await WriteEntriesAsync(watched);
        watched.Reading = token => watched.PassAsync(watched.Entries < 3 ? 20 : 3600, token);

        var error = await Assert.ThrowsAsync<DaybookException>(() => watched.OpenAsync(Handlers));

        Assert.Equal(ErrorCode.NotOwner, error.Code);
        Assert.InRange(watched.Entries, 3, 4);
    });

    private static void Handlers(DaybookBuilder builder) => builder.AddHandlers(typeof(ClubHandlers));

    /// <summary>Has unique values, tags, personal data, timers, a reaction and retention.</summary>
    private static void Club(DaybookBuilder builder) => builder.AddHandlers(typeof(ClubHandlers)).AddTimers().AddReaction<Welcome>()
        .WithRetention(policies => policies.Category<Member>(Retention.For(TimeSpan.FromDays(30))));

    private static int EntriesOfDeploy(int members, Action<DaybookBuilder> next) => WatchedBook.Run(async watched =>
    {
        await watched.OpenAsync(Club);
        await JoinAsync(watched, members);
        await WatchedBook.AcceptAsync(members, i => watched.Book.SendAsync(new Note($"s{i}", $"m{i}", "text"), watched.NewId()));
        await WatchedBook.AcceptAsync(members, i => watched.Book.SendAsync(new Promise($"m{i}", 1, InSeconds: 86_400), watched.NewId()));
        await watched.PassAsync(60);
        await watched.AgeAsync(Club);

        await watched.OpenAsync(next);
        await watched.PassAsync(180);
        return watched.Entries;
    });

    private static Task JoinAsync(WatchedBook watched, int members) =>
        WatchedBook.AcceptAsync(members, i => watched.Book.SendAsync(new Join($"m{i}", $"m{i}@example.org", $"s{i}"), watched.NewId()));

    private static async Task WriteEntriesAsync(WatchedBook watched)
    {
        await watched.OpenAsync(Handlers);
        for (var i = 0; i < 10; i++)
            await watched.Book.SendAsync(new Note($"s{i}", "m", "text"), watched.NewId());
    }

    /// <summary>This assembly with another module id, as the compiler would give it after any change.</summary>
    private static Assembly NextBuild()
    {
        var bytes = File.ReadAllBytes(typeof(DeployTests).Assembly.Location);
        Guid.NewGuid().TryWriteBytes(bytes.AsSpan(bytes.AsSpan().IndexOf(typeof(DeployTests).Module.ModuleVersionId.ToByteArray())));
        return new AssemblyLoadContext("next build").LoadFromStream(new MemoryStream(bytes));
    }
}
