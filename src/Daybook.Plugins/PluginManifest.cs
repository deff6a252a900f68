using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Files;

namespace Daybook.Plugins;

/// <summary>What <c>plugin.json</c> states about a plugin.</summary>
/// <param name="Name">Its name, and that of its folder.</param>
/// <param name="Version">Its version, free text.</param>
/// <param name="Daybook">The oldest version of Daybook that it works with.</param>
/// <param name="Assembly">The file of its assembly, in its folder.</param>
/// <param name="EntryType">The class in it that implements <see cref="IPlugin"/>, with its namespace.</param>
/// <param name="Requires">The plugins without which it does not work.</param>
/// <param name="Commands">The names of all commands that it handles; null to declare none.</param>
/// <param name="Events">The names of all event types that it registers; null to declare none.</param>
/// <param name="Projections">The names of all projections that it adds; null to declare none.</param>
/// <param name="Reactions">The names of all reactions that it adds; null to declare none.</param>
/// <param name="Capabilities">What else its code does, such as calls to other systems; nothing checks that.</param>
internal sealed record PluginManifest(
    string Name, string Version, MinimumVersion Daybook, string Assembly, string EntryType, IReadOnlyList<string>? Requires = null,
    IReadOnlyList<string>? Commands = null, IReadOnlyList<string>? Events = null, IReadOnlyList<string>? Projections = null,
    IReadOnlyList<string>? Reactions = null, IReadOnlyList<string>? Capabilities = null)
{
    public const string FileName = "plugin.json";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectRequiredConstructorParameters = true,
        RespectNullableAnnotations = true,
        AllowDuplicateProperties = false,
        AllowTrailingCommas = true,
        ReadCommentHandling = JsonCommentHandling.Skip,
    };

    /// <exception cref="DaybookException">It is no manifest; the message names the field.</exception>
    public static PluginManifest Read(ReadOnlySpan<byte> json)
    {
        try
        {
            return JsonSerializer.Deserialize<PluginManifest>(TextFile.Decode(json, FileName), s_json)
                ?? throw new JsonException("It is null.");
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, $"its {FileName} cannot be read: {e.Message}", e);
        }
    }
}
