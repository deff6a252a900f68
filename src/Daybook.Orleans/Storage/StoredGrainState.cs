using System.Text.Json.Serialization;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>The aggregate in which Daybook stores an Orleans grain's persistent state. Each write of the state is an event.</summary>
/// <remarks>
/// Each named state of a grain has a separate aggregate. To drop old versions, name this type in a retention policy:
/// <c>r.Category&lt;StoredGrainState&gt;(Retention.Last(1))</c>.
/// </remarks>
/// <param name="Data">The state as the grain storage serializer wrote it; null once it is cleared.</param>
[Aggregate(Category), Overwritten]
public sealed record StoredGrainState([property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[]? Data)
{
    internal const string Category = "grain-state";

    /// <summary>Creates the stored state from the grain's first write.</summary>
    public static StoredGrainState Create(GrainStateWritten written) => new(written.Data);

    /// <summary>Returns the stored state after the grain has written a new value.</summary>
    public StoredGrainState Apply(GrainStateWritten written) => this with { Data = written.Data };

    /// <summary>Returns the stored state after the grain has cleared it.</summary>
    public StoredGrainState Apply(GrainStateCleared cleared) => this with { Data = null };
}

/// <summary>
/// The event recorded when a grain calls <c>WriteStateAsync</c>. Use <see cref="GrainStreams.GrainOf"/> to get the grain's id.
/// </summary>
/// <param name="Name">The name of the grain's persistent state.</param>
/// <param name="Data">The whole state. Read it with Orleans' <c>IGrainStorageSerializer</c>.</param>
[EventType("orleans.state-written.v1")]
public sealed record GrainStateWritten(string Name, [property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[] Data);

/// <summary>
/// The event recorded when a grain calls <c>ClearStateAsync</c>. Use <see cref="GrainStreams.GrainOf"/> to get the grain's id.
/// </summary>
/// <param name="Name">The name of the grain's persistent state.</param>
[EventType("orleans.state-cleared.v1")]
public sealed record GrainStateCleared(string Name);
