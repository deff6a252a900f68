using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store.Format;
using Daybook.Servers.Fuzzing;

namespace Daybook.Embedded.Tests.Store.Format;

/// <summary>The decoders of a data folder return null for damage that a checksum does not show; their callers name the file.</summary>
public sealed class FormatFuzzTests
{
    private static readonly int s_rounds = Tier.Size(500, 100_000);

    [Fact]
    public Task Coordination_file()
    {
        var state = CoordinationState.Empty.RaiseEpoch("a").RaiseEpoch("b").Write("c", [1, 2, 3], null).Write("d", [], null);
        return new Fuzzer(s_rounds)
        {
            Seal = file => file.Length < 16 ? file
                : [.. file[..12], .. BitConverter.GetBytes(Crc32C.Compute(file.AsSpan(16))), .. file[16..]],
        }.RunAsync([CoordinationFile.ToBytes(state)], bytes => Expect(CoordinationFile.TryRead(bytes)));
    }

    [Fact]
    public Task Coordination_file_with_frames()
    {
        var state = CoordinationState.Empty.RaiseEpoch("a").Write("c", [1, 2, 3], null);
        var head = CoordinationFile.ToAppendable(state);
        byte[] file = [.. head, .. CoordinationFile.ToFrame(head.Length, state.Delete("c", 1), ["a"], ["c"])];
        return new Fuzzer(s_rounds).RunAsync([file], bytes => Expect(CoordinationFile.TryRead(bytes)));
    }

    [Fact]
    public Task Catalogue()
    {
        var catalogue = new LedgerCatalogue();
        catalogue.Apply(RecordKind.Created, 0, -1, new byte[] { 1, 2 });
        catalogue.Apply(RecordKind.Created, 1, -1);
        return new Fuzzer(s_rounds).RunAsync([catalogue.ToBytes()], bytes => Expect(LedgerCatalogue.TryRead(bytes)));
    }

    [Fact]
    public Task Footer() => new Fuzzer(s_rounds).RunAsync(
        [SegmentFooter.ToBytes([(new FooterExtent(1, 0, 2, 0, 96), [new EntryPosition(64, 8), new EntryPosition(112, 8)])], 160)],
        bytes => Expect(SegmentFooter.TryRead(bytes)));

    private static void Expect(object? read) => _ = read ?? throw new DaybookException(ErrorCode.Corrupted, "It does not verify.");
}
