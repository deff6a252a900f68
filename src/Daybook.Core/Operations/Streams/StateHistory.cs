using System.Text.Json;

namespace Daybook.Core.Operations;

/// <summary>The states of an aggregate, at each of its versions.</summary>
/// <param name="stream">Its stream.</param>
/// <param name="version">How many events it has.</param>
/// <param name="fold">Makes the state after a number of events.</param>
internal sealed class StateHistory(StreamId stream, long version, Func<long, Task<JsonElement>> fold)
{
    /// <summary>How many events it has.</summary>
    public long Version => version;

    /// <summary>Reasons to doubt the states.</summary>
    public IReadOnlyList<string> Warnings { get; init; } = [];

    public static DaybookException NoStream(StreamId stream) =>
        new(ErrorCode.InvalidArgument, $"There is no stream '{stream}' in this book.");

    /// <summary>The state after a number of events.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has no such version.</exception>
    public Task<JsonElement> AtAsync(long at) => at >= 1 && at <= version ? fold(at)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"'{stream}' has the versions 1 to {version}; there is no version {at}.");
}
