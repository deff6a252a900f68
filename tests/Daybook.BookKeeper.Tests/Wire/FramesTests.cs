using Daybook.BookKeeper.Connections;
using Daybook.BookKeeper.Digests;
using Daybook.BookKeeper.Wire;
using Daybook.BookKeeper.Wire.V2;
using Daybook.BookKeeper.Wire.V3;

namespace Daybook.BookKeeper.Tests.Wire;

public sealed class FramesTests
{
    [Fact]
    public async Task Frame_comes_once_it_is_complete_however_it_is_cut()
    {
        byte[] bytes = [0, 0, 0, 3, 1, 2, 3, 0, 0, 0, 1, 9];
        for (var cut = 1; cut < 7; cut++)
        {
            using var stream = new MemoryStream();
            stream.Write(bytes.AsSpan(0, cut));
            stream.Position = 0;
            var receiver = new FrameReceiver(stream, 100);
            await receiver.ReceiveAsync(CancellationToken.None);
            Assert.False(receiver.TryTake(out _, out _));

            stream.Write(bytes.AsSpan(cut));
            stream.Position = cut;
            await receiver.ReceiveAsync(CancellationToken.None);

            Assert.True(receiver.TryTake(out var first, out _));
            Assert.True(receiver.TryTake(out var second, out _));
            Assert.Equal([1, 2, 3], first.ToArray());
            Assert.Equal([9], second.ToArray());
            Assert.False(receiver.TryTake(out _, out _));
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(-1)]
    [InlineData(int.MinValue)]
    [InlineData(Frames.DefaultMaxSize + 1)]
    [InlineData(6 * 1024 * 1024)]
    public async Task Frame_of_a_length_that_is_not_allowed_is_malformed_before_it_arrives(int length)
    {
        var prefix = new byte[4];
        System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(prefix, length);
        var receiver = new FrameReceiver(new MemoryStream(prefix), Frames.DefaultMaxSize);
        await receiver.ReceiveAsync(CancellationToken.None);

        Assert.Throws<MalformedFrameException>(() => receiver.TryTake(out _, out _));
    }

    [Fact]
    public void Largest_payload_fits_a_frame_with_the_longest_of_everything()
    {
        const int Max = 10_000;
        var ledger = new LedgerId(long.MaxValue);
        var entry = new EntryId(long.MaxValue);
        var hmac = EntryDigest.Of(DigestType.Hmac, default);
        var body = PackagedEntry.Seal(new EntryHeader(ledger, entry, entry, long.MaxValue), new byte[Frames.MaxPayload(Max)], hmac);
        var all = AddOptions.Recovery | AddOptions.DeferredSync | AddOptions.HighPriority;
        var add = new AddRequest(ledger, entry, Probe.Key, body, all);
        var stored = (byte[])[.. body.Head.Span, .. body.Payload.Span];
        var read = new ReadResponse(BookieStatus.UnknownLedgerState, ledger, EntryId.None, stored, EntryId.None, -1);

        Assert.InRange(Probe.Payload(b => V3Requests.WriteAdd(b, ulong.MaxValue, add)).Length, Max - 60, Max);
        Assert.InRange(Probe.Payload(b => V2Requests.WriteAdd(b, add)).Length, 1, Max);
        var header = new V3Header(Daybook.BookKeeper.Wire.Proto.OperationType.ReadEntry, ulong.MaxValue);
        Assert.InRange(Probe.Payload(b => V3Responses.WriteRead(b, header, read)).Length, 1, Max);
        Assert.InRange(Probe.Payload(b => V2Responses.WriteRead(b, read)).Length, 1, Max);
    }
}
