using System.Text;

namespace Daybook.Core.Features;

/// <summary>Encrypts a <see cref="RequestReceipt"/> for all subjects of its command's events, so that forgetting one erases it.</summary>
internal static class PersonalReceipts
{
    /// <returns>Null if the events have no subject.</returns>
    public static string? Seal(PersonalValues values, RequestReceipt receipt, IEnumerable<object> events)
    {
        var subjects = PersonalOutcomes.SealedEvents(events).SelectMany(e => SealedBody.Read(e.Data.Span, out _))
            .Select(part => part.Subject).Distinct().ToList();
        if (subjects.Count == 0)
            return null;
        var keys = values.KeysToWrite(subjects);
        return keys.Exists(key => key.ForgottenAt is not null)
            ? RequestReceipt.Blank.Text
            : Encoding.UTF8.GetString(SharedValue.Encrypt(keys, Encoding.UTF8.GetBytes(receipt.Text)));
    }

    public static async ValueTask<string> OpenAsync(PersonalValues values, string stored, CancellationToken cancellationToken) =>
        await values.OpenAsync(Encoding.UTF8.GetBytes(stored), _ => false, cancellationToken).ConfigureAwait(false) is { } text
            ? Encoding.UTF8.GetString(text)
            : RequestReceipt.Blank.Text;
}
