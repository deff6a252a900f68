using Xunit.Abstractions;

namespace Daybook.Deploys.Tests.Changes;

/// <summary>Deploys changes to the two nodes of one book, under load, and checks that each has the effect that its rule states.</summary>
internal sealed class Campaign(Topology topology, string database, int seed, ITestOutputHelper output) : IAsyncDisposable
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Fleet _fleet = new(topology, database);
    private readonly PlainModel _model = new();
    private readonly Random _random = new(seed);
    private Node[] _nodes = [];
    private Rule _rule = new("the first release", Effect.Works);

    /// <summary>Where the log of the latest rollout starts.</summary>
    private int _logStart;

    /// <summary>Whether a command has failed, or the book has stalled, with the message of the current rule.</summary>
    private bool _wasReported;

    private Release Current => _nodes[0].Release;

    public async Task StartAsync()
    {
        var first = _fleet.Build(new());
        _nodes = [await _fleet.StartAsync(first), await _fleet.StartAsync(first)];
        await using var clients = StartClients();
        await clients.ServeAsync(_nodes);
    }

    /// <summary>Deploys a change, and rolls it back.</summary>
    /// <param name="change">The change.</param>
    /// <param name="keeps">Whether to deploy it again afterwards, so that later changes build on it.</param>
    public async Task TryAsync(Change change, bool keeps = false)
    {
        output.WriteLine($"{change}{(keeps ? ", which is kept" : "")}");
        _rule = change.Rule.On(topology);
        _wasReported = false;
        if (change.Preparation is { } prepare)
            await DeployAsync(_fleet.Build(prepare(Current)));
        var before = Current;
        var after = _fleet.Build(change.Apply(before));
        if (_rule.Effect == Effect.Refused)
        {
            var refusal = await Assert.ThrowsAsync<RefusedException>(() => DeployAsync(after));
            Assert.True(_rule.IsReportedBy(refusal.Message), refusal.Message);
            await _fleet.StopAsync((await _fleet.StartAsync(before)).Host); // the refused release must not lock this one out
            await CompareAsync(mayStall: false);
            return;
        }
        await DeployAsync(after);
        await CompareAsync(mayStall: _rule.Effect == Effect.Stalls);
        await DeployAsync(before);
        await RetireAsync(after.Reactions.Except(before.Reactions));
        await CompareAsync(mayStall: change.Repair is not null);
        if (change.Repair is { } repair)
            await DeployAsync(_fleet.Build(repair(before)));
        else if (keeps)
            await DeployAsync(after);
        await CompareAsync(mayStall: false);

        // Only with one owner is every kind of command certain to cross releases.
        if (_rule.Effect == Effect.CommandsFail && topology == Topology.Replicas)
            Assert.True(_wasReported, $"No command has failed, although the rule for '{change}' says so.");
    }

    public async ValueTask DisposeAsync()
    {
        output.WriteLine(string.Join('\n', _fleet.Log.Lines.Skip(_logStart).Distinct().TakeLast(20)));
        await _fleet.DisposeAsync();
    }

    private Clients StartClients() => new(_fleet, _model, _nodes, _random.Next(int.MaxValue / 2), IsExpected);

    private bool IsExpected(string message)
    {
        if (_rule.Effect == Effect.Refused || !_rule.IsReportedBy(message))
            return false;
        _wasReported = true;
        return true;
    }

    /// <summary>A rolling update: starts a node, waits until it is ready, and then drains and stops an old one.</summary>
    private async Task DeployAsync(Release release)
    {
        output.WriteLine($"  release {Current.Number} to {release.Number}");
        _logStart = _fleet.Log.Lines.Count;
        await using var clients = StartClients();
        foreach (var old in _nodes)
        {
            _nodes = [.. _nodes, await _fleet.StartAsync(release)];
            await clients.ServeAsync(_nodes);
            _nodes = _nodes[1..];
            await clients.ServeAsync(_nodes);
            await _fleet.StopAsync(old.Host);
        }
        await clients.ServeAsync([.. _nodes]);
    }

    private async Task RetireAsync(IEnumerable<string> reactions)
    {
        foreach (var reaction in reactions)
        {
            await _nodes[0].Book.Admin.RetireReactionAsync(reaction);
            _model.Owed.RemoveWhere(owed => owed.Reaction == reaction);
        }
    }

    /// <summary>Waits until the book agrees with the model, or, if it may stall, until it has logged the remedy.</summary>
    private async Task CompareAsync(bool mayStall)
    {
        var comparison = new Comparison(_model, _fleet.Mailbox, _nodes[_random.Next(_nodes.Length)]);
        string? difference = null;
        try
        {
            await Wait.UntilAsync(IsSettledAsync, "the book agreed with the model", Wait.Limit);
        }
        catch (TimeoutException)
        {
            throw new WrongResultException(difference!);
        }

        async Task<bool> IsSettledAsync()
        {
            if (difference is not null)
                await Task.Delay(s_pollInterval);
            difference = await comparison.DifferenceAsync();
            return difference is null || (mayStall && _fleet.Log.Lines.Skip(_logStart).Append(difference).Any(IsExpected));
        }
    }
}
