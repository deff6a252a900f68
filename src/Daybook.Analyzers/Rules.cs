using System.Reflection;
using Microsoft.CodeAnalysis;

namespace Daybook.Analyzers;

/// <summary>What the analyzers find. Each rule has a section in docs/analyzers.md.</summary>
internal static class Rules
{
    /// <summary>Where the pages are: a release is built with <c>-p:RepositoryUrl=…</c>, which the SDK writes into the assembly. Otherwise
    /// the links only name the page.</summary>
    private static readonly string s_pages = PagesOf(typeof(Rules).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .FirstOrDefault(data => data.Key == "RepositoryUrl")?.Value);

    /// <summary>The arguments of the rules about purity: the handler or fold, what it uses, and what to do instead.</summary>
    public static readonly DiagnosticDescriptor Clock = Warning(
        "DAYBOOK001", "Handlers and folds must not read the clock", "'{1}' reads the clock in {0}; {2}");

    public static readonly DiagnosticDescriptor Random = Warning(
        "DAYBOOK002", "Handlers and folds must not generate random values", "'{1}' gives {0} a different value on each call; {2}");

    public static readonly DiagnosticDescriptor Outside = Warning(
        "DAYBOOK003", "Handlers and folds must depend only on their arguments",
            "'{1}' makes {0} depend on more than its arguments; {2}");

    public static readonly DiagnosticDescriptor StaticState = Warning(
        "DAYBOOK004", "Handlers and folds must not use mutable static state", "'{1}' can change between two calls of {0}; {2}");

    public static readonly DiagnosticDescriptor Reached = Warning(
        "DAYBOOK005", "Code that handlers and folds call must be pure", "'{1}' is not pure, and {0} reaches it through '{3}'; {2}",
        WellKnownDiagnosticTags.CompilationEnd);

    public static readonly DiagnosticDescriptor Unnamed = Warning(
        "DAYBOOK006", "Events must have a stable name",
        "The event '{0}' has no stable name and cannot be stored; mark it with [EventType(\"{1}\")]");

    public static readonly DiagnosticDescriptor Copied = new(
        "DAYBOOK007", "Mutable states are copied for each command",
        "'{0}' is mutable, so the book copies the whole state '{1}' for each command; {2}",
        "Daybook", DiagnosticSeverity.Info, isEnabledByDefault: true, helpLinkUri: Page("DAYBOOK007"));

    public static readonly DiagnosticDescriptor Changed = Error(
        "DAYBOOK008", "Changes to stored events must be compatible",
        "Stored events named '{0}' would be misread. {1} Or keep this type, and add a new version under another name with an upcast.");

    public static readonly DiagnosticDescriptor Unlocked = Warning(
        "DAYBOOK009", "The lock file must list all events",
        "The shape of the event '{0}' is not locked; add this line to daybook.events.lock: {1}");

    public static readonly DiagnosticDescriptor Unusable = Error(
        "DAYBOOK010", "A model can contain only what can be registered at compile time", "'{0}' cannot be registered: {1}");

    public static readonly DiagnosticDescriptor Unwritten = Error(
        "DAYBOOK011", "A model must list every type that is serialized as JSON",
        "'{0}' cannot serialize '{1}'; mark it with [JsonSerializable(typeof({1}))]");

    public static readonly DiagnosticDescriptor NoModel = Error(
        "DAYBOOK012", "A model must be a partial JsonSerializerContext",
        "'{0}' is marked with [BookModel]; make it a non-nested partial class that derives from JsonSerializerContext");

    public static readonly DiagnosticDescriptor Undeclared = Warning(
        "DAYBOOK013", "Behaviors must declare whether they authorize",
        "Mark '{0}' with [Authorizes] if it decides who may send a command, and otherwise with [Authorizes(false)]");

    public static readonly DiagnosticDescriptor Ineffective = Warning("DAYBOOK014", "Attributes must stand where they take effect", "{0}");

    public static readonly DiagnosticDescriptor OneSide = Warning(
        "DAYBOOK015", "A wait must cover all sides of a transaction",
        "'{0}' names several aggregates, and its position covers only one partition; pass the outcome itself to WaitForAsync");

    public static readonly DiagnosticDescriptor AmbiguousKey = Warning(
        "DAYBOOK016", "A key must select one aggregate",
        "'{0}' can mean the {1} when their keys are equal; name the state with On<{2}>({0})");

    private static DiagnosticDescriptor Error(string id, string title, string message) =>
        new(id, title, message, "Daybook", DiagnosticSeverity.Error, isEnabledByDefault: true, helpLinkUri: Page(id));

    private static DiagnosticDescriptor Warning(string id, string title, string message, params string[] tags) =>
        new(id, title, message, "Daybook", DiagnosticSeverity.Warning, isEnabledByDefault: true, helpLinkUri: Page(id), customTags: tags);

    /// <summary>The folder of the pages, for a repository with this address, if any.</summary>
    internal static string PagesOf(string? repository) => repository is null or "" ? "docs"
        : $"{repository.Replace(".git", "").TrimEnd('/')}/blob/HEAD/docs";

    private static string Page(string id) => $"{s_pages}/analyzers.md#{id.ToLowerInvariant()}";
}
