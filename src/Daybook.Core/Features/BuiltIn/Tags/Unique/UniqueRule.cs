using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>A <see cref="UniqueAttribute"/> property. Each of its values has a <em>claim</em>: a stream that names the aggregate that took
/// the value last.</summary>
/// <param name="property">The name of the property.</param>
/// <param name="reason">The reason of its rejections.</param>
/// <param name="claims">The aggregate of its claims.</param>
/// <param name="read">Reads the value of a state as text.</param>
internal sealed class UniqueRule(string property, string reason, AggregateModel claims, Func<object, string?> read)
{
    private volatile bool _isBackfilling;

    public string Property => property;

    /// <summary>Its <see cref="UniqueCode.NamingOf"/>; null until the model is admitted.</summary>
    public string? Naming { get; set; }

    /// <summary>Whether existing values may still lack their claims, so that no value can be taken.</summary>
    public bool IsBackfilling
    {
        get => _isBackfilling;
        set => _isBackfilling = value;
    }

    public AggregateModel Claims => claims;

    /// <summary>The scope of an aggregate or a claim.</summary>
    public TenantScope ScopeOf(StreamId stream) => claims.Codec.Reserved.ScopeOf(stream);

    /// <summary>The value of a state, valid or not; null for none.</summary>
    /// <param name="state">The state as the application sees it.</param>
    /// <param name="failure">What the property has thrown; null if it has returned.</param>
    public string? ValueOf(object? state, out Exception? failure)
    {
        failure = null;
        try
        {
            return state is null ? null : read(state);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return ""; // a key format throws for empty text
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            failure = e;
            return null;
        }
    }

    /// <summary>Why a value cannot be claimed; null if it can. The text does not quote the value, which may be personal.</summary>
    public string? FlawOf(string value, TenantScope scope)
    {
        if (value.Length == 0)
            return $"The {property} is empty. A [Unique] value needs at least one character; use null for no value.";
        if (scope.IsNone ? claims.Codec.Reserved.Contains(value) : TenantScope.IsMarked(value))
            return $"The {property} starts with '{TenantScope.Mark}', which a [Unique] value cannot. {ReservedKeys.Remedy}";
        if (StreamId.MaxLength - claims.Category.Length - 1 - scope.Prefix.Length is var most && value.Length > most)
            return $"The {property} has {value.Length} characters. This [Unique] value can have at most {most}.";
        for (var i = 0; i < value.Length; i++)
        {
            if (char.IsControl(value[i]) || (char.IsSurrogate(value[i]) && !char.IsSurrogatePair(value, i++)))
                return $"The {property} contains a control character or half a surrogate pair, which a [Unique] value cannot.";
        }
        return null;
    }

    /// <summary>The claim that a valid value gets. If the aggregate holds personal data, its hash is keyed.</summary>
    /// <exception cref="DaybookException">The key of the hash is not loaded.</exception>
    public Target ClaimOf(AggregateModel aggregate, string value, TenantScope scope, ClaimStage stage) => aggregate.HoldsPersonalData
        ? Named(ClaimNames.Keyed + aggregate.Codec.Personal.Keys!.HashOf($"{claims.Category}/{scope.Prefix}{value}"), scope)
        : stage == ClaimStage.Plain ? Named(value, scope) : HashedClaimOf(Named(value, scope).Stream);

    /// <summary>The claims that a value may have without a key: from another stage, or a release that did not mark it as personal.
    /// </summary>
    public Target[] UnkeyedClaimsOf(string value, TenantScope scope, ClaimStage stage)
    {
        var plain = Named(value, scope);
        return stage == ClaimStage.Hashed ? [HashedClaimOf(plain.Stream)] : [plain, HashedClaimOf(plain.Stream)];
    }

    /// <summary>The claim that replaces a plain one.</summary>
    public Target HashedClaimOf(StreamId plain) => Named(ClaimNames.Hashed + ClaimNames.HashOf(plain), ScopeOf(plain));

    /// <summary>Whether a claim is named by the value itself.</summary>
    public bool IsPlain(StreamId claim) => MarkOf(claim) is null;

    /// <summary>
    /// The next link in a claim's chain. A backfill that finds several aggregates with one value notes each further one in such a link. Its
    /// name is derived from the previous one, so it is as secret as that. A hashed claim has the chain of the plain one that it replaces.
    /// </summary>
    public Target NextLinkOf(StreamId claim) => Named(
        MarkOf(claim) switch
        {
            ClaimNames.Hashed => ClaimNames.Link + claim.Value[^ClaimNames.Digits..],
            ClaimNames.Keyed => ClaimNames.Keyed + ClaimNames.HashOf(claim),
            _ => ClaimNames.Link + ClaimNames.HashOf(claim),
        },
        ScopeOf(claim));

    /// <summary>The rejection of a value that another aggregate has. No removal of that one could find it, so it quotes no value.</summary>
    public Rejection Refuse(AggregateModel aggregate) => Decision.Reject(reason, $"Another '{aggregate.Category}' has this {property}.");

    private Target Named(string key, TenantScope scope) =>
        new Target(StreamId.For(claims.Category, key), claims, Required: false).In(scope);

    private char? MarkOf(StreamId claim) => ClaimNames.MarkOf(claim, claims.Category, claims.Codec.Reserved);
}
