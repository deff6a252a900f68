using Daybook.Benchmarks;
#if !WITHOUT_LOOKUPS
using Daybook.Benchmarks.OrderEntry;
#endif
using Daybook.Benchmarks.Pages;
using Daybook.Benchmarks.Scale;
using Daybook.Benchmarks.Scenarios;
using Daybook.Benchmarks.Silos;
using Daybook.Benchmarks.Simulation;
using Daybook.Benchmarks.Tiers;

if (args is [SiloProgram.Verb, .. var place])
    return await SiloProgram.RunAsync(place);
if (args is [NodeProgram.Verb, .. var book])
    return await NodeProgram.RunAsync(book);
if (args is [PaymentsProgram.Verb, .. var phase])
    return await PaymentsProgram.RunAsync(phase);
#if !WITHOUT_APPLICATION
if (args is [Daybook.Benchmarks.Application.ApplicationProgram.Verb, var setup])
    return await Daybook.Benchmarks.Application.ApplicationProgram.RunAsync(setup);
#endif
return await BenchmarkProgram.RunAsync(args, new Dictionary<string, IScenario>
{
    ["append"] = new AppendScenario(),
    ["command-uniform"] = new CommandScenario("command-uniform", hot: false),
    ["command-ordered"] = new CommandScenario("command-ordered", hot: false, timeOrdered: true),
    ["command-ids"] = new CommandIdsScenario(),
    ["command-create"] = new CreateScenario(),
    ["command-hot"] = new CommandScenario("command-hot", hot: true),
    ["transfer"] = new TransferScenario(),
    ["read-together"] = new ReadTogetherScenario(),
    ["replay"] = new ReplayScenario("replay", withRecoveryPoints: false),
    ["takeover"] = new ReplayScenario("takeover", withRecoveryPoints: true),
    ["memory"] = new MemoryScenario(),
    ["payments"] = new PaymentsScenario(),
#if !WITHOUT_APPLICATION
    ["application"] = new Daybook.Benchmarks.Application.ApplicationScenario(),
#endif
    ["cold-load"] = new ColdLoadScenario(),
    ["rare-category"] = new RareCategoryScenario(),
    ["partitions"] = new PartitionsScenario(),
    ["pauses"] = new PausesScenario(),
    ["simulate"] = new SimulateScenario(),
    ["simulated-transfer"] = new SimulatedTransferScenario(),
    ["simulated-failover"] = new SimulatedFailoverScenario(),
    ["simulated-overload"] = new SimulatedOverloadScenario(),
#if !WITHOUT_BALANCER
    ["simulated-application"] = new Daybook.Benchmarks.Simulation.Capacity.SimulatedApplicationScenario(),
    ["simulated-catchup"] = new Daybook.Benchmarks.Simulation.Capacity.SimulatedCatchUpScenario(),
#endif
    ["zookeeper"] = new ZooKeeperScenario(),
    ["zookeeper-soak"] = new ZooKeeperSoakScenario(),
    ["ledger-append"] = new LedgerAppendScenario(),
    ["ledger-read"] = new LedgerReadScenario(),
    ["tier-read"] = new TierReadScenario(),
    ["tier-replay"] = new TierReplayScenario(),
    ["backup"] = new BackupScenario(),
    ["restore"] = new RestoreScenario(),
    ["offload"] = new OffloadScenario(),
    ["promote"] = new PromoteScenario(),
    ["repartition"] = new RepartitionScenario(),
    ["project-catchup"] = new ProjectCatchupScenario(),
    ["refold"] = new RefoldScenario(),
    ["project-tail"] = new ProjectTailScenario(),
    ["subscribe"] = new SubscribeScenario(),
    ["reaction"] = new ReactionScenario(),
    ["timers"] = new TimersScenario(),
#if !WITHOUT_OUTBOX
    ["outbox"] = new OutboxScenario(),
#endif
    ["tags"] = new TagsScenario(),
#if !WITHOUT_LOOKUPS
    ["command-mutable"] = new MutableScenario(),
    ["order-entry"] = new OrderEntryScenario(OrderHost.Folder),
    ["postgres-order-entry"] = new OrderEntryScenario(OrderHost.Postgres),
    ["silo-order-entry"] = new OrderEntryScenario(OrderHost.Silos),
#endif
    ["dashboard"] = new DashboardScenario(),
    ["rebuild"] = new RebuildScenario(),
    ["postgres-append"] = new PostgresPeerScenario("postgres-append", transfers: false),
    ["postgres-transfer"] = new PostgresPeerScenario("postgres-transfer", transfers: true),
    ["silo-command"] = new SiloScenario("silo-command", (book, arguments) => CommandScenario.Operation(book, arguments.Accounts)),
    ["silo-create"] = new SiloScenario("silo-create", (book, _) => CreateScenario.Operation(book)),
    ["silo-transfer"] = new SiloScenario("silo-transfer", TransferScenario.Operation),
    ["silo-group-transfer"] = new GroupGainScenario(),
    ["silo-read"] = new GrainReadScenario(),
    ["silo-restart"] = new RestartScenario(),
    ["failover"] = new FailoverScenario(freezes: false),
    ["failover-freeze"] = new FailoverScenario(freezes: true),
    ["silo-pauses"] = new SiloPausesScenario(),
    ["move"] = new MoveScenario(),
});
