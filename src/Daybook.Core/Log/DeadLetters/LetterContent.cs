using System.Buffers.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// The copy of an event in a dead letter: its body as stored, so that what is encrypted stays so, and its metadata. The parts are
/// base64url, which no JSON writer escapes, so a part still fits into a record after a backup has rewritten it.
/// </summary>
internal static class LetterContent
{
    private const int PartBytes = 16 * 1024;

    public static string[] Split(RecordedEvent recorded)
    {
        using var encoder = new RecordEncoder();
        EventContent.Write(encoder, recorded);
        return [.. encoder.WrittenSpan.ToArray().Chunk(PartBytes).Select(part => Base64Url.EncodeToString(part))];
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>: the parts are not those of an event.</exception>
    public static RecordedEvent Join(LetterKey key, LetterRecord letter, IReadOnlyList<string> parts)
    {
        if (!parts.All(part => Base64Url.IsValid(part)))
            throw VersionedRecord.Damaged(key.Head, "Its event is not base64url.");
        var decoder = new RecordDecoder(parts.SelectMany(part => Base64Url.DecodeFromChars(part)).ToArray());
        var position = new Position(new PartitionId(letter.Partition), new JournalOffset(letter.Offset));
        return EventContent.Read(ref decoder, letter.ToStreamId(), new StreamVersion(letter.Version), position, letter.Type);
    }
}
