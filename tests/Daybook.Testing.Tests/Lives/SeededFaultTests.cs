using Xunit.Abstractions;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The simulation is trusted because it finds the faults that it was built for.</summary>
public sealed class SeededFaultTests(ITestOutputHelper output)
{
    /// <summary>A fault that the engine has come to mask would otherwise keep the test running for hours.</summary>
    private const int MostLives = 200;

    public static TheoryData<string> Faults => [.. SeededFault.All.Keys];

    [Theory, Soak]
    [MemberData(nameof(Faults))]
    public void Seeded_fault_is_found(string name)
    {
        var fault = SeededFault.All[name];
        var (faulty, sound) = (new Campaign(fault), new Campaign(fault.Control));
        var seen = new List<string>();

        var found = fault.Lives.Take(MostLives).Select(life => faulty.Run(life.Seed, life.Steps)).FirstOrDefault(failure =>
        {
            seen.Add(failure?.Kind ?? "no failure");
            return failure?.Subject == fault.Subject && sound.Run(failure.Seed, failure.Steps) is null;
        });

        Assert.True(found is not null,
            $"No life fails in '{fault.Subject}' because of the fault. Seen: {string.Join(", ", seen.CountBy(kind => kind))}. " +
            $"Took effect: {string.Join(", ", faulty.Effective.Keys.Order())}.");
        output.WriteLine($"{faulty.Shrink(found)}");
    }

    [Fact]
    public void Failure_is_shrunk_and_names_its_seed_its_steps_and_the_difference()
    {
        var campaign = new Campaign(SeededFault.All["a restore abandons a saga"]);
        Operation[] operations = [Operation.Wait, Operation.Outage, Operation.Offload, Operation.Work, Operation.Restore];

        var failure = campaign.Run(seed: 7, [.. operations.Select((operation, i) => new Step(operation, i))]);

        Assert.NotNull(failure);
        var shrunk = campaign.Shrink(failure);
        Assert.DoesNotContain(shrunk.Steps, step => step.Operation is Operation.Wait or Operation.Offload);
        Assert.Matches(@"^Seed 7 fails in order .*\nSteps: Outage\(1\), .*Restore\(4\)\n", $"{shrunk}");
        Assert.Matches(@"\norder o\d+: the model has 'placed [a-z ]+', the book has 'placed'", $"{shrunk}");
    }
}
