using System.Globalization;

namespace Daybook.Servers.Fuzzing;

/// <summary>
/// Feeds damaged inputs to a decoder. For each, it must return or throw a <see cref="DaybookException"/> with an expected code, allocate a
/// bounded amount, and end. <c>DAYBOOK_FUZZ_SEED</c> selects other inputs.
/// </summary>
/// <param name="rounds">The number of inputs.</param>
public sealed class Fuzzer(int rounds)
{
    private static readonly int s_seed =
        int.Parse(Environment.GetEnvironmentVariable("DAYBOOK_FUZZ_SEED") ?? "1", CultureInfo.InvariantCulture);

    private volatile byte[] _input = [];
    private volatile int _round;

    /// <summary>Damages a sample.</summary>
    public Func<byte[], Random, byte[]> Mutate { get; init; } = Mutations.OfBytes;

    /// <summary>Repairs checksums after the damage, so that it reaches the code behind them.</summary>
    public Func<byte[], byte[]> Seal { get; init; } = input => input;

    /// <summary>The errors that may report damage.</summary>
    public IReadOnlyList<ErrorCode> Errors { get; init; } = [ErrorCode.Corrupted, ErrorCode.NewerFormat];

    /// <summary>How much the decoder may allocate on its thread for one input.</summary>
    public long MostBytes { get; init; } = 4 << 20;

    /// <summary>One input that takes longer than this is a hang.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Runs a decoder that waits for nothing but memory.</summary>
    public Task RunAsync(IReadOnlyList<byte[]> samples, Func<byte[], Task> decode) =>
        RunAsync(samples, input => { decode(input).GetAwaiter().GetResult(); });

    /// <summary>Runs a decoder, which must accept at least one sample as it is.</summary>
    /// <exception cref="InvalidDataException">What the decoder did, and the input in hex.</exception>
    public async Task RunAsync(IReadOnlyList<byte[]> samples, Action<byte[]> decode)
    {
        var run = Task.Factory.StartNew(() => Run(samples, decode), default, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        for (var seen = -1; await Task.WhenAny(run, Task.Delay(Timeout)).ConfigureAwait(false) != run; seen = _round)
        {
            if (seen == _round)
                throw Finding("does not return");
        }
        await run.ConfigureAwait(false);
    }

    private void Run(IReadOnlyList<byte[]> samples, Action<byte[]> decode)
    {
        if (samples.Count(sample => IsRefused(decode, Seal([.. sample]))) == samples.Count)
            throw Finding("refuses every sample");
        var (random, refused) = (new Random(s_seed), 0);
        for (_round = 0; _round < rounds; _round++)
        {
            var input = Seal(Mutate(samples[_round % samples.Count], random));
            var before = GC.GetAllocatedBytesForCurrentThread();
            refused += IsRefused(decode, input) ? 1 : 0;
            if (GC.GetAllocatedBytesForCurrentThread() - before is var allocated && allocated > MostBytes)
                throw Finding($"allocates {allocated} bytes");
        }
        if (refused == 0)
            throw Finding("has refused no input, so the damage does not reach it");
    }

    private bool IsRefused(Action<byte[]> decode, byte[] input)
    {
        try
        {
            decode(_input = input);
            return false;
        }
        catch (Exception e)
        {
            return e is DaybookException named && Errors.Contains(named.Code) ? true : throw Finding($"throws {e.GetType().Name}", e);
        }
    }

    private InvalidDataException Finding(string what, Exception? inner = null) =>
        new($"The decoder {what} (seed {s_seed}). Input: {Convert.ToHexString(_input)}", inner);
}
