using Daybook.Projections;

namespace Daybook.Plugins;

/// <summary>Compares what a manifest declares with what the plugin registers, so that a reader of the manifest can rely on it.</summary>
internal static class Declarations
{
    /// <exception cref="DaybookException">They differ; the message names what is in one place only.</exception>
    public static void Check(PluginManifest manifest, BookModule plugin)
    {
        var names = plugin.Projections.ToLookup(name => name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal));
        Check("projection", manifest.Projections, [.. names[false]]);
        Check("reaction", manifest.Reactions, [.. names[true].Select(name => name[ProjectionId.ReactionPrefix.Length..])]);
        if (manifest is { Commands: null, Events: null })
            return;
        var (commands, events) = plugin.ListTypes();
        Check("command", manifest.Commands, commands);
        Check("event", manifest.Events, events);
    }

    private static void Check(string kind, IReadOnlyList<string>? declared, IReadOnlyList<string> registered)
    {
        if (declared is null)
            return;
        if (registered.Except(declared).FirstOrDefault() is { } beyond)
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"it registers the {kind} '{beyond}', which its {PluginManifest.FileName} does not declare");
        if (declared.Except(registered).FirstOrDefault() is { } lacking)
            throw new DaybookException(
                ErrorCode.InvalidArgument, $"its {PluginManifest.FileName} declares the {kind} '{lacking}', which it does not register");
    }
}
