<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.BankTotals</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Completion</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.History`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.HistoryClient`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.HistoryRecorder`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.AccountCall</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.AccountModel</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.AccountReturn</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.CheckBudget</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.ISequentialModel`3</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.LinearizabilityChecker</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.LinearizabilityResult`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.LinearizabilityVerdict</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.LinearizabilityViolation`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.RegisterCall</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.RegisterFunction</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.RegisterModel</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Linearizability.RegisterReturn</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.LogicalTime</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Observed</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Observed`1</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Operation`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.PendingOperation`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.ProcessId</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.Anomaly</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.AnomalyKind</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.Dependency</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.DependencyKind</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.ListOperation</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.ListTransaction</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.SerializabilityResult</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Serializability.StrictSerializabilityChecker</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Text.HistoryText</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Text.IHistoryFormat`2</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Text.ListAppendFormat</Target>
  </Suppression>
  <Suppression>
    <!-- Checkers that only Daybook's own tests use. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Testing.Histories.Text.RegisterFormat</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Testing.Faults.FaultyLedgerStore.#ctor(Daybook.Ledgers.ILedgerStore)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Testing.Faults.FaultyLedgerStore.CreateAsync(System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Testing.Projections.MemoryEventFeed.#ctor(Daybook.PartitionId,System.Int64)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Testing.Scenarios.Scenario.When``1(``0,Daybook.CommandOptions)</Target>
  </Suppression>
</Suppressions>
