using System.Globalization;
using System.Reflection;
using Daybook.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Daybook.Hosting;

/// <summary>Fails the start for settings in the section <c>Daybook</c> that are misspelled or ambiguous, or that nothing has bound. The
/// application may keep its own settings there too, so a name that resembles no option is left alone.</summary>
internal sealed class SettingCheck(IEnumerable<SettingCheck.Chosen> books, IConfiguration? configuration = null)
{
    private static readonly string[] s_readDirectly = ["Replicas:Address", "Replicas:Port", "Dashboard:Token"];

    public static void AddTo(IServiceCollection services, DaybookOptions options) =>
        services.AddSingleton(new Chosen(options)).TryAddSingleton<SettingCheck>();

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, with all findings.</exception>
    public void Run()
    {
        var findings = string.Concat(
            from setting in configuration?.GetSection("Daybook").AsEnumerable(makePathsRelative: true) ?? []
            let advice = string.IsNullOrEmpty(setting.Value) ? null : AdviceOn(setting.Key, setting.Value)
            where advice is not null
            select $"\n- Daybook:{setting.Key} {advice}");
        if (findings.Length > 0)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The book cannot start with these settings:{findings}");
    }

    private string? AdviceOn(string key, string value)
    {
        var options = typeof(DaybookOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        if (Array.Find(options, each => each.Name.Equals(key, StringComparison.OrdinalIgnoreCase)) is { } option)
        {
            if (DurationWarning.DaysIn(value) is var (meant, bound))
                return $"is '{value}', which .NET reads as {bound.Days} days. Write '{meant}' if you mean hours, or '{bound}' for days.";
            var usual = option.GetValue(new DaybookOptions());
            return !Means(value, usual) && books.All(book => Equals(option.GetValue(book.Options), usual))
                ? "has no effect. Remove it, or bind it: book.Configure(options => builder.Configuration.Bind(\"Daybook\", options))."
                : null;
        }
        return !s_readDirectly.Contains(key, StringComparer.OrdinalIgnoreCase)
            && options.Select(each => each.Name).Concat(s_readDirectly).FirstOrDefault(name => Spelling.AreSimilar(name, key)) is { } known
            ? $"has no effect. Did you mean Daybook:{known}? If it is a setting of your own, move it to another section."
            : null;
    }

    private static bool Means(string text, object? value) => value is TimeSpan duration
        ? TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var parsed) && parsed == duration
        : text.Trim().Equals(Convert.ToString(value, CultureInfo.InvariantCulture), StringComparison.OrdinalIgnoreCase);

    /// <summary>The options of one of the host's books.</summary>
    internal sealed record Chosen(DaybookOptions Options);
}
