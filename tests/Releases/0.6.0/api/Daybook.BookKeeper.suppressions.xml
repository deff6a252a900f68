<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Forwarder. Set Scheduler. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.BookKeeper.BookKeeperOptions.get_Random</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Set Scheduler. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.BookKeeper.BookKeeperOptions.set_Random(System.Random)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.BookKeeper.Store.BookKeeperLedgerStore.CreateAsync(System.Threading.CancellationToken)</Target>
  </Suppression>
</Suppressions>
