using System.ComponentModel;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>Makes docs/reference/options.md of the public classes of options and their docstrings.</summary>
internal static partial class OptionsPage
{
    private const string Introduction = """
        # Options

        Every class of options. The text is that of the docstrings, so your editor shows it, too. Options are checked when the book, client or
        store that they are for is opened: the error names the option that is out of its range.

        ```csharp
        using Daybook;

        var builder = new DaybookBuilder()
            .Configure(options => options.Partitions = 16)
            .ConfigureProjections(options => options with { MaxRetryDelay = TimeSpan.FromSeconds(5) });
        ```

        """;

    internal static IReadOnlyList<Type> Classes { get; } =
    [
        .. Assemblies.All.SelectMany(assembly => assembly.GetExportedTypes())
            .Where(type => type is { IsClass: true, IsGenericType: false } && type.Name.EndsWith("Options", StringComparison.Ordinal))
            .OrderBy(type => type.Name, StringComparer.Ordinal),
    ];

    internal static string[] Print() =>
    [
        .. Introduction.Split('\n'),
        "| class | package | of what |",
        "| --- | --- | --- |",
        .. Classes.Select(type =>
            $"| [`{type.Name}`](#{type.Name.ToLowerInvariant()}) | `{type.Assembly.GetName().Name}` " +
            $"| {Summary(type).Split(". ")[0].TrimEnd('.')} |"),
        .. Classes.SelectMany(PrintClass),
    ];

    internal static IReadOnlyList<DocumentedOption> OptionsOf(Type type)
    {
        var docs = XmlDocs.Of(type.Assembly);
        var constructor = type.GetConstructors().MinBy(constructor => constructor.GetParameters().Length)!;
        var given = constructor.GetParameters().Select(parameter => parameter.Name).ToHashSet();
        var fresh = constructor.Invoke(new object?[given.Count]);
        return
        [
            .. from property in type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
               where !property.IsDefined(typeof(EditorBrowsableAttribute))
               let isRequired = given.Contains(property.Name) || property.IsDefined(typeof(RequiredMemberAttribute))
               select new DocumentedOption(property.Name, property.PropertyType, isRequired, property.GetValue(fresh),
                   docs.Summary(property)),
        ];
    }

    private static IEnumerable<string> PrintClass(Type type) =>
    [
        "",
        $"## {type.Name}",
        "",
        Summary(type),
        "",
        "| option | default | meaning |",
        "| --- | --- | --- |",
        .. OptionsOf(type).Select(
            option => $"| `{option.Name}` | {option.Default} | {option.Meaning.Replace("|", "\\|", StringComparison.Ordinal)} |"),
        .. MethodsOf(type).Select(method => $"| `{Signature(method)}` | | {Summary(method)} |"),
    ];

    /// <summary>Some classes have options that are called. The methods of records only copy them.</summary>
    private static IEnumerable<MethodInfo> MethodsOf(Type type) => type.GetMethod("<Clone>$") is not null ? [] :
        type.GetMethods(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .Where(method => !method.IsSpecialName && method.Name != "Validate");

    private static string Signature(MethodInfo method) =>
        $"{method.Name}{TypeNames.Arguments(method.GetGenericArguments())}({string.Join(", ", method.GetParameters().Select(parameter => parameter.Name))})";

    private static string Summary(MemberInfo member) => XmlDocs.Of(member.Module.Assembly).Summary(member);

    /// <summary>An option as its docstring describes it.</summary>
    /// <param name="Name">Its name.</param>
    /// <param name="Type">The type of its value.</param>
    /// <param name="IsRequired">Whether it has no default.</param>
    /// <param name="Value">What a new object holds.</param>
    /// <param name="Summary">The docstring.</param>
    internal sealed partial record DocumentedOption(string Name, Type Type, bool IsRequired, object? Value, string Summary)
    {
        /// <summary>The default that the docstring states, or that there is none.</summary>
        internal string Default => IsRequired ? "required" : DefaultSentence().Match(Summary).Groups["default"].Value;

        /// <summary>The docstring without the sentence about the default.</summary>
        internal string Meaning => DefaultSentence().Replace(Summary, "").Trim();

        /// <summary>Whether a new object holds what the docstring states. Of an object,
        /// the docstring only has to state something.</summary>
        internal bool IsRight => Meaning.Length > 0
            && (IsRequired || (Written() is { } written ? AfterValue().Split(Default)[0] == written : Default.Length > 0));

        private string? Written() => Value switch
        {
            null => "null",
            bool flag => flag ? "true" : "false",
            int or long when Name.Contains("Bytes", StringComparison.Ordinal) => Bytes(Convert.ToInt64(Value, null)),
            int or long or double => FormattableString.Invariant($"{Value:#,0.##}"),
            TimeSpan time => Time(time),
            string text => $"`{text}`",
            Enum constant => $"`{Type.Name}.{constant}`",
            _ => null,
        };

        private static string Bytes(long bytes) => bytes switch
        {
            >= 1L << 30 when bytes % (1L << 30) == 0 => $"{bytes >> 30} GiB",
            >= 1L << 20 when bytes % (1L << 20) == 0 => $"{bytes >> 20} MiB",
            _ => FormattableString.Invariant($"{bytes:N0} bytes"),
        };

        private static string Time(TimeSpan time) => time switch
        {
            { TotalDays: >= 1 } => FormattableString.Invariant($"{time.TotalDays} d"),
            { TotalSeconds: >= 1 } => FormattableString.Invariant($"{time.TotalSeconds} s"),
            _ => FormattableString.Invariant($"{time.TotalMilliseconds} ms"),
        };

        [GeneratedRegex(@"(?<=^|[.] )(Default:? (?<default>.+?)|Required)\.( |$)")]
        private static partial Regex DefaultSentence();

        [GeneratedRegex("[,;:] ")]
        private static partial Regex AfterValue();
    }
}
