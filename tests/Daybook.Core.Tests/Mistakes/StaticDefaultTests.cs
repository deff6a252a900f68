using static Daybook.Core.Tests.Mistakes.Mistaken;

namespace Daybook.Core.Tests.Mistakes;

public sealed class StaticDefaultTests
{
    [Theory]
    [InlineData(typeof(Direct), "Limits.Default")]
    [InlineData(typeof(ThroughMethod), "Limits.Premium")]
    [InlineData(typeof(InPart), "Limits.Default")]
    [InlineData(typeof(InList), "Limits.Default")]
    [InlineData(typeof(LookedUp), "LookedUp.s_plans")]
    [InlineData(typeof(SameMember), "Roles.Default")]
    [InlineData(typeof(Aliased), "Roles.Default")]
    [InlineData(typeof(EitherMember), "Roles.Default")]
    [InlineData(typeof(CopiedItems), "Limits.Default")]
    [InlineData(typeof(SharedList), "SharedList.s_none")]
    public void State_that_changes_a_static_object_fails_the_start(Type state, string source) =>
        WithState(state).AssertRefused(source, "all aggregates share");

    [Fact]
    public void Handler_that_changes_the_static_object_of_its_state_fails_the_start() =>
        With(typeof(Raising)).AssertRefused("Limits.Default");

    [Theory]
    [InlineData(typeof(Own))]
    [InlineData(typeof(ReplacingItem))]
    [InlineData(typeof(Replacing))]
    [InlineData(typeof(OtherMember))]
    [InlineData(typeof(OtherList))]
    [InlineData(typeof(CopyOnWrite))]
    public void State_that_changes_only_its_own_objects_is_accepted(Type state) => WithState(state).AssertAccepted();

    public sealed class Limits
    {
        public static readonly Limits Default = new();

        public static Limits Premium { get; } = new() { Overdraft = 1000 };

        public int Overdraft { get; set; }

        public List<int> History { get; set; } = [];

        public void Raise(int amount) => Overdraft += amount;
    }

    public sealed class Direct
    {
        public Limits Limits { get; set; } = Limits.Default;

        public static Direct Create(Opened e) => new();

        public void Apply(Paid e) => Limits.Overdraft = e.Amount;
    }

    public sealed class InList
    {
        public List<Limits> Cards { get; set; } = [];

        public void Apply(Opened e) => Cards.Add(Limits.Default);

        public void Apply(Paid e) => Cards[0].Overdraft += e.Amount;
    }

    public sealed class ReplacingItem
    {
        public List<Limits> Cards { get; set; } = [];

        public void Apply(Opened e) => Cards.Add(Limits.Default);

        public void Apply(Paid e) => Cards[0] = new() { Overdraft = Cards[0].Overdraft + e.Amount };
    }

    public sealed class LookedUp
    {
        private static readonly Dictionary<string, Limits> s_plans = new() { ["basic"] = new() };

        public Limits? Limits { get; set; }

        public void Apply(Opened e) => Limits = s_plans.GetValueOrDefault("basic");

        public void Apply(Paid e) => Limits!.Overdraft += e.Amount;
    }

    public sealed class ThroughMethod(Limits limits)
    {
        public Limits Limits { get; } = limits;

        public static ThroughMethod Create(Opened e) => new(e is null ? new() : Limits.Premium);

        public void Apply(Paid e) => Limits.Raise(e.Amount);
    }

    public sealed record InPart(Limits Limits)
    {
        public static InPart Create(Opened e) => new(Limits.Default);

        public InPart Apply(Paid e)
        {
            var history = Limits.History;
            history.Add(e.Amount);
            return this;
        }
    }

    public sealed class SharedList
    {
        private static readonly List<int> s_none = [];

        public List<int> Amounts { get; set; } = s_none;

        public static SharedList Create(Opened e) => new();

        public void Apply(Paid e) => Amounts.Add(e.Amount);
    }

    public sealed class Own
    {
        public Limits Limits { get; set; } = new() { Overdraft = Limits.Default.Overdraft };

        public static Own Create(Opened e) => new();

        public void Apply(Paid e) => Limits.Raise(e.Amount);
    }

    public sealed class Replacing
    {
        public Limits Limits { get; set; } = Limits.Default;

        public static Replacing Create(Opened e) => new();

        public void Apply(Paid e) => Limits = new() { Overdraft = Limits.Overdraft + e.Amount };
    }

    public sealed class CopyOnWrite
    {
        public Limits Limits { get; set; } = Limits.Default;

        public static CopyOnWrite Create(Opened e) => new();

        public void Apply(Paid e)
        {
            if (Limits == Limits.Default)
                Limits = new();
            Limits.Raise(e.Amount);
        }
    }

    public sealed class Roles
    {
        public static readonly List<string> Default = ["user"];

        public List<string> Names { get; set; } = [];
    }

    public abstract class WithRoles
    {
        public Roles Basic { get; set; } = new();

        public Roles Extra { get; set; } = new();

        public void Apply(Opened e) => Basic = new() { Names = Roles.Default };
    }

    public sealed class OtherMember : WithRoles
    {
        public void Apply(Paid e) => Extra.Names.Add("payer");
    }

    public sealed class SameMember : WithRoles
    {
        public void Apply(Paid e) => Basic.Names.Add("payer");
    }

    public sealed class EitherMember : WithRoles
    {
        public void Apply(Paid e) => (e.Amount > 0 ? Extra : Basic).Names.Add("payer");
    }

    public sealed class Aliased : WithRoles
    {
        public void Apply(Paid e)
        {
            Extra.Names.Add("payer");
            Extra = Basic;
        }
    }

    public abstract class WithCards
    {
        public List<Limits> Basic { get; set; } = [];

        public List<Limits> Extra { get; set; } = [];

        public void Apply(Opened e) => Basic.Add(Limits.Default);
    }

    public sealed class OtherList : WithCards
    {
        public void Apply(Paid e)
        {
            Extra.Add(new());
            Extra[0].Raise(e.Amount);
        }
    }

    public sealed class CopiedItems : WithCards
    {
        public void Apply(Paid e)
        {
            Extra.AddRange(Basic);
            Extra[0].Raise(e.Amount);
        }
    }

    public static class Raising
    {
        public static Decision Handle(Pay c, Replacing account)
        {
            account.Limits.Raise(c.Amount);
            return Decision.Emit(new Paid(c.Amount));
        }
    }
}
