using Daybook.Core.Common;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.Fuzzing;

/// <summary>The fuzzer finds each kind of bug in a decoder of a list of blocks, and none in the correct decoder.</summary>
public sealed class FuzzerTests
{
    private static readonly byte[][] s_samples = [[2, 3, 0, 0, 0, 7, 8, 9, 1, 0, 0, 0, 5]];

    [Fact]
    public Task Correct_decoder_passes() => new Fuzzer(300).RunAsync(s_samples, bytes =>
    {
        var decoder = new RecordDecoder(bytes);
        var lengths = new int[decoder.ReadCountOf(4)];
        for (var i = 0; i < lengths.Length; i++)
            lengths[i] = decoder.ReadBlock().Length;
    });

    [Fact]
    public Task Length_that_is_not_checked_is_found() => ExpectAsync("throws ArgumentOutOfRangeException", new Fuzzer(300), bytes =>
    {
        var decoder = new RecordDecoder(bytes);
        decoder.ReadCount();
        var length = decoder.ReadInt32();
        _ = bytes.AsSpan(decoder.Position, length);
    });

    [Fact]
    public Task Count_that_sizes_an_array_is_found() => ExpectAsync("allocates", new Fuzzer(300), bytes =>
        GC.KeepAlive(new byte[Math.Min(new RecordDecoder(bytes).ReadCount(), 8 << 20)]));

    [Fact]
    public async Task Decoder_that_does_not_return_is_found()
    {
        var released = new TaskCompletionSource();
        await ExpectAsync("does not return", new Fuzzer(300) { Timeout = TimeSpan.FromMilliseconds(20) }, bytes =>
        {
            if (bytes is [0, ..])
                released.Task.Wait();
        });
        released.SetResult();
    }

    [Fact]
    public Task Decoder_that_accepts_everything_is_found() => ExpectAsync("has refused no input", new Fuzzer(10), _ => { });

    private static async Task ExpectAsync(string finding, Fuzzer fuzzer, Action<byte[]> decode) => Assert.Contains(finding,
        (await Assert.ThrowsAsync<InvalidDataException>(() => fuzzer.RunAsync(s_samples, decode))).Message, StringComparison.Ordinal);
}
