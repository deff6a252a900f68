using System.Globalization;

namespace Daybook.Core.Log;

/// <summary>New partitions that are heirs of the same old ones. They get the same copies, so one note serves them all.</summary>
/// <param name="Heirs">The partitions; at least one.</param>
internal readonly record struct HeirShare(PartitionId[] Heirs)
{
    /// <summary>The key of their <see cref="CopyNotes">note</see> about a record.</summary>
    public string KeyOf(string record) => string.Create(CultureInfo.InvariantCulture, $"{record}/{Heirs[0].Value}");
}
