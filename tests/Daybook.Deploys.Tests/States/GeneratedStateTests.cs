using Daybook.Testing.Simulation;
using Xunit.Abstractions;

namespace Daybook.Deploys.Tests.States;

/// <summary>Each state class equals its plain fold at every step, or is refused before the book serves.</summary>
public sealed class GeneratedStateTests(ITestOutputHelper output)
{
    private const int PartsPerClass = 6;

    public static TheoryData<string> Parts => [.. StateParts.All.Select(part => part.Name)];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, Tier.Size(8, 300))];

    [Theory, MemberData(nameof(Parts))]
    public void Class_of_one_part_equals_the_plain_fold_or_is_refused(string name)
    {
        var part = StateParts.Named(name);
        var state = new StateClass(FoldStyle.Blank, [part], []);

        var refusal = StateTrial.Run(state, seed: 0);

        Assert.True(part.IsRefused == refusal is not null, refusal);
    }

    /// <summary>A class that is refused is tried again without one of its parts, so every seed ends with a class that runs.</summary>
    [Theory, MemberData(nameof(Seeds))]
    public void Class_of_many_parts_equals_the_plain_fold_or_is_refused(int seed)
    {
        var random = new Random(seed);
        var style = (FoldStyle)(seed % 4);
        StatePart[] all = [.. StateParts.All];
        random.Shuffle(all);

        for (var parts = all[..PartsPerClass]; ; parts = parts[..^1])
        {
            var inherited = random.Next(parts.Length + 1);
            var state = new StateClass(style, parts[inherited..], parts[..inherited])
            {
                HasModel = seed / 4 % 2 == 1,
            };
            output.WriteLine(state.ToString());
            if (StateTrial.Run(state, seed) is not { } refusal)
                return;
            output.WriteLine($"Refused: {refusal}");
            Assert.NotEmpty(parts);
        }
    }

    [Fact]
    public void Seeded_loss_is_found()
    {
        var state = new StateClass(FoldStyle.Blank, [StateParts.LostByCopies], []);

        var failure = Assert.Throws<SimulationException>(() => StateTrial.Run(state, seed: 0));

        Assert.IsType<Xunit.Sdk.EqualException>(failure.InnerException);
    }
}
