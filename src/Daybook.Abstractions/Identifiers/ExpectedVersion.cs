namespace Daybook;

/// <summary>
/// The version that a writer expects a stream to have. If it differs, the append writes nothing and returns <see cref="Outcome.Conflict"/>.
/// </summary>
public readonly record struct ExpectedVersion
{
    internal const long Unreachable = long.MaxValue - 1;
    private const long AnyValue = -1;
    private readonly long _value;

    private ExpectedVersion(long value) => _value = value;

    internal ExpectedVersion(string set) => (_value, Set) = (Unreachable, set);

    /// <summary>Several allowed versions, as <c>,1,7,</c>; or all but some, as <c>!,0,</c>. Usually null.</summary>
    internal string? Set { get; }

    /// <summary>Accepts any version, so the append never conflicts.</summary>
    public static ExpectedVersion Any => new(AnyValue);

    /// <summary>Expects the stream to have no events. This is the default value.</summary>
    public static ExpectedVersion NoStream => default;

    /// <summary>Whether this value accepts any stream version, so that there is no concurrency check.</summary>
    public bool IsAny => _value == AnyValue;

    /// <summary>Expects the stream to be at exactly <paramref name="version"/>.</summary>
    /// <exception cref="DaybookException">The version is negative (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public static ExpectedVersion Exactly(StreamVersion version) => version.Value >= 0
        ? new(version.Value)
        : throw new DaybookException(ErrorCode.InvalidArgument, $"An expected version must not be negative; it was {version.Value}.");

    /// <summary>The version that it names; null for any.</summary>
    internal StreamVersion? Named => IsAny ? null : new StreamVersion(_value);

    /// <summary>Returns whether a stream's <paramref name="actual"/> version satisfies this expectation.</summary>
    public bool Allows(StreamVersion actual) => IsAny || _value == actual.Value || (Set is not null && IsInSet(actual));

    /// <inheritdoc/>
    public override string ToString() => Set ?? (IsAny ? "any" : _value == 0 ? "no stream" : new StreamVersion(_value).ToString());

    private bool IsInSet(StreamVersion actual) => Set!.Contains($",{actual},", StringComparison.Ordinal) != Set.StartsWith('!');
}
