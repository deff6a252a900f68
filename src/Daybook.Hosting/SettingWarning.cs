using System.Globalization;
using System.Reflection;
using Daybook.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>Warns about settings in the section <c>Daybook</c> that are misspelled, or that nothing has bound. The application may keep
/// its own settings there too, so a name that resembles no option is left alone.</summary>
internal sealed partial class SettingWarning(
    IEnumerable<SettingWarning.Chosen> books, ILogger<SettingWarning> logger, IConfiguration? configuration = null) : IHostedService
{
    private static readonly string[] s_readDirectly = ["Replicas:Address", "Replicas:Port", "Dashboard:Token"];

    private readonly ILogger _logger = SafeLogger.Of(logger);

    public static void AddTo(IServiceCollection services, DaybookOptions options) =>
        services.AddSingleton(new Chosen(options)).TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, SettingWarning>());

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var (key, value) in configuration?.GetSection("Daybook").AsEnumerable(makePathsRelative: true) ?? [])
        {
            if (!string.IsNullOrEmpty(value) && AdviceOn(key, value) is { } advice)
                LogIdle(_logger, key, advice);
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private string? AdviceOn(string key, string value)
    {
        var options = typeof(DaybookOptions).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        if (Array.Find(options, each => each.Name.Equals(key, StringComparison.OrdinalIgnoreCase)) is { } option)
        {
            var usual = option.GetValue(new DaybookOptions());
            return !Means(value, usual) && books.All(book => Equals(option.GetValue(book.Options), usual))
                ? "Bind the section to the options in Configure."
                : null;
        }
        return !s_readDirectly.Contains(key, StringComparer.OrdinalIgnoreCase)
            && options.Select(each => each.Name).Concat(s_readDirectly).FirstOrDefault(name => Spelling.AreSimilar(name, key)) is { } meant
            ? $"Did you mean Daybook:{meant}?"
            : null;
    }

    private static bool Means(string text, object? value) => value is TimeSpan duration
        ? TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var parsed) && parsed == duration
        : text.Trim().Equals(Convert.ToString(value, CultureInfo.InvariantCulture), StringComparison.OrdinalIgnoreCase);

    [LoggerMessage(1561, LogLevel.Warning, "The setting Daybook:{Key} has no effect. {Advice}")]
    private static partial void LogIdle(ILogger logger, string key, string advice);

    /// <summary>The options of one of the host's books.</summary>
    internal sealed record Chosen(DaybookOptions Options);
}
