using System.CommandLine;
using System.Globalization;

namespace Bank.CommandLine;

/// <summary>The options that every command of the program has.</summary>
internal sealed class BankOptions
{
    private static readonly BankArguments s_default = new();

    private readonly Option<string> _data = new("--data")
    {
        HelpName = "DIR", Description = "The folder of the book.", DefaultValueFactory = _ => s_default.DataFolder, Recursive = true,
    };

    private readonly Option<string?> _bookKeeper = new("--bookkeeper")
    {
        HelpName = "HOST:PORT", Recursive = true,
        Description = "Keep the ledgers on the bookies of this ZooKeeper instead; the folder then holds the read models only.",
    };

    private readonly Option<string?> _postgres = new("--postgres")
    {
        HelpName = "CONNECTION", Recursive = true,
        Description = "Keep the read models in PostgreSQL instead; or set ConnectionStrings__Bank in the environment. " +
            "A silo without --bookkeeper keeps the whole book there.",
    };

    private readonly Option<int?> _port = new("--port")
    {
        HelpName = "N", Description = "Serve on this port of this machine.", Recursive = true,
        CustomParser = words =>
        {
            if (ushort.TryParse(words.Tokens[0].Value, NumberStyles.None, CultureInfo.InvariantCulture, out var port) && port > 0)
                return port;
            words.AddError($"--port needs a number from 1 to 65535, not '{words.Tokens[0].Value}'.");
            return null;
        },
    };

    private readonly Option<string> _urls = new("--urls")
    {
        HelpName = "URLS", Description = "The addresses to serve on, separated by semicolons.", Recursive = true,
        DefaultValueFactory = _ => s_default.Urls,
    };

    private readonly Option<string?> _hosts = new("--hosts")
    {
        HelpName = "NAMES", Recursive = true,
        Description = "More host names to answer to, separated by semicolons, besides those of --urls and localhost; " +
            "or set AllowedHosts in the environment.",
    };

    public BankOptions() => _urls.Validators.Add(words =>
    {
        var urls = words.GetValueOrDefault<string>().Split(';', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        foreach (var url in urls.Where(url => !IsAddress(url)))
            words.AddError($"--urls needs addresses such as http://localhost:5080, not '{url}'.");
    });

    public void AddTo(RootCommand program)
    {
        foreach (var option in (Option[])[_data, _bookKeeper, _postgres, _port, _urls, _hosts])
            program.Add(option);
    }

    /// <summary>Makes a command require the store of a cluster.</summary>
    public Command NeedingStore(Command command)
    {
        command.Validators.Add(words =>
        {
            if (words.GetValue(_bookKeeper) is null && words.GetValue(_postgres) is null)
                words.AddError($"'{command.Name}' needs the ZooKeeper of its cluster: --bookkeeper HOST:PORT, " +
                    "or for a book in PostgreSQL: --postgres CONNECTION");
        });
        return command;
    }

    public BankArguments Read(ParseResult words) => new()
    {
        DataFolder = words.GetRequiredValue(_data),
        BookKeeper = words.GetValue(_bookKeeper),
        Postgres = words.GetValue(_postgres),
        Urls = words.GetValue(_port) is { } port ? $"http://localhost:{port}" : words.GetRequiredValue(_urls),
        Hosts = words.GetValue(_hosts),
    };

    private static bool IsAddress(string url)
    {
        try
        {
            BindingAddress.Parse(url);
            return true;
        }
        catch (FormatException)
        {
            return false;
        }
    }
}
