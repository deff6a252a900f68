using System.Buffers;

namespace Daybook;

/// <summary>Gives the parts of a stream name, <c>category/key</c>.</summary>
/// <remarks>They are not properties of <see cref="StreamId"/> itself, so that its stored forms and fingerprints do not have them.</remarks>
public static class StreamIdExtensions
{
    internal const int MaxTenantLength = 64;

    private static readonly SearchValues<char> s_tenantCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_.");

    /// <param name="stream">The stream.</param>
    extension(StreamId stream)
    {
        /// <summary>The text before the first <c>/</c>: <c>order</c> for <c>order/17</c>. The whole name if it has no <c>/</c>.</summary>
        public string Category =>
            stream.Value.IndexOf('/', StringComparison.Ordinal) is var slash and >= 0 ? stream.Value[..slash] : stream.Value;

        /// <summary>
        /// The aggregate's key as text: <c>17</c> for <c>order/17</c>, and also for a tenant's stored name <c>order/@tenant:north/17</c>.
        /// It may contain <c>/</c>. Empty if the name has no key. If the category contains <c>/</c>, use <c>KeyAfter</c>.
        /// </summary>
        public string Key => Split(stream.Value, out _).ToString();

        /// <summary>The tenant in a stored name: <c>north</c> for <c>order/@tenant:north/17</c>. Null for other names, including the
        /// plain ones that code in a tenant's scope sees.</summary>
        public string? Tenant
        {
            get
            {
                _ = Split(stream.Value, out var tenant);
                return tenant.IsEmpty ? null : tenant.ToString();
            }
        }

        /// <summary>Returns all the text after a known category, unchanged. Use it for a category that contains <c>/</c>, and for keys that
        /// <c>AllowReservedKeys</c> lets start with <c>@tenant:</c>.</summary>
        /// <param name="category">For example <c>bank/account</c>.</param>
        /// <returns>Null if the name does not start with the category and a <c>/</c>.</returns>
        public string? KeyAfter(string category)
        {
            ArgumentException.ThrowIfNullOrEmpty(category);
            return stream.Value.StartsWith(category, StringComparison.Ordinal) && stream.Value.AsSpan(category.Length) is ['/', .. var key]
                ? key.ToString()
                : null;
        }
    }

    internal static bool IsTenantName(ReadOnlySpan<char> text) =>
        text.Length is > 0 and <= MaxTenantLength && !text.ContainsAnyExcept(s_tenantCharacters);

    /// <summary>Returns the key without a tenant's prefix.</summary>
    /// <param name="name">The name of a stream.</param>
    /// <param name="tenant">Empty if the key has no such prefix.</param>
    private static ReadOnlySpan<char> Split(string name, out ReadOnlySpan<char> tenant)
    {
        var key = name.IndexOf('/', StringComparison.Ordinal) is var slash and >= 0 ? name.AsSpan(slash + 1) : [];
        var end = key.StartsWith(StreamId.TenantMark, StringComparison.Ordinal) ? key.IndexOf('/') : -1;
        var isStored = end > 0 && end + 1 < key.Length && IsTenantName(key[StreamId.TenantMark.Length..end]);
        tenant = isStored ? key[StreamId.TenantMark.Length..end] : [];
        return isStored ? key[(end + 1)..] : key;
    }
}
