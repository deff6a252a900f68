<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Retention always waits for named subscriptions. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.RetentionPolicies.WaitForSubscriptions</Target>
  </Suppression>
  <Suppression>
    <!-- Queueing a different command under a used id throws CommandIdReused, so none is replaced. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Outboxes.OutboxDraft.get_IsReplaced</Target>
  </Suppression>
  <Suppression>
    <!-- Queueing a different command under a used id throws CommandIdReused, so none is replaced. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Outboxes.OutboxDraft.set_IsReplaced(System.Boolean)</Target>
  </Suppression>
  <Suppression>
    <!-- Queueing a different command under a used id throws CommandIdReused, so none is replaced. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Outboxes.OutboxDraft.WarnReplaced</Target>
  </Suppression>
  <Suppression>
    <!-- Type forwarder. The type is in Daybook.Abstractions. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Files.IFile</Target>
  </Suppression>
  <Suppression>
    <!-- Type forwarder. The type is in Daybook.Abstractions. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Files.IFileSystem</Target>
  </Suppression>
  <Suppression>
    <!-- Type forwarder. The type is in Daybook.Abstractions. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Files.IFolderLock</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.MissingKeysExtensions</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.ReactionExtensions</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.UniqueValuesExtensions</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Book.OutcomeOfAsync(Daybook.CommandId,System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.DaybookBuilder.AddReaction``1</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of RecoveryPointEvery. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.DaybookOptions.get_CheckpointEvery</Target>
  </Suppression>
  <Suppression>
    <!-- Alias of RecoveryPointEvery. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.DaybookOptions.set_CheckpointEvery(System.Int32)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Name the argument cancellationToken. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Memory.MemoryLedgerStore.CreateAsync(System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Pass a DocumentForm. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.DocumentFold`1.#ctor(Daybook.Projections.ProjectionId,Daybook.Projections.IDocumentProjection{`0})</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.Memory.MemoryProjections.#ctor</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.Memory.MemoryProjectionWriter`1.#ctor(Daybook.Projections.IDocumentProjection{`0})</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.ProjectionHost.#ctor(System.Collections.Generic.IEnumerable{Daybook.Projections.IProjectionWriter},Daybook.Projections.IEventDecoder,Daybook.Projections.ProjectionOptions,System.TimeProvider,System.Random,Microsoft.Extensions.Logging.ILogger{Daybook.Projections.ProjectionHost})</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload with optional parameters. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.ProjectionPace.#ctor(System.Double,System.TimeProvider)</Target>
  </Suppression>
  <Suppression>
    <!-- The sink stores the order of a build, see ChooseOrderAsync. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.IAtomicWriter.get_IsAtomic</Target>
  </Suppression>
  <Suppression>
    <!-- The sink stores the order of a build, see ChooseOrderAsync. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.Memory.MemoryProjectionWriter`1.get_IsAtomic</Target>
  </Suppression>
  <Suppression>
    <!-- The internal IOrderedWriter is now part of IAtomicWriter. -->
    <DiagnosticId>CP0008</DiagnosticId>
    <Target>T:Daybook.Projections.Memory.MemoryProjectionWriter`1</Target>
  </Suppression>
  <Suppression>
    <!-- Replaces IsAtomic. -->
    <DiagnosticId>CP0006</DiagnosticId>
    <Target>M:Daybook.Projections.IAtomicWriter.ChooseOrderAsync(Daybook.PartitionId,Daybook.Epoch,System.String,System.Threading.CancellationToken)</Target>
  </Suppression>
  <Suppression>
    <!-- The parameter order replaces atomic. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ReadModelBuilderExtensions.AddReadModel``1(Daybook.DaybookBuilder,System.Boolean,System.Action{Daybook.Projections.DocumentIndexes{``0}},System.Boolean,System.String,System.Int32)</Target>
  </Suppression>
  <Suppression>
    <!-- Experimental. GroupAsync replaces it. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Projections.Queries.IQueryableReadModel`1.SumAsync(Daybook.Projections.Queries.QueryPlan,Daybook.Projections.Queries.QueryProperty,System.Threading.CancellationToken)</Target>
  </Suppression>
</Suppressions>
