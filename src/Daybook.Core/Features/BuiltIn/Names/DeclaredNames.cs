using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The record of what releases have declared in their code. The layout is in docs/internals/journal-format.md.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Admitted">The ids of the declarations that the book has admitted, oldest first.</param>
/// <param name="Groups">For each group, the names of the last release that had that group.</param>
internal sealed record DeclaredNames(int Format, List<string> Admitted, SortedDictionary<string, string[]> Groups)
{
    private const int NewestFormat = 1;
    private const string Name = "names";

    /// <summary>A record has at most 64 KiB. A declaration that was dropped from it is only checked again.</summary>
    private const int MostAdmitted = 2500;

    private static readonly FeatureRecord s_record = new(Name);

    /// <summary>The id of a declaration.</summary>
    public static string IdOf(params IEnumerable<string> parts) => TypeShape.IdOf(string.Join('\n', parts));

    /// <exception cref="DaybookException">The record is damaged, or of a later format.</exception>
    public static async ValueTask<DeclaredNames> ReadAsync(StoredBook book, CancellationToken cancellationToken) =>
        Parse(await s_record.ReadAsync(book, cancellationToken).ConfigureAwait(false));

    /// <summary>Adds ids, and replaces groups. An empty group is removed.</summary>
    public static Task WriteAsync(
        StoredBook book, IReadOnlyCollection<string> admitted, IReadOnlyDictionary<string, string[]> groups,
        CancellationToken cancellationToken) => s_record.ChangeAsync(
        book,
        found =>
        {
            var record = Parse(found);
            record.Admitted.AddRange([.. admitted.Except(record.Admitted).Order(StringComparer.Ordinal)]);
            record.Admitted.RemoveRange(0, Math.Max(0, record.Admitted.Count - MostAdmitted));
            foreach (var (group, names) in groups)
            {
                if (names.Length == 0)
                    record.Groups.Remove(group);
                else
                    record.Groups[group] = names;
            }
            return JsonSerializer.SerializeToNode(record, DeclaredNamesJson.Default.DeclaredNames);
        },
        cancellationToken);

    public string[] NamesIn(string group) => Groups.GetValueOrDefault(group, []);

    private static DeclaredNames Parse(JsonNode? found)
    {
        if (found is null)
            return new(NewestFormat, [], new(StringComparer.Ordinal));
        var bytes = Encoding.UTF8.GetBytes(found.ToJsonString());
        var record = VersionedRecord.Parse(Name, bytes, NewestFormat, DeclaredNamesJson.Default.DeclaredNames);
        return record is { Format: NewestFormat, Admitted: not null, Groups: not null }
            && record.Groups.Values.All(names => names is not null && Array.TrueForAll(names, name => name is not null))
            ? record with { Groups = new(record.Groups, StringComparer.Ordinal) }
            : throw VersionedRecord.Damaged(Name, "It holds no names.");
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(DeclaredNames))]
internal sealed partial class DeclaredNamesJson : JsonSerializerContext;
