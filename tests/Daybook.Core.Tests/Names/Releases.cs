using System.Text.RegularExpressions;
using Daybook.Core.Tests.States;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Names;

/// <summary>The stores of a book that several releases open in turn.</summary>
internal sealed partial class Releases
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemorySubjectKeyStore _keys = new();

    public MemoryCoordinator Records { get; } = new();

    public DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(Records))
        .UseSubjectKeys(_keys).Configure(options => options.Partitions = 2);

    /// <summary>Opens a release, and sends commands that it must accept.</summary>
    /// <returns>Its log.</returns>
    public static async Task<string> RunAsync(DaybookBuilder release, params object[] commands)
    {
        using var log = new LogLines();
        await using var book = await release.OpenAsync(logging: log);
        foreach (var command in commands)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid())));
        return string.Join('\n', log.Lines);
    }

    /// <summary>Adds the call that a message names.</summary>
    public static DaybookBuilder Accepting(DaybookBuilder release, string message)
    {
        var call = Acceptance().Match(message).Groups;
        return release.AcceptShape(call[1].Value, call[2].Value);
    }

    /// <summary>Deletes the events of the earlier starts.</summary>
    public static async Task TruncateAsync(DaybookBuilder release)
    {
        await using var book = await release.Configure(options => options.RecoveryPointEvery = options.CommandWindow = 1000).OpenAsync();
        EventData[] filler = [new("filled", "{}"u8.ToArray())];
        await Checks.WatchedBook.AcceptAsync(6000, i => book.Streams.AppendAsync(
            StreamId.For("filler", $"{i % 50}"), ExpectedVersion.Any, filler, new CommandId(Guid.NewGuid())));
        await book.IdleAsync();
        var deleted = 0L;
        foreach (var partition in book.Partitions)
            deleted += (await book.Admin.TruncateAsync(partition.Partition, partition.Head!.Value)).Value;
        Assert.NotEqual(0, deleted);
    }

    /// <summary>The refusal changes no record. The acceptance is recorded, so the last start does without it.</summary>
    public async Task RefuseThenAcceptAsync(Func<DaybookBuilder> release, params string[] causes)
    {
        var call = Acceptance().Match(await RefuseAsync(release(), causes)).Groups;
        await RunAsync(release().AcceptShape(call[1].Value, call[2].Value));
        await RunAsync(release());
    }

    public async Task<string> RefuseAsync(DaybookBuilder release, params string[] causes)
    {
        var before = await DeclaredAsync();
        var message = (await Refused.OpeningAsync(release)).Message;
        Assert.All(causes, cause => Assert.Contains(cause, message, StringComparison.Ordinal));
        Assert.Equal(before, await DeclaredAsync());
        return message;
    }

    /// <summary>Leaves the book as 0.6.0 would have.</summary>
    public async Task ForgetNamesAsync()
    {
        if (await Records.ReadAsync("features/names") is { } record)
            await Records.DeleteAsync(record.Key, record.Version);
    }

    [GeneratedRegex("""AcceptShape\("([\w.-]+)", "(\w+)"\)""")]
    internal static partial Regex Acceptance();

    private async Task<(long?, int)> DeclaredAsync() =>
        ((await Records.ReadAsync("features/names"))?.Version, (await Records.ListAsync("shapes")).Count);
}
