using Daybook.Orleans.Journals;

namespace Daybook.Orleans.Tests.Providers;

/// <summary>The snapshots of a journaled grain name the code that has applied its events.</summary>
public sealed class GrainFoldTests
{
    private readonly BookCatalog _catalog = BookCatalog.Of(new DaybookBuilder().BuildModel());

    [Fact]
    public void Apply_and_an_overridden_transition_count_but_the_name_of_the_grain_does_not()
    {
        var plain = GrainFolds.Of(_catalog, typeof(Plain), typeof(Rising));

        Assert.Equal(plain, GrainFolds.Of(_catalog, typeof(Renamed), typeof(Rising)));
        Assert.NotEqual(plain, GrainFolds.Of(_catalog, typeof(Corrected), typeof(Falling)));
        Assert.NotEqual(plain, GrainFolds.Of(_catalog, typeof(Skipping), typeof(Rising)));
    }

    private class Counter
    {
        protected int Count { get; set; }
    }

    private sealed class Rising : Counter
    {
        public void Apply(string e) => Count += e.Length;
    }

    private sealed class Falling : Counter
    {
        public void Apply(string e) => Count -= e.Length;
    }

    private class Plain
    {
        protected virtual void TransitionState(Counter state, string e) => ((dynamic)state).Apply(e);
    }

    private sealed class Renamed : Plain;

    private sealed class Corrected : Plain;

    private sealed class Skipping : Plain
    {
        protected override void TransitionState(Counter state, string e)
        {
            if (e.Length > 1)
                base.TransitionState(state, e);
        }
    }
}
