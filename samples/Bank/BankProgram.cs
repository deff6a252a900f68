using System.CommandLine;
using System.CommandLine.Parsing;
using Bank.Audit;
using Bank.Cluster;
using Bank.CommandLine;
using Bank.Import;
using Bank.ReadModels;

namespace Bank;

/// <summary>The program: one command line, one exit code.</summary>
internal static class BankProgram
{
    private const int Ok = 0;
    private const int Failed = 1;
    private const int BadInput = 2;

    /// <summary>Runs a command line. Errors that a user can resolve become one line, without a stack trace.</summary>
    /// <returns>0 on success, 1 on failure, 2 when the command line or a file is invalid.</returns>
    public static async Task<int> RunAsync(string[] args, TextWriter output, TextWriter error, bool isTerminal)
    {
        (output, error) = (TerminalText.Escaping(output), TerminalText.Escaping(error));
        var words = Commands(new BankOptions(), output, isTerminal).Parse(args,
            new ParserConfiguration { ResponseFileTokenReplacer = new ResponseFile(CommandLineParser.SplitCommandLine).TryRead });
        foreach (var mistake in words.Errors)
            await error.WriteLineAsync($"bank: {mistake.Message}");
        if (words.Errors.Count > 0)
            return BadInput;
        try
        {
            return await words.InvokeAsync(new InvocationConfiguration
            {
                Output = output, Error = error, EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null,
            });
        }
        catch (JournalFormatException e)
        {
            await error.WriteLineAsync($"bank: {e.Message} Nothing was imported.");
            return BadInput;
        }
        catch (OperationCanceledException)
        {
            await error.WriteLineAsync("bank: stopped early; imported entries are kept, start it again to continue");
            return Failed;
        }
        catch (Exception e) when (e is DaybookException or ImportException or IOException or UnauthorizedAccessException)
        {
            await error.WriteLineAsync($"bank: {e.Message}");
            return Failed;
        }
    }

    internal static RootCommand Commands(BankOptions options, TextWriter output, bool isTerminal)
    {
        var exit = new Option<bool>("--exit") { Description = "Stop after the import instead of serving." };
        var csv = new Option<bool>("--csv") { Description = "With 'balances': print CSV instead of a table." };
        var balances = new Command("balances", "Print account, currency and balance from the read model.") { csv };
        csv.Validators.Add(words =>
        {
            if (!words.Implicit && words.GetResult(balances) is null)
                words.AddError("Option '--csv' belongs to 'balances'.");
        });
        var files = new Argument<FileInfo[]>("file")
        {
            Description = "What 'hledger print -O csv' wrote, or 'bean-query -f csv FILE \"select id, date, flag, payee, narration, " +
                "account, str(number) as number, currency\"'; cells are separated by commas, semicolons or tabs.",
            Arity = ArgumentArity.OneOrMore,
        };
        var program = new RootCommand(
            "A bank on event-sourced accounts. Without a command: open the book, import the shipped journal on the first run, serve.")
        {
            exit,
            csv,
            Running(new Command("serve", "The same as without a command.") { exit }, words =>
                StartAsync(options.Read(words), null, words.GetValue(exit), output, isTerminal)),
            Running(new Command("import", "Import files, then serve.") { files.AcceptExistingOnly(), exit },
                async words => await StartAsync(
                options.Read(words), await ReadAsync(words.GetRequiredValue(files)), words.GetValue(exit), output, isTerminal)),
            Running(balances, words =>
                WithBookAsync(options.Read(words), services => BalancesAsync(services, words.GetValue(csv), output))),
            Running(new Command("audit", "Re-fold every stream, and compare with the read model and with zero-sum."), words =>
                WithBookAsync(options.Read(words), services => AuditAsync(services, output))),
            ClusterOf(output, isTerminal),
            Running(options.NeedingStore(new Command("silo", "Run one more silo of such a cluster in this process.")), words =>
                SiloCommand.RunAsync(new ClusterStore(options.Read(words).BookKeeper, options.Read(words).Postgres), output)),
            ProjectionsCommand.Create(options, BankHost.ConnectionString, BankHost.Schema),
        };
        program.Add(Running(new Command("help", "Show this help."), words =>
            program.Parse("--help").InvokeAsync(words.InvocationConfiguration)));
        options.AddTo(program);
        program.SetAction((words, _) => StartAsync(options.Read(words), null, words.GetValue(exit), output, isTerminal));
        return program;
    }

    private static Command ClusterOf(TextWriter output, bool isTerminal)
    {
        var store = new Option<string?>("--store")
        {
            Description = "Where the book is. Default: bookkeeper if Java and ZooKeeper are installed, otherwise postgres.",
        };
        store.AcceptOnlyFromAmong("bookkeeper", "postgres");
        var cluster = new Command("cluster", "Start three silos and their store on this machine, to watch silos fail.") { store };
        return Running(cluster, words => ClusterCommand.RunAsync(
            words.GetValue(store) is { } name ? Enum.Parse<StoreKind>(name, ignoreCase: true) : null, output, isTerminal));
    }

    private static Command Running(Command command, Func<ParseResult, Task<int>> run)
    {
        command.SetAction((words, _) => run(words));
        return command;
    }

    private static async Task<int> StartAsync(
        BankArguments arguments, IReadOnlyList<JournalFile>? files, bool exits, TextWriter output, bool isTerminal)
    {
        var plan = new StartupImportPlan(files, output, isTerminal) { IsPatient = !exits };
        return exits ? await WithBookAsync(arguments, _ => Task.FromResult(Ok), plan) : await BankServer.RunAsync(arguments, plan, output);
    }

    private static async Task<IReadOnlyList<JournalFile>> ReadAsync(FileInfo[] files)
    {
        var journals = new List<JournalFile>();
        foreach (var file in files)
            journals.Add(await JournalFile.ReadAsync(file.ToString()));
        return journals;
    }

    private static async Task<int> WithBookAsync(
        BankArguments arguments, Func<IServiceProvider, Task<int>> run, StartupImportPlan? plan = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddBank(arguments with { Serves = false });
        if (plan is not null)
            builder.Services.AddSingleton(plan).AddHostedService<StartupImport>();
        using var host = builder.Build();
        await host.StartAsync();
        var result = await run(host.Services);
        await host.StopAsync();
        return result;
    }

    private static async Task<int> BalancesAsync(IServiceProvider services, bool csv, TextWriter output)
    {
        await services.GetRequiredService<ReadModelClock>().CatchUpAsync();
        var rows = services.GetRequiredService<IReadModel<Balance>>().QueryAsync().Select(row => row.Value);
        // CSV is data, and the names of accounts and currencies cannot hold control characters.
        await (csv ? BalanceReport.WriteCsvAsync(rows, TerminalText.Unwrap(output)) : BalanceReport.WriteTableAsync(rows, output));
        return Ok;
    }

    private static async Task<int> AuditAsync(IServiceProvider services, TextWriter output)
    {
        var report = await services.GetRequiredService<Auditor>().AuditAsync();
        foreach (var difference in report.Differences)
            await output.WriteLineAsync(difference);
        var verdict = report.Differences.Count == 0 ? "everything agrees" : $"{report.Differences.Count:N0} differences";
        await output.WriteLineAsync(
            $"Audit of {report.Streams:N0} streams, {report.Events:N0} events, {report.Accounts:N0} accounts: {verdict}.");
        return report.Differences.Count == 0 ? Ok : Failed;
    }
}
