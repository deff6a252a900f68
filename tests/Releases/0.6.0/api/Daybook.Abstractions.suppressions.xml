<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Alias of Decision.On(key).Emit(event). -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Decision.And(System.Object,System.Int32)</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of Decision.On(key).Emit(event). -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Decision.And(System.Object,System.Object)</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of Decision.On(key).Emit(event). -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Decision.Emit(System.Object,System.Int32)</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of Decision.On(key).Emit(event). -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Decision.Emit(System.Object,System.Object)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.IDaybook.OutcomeOfAsync(Daybook.CommandId,System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Use AddProjectionWriter<TProjection>. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.IStorageBuilder.AddProjectionWriter(System.Func{Daybook.Projections.IProjectionSink,System.IServiceProvider,Daybook.Projections.IProjectionWriter})</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the constructor that takes several properties. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.KeyedByAttribute.#ctor(System.String)</Target>
  </Suppression>
  <Suppression>
    <!-- Alias. Use Properties. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.KeyedByAttribute.get_Property</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Ledgers.ILedgerStore.CreateAsync(System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of Coordinator. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.TransactionId.get_Home</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of CoordinatorEpoch. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.TransactionId.get_HomeEpoch</Target>
  </Suppression>
  <Suppression>
    <!-- Projections run by command unless they declare another Order. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.ProjectionAttribute.get_Atomic</Target>
  </Suppression>
  <Suppression>
    <!-- Projections run by command unless they declare another Order. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.ProjectionAttribute.set_Atomic(System.Boolean)</Target>
  </Suppression>
</Suppressions>
