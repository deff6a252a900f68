using System.Text.Json.Serialization;
using Daybook.Orleans.Storage;

namespace Daybook.Orleans;

/// <summary>
/// The aggregate that holds one persistent state of one grain. Name it in a retention policy to drop old versions:
/// <c>r.Category&lt;StoredGrainState&gt;(Retention.Last(1))</c>.
/// </summary>
/// <param name="Data">The state as the grain storage serializer wrote it; null once it is cleared.</param>
[Aggregate(Category), Overwritten]
public sealed record StoredGrainState([property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[]? Data)
{
    internal const string Category = "grain-state";

    /// <summary>The state after its first write.</summary>
    public static StoredGrainState Create(GrainStateWritten written) => new(written.Data);

    /// <summary>The state after a later write.</summary>
    public StoredGrainState Apply(GrainStateWritten written) => this with { Data = written.Data };

    /// <summary>The state after it is cleared.</summary>
    public StoredGrainState Apply(GrainStateCleared cleared) => this with { Data = null };
}

/// <summary>A grain has called <c>WriteStateAsync</c>. <see cref="GrainStreams.GrainOf"/> tells which one.</summary>
/// <param name="Name">The name of the state.</param>
/// <param name="Data">The whole state. Read it with Orleans' <c>IGrainStorageSerializer</c>.</param>
[EventType("orleans.state-written.v1")]
public sealed record GrainStateWritten(string Name, [property: JsonConverter(typeof(EmbeddedJsonConverter))] byte[] Data);

/// <summary>A grain has called <c>ClearStateAsync</c>. <see cref="GrainStreams.GrainOf"/> tells which one.</summary>
/// <param name="Name">The name of the state.</param>
[EventType("orleans.state-cleared.v1")]
public sealed record GrainStateCleared(string Name);
