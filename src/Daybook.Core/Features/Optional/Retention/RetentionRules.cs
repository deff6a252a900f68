using System.Collections.Frozen;
using System.Security.Cryptography;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The policies of a book by category; those that keep everything are left out.</summary>
/// <param name="policies">The policies.</param>
/// <param name="every">How often to look for expired events.</param>
internal sealed class RetentionRules(IReadOnlyDictionary<string, Retention> policies, TimeSpan every) : IExpiresEvents
{
    private readonly FrozenDictionary<string, Retention> _policies = policies.ToFrozenDictionary(StringComparer.Ordinal);

    public TimeSpan Every => every;

    /// <summary>How long a ledger is left alone at least after it was examined: an hour, except in simulations.</summary>
    public TimeSpan Pause => 60 * every;

    /// <summary>How long a journal stays in one ledger, which has to be closed before anything in it expires: as long as the shortest
    /// policy, or a day where numbers count.</summary>
    public TimeSpan LedgerAge { get; } = policies.Values.Select(policy => policy.Age ?? TimeSpan.FromDays(1)).Append(TimeSpan.MaxValue)
        .Min();

    /// <summary>Identifies what expires under a model. The streams of a category that it lacks keep their events.</summary>
    public string IdIn(BookModel model)
    {
        var states = model.Aggregates.Select(aggregate => aggregate.Category).Where(category => Of($"{category}/") is not null);
        var lines = _policies.Select(policy => $"{policy.Key} {policy.Value}").Concat(states).Order(StringComparer.Ordinal);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))), 0, 8);
    }

    public bool Expires(string stream) => Of(stream) is not null;

    /// <summary>The policy of a stream; null when its events are kept for ever.</summary>
    public Retention? Of(ReadOnlySpan<char> stream)
    {
        var slash = stream.IndexOf('/');
        return slash >= 0 && _policies.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(stream[..slash], out var policy) ? policy
            : null;
    }
}
