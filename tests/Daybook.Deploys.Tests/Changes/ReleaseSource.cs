namespace Daybook.Deploys.Tests.Changes;

/// <summary>What the test calls in the generated code.</summary>
public interface IApplication
{
    void Register(DaybookBuilder book);

    /// <summary>The balance of an account in its state, and in each read model.</summary>
    Task<long[]> BalancesAsync(IServiceProvider services, int account);

    /// <summary>The total weight of the timers that have fired for a bell.</summary>
    Task<long> RungAsync(IDaybook book, int bell);
}

/// <summary>The result of every command.</summary>
/// <param name="Release">The number of the release whose handler has decided.</param>
/// <param name="Found">The balance or count that the handler found in its state.</param>
public sealed record Reply(int Release, long Found);

/// <summary>Writes the C# code of a release.</summary>
internal sealed class ReleaseSource(Release r)
{
    public string Text => $"""
        using System.Threading; using System.Threading.Tasks; using Daybook.Projections; using Daybook.Reactions;
        using {typeof(Reply).Namespace};
        namespace Shop;
        {Accounts} {Commands} {Timers} {Application}
        {When(r.HasVouchers, Counter("Voucher", "Claim", r.VoucherKey))}
        {When(r.HasCoupons, Counter("Coupon", "Clip", "string"))}
        {Each(r.Projections, Projection)}
        {Each(r.Reactions, Reaction)}
        """;

    private string Amount => $"Convert.ToInt64(e.{r.EventAmount.Name})";

    private string Balance => $"Convert.ToInt64(account?.{r.StateBalance.Name})";

    private Member? SetEventExtra => r.SetsEventExtra || r.EventExtra is { IsOptional: false } ? r.EventExtra : null;

    private string Accounts => $$"""
        public sealed record {{r.KeyClass}}({{Members("key", r.KeyRegion, r.KeyNumber, r.KeyExtra)}});
        [EventType("claimed")] public sealed record Claimed;
        [EventType("deposited")] public {{r.EventKind}} {{r.EventClass}}(
            {{Members("event", new("Guid", "Id"), new("int", "Owner"), r.EventAmount, r.EventNote, r.EventExtra)}});
        {{Each(r.KnownNotes, name => $"[EventType(\"{name}\")] public sealed record Event_{name};")}}
        {{When(r.AccountCategory.Length > 0, $"[Aggregate(\"{r.AccountCategory}\")]")}}
        {{(r.IsAccountMutable ? MutableAccount : ImmutableAccount)}}
        """;

    private string ImmutableAccount => $$"""
        public sealed record {{r.AccountClass}}({{Members("state", r.StateBalance, r.StateCount, r.StateExtra)}})
        {
            public static {{r.AccountClass}} Create({{r.EventClass}} e) => Add(null, e);
            public {{r.AccountClass}} Apply({{r.EventClass}} e) => Add(this, e);
            {{Each(r.KnownNotes, name => $"public {r.AccountClass} Apply(Event_{name} e) => this;")}}
            static {{r.AccountClass}} Add({{r.AccountClass}}? account, {{r.EventClass}} e) =>
                new({{Arguments((r.StateBalance, $"{Balance} + {Amount}"), (r.StateCount, "1"), (r.StateExtra, Amount))}});
        }
        """;

    private string MutableAccount => $$"""
        public sealed class {{r.AccountClass}}
        {
            public long {{r.StateBalance.Name}} { get; private set; }
            public void Apply({{r.EventClass}} e) => {{r.StateBalance.Name}} += {{Amount}};
            {{Each(r.KnownNotes, name => $"public void Apply(Event_{name} e) {{ }}")}}
        }
        """;

    private string Commands => $$"""
        public {{r.CommandKind}} {{r.CommandClass}}({{Members("command", new("Guid", "Id"), new(r.KeyClass, "Account"), r.CommandAmount,
            r.HasFee ? new("int", "Fee", IsOptional: true) : null, r.CommandBonus)}});
        public sealed record Transfer(Guid Id, {{r.KeyClass}} Account, {{r.KeyClass}} Other, int Amount);
        public sealed record Refund(Guid Id, {{r.KeyClass}} Account, int Amount);
        public static partial class Handlers
        {
            static Reply Found(long value) => new({{r.Number}}, value);
            static {{r.EventClass}} Move(Guid id, {{r.KeyClass}} key, long amount) => new(Id: id, Owner: (int)key.Number,
                {{Arguments((r.EventAmount, "amount"), (r.EventNote, "1"), (SetEventExtra, "1"))}});
            public static Decision<Reply> Handle({{r.CommandClass}} c, {{r.AccountClass}}? account) => Decision.Emit(
                Move(c.Id, c.Account, Convert.ToInt64(c.{{r.CommandAmount.Name}}) {{When(r.HasFee, "- c.Fee")}}
                    {{When(r.CommandBonus is not null, "+ c.Bonus")}}))
                {{Each(r.EmittedNotes, name => $".And(new Event_{name}())")}}.Return(Found({{Balance}}));
            {{When(r.HasTransfers, TransferHandler)}}
            {{When(r.HasRefunds, RefundHandler)}}
        }
        """;

    private string TransferHandler => $"""
        public static Decision<Reply> Handle(
            Transfer c, {Members("handler", new($"{r.AccountClass}?", "account"), new($"{r.AccountClass}?", "other"))}) => Decision
            .On(c.Account).Emit(Move(c.Id, c.Account, -c.Amount))
            .On(c.Other).Emit(Move(c.Id, c.Other, c.Amount)).Return(Found({Balance}));
        """;

    private string RefundHandler => $"""
        public static Decision<Reply> Handle(Refund c, {r.AccountClass}? account) =>
            Decision.Emit(Move(c.Id, c.Account, -c.Amount)).Return(Found({Balance}));
        """;

    private string Timers => $$"""
        [EventType("rang")] public sealed record Rang(long Weight);
        public sealed record Bell(long Weight)
        {
            public static Bell Create(Rang e) => new(e.Weight);
            public Bell Apply(Rang e) => new(Weight + e.Weight);
        }
        public sealed record Remind(Guid Id, int Bell, int Amount);
        public sealed record Hold(int Bell);
        public sealed record Free(int Bell);
        {{Each(r.KnownTimerCommands, TimerCommand)}}
        public static partial class Handlers
        {
            public static Decision<Reply> Handle(Remind c, Bell? bell, CommandContext context) =>
                Decision.Emit(new Rang(0)){{Each(Enumerable.Range(0, r.Reminders), Reminder)}}.Return(Found(0));
            public static Decision<Reply> Handle(Hold c, Bell? bell, CommandContext context) =>
                Decision.Emit(new Rang(0)).Schedule(new Free(c.Bell), context.Time.AddDays(30), "{{r.HoldName}}").Return(Found(0));
            public static Decision<Reply> Handle(Free c, Bell? bell) =>
                Decision.Emit(new Rang(0)).Cancel("{{r.HoldName}}").Return(Found(0));
        }
        """;

    private string Application => $$"""
        public sealed class Application : IApplication
        {
            public void Register(DaybookBuilder book) => book.AddHandlers(typeof(Handlers)).AddEvent<Claimed>().AddTimers()
                {{Each(Ordered("projections", r.Projections), each => $".AddProjection<Fill_{each.Name}, Row_{each.Name}>()")}}
                {{Each(Ordered("reactions", r.Reactions), name => $".AddReaction<{r.ReactionClass}_{name}>()")}}
                {{r.Calls}};
            public async Task<long[]> BalancesAsync(IServiceProvider services, int number)
            {
                T Get<T>() => (T)services.GetService(typeof(T))!;
                var key = new {{r.KeyClass}}({{Arguments((r.KeyRegion, "\"north\""), (r.KeyNumber, "number"), (r.KeyExtra, "1"))}});
                var account = (await Get<IDaybook>().ReadAsync<{{r.AccountClass}}>(key)).State;
                return [{{Balance}} {{Each(r.Projections, each =>
                    $", Convert.ToInt64((await Get<IReadModel<Row_{each.Name}>>().GetAsync(number.ToString()))?.Sum)")}}];
            }
            public async Task<long> RungAsync(IDaybook book, int bell) => (await book.ReadAsync<Bell>(bell)).State?.Weight ?? 0;
        }
        """;

    private static string When(bool condition, string code) => condition ? code : "";

    private static string Each<T>(IEnumerable<T> items, Func<T, string> code) => string.Join('\n', items.Select(code));

    private static string As(string type, string value) => type is "string" or "string?" ? $"({value}).ToString()" : $"({type})({value})";

    private static string Arguments(params (Member? Member, string Value)[] arguments) => string.Join(", ",
        arguments.Where(each => each.Member is not null).Select(each => $"{each.Member!.Name}: {As(each.Member.Type, each.Value)}"));

    private static string Counter(string state, string command, string key) => $$"""
        public sealed record {{command}}({{key}} Code);
        public sealed record {{state}}(int Uses)
        {
            public static {{state}} Create(Claimed e) => new(1);
            public {{state}} Apply(Claimed e) => new(Uses + 1);
        }
        public static partial class Handlers
        {
            public static Decision<Reply> Handle({{command}} c, {{state}}? code) =>
                Decision.Emit(new Claimed()).Return(Found(code?.Uses ?? 0));
        }
        """;

    private IEnumerable<T> Ordered<T>(string list, IEnumerable<T> items) => r.Reversed.Contains(list) ? items.Reverse() : items;

    private string Members(string list, params Member?[] members) =>
        string.Join(", ", Ordered(list, members).OfType<Member>().OrderBy(member => member.IsOptional));

    private string Reminder(int number) => $$"""
        .Schedule(new {{r.TimerCommand}}(Bell: c.Bell, {{Arguments((r.TimerWeight, "c.Amount"))}} {{When(r.HasTimerExtra, ", Extra: 1")}}),
            context.Time.AddMilliseconds(400), $"{c.Id}-{{number}}")
        """;

    private string TimerCommand(string name) => $$"""
        public sealed record {{name}}(
            {{Members("timer", new("int", "Bell"), r.TimerWeight, r.HasTimerExtra ? new("int", "Extra", IsOptional: true) : null)}});
        public static partial class Handlers
        {
            public static Decision Handle({{name}} c, Bell bell) =>
                Decision.Emit(new Rang(Convert.ToInt64(c.{{r.TimerWeight.Name}}) {{When(r.HasTimerExtra, "+ c.Extra")}}));
        }
        """;

    private string Projection(Projection p) => $$"""
        public sealed record Row_{{p.Name}}({{p.Type}} Sum);
        [Projection("{{p.Name}}", Version = {{p.Version}})] public sealed class Fill_{{p.Name}} : IDocumentProjection<Row_{{p.Name}}>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent next) => next.Body is {{r.EventClass}} e ? [e.Owner.ToString()] : [];
            public Row_{{p.Name}}? Apply(string key, Row_{{p.Name}}? row, ProjectedEvent next) =>
                next.Body is {{r.EventClass}} e ? new({{As(p.Type, $"Convert.ToInt64(row?.Sum) + {Amount}")}}) : row;
        }
        """;

    private string Reaction(string name) => $$"""
        [Reaction("{{name}}")] public sealed class {{r.ReactionClass}}_{{name}}(Mailbox mailbox) : IReaction
        {
            public bool Concerns(ProjectedEvent next) => next.Body is {{r.EventClass}};
            public ValueTask ReactAsync(ReactionContext context, CancellationToken token)
            {
                var e = ({{r.EventClass}})context.Event;
                mailbox.Receive("{{name}}", context.Id.Value, new(e.Id, e.Owner, {{Amount}}));
                return default;
            }
        }
        """;
}
