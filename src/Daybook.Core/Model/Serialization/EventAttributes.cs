using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Model;

/// <summary>What an event carries beside type and body. Format 3: an event without attributes has the bytes of format 2.</summary>
internal readonly ref struct EventAttributes
{
    private readonly ReadOnlySpan<byte> _block;

    private EventAttributes(ReadOnlySpan<byte> block) => _block = block;

    private enum Kind : byte
    {
        ContentType = 1,
        Tag = 2,
    }

    /// <summary>The format of the body; null for that of the book's serializer.</summary>
    public string? ContentType() => IsEmpty ? null : Texts(Kind.ContentType).FirstOrDefault();

    /// <summary>Whether the event has none.</summary>
    public bool IsEmpty => _block.IsEmpty;

    /// <summary>The tags, in order.</summary>
    public List<string> Tags() => Texts(Kind.Tag);

    /// <summary>Reads the next tag in UTF-8, without allocating.</summary>
    /// <param name="position">0 for the first tag; it is moved on.</param>
    /// <param name="tag">The tag.</param>
    public bool TryReadTag(scoped ref int position, out ReadOnlySpan<byte> tag)
    {
        while (position < _block.Length)
        {
            var decoder = new RecordDecoder(_block[position..]);
            var kind = (Kind)decoder.ReadByte();
            tag = decoder.ReadBytes();
            position += decoder.Position;
            if (kind == Kind.Tag)
                return true;
        }
        tag = default;
        return false;
    }

    /// <summary>Begins an event that has attributes; <see cref="StoredEvent.Begin"/> goes on with it.</summary>
    /// <param name="encoder">The record.</param>
    /// <param name="contentType">The format of the body; null for that of the book's serializer.</param>
    /// <param name="tags">The tags, in order.</param>
    public static void Write(RecordEncoder encoder, string? contentType, ReadOnlySpan<string> tags)
    {
        encoder.Require(EntryFeatures.Headers);
        encoder.WriteByte(0); // an empty type name, which no event has
        var place = encoder.BeginLength();
        if (contentType is not null)
            Write(encoder, Kind.ContentType, contentType);
        foreach (var tag in tags)
            Write(encoder, Kind.Tag, tag);
        encoder.EndLength(place);
    }

    /// <summary>Reads what follows the empty type name.</summary>
    public static EventAttributes Read(scoped ref RecordDecoder decoder) => new(decoder.ReadBlock());

    private static void Write(RecordEncoder encoder, Kind kind, string text)
    {
        encoder.WriteByte((byte)kind);
        encoder.WriteText(text);
    }

    private List<string> Texts(Kind wanted)
    {
        var texts = new List<string>();
        for (var decoder = new RecordDecoder(_block); !decoder.AtEnd;)
        {
            var kind = (Kind)decoder.ReadByte();
            var text = decoder.ReadBytes();
            if (kind is not (Kind.ContentType or Kind.Tag))
                throw new DaybookException(ErrorCode.Corrupted,
                    $"An event in a journal record has an attribute of the unknown kind {(int)kind}.");
            if (kind == wanted)
                texts.Add(Encoding.UTF8.GetString(text));
        }
        return texts;
    }
}
