using System.Globalization;
using System.Text.RegularExpressions;
using Daybook.Diagnostics;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting;

/// <summary>
/// Warns about settings such as <c>"24:00:00"</c>, which .NET binds to a <see cref="TimeSpan"/> of 24 days. A bound option cannot show how
/// it was written, and any section may be bound to any options, so this looks at the whole configuration.
/// </summary>
internal sealed partial class DurationWarning(ILogger<DurationWarning> logger, IConfiguration? configuration = null) : IHostedService
{
    private readonly ILogger _logger = SafeLogger.Of(logger);

    /// <summary>Registers it once, however many books the host has.</summary>
    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IHostedService, DurationWarning>());

    /// <returns>Null unless the text looks like hours, and is bound as days.</returns>
    public static (TimeSpan Meant, TimeSpan Bound)? DaysIn(string text) =>
        Form().Match(text) is { Success: true, Groups: var parts }
        && TimeSpan.TryParse(text, CultureInfo.InvariantCulture, out var bound) && bound.Days > 0
            ? (new TimeSpan(Number(parts[1]), Number(parts[2]), Number(parts[3])), bound)
            : null;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        foreach (var (key, value) in configuration?.AsEnumerable() ?? [])
        {
            if (value is not null && DaysIn(value) is var (meant, bound))
                LogDays(_logger, key, value, bound.Days, meant, bound);
        }
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    private static int Number(Group digits) => int.Parse(digits.ValueSpan, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"\A\s*([0-9]{2,7}):([0-9]{1,2}):([0-9]{1,2})\s*\z")]
    private static partial Regex Form();

    [LoggerMessage(1560, LogLevel.Warning,
        "The setting {Key} is '{Value}', which .NET reads as {Days} days. Write '{Meant}' if you mean hours, or '{Bound}' for days")]
    private static partial void LogDays(ILogger logger, string key, string value, int days, TimeSpan meant, TimeSpan bound);
}
