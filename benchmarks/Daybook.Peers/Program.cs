using Daybook.Benchmarks;
using Daybook.Benchmarks.Scenarios;
using Daybook.Peers;
using Daybook.Peers.Everyday;
using Daybook.Peers.Http;
using Daybook.Peers.Providers;
using Daybook.Peers.Replicas;

if (args is [Replica.Verb, .. var settings])
    return await Replica.RunAsync(settings);
if (args is [TransferServer.Verb, var json])
    return await TransferServer.RunAsync(json);
return await BenchmarkProgram.RunAsync(args, new Dictionary<string, IScenario>
{
    ["append"] = new Comparison("append", DaybookSystem.Append, PostgresSystem.Append, MartenSystem.Append, OrleansSystem.JournaledAppend),
    ["command-uniform"] = new Comparison("command-uniform", DaybookSystem.Command, PostgresSystem.Command, MartenSystem.Command,
        OrleansSystem.JournaledCommand, OrleansSystem.DurableCommand)
    {
        Cold = new(arguments => arguments.Accounts, PostgresSystem.Command, MartenSystem.Command),
    },
    ["command-hot"] = new Comparison("command-hot", DaybookSystem.Command, PostgresSystem.Command, MartenSystem.Command,
        OrleansSystem.JournaledCommand, OrleansSystem.DurableCommand) { Accounts = 1 },
    ["transfer"] = new Comparison("transfer", DaybookSystem.Transfer, PostgresSystem.Transfer, MartenSystem.Transfer,
        PostgresSystem.SqlTransfer, OrleansSystem.Transfer, OrleansSystem.OrderedTransfer)
    {
        Cold = new(arguments => TransferScenario.Pairs(arguments).Count, PostgresSystem.Transfer, MartenSystem.Transfer),
    },
    ["everyday"] = new EverydayScenario(overHttp: false),
    ["http-everyday"] = new EverydayScenario(overHttp: true),
    ["http-transfer"] = new HttpTransferScenario(),
    ["http-query"] = new HttpQueryScenario(),
    ["orleans-transfer"] = new Comparison("orleans-transfer", DaybookSystem.SiloTransfer, OrleansSystem.Transfer,
        OrleansSystem.OrderedTransfer) { WarmUp = 30 },
    ["silo-transfer"] = new Comparison("silo-transfer", DaybookSystem.SiloTransfer, PostgresSystem.SqlTransfer) { WarmUp = 30 },
    ["replica-command"] = new Comparison("replica-command", PostgresSystem.ForwardedCommand, PostgresSystem.OwnerCommand) { WarmUp = 15 },
    ["replica-transfer"] = new Comparison(
        "replica-transfer", PostgresSystem.ForwardedTransfer, PostgresSystem.OwnerTransfer) { WarmUp = 15 },
    ["spread-transfer"] = new Comparison("spread-transfer", PostgresSystem.SpreadTransfer, PostgresSystem.SqlTransfer) { WarmUp = 20 },
    ["grain-providers"] = new ProvidersScenario(),
    ["grain-state"] = ProvidersScenario.States,
    ["replica-kill"] = new OwnerKillScenario(freezes: false),
    ["replica-freeze"] = new OwnerKillScenario(freezes: true),
    ["replica-idle"] = new IdleScenario(),
});
