using Daybook.Servers.Histories;
using Daybook.Servers.Histories.Linearizability;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

[EventType("sim.put")]
public sealed record Put(long Value);

[Aggregate("register")]
public sealed record Register(long Value)
{
    public static Register Create(Put e) => new(e.Value);

    public Register Apply(Put e) => this with { Value = e.Value };
}

/// <param name="Key">The register.</param>
/// <param name="Value">Its next value.</param>
public sealed record Write(string Key, long Value);

/// <param name="Key">The register.</param>
/// <param name="Expected">The value that is replaced; null for none.</param>
/// <param name="Value">Its next value.</param>
public sealed record CompareAndSet(string Key, long? Expected, long Value);

public static class RegisterHandlers
{
    public static Decision Handle(Write c, Register? key) => Decision.Emit(new Put(c.Value));

    public static Decision Handle(CompareAndSet c, Register? key) =>
        key?.Value == c.Expected ? Decision.Emit(new Put(c.Value)) : Decision.Reject("other-value");
}

/// <summary>Clients that write single streams and read them without a command, which the owner answers from memory.</summary>
internal static class Registers
{
    private static readonly string[] s_keys = ["x", "y"];

    public static async Task RunAsync(SimulatedCluster cluster)
    {
        var recorder = new HistoryRecorder<RegisterCall, RegisterReturn>();
        await cluster.RunClientsAsync(4, async client =>
        {
            for (var i = 0; i < 15; i++)
            {
                await CallAsync(cluster, recorder, Next(cluster.Random, (client * 100) + i)).ConfigureAwait(false);
                await Task.Delay(TimeSpan.FromMilliseconds(cluster.Random.Next(600)), cluster.Time).ConfigureAwait(false);
            }
        }).ConfigureAwait(false);
        if (LinearizabilityChecker.Check(recorder.ToHistory(),
            new RegisterModel()) is { Verdict: not LinearizabilityVerdict.Linearizable } wrong)
            throw new SimulationException($"history: {wrong}");
    }

    private static RegisterCall Next(Random random, long value)
    {
        var key = s_keys[random.Next(s_keys.Length)];
        return random.Next(6) switch
        {
            0 => RegisterCall.Write(key, value),
            1 => RegisterCall.CompareAndSet(key, random.Next(4) == 0 ? null : (random.Next(1, 5) * 100) + random.Next(15), value),
            _ => RegisterCall.Read(key),
        };
    }

    private static async Task CallAsync(SimulatedCluster cluster, HistoryRecorder<RegisterCall, RegisterReturn> recorder, RegisterCall call)
    {
        var pending = recorder.Invoke(recorder.NewProcess(), call);
        switch (call.Function)
        {
            case RegisterFunction.Read:
                pending.Ok(RegisterReturn.Read((await cluster.ReadAsync<Register>(call.Key).ConfigureAwait(false)).State?.Value));
                break;
            case RegisterFunction.Write:
                await cluster.SendAsync(new Write(call.Key, call.Value)).ConfigureAwait(false);
                pending.Ok(RegisterReturn.Written);
                break;
            default:
                var outcome = await cluster.SendAsync(new CompareAndSet(call.Key, call.Expected, call.Value)).ConfigureAwait(false);
                pending.Ok(RegisterReturn.CompareAndSet(outcome is Outcome.Accepted));
                break;
        }
    }
}
