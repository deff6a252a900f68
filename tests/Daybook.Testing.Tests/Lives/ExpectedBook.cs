using System.Collections.Immutable;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The model: what the book must hold. A backup keeps a copy of it, and a restore brings that back.</summary>
internal sealed record ExpectedBook
{
    public Feature[] Features { get; private init; } = Feature.All();

    public Accounts Accounts => Features.OfType<Accounts>().Single();

    /// <summary>The orders of each scope.</summary>
    public List<Orders> Orders => [.. Features.OfType<Tenants>().SelectMany(tenants => tenants.Models).OfType<Orders>()];

    public int Release { get; set; }

    public required Version Level { get; set; }

    /// <summary>How often a re-partitioning has changed what key prefixes mean. Their followers then take new names.</summary>
    public int PrefixChanges { get; set; }

    /// <summary>The commands that the book has to remember.</summary>
    public ImmutableList<SentCommand> Sent { get; set; } = [];

    /// <summary>The earlier states of this book that it can be restored to, oldest first.</summary>
    public ImmutableList<Moment> Moments { get; set; } = [];

    public History History { get; set; } = History.Empty;

    /// <summary>The cards that were redacted, each with its replacement. A restore to an earlier time does not bring them back.</summary>
    public ImmutableDictionary<string, string> Redacted { get; set; } = [];

    /// <summary>Whether events were truncated or have expired.</summary>
    public bool HasLostEvents { get; set; }

    /// <summary>Whether read models had to be built after that, so that they may report themselves as incomplete.</summary>
    public bool MayHaveGaps { get; private set; }

    /// <summary>The projections that an operator has allowed to be incomplete in this book.</summary>
    public ImmutableHashSet<string> AcceptedGaps { get; set; } = [];

    /// <summary>The consumers that are paused.</summary>
    public ImmutableSortedSet<string> Paused { get; set; } = ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>The calls that a rewind has previewed, and that have not been repeated yet.</summary>
    public ImmutableHashSet<ReactionCall> ToRepeat { get; set; } = [];

    /// <summary>The calls before the start of a rewind. Only another rewind or a new book may repeat them.</summary>
    public ImmutableHashSet<ReactionCall> NotToRepeat { get; set; } = [];

    /// <summary>Notes that read models have to read old events again.</summary>
    public void ExpectRebuild() => MayHaveGaps |= HasLostEvents;

    public ExpectedBook Copy() => this with { Features = CopyOf(Features) };

    public void AddMoment(DateTimeOffset time) => Moments = Moments.Add(new Moment(time, CopyOf(Features), Sent, History));

    /// <summary>The model of a restore to an earlier moment. The release and the pauses stay, but a rewind may be undone.</summary>
    public ExpectedBook At(Moment moment) => this with
    {
        Features = CopyOf(moment.Features), Sent = moment.Sent, History = moment.History,
        Moments = Moments.FindAll(each => each.Time <= moment.Time), ToRepeat = [],
    };

    private static Feature[] CopyOf(Feature[] features) => Array.ConvertAll(features, feature => feature.Copy());
}

/// <summary>A command with the outcome that it must have, whenever it is sent.</summary>
internal sealed record SentCommand(object Command, CommandId Id, string Outcome);

/// <summary>The model between two steps.</summary>
internal sealed record Moment(DateTimeOffset Time, Feature[] Features, ImmutableList<SentCommand> Sent, History History);
