using System.Text.Json.Serialization;

namespace Daybook.Cli.Tests.Importing.Parcels;

/// <summary>Newtonsoft.Json writes type names for all its collections, because they are declared as interfaces.</summary>
[EventType("parcel.packed")]
public sealed record ParcelPacked(
    string SenderName, Reason Reason, IReadOnlyList<IReadOnlyList<decimal>> BoxSizes, IReadOnlyDictionary<string, string> Labels);

[EventType("parcel.handed-over")]
public sealed record ParcelHandedOver(IReadOnlyList<Carrier> Carriers, DateTimeOffset? PickedUp);

[JsonDerivedType(typeof(Courier), "courier")]
public record Carrier(string Name);

public sealed record Courier(string Name, int BikeNumber) : Carrier(Name);

/// <summary>Its type name does not show that it is a dictionary.</summary>
public sealed class LabelDictionary : Dictionary<string, string>;

/// <summary>It has the alias of Marten's own filler.</summary>
[EventType("parcel.tombstone")]
public sealed record Tombstone(string Text);

public static class OldScale
{
    [EventType("parcel.weighed.v1")]
    public sealed record Weighed(int Kilos);
}

public static class NewScale
{
    [EventType("parcel.weighed.v2")]
    public sealed record Weighed(int Grams);
}

/// <summary>The book's form of Marten's snapshot event.</summary>
[EventType("parcel.compacted")]
public sealed record ParcelCompacted(ParcelSnapshot Snapshot);

public sealed record ParcelSnapshot(List<string> Log);

/// <summary>Logs every value of every event, so that two states are equal only if they were folded from equal events.</summary>
public abstract class ParcelLog
{
    public List<string> Log { get; set; } = [];

    public void Apply(ParcelPacked e)
    {
        Log.Add($"{e.SenderName} {e.Reason}");
        Log.AddRange(e.BoxSizes.Select(box => string.Join('x', box)));
        Log.AddRange(e.Labels.Select(label => $"{label.Key}={label.Value}"));
    }

    /// <summary>Newtonsoft.Json reads a time in the machine's zone, whereas the book keeps the stored offset.</summary>
    public void Apply(ParcelHandedOver e) => Log.Add($"{string.Join(", ", e.Carriers)} {e.PickedUp?.UtcTicks}");

    public void Apply(Tombstone e) => Log.Add(e.Text);

    public void Apply(OldScale.Weighed e) => Log.Add($"{e.Kilos} kg");

    public void Apply(NewScale.Weighed e) => Log.Add($"{e.Grams} g");
}

public sealed class GuidParcel : ParcelLog
{
    public Guid Id { get; set; }
}

public sealed class TextParcel : ParcelLog
{
    public string Id { get; set; } = "";
}

/// <summary>The book's class.</summary>
[Aggregate("parcel")]
public sealed class Parcel : ParcelLog
{
    public void Apply(ParcelCompacted e) => Log.AddRange(e.Snapshot.Log);
}
