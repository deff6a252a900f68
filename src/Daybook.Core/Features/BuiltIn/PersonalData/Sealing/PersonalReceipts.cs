using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Encrypts a <see cref="RequestReceipt"/> for the subjects of its command and events, so that forgetting one erases it. The
/// encrypted value takes the place of the address, after the hashes that may stay readable.</summary>
internal static class PersonalReceipts
{
    /// <inheritdoc cref="IValueTransform.SealReceipt"/>
    public static string? Seal(PersonalEvents personal, in DecidedCommand decided, RequestReceipt receipt)
    {
        if (personal.Values is not { } values || receipt is { Privacy: RequestPrivacy.None, Address: null })
            return null;
        var seen = new SeenSubjects(personal, decided);
        if (seen.InValues.Count == 0)
            return decided.Command is { } command && values.Has(command.GetType()) ? receipt.Text : null; // its marked members are empty
        var readable = (receipt.Privacy == RequestPrivacy.None ? receipt with { Address = null } : RequestReceipt.Blank).Text;
        return seen.KeysOf([.. seen.InValues.Distinct()], values) is { } keys
            ? readable + Encoding.UTF8.GetString(SharedValue.Encrypt(keys, Encoding.UTF8.GetBytes(receipt.Text)))
            : readable;
    }

    /// <inheritdoc cref="IValueTransform.OpenReceiptAsync"/>
    public static async ValueTask<string> OpenAsync(PersonalValues? values, string stored, CancellationToken cancellationToken)
    {
        var rest = Encoding.UTF8.GetBytes(RequestReceipt.Parse(stored).Address ?? "");
        if (!SealedBody.Is(rest))
            return stored;
        return values is not null && await values.OpenAsync(rest, _ => false, cancellationToken).ConfigureAwait(false) is { } text
            ? Encoding.UTF8.GetString(text)
            : stored[..RequestReceipt.HashLength];
    }
}
