<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Forwarder to Daybook.Files.PhysicalFileSystem. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Embedded.Files.PhysicalFileSystem</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Embedded.Coordination.LocalCoordinator.OpenAsync(System.String,Daybook.Files.IFileSystem,System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Embedded.Store.EmbeddedLedgerStore.CreateAsync(System.Threading.CancellationToken)</Target>
  </Suppression>
</Suppressions>
