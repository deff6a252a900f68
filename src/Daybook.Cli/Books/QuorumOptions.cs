using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using Daybook.BookKeeper;
using Daybook.BookKeeper.Quorums;
using Daybook.BookKeeper.Store;
using Daybook.Coordination;

namespace Daybook.Cli.Books;

/// <summary>The options that override a book's recorded quorums and racks, for commands that write to bookies.</summary>
internal sealed class QuorumOptions
{
    private readonly Option<QuorumSizes?> _quorums = new("--quorums")
    {
        HelpName = "E/QW/QA", CustomParser = ParseQuorums,
        Description = "On BookKeeper, the ensemble, write quorum and ack quorum. Default: the book's, or 3/3/2.",
    };

    private readonly Option<string?> _policy = new Option<string?>("--rack-policy")
    {
        Description = "Whether copies span racks where possible, always, or before each acknowledgement. Default: the book's policy.",
    }.AcceptOnlyFromAmong("none", "spread", "strict", "acks");

    private readonly Option<string[]> _racks =
        new("--rack") { HelpName = "BOOKIE=RACK", Description = "The rack of a bookie that the book has not recorded. Repeat for each." };

    public void AddTo(Command command)
    {
        command.Options.Add(_quorums);
        AddRacksTo(command);
    }

    public void AddRacksTo(Command command)
    {
        command.Options.Add(_policy);
        command.Options.Add(_racks);
    }

    /// <summary>Gives a target on bookies the book's settings, and checks before anything is written that its bookies suffice.</summary>
    /// <param name="words">The command line.</param>
    /// <param name="target">Where the ledgers go.</param>
    /// <param name="read">Reads the record of the book that is copied. Null for the book at the target.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async Task<BookAddress.Stored> ApplyAsync(ParseResult words, BookAddress.Stored target,
        Func<CancellationToken, ValueTask<CoordinationRecord?>>? read, CancellationToken cancellationToken)
    {
        if (target is not BookAddress.OnCluster cluster)
            return AreGiven(words) ? throw Bad("--quorums, --rack-policy and --rack apply only to a zookeeper:// location.") : target;
        var record = await (read ?? cluster.ReadReplicationAsync)(cancellationToken).ConfigureAwait(false);
        var chosen = Choose(words, record);
        cluster = cluster.With(chosen);
        await using var store = await BookKeeperLedgerStore.OpenAsync(cluster.Client, cluster.Store, cancellationToken)
            .ConfigureAwait(false);
        var settings = $"--quorums {chosen.Ensemble}/{chosen.WriteQuorum}/{chosen.AckQuorum} --rack-policy " +
            chosen.RackPolicy.ToString().ToLowerInvariant();
        try
        {
            store.ExpectEnoughBookies();
        }
        catch (BookKeeperException e)
        {
            throw new DaybookException(e.Code,
                $"Nothing was written: the bookies do not fit {settings}. Add bookies or change these options. {e.Message}", e);
        }
        if (record is null && words.GetValue(_quorums) is null)
            await words.InvocationConfiguration.Error.WriteLineAsync($"The book records no quorums. Using {settings}.")
                .ConfigureAwait(false);
        return cluster;
    }

    /// <summary>Records in a finished copy what the options have changed, for commands that run before the application does.</summary>
    public async Task RecordAsync(ParseResult words, BookAddress.Stored target, CancellationToken cancellationToken)
    {
        if (!AreGiven(words))
            return;
        await using var book = await target.Choose().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
        await book.RecordReplicationAsync(book.Replication!.Describe, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The recorded settings, with the options applied.</summary>
    public LedgerReplication Choose(ParseResult words, CoordinationRecord? record)
    {
        var (quorums, policy) = (words.GetValue(_quorums), words.GetValue(_policy));
        var replacesAll = policy is not null && (quorums is not null || !words.CommandResult.Command.Options.Contains(_quorums));
        var chosen = LedgerReplication.TryParse(record is null ? default : record.Value.Span)
            ?? (record is null || replacesAll ? LedgerReplication.Default : throw LedgerReplication.Unreadable());
        if (quorums is { } sizes)
            chosen = chosen with { Ensemble = sizes.Ensemble, WriteQuorum = sizes.Write, AckQuorum = sizes.Ack };
        if (policy is not null)
            chosen = chosen with { RackPolicy = Enum.Parse<RackPolicy>(policy, ignoreCase: true) };
        if (chosen.RackPolicy == RackPolicy.Custom)
        {
            words.InvocationConfiguration.Error.WriteLine("Warning: The tool cannot run the application's placement policy, and " +
                "chooses bookies at random. To use racks, pass --rack-policy and --rack.");
            chosen = chosen with { RackPolicy = RackPolicy.None };
        }
        return WithRacks(chosen, words.GetValue(_racks) ?? []);
    }

    private static LedgerReplication WithRacks(LedgerReplication chosen, string[] given)
    {
        var racks = chosen.Racks.ToDictionary();
        foreach (var pair in given)
        {
            if (pair.Split('=', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } bookie, { Length: > 0 } rack])
                throw Bad($"--rack needs a bookie and its rack, such as 10.0.0.7:3181=east, not '{pair}'.");
            racks[bookie] = rack;
        }
        return given is [] || chosen.UsesRacks ? chosen with { Racks = racks }
            : throw Bad("--rack has no effect without a rack policy. Add --rack-policy spread, strict or acks.");
    }

    private static QuorumSizes? ParseQuorums(ArgumentResult words)
    {
        var text = words.Tokens[0].Value;
        int?[] numbers = [.. text.Split('/').Select(
            part => ushort.TryParse(part, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : (int?)null)];
        QuorumSizes? sizes = numbers is [{ } ensemble, { } write, { } ack] ? new(ensemble, write, ack) : null;
        if (sizes is not { Problem: null })
            words.AddError($"--quorums '{text}' is invalid: {sizes?.Problem ?? "it needs three numbers, such as 3/3/2"}.");
        return sizes;
    }

    private bool AreGiven(ParseResult words) => new Option[] { _quorums, _policy, _racks }.Any(each => words.GetResult(each) is not null);

    private static DaybookException Bad(string message) => new(ErrorCode.InvalidArgument, message);
}
