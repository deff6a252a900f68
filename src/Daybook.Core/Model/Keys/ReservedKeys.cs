namespace Daybook.Core.Model;

/// <summary>
/// Which keys belong to tenants: by default all that start with <see cref="TenantScope.Mark"/>. 0.1.0 reserved none, so an application can
/// take prefixes back. A tenant whose keys could have such a prefix cannot be used, so no key is both an ordinary one and a tenant's.
/// </summary>
/// <param name="AllowedPrefixes">Ordinary keys may start with these; null for none.</param>
internal readonly record struct ReservedKeys(IReadOnlyList<string>? AllowedPrefixes)
{
    /// <summary>Ends the error for a reserved key or value.</summary>
    public const string Remedy = "If 0.1.0 has stored such keys, call AllowReservedKeys on the builder; see docs/build/tenants.md.";

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: keys with that prefix are not reserved.</exception>
    public ReservedKeys Allowing(string prefix) => TenantScope.IsMarked(prefix)
        ? new([.. AllowedPrefixes ?? [], prefix])
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The prefix '{prefix}' does not start with '{TenantScope.Mark}'. Only such keys are reserved; all others need no call.");

    /// <summary>Whether a key is rejected outside a scope.</summary>
    public bool Contains(ReadOnlySpan<char> key) => TenantScope.IsMarked(key) && !IsAllowed(key);

    /// <summary>The scope that a stored name is in.</summary>
    public TenantScope ScopeOf(StreamId stream) => IsAllowed(stream) ? default : TenantScope.Of(stream);

    /// <summary>The scope of an event. One that was written in a scope stays there, even if its prefix has been allowed since: otherwise
    /// its reactions and timers would change the aggregates outside the scope that have the same local keys.</summary>
    public TenantScope ScopeOf(RecordedEvent recorded) =>
        IsAllowed(recorded.Stream) && recorded.Metadata.Headers?.ContainsKey(TenantScope.Header) != true
            ? default
            : TenantScope.Of(recorded.Stream);

    /// <summary>The stored name of a stream that the application names in a scope.</summary>
    /// <exception cref="DaybookException">See <see cref="Checked"/> and <see cref="TenantScope.Qualify(StreamId)"/>.</exception>
    public StreamId Qualify(TenantScope scope, StreamId stream) =>
        scope.IsNone && IsAllowed(stream) ? stream : Checked(scope).Qualify(stream);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an ordinary key could be in the scope.</exception>
    public TenantScope Checked(TenantScope scope)
    {
        for (var i = 0; !scope.IsNone && i < AllowedPrefixes?.Count; i++)
        {
            var prefix = AllowedPrefixes[i];
            if (prefix.StartsWith(scope.Prefix, StringComparison.Ordinal) || scope.Prefix.StartsWith(prefix, StringComparison.Ordinal))
                throw new DaybookException(ErrorCode.InvalidArgument,
                    "This tenant's name cannot be used, because AllowReservedKeys lets other keys start like its stored keys. " +
                    "Choose another name, or allow a longer prefix that the tenant's keys do not have.");
        }
        return scope;
    }

    private bool IsAllowed(StreamId stream) => AllowedPrefixes is not null && IsAllowed(TenantScope.KeyOf(stream.Value));

    private bool IsAllowed(ReadOnlySpan<char> key)
    {
        for (var i = 0; i < AllowedPrefixes?.Count; i++)
        {
            if (key.StartsWith(AllowedPrefixes[i], StringComparison.Ordinal))
                return true;
        }
        return false;
    }
}
