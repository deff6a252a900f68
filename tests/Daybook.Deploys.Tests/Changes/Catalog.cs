namespace Daybook.Deploys.Tests.Changes;

/// <summary>The changes that campaigns deploy, under the rules of "Changing your code".</summary>
internal static class Catalog
{
    private const string Accept = "AcceptShape(";
    private const string NoHandler = "No handler is registered";
    private const string NewerMember = "Try again when that node runs a release that has the member";
    private const string NewerEvent = "Deploy a release that can read it";
    private const string OtherRelease = "Send it again once both run the same";
    private const string StoredAsAmount = "[property: JsonPropertyName(\"amount\")]";

    public static Change[] All { get; } = [.. Anywhere(), .. Events(), .. States(), .. Keys(), .. Commands(), .. Consumers(), .. Timers()];

    public static Change Named(string name) => All.Single(change => change.Name == name);

    /// <summary>One release with several changes. It may have the strongest of their effects.</summary>
    public static Change Together(params Change[] changes)
    {
        Change[] repaired = [.. changes.Where(each => each.Repair is not null)];
        Change[] prepared = [.. changes.Where(each => each.Preparation is not null)];
        return new(string.Join<Change>(" + ", changes), r => changes.Aggregate(r, (next, each) => each.Apply(next)))
        {
            Rule = new("", changes.Max(each => each.Rule.Effect), [.. changes.SelectMany(each => each.Rule.Messages)]),
            Preparation = prepared is [] ? null : r => prepared.Aggregate(r, (next, each) => each.Preparation!(next)),
            Repair = repaired is [] ? null : r => repaired.Aggregate(r, (next, each) => each.Repair!(next)),
        };
    }

    private static IEnumerable<Change> Under(Rule rule, params Change[] changes) => changes.Select(change => change with { Rule = rule });

    private static Change[] Anywhere() =>
    [
        .. Under(new("reorder registrations, or the members of anything but a key", Effect.Works),
            new("reorder member of a state", r => r.Reversing("state")),
            new("reorder event members", r => r.Reversing("event")),
            new("reorder command members", r => r.Reversing("command")),
            new("reorder projection registrations", r => r.Reversing("projections")),
            new("reorder reaction registrations", r => r.Reversing("reactions")),
            new("reorder timer members", r => r.Reversing("timer"))),
        .. Under(new("rename a class or member, and keep its stored name in an attribute", Effect.Works),
            new("rename event class", r => r with { EventClass = "Credited" }),
            new("rename state class", r => r with { AccountClass = "Wallet" }),
            new("retype reaction as another class", r => r with { ReactionClass = "Post" }),
            new("rename member of an event in code", r => r with { EventAmount = new(r.EventAmount.Type, "Sum", StoredAsAmount) }),
            new("rename member of a command in code", r => r with { CommandAmount = new(r.CommandAmount.Type, "Sum", StoredAsAmount) })),
        .. Under(new("widen a number in an event, key, command or timer; make an event or command a struct", Effect.Works),
            new("retype member of an event to long", r => r with { EventAmount = r.EventAmount with { Type = "long" } }),
            new("retype member of a command to long", r => r with { CommandAmount = r.CommandAmount with { Type = "long" } }),
            new("retype key to long", r => r with { KeyNumber = new("long", "Number") }),
            new("retype timer to long", r => r with { TimerWeight = new("long", "Weight") }),
            new("retype event as a struct", r => r with { EventKind = "readonly record struct" }),
            new("retype command as a struct", r => r with { CommandKind = "readonly record struct" })),
    ];

    private static Change[] Events() =>
    [
        .. Under(new("**event:** add an optional member and leave it at its default, or remove a nullable one", Effect.Works),
            new("add member to an event", WithChannel),
            new("remove member of an event", r => r with { EventNote = null }) { BlocksOthers = true }),
        .. Under(new("**event:** set a new member, use a new enum member, or remove any other member", Effect.Stalls, NewerEvent),
            new Change("add member to an event and set it", r => WithChannel(r) with { SetsEventExtra = true }) { Repair = WithChannel }),
        .. Under(new("**event:** add a required member, or rename, retype or replace a member", Effect.Refused, Accept),
            new("replace member of an event", r => r with { EventNote = new("int", "Mood", IsOptional: true) }),
            new("add member to an event without a default", r => r with { EventExtra = new("decimal", "Tax") }),
            new("rename member of an event", r => r with { EventAmount = new(r.EventAmount.Type, "Value") }),
            new("retype member of an event to string", r => r with { EventAmount = r.EventAmount with { Type = "string" } })),
        .. Under(new("**event:** add a type in two releases, or remove one with `Ignore`", Effect.Works),
            new("add event in two releases", r => r with { EmittedNotes = [.. r.EmittedNotes, "flagged"] })
            {
                Preparation = r => Knowing(r, "flagged"),
            },
            new("remove event and ignore it", r => WithoutNotes(r) with { Calls = ".Ignore(\"noted\")" }) { BlocksOthers = true }),
        .. Under(new("**event:** add or remove a type in any other way, or change its stored name", Effect.Stalls, "Call Ignore(name)"),
            new("add event", r => Emitting(r, "starred")) { Repair = r => Knowing(r, "starred") },
            new("rename event", r => Emitting(WithoutNotes(r), "remarked")) { Repair = r => Knowing(r, "remarked") },
            new("remove event", WithoutNotes)),
    ];

    private static Change[] States() =>
    [
        .. Under(new("**state:** change its members in any way, or make it a mutable class", Effect.Works),
            new("add member to a state", r => r with { StateExtra = new("long", "Last") }),
            new("rename member of a state", r => r with { StateBalance = r.StateBalance with { Name = "Funds" } }),
            new("retype member of a state", r => r with { StateBalance = r.StateBalance with { Type = "string" } }),
            new("remove member of a state", r => r with { StateCount = null }),
            new("retype state as a mutable class", r => r with { IsAccountMutable = true }) { BlocksOthers = true }),
        .. Under(new("**state:** rename it, so that its category changes", Effect.Refused, "[Aggregate(\"account\")]"),
            new Change("rename state", r => r with { AccountClass = "Purse", AccountCategory = "" })),
        .. Under(new("**state:** add or remove one with its commands", Effect.CommandsFail, OtherRelease),
            new("add state", r => r with { HasCoupons = true }),
            new("remove state", r => r with { HasVouchers = false }) { BlocksOthers = true }),
    ];

    private static Change[] Keys() =>
    [
        .. Under(new("**key:** rename its type", Effect.Works),
            new Change("rename key class", r => r with { KeyClass = "AccountId" })),
        .. Under(new("**key:** add, remove or reorder members, or change `string` to `Guid`", Effect.Refused, Accept),
            new("add key member", r => r with { KeyExtra = new("int", "Branch") }),
            new("remove key member", r => r with { KeyRegion = null }),
            new("reorder key", r => r.Reversing("key")),
            new("retype key to Guid", r => r with { VoucherKey = "Guid" })),
    ];

    private static Change[] Commands() =>
    [
        .. Under(new("**command:** remove an optional member", Effect.Works),
            new Change("remove member of a command", r => r with { HasFee = false })),
        .. Under(new("**command:** add an optional member", Effect.CommandsFail, NewerMember),
            new Change("add member to a command", r => r with { CommandBonus = new("int", "Bonus", IsOptional: true) })),
        .. Under(new("**command:** rename or retype a member, also of its key", Effect.CommandsFail, NewerMember, OtherRelease, Accept),
            new("rename member of a command", r => r with { CommandAmount = new(r.CommandAmount.Type, "Sum") }) { BlocksOthers = true },
            new("rename key member", r => r with { KeyRegion = new("string", "Area") }),
            new("retype member of a command to string", r => r with { CommandAmount = r.CommandAmount with { Type = "string" } })
            {
                BlocksOthers = true,
            }),
        .. Under(new("**command:** put another state first in its handler", Effect.Refused, "Keep that state") { NeedsSilos = true },
            new Change("reorder state parameters", r => r.Reversing("handler"))),
        .. Under(new("**command:** add, rename or remove one", Effect.CommandsFail, OtherRelease),
            new("add command", r => r with { HasRefunds = true }),
            new("rename command", r => r with { CommandClass = "PayIn" }),
            new("remove command", r => r with { HasTransfers = false }) { BlocksOthers = true }),
    ];

    private static Change[] Consumers() =>
    [
        .. Under(new("**projection:** add, rename, remove or change one", Effect.Works),
            new("add projection", r => r with { Projections = [.. r.Projections, new("sums")] }),
            new("rename projection", r => WithFirst(r, r.Projections[0] with { Name = "funds" })),
            new("remove projection", r => r with { Projections = r.Projections[1..] }) { BlocksOthers = true },
            new("retype projection in a new version", r => WithFirst(r, r.Projections[0] with { Type = "string", Version = 2 })),
            new("retype projection", r => WithFirst(r, r.Projections[0] with { Type = "decimal" }))),
        .. Under(new("**reaction:** add one", Effect.Works),
            new Change("add reaction", r => r with { Reactions = [.. r.Reactions, "alerts"] })),
        .. Under(new("**reaction:** rename one", Effect.Refused, "keep its stored name"),
            new Change("rename reaction", r => r with { Reactions = ["invoices", .. r.Reactions[1..]] })),
        .. Under(new("**reaction:** remove one", Effect.Stalls, "RetireReactionAsync"),
            new Change("remove reaction", r => r with { Reactions = r.Reactions[1..] })),
    ];

    private static Change[] Timers() =>
    [
        .. Under(new("**timer:** start or stop setting one whose command both releases handle", Effect.Works),
            new("add timer", r => r with { Reminders = 2 }),
            new("remove timer", r => r with { Reminders = 0 }) { BlocksOthers = true }),
        .. Under(new("**timer:** change its name", Effect.Refused, "no longer use the timer name"),
            new Change("rename timer", r => r with { HoldName = "withhold" })),
        .. Under(new("**timer:** rename or remove its command, or set a new member", Effect.Stalls, NoHandler, NewerMember),
            new("rename timer command", r => r with { TimerCommand = "Chime", KnownTimerCommands = ["Chime"] })
            {
                Repair = r => r with { KnownTimerCommands = ["Ring", "Chime"] },
            },
            new("remove timer command", r => r with { Reminders = 0, KnownTimerCommands = [] }),
            new("add member to a timer", r => r with { HasTimerExtra = true }) { Repair = r => r with { HasTimerExtra = true } }),
    ];

    private static Release WithChannel(Release r) => r with { EventExtra = new("int?", "Channel", IsOptional: true) };

    private static Release Knowing(Release r, string note) => r with { KnownNotes = [.. r.KnownNotes, note] };

    private static Release Emitting(Release r, string note) => Knowing(r, note) with { EmittedNotes = [.. r.EmittedNotes, note] };

    private static Release WithoutNotes(Release r) => r with { KnownNotes = r.KnownNotes[1..], EmittedNotes = r.EmittedNotes[1..] };

    private static Release WithFirst(Release r, Projection first) => r with { Projections = [first, .. r.Projections[1..]] };
}
