using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A <see cref="CommandHeader"/> as it stands in a record; each part is read when it is asked for.</summary>
internal readonly ref struct RecordedCommand
{
    public const int FingerprintAt = FieldsAt + 1;

    private const int TimeAt = 16;
    private const int FieldsAt = TimeAt + sizeof(long);
    private readonly ReadOnlySpan<byte> _bytes;

    private RecordedCommand(ReadOnlySpan<byte> bytes) => _bytes = bytes;

    /// <summary>The whole header, for a record that takes it over.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes;

    public CommandId Id
    {
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        get => new(new Guid(_bytes[..TimeAt]));
    }

    /// <summary>The time that readers see. It says nothing about the record's place in the journal.</summary>
    public DateTimeOffset Time => new RecordDecoder(_bytes[TimeAt..]).ReadTime();

    /// <summary>The UTC ticks of <see cref="Time"/>.</summary>
    public long Ticks => BinaryPrimitives.ReadInt64LittleEndian(_bytes[TimeAt..]);

    /// <summary>What the owner's clock showed when it decided the command. See <see cref="JournalClock"/> for their order.</summary>
    public DateTimeOffset Stamp => ImportedAt ?? Time;

    /// <summary>When an import wrote it; null for other commands, and for imports by releases before 0.3.0.</summary>
    public DateTimeOffset? ImportedAt => Has(HeaderFields.Custom) ? CustomHeaders.ImportedAt(BlockAfter(HeaderFields.Texts)) : null;

    /// <summary>Distinguishes the command from another under its id; 0 when the record has none.</summary>
    public ulong Fingerprint => Has(HeaderFields.Fingerprint) ? BinaryPrimitives.ReadUInt64LittleEndian(_bytes[FingerprintAt..]) : 0;

    /// <inheritdoc cref="CommandOptions.CausedAt"/>
    public long CausedAt => Has(HeaderFields.Custom) ? CustomHeaders.CausedAt(BlockAfter(HeaderFields.Texts)) : 0;

    /// <inheritdoc cref="CommandHeader.Receipt"/>
    public string? Receipt => Header(CustomHeaders.Receipt) is [_, ..] text ? Encoding.UTF8.GetString(text) : null;

    /// <inheritdoc cref="CommandHeader.Sources"/>
    public string? Sources => Header(ResultSources.Header) is [_, ..] text ? Encoding.UTF8.GetString(text) : null;

    /// <summary>Whether it has a correlation id; false for the default value.</summary>
    public bool IsCorrelated => !_bytes.IsEmpty && Has(HeaderFields.Correlation);

    /// <summary>The correlation id in UTF-8; empty for none.</summary>
    public ReadOnlySpan<byte> Correlation => IsCorrelated ? After(HeaderFields.Causation).ReadBytes() : default;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public static RecordedCommand Read(scoped ref RecordDecoder decoder)
    {
        var start = decoder.Position;
        decoder.Skip(FieldsAt);
        var fields = (HeaderFields)decoder.ReadByte();
        if ((fields & HeaderFields.Fingerprint) != 0)
            decoder.Skip(sizeof(ulong));
        if ((fields & ~HeaderFields.Fingerprint) != 0)
            SkipFields(ref decoder, fields);
        return new RecordedCommand(decoder.Since(start));
    }

    /// <param name="isBranch">Whether the record is a part of a transaction across partitions.</param>
    /// <param name="origin">How its events are stored.</param>
    public EventMetadata Metadata(bool isBranch = false, RecordOrigin origin = default)
    {
        var decoder = new RecordDecoder(_bytes);
        decoder.Skip(TimeAt);
        var time = decoder.ReadTime();
        decoder.Skip(Has(HeaderFields.Fingerprint) ? 1 + sizeof(ulong) : 1);
        var (headers, events, isHistory) = Has(HeaderFields.Custom) ? CustomHeaders.Read(BlockAfter(HeaderFields.Texts)) : default;
        return new EventMetadata
        {
            CommandId = Id,
            Time = time,
            CausationId = Has(HeaderFields.Causation) ? decoder.ReadText() : null,
            CorrelationId = Has(HeaderFields.Correlation) ? decoder.ReadText() : null,
            Tenant = Has(HeaderFields.Tenant) ? decoder.ReadText() : null,
            TraceParent = Has(HeaderFields.Trace) ? decoder.ReadText() : null,
            Headers = headers,
            Size = new BranchSize(isBranch, events) { IsHistory = isHistory },
            Origin = origin,
        };
    }

    /// <summary>What the handler returned beside its events; null for nothing.</summary>
    public EventData? Result() => Has(HeaderFields.Attributes) ? CommandAttributes.Result(BlockAfter(~HeaderFields.Attributes)) : null;

    /// <inheritdoc cref="CustomHeaders.Find"/>
    public ReadOnlySpan<byte> Header(string name) =>
        Has(HeaderFields.Custom) ? CustomHeaders.Find(BlockAfter(HeaderFields.Texts), name) : default;

    /// <summary>A copy with other values in some of the custom headers that it has.</summary>
    public RecordedCommand With(Dictionary<string, string> headers)
    {
        var rest = After(HeaderFields.Texts);
        using var copy = new RecordEncoder();
        copy.WriteRaw(rest.Since(0));
        var place = copy.BeginLength();
        for (var block = new RecordDecoder(rest.ReadBlock()); !block.AtEnd;)
        {
            var name = block.ReadText();
            var value = block.ReadBytes();
            copy.WriteText(name);
            copy.WriteBytes(headers.TryGetValue(name, out var other) ? Encoding.UTF8.GetBytes(other) : value);
        }
        copy.EndLength(place);
        copy.WriteRaw(_bytes[rest.Position..]);
        return new RecordedCommand(copy.WrittenSpan.ToArray());
    }

    private ReadOnlySpan<byte> BlockAfter(HeaderFields earlier) => After(earlier).ReadBlock();

    private RecordDecoder After(HeaderFields earlier)
    {
        var decoder = new RecordDecoder(_bytes);
        decoder.Skip(Has(HeaderFields.Fingerprint) ? FingerprintAt + sizeof(ulong) : FingerprintAt);
        SkipFields(ref decoder, (HeaderFields)_bytes[FieldsAt] & earlier);
        return decoder;
    }

    private static void SkipFields(ref RecordDecoder decoder, HeaderFields fields)
    {
        for (var texts = BitOperations.PopCount((uint)(fields & HeaderFields.Texts)); texts > 0; texts--)
            decoder.ReadBytes();
        for (var blocks = BitOperations.PopCount((uint)(fields & HeaderFields.Blocks)); blocks > 0; blocks--)
            decoder.ReadBlock();
    }

    private bool Has(HeaderFields field) => ((HeaderFields)_bytes[FieldsAt] & field) != 0;
}
