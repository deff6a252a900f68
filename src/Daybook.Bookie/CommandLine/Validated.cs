using System.CommandLine;
using System.Globalization;
using System.Security.Cryptography;

namespace Daybook.Bookie.CommandLine;

/// <summary>Options whose values are checked while the command line is read.</summary>
internal static class Validated
{
    /// <summary>An option whose value is a number in a range.</summary>
    public static Option<long?> Number(string name, string unit, string description, long least, long most) => new(name)
    {
        HelpName = unit,
        Description = description,
        CustomParser = words =>
        {
            var text = words.Tokens[0].Value;
            if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= least && number <= most)
                return number;
            words.AddError($"{name} needs a number from {least} to {most}, not '{text}'.");
            return null;
        },
    };

    /// <summary>The root of the cluster in ZooKeeper.</summary>
    public static Option<string> LedgersRoot()
    {
        var option = new Option<string>("--ledgers-root") { HelpName = "PATH", Description = "The cluster's root in ZooKeeper.",
            DefaultValueFactory = _ => "/ledgers" };
        option.Validators.Add(words =>
        {
            if (words.GetValueOrDefault<string>() is var root && (root is not ['/', _, ..] || root.EndsWith('/')))
                words.AddError($"--ledgers-root needs a path such as /ledgers, not '{root}'.");
        });
        return option;
    }

    /// <summary>An option that names a file.</summary>
    /// <param name="name">The option.</param>
    /// <param name="description">What is in the file.</param>
    /// <param name="read">Reads it; null where it is not given.</param>
    public static Option<T?> File<T>(string name, string description, Func<string, T> read)
        where T : class => new(name)
        {
            HelpName = "FILE",
            Description = description,
            CustomParser = words =>
            {
                var file = words.Tokens[0].Value;
                try
                {
                    return read(file);
                }
                catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException
                    or DaybookException)
                {
                    words.AddError($"{name}: {file} cannot be used: {e.Message}");
                    return null;
                }
            },
        };
}
