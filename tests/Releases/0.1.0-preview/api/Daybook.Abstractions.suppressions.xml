<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- 0.1.0 returns a Rejection, which its handlers convert to Decision<TResult>, and overloads cannot differ in their
         return type alone. Only a variable declared with var and later assigned another Decision has to change. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Decision.Reject(System.String,System.String)</Target>
  </Suppression>
  <Suppression>
    <!-- 0.1.0 returns IFolderLock instead of IDisposable, and overloads cannot differ in their return type alone.
         Callers compile unchanged; an implementation has to change its return type. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Files.IFileSystem.Lock(System.String)</Target>
  </Suppression>
  <Suppression>
    <!-- The same change of return type, seen as a new member. -->
    <DiagnosticId>CP0006</DiagnosticId>
    <Target>M:Daybook.Files.IFileSystem.Lock(System.String)</Target>
  </Suppression>
  <Suppression>
    <!-- 0.1.0 calls this parameter Coordinator, and overloads cannot differ in parameter names alone. -->
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Daybook.TransactionId.#ctor(Daybook.PartitionId,Daybook.Epoch,System.Int64)$0</Target>
  </Suppression>
  <Suppression>
    <!-- 0.1.0 calls this parameter CoordinatorEpoch, and overloads cannot differ in parameter names alone. -->
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Daybook.TransactionId.#ctor(Daybook.PartitionId,Daybook.Epoch,System.Int64)$1</Target>
  </Suppression>
  <Suppression>
    <!-- 0.1.0 calls this parameter Coordinator, and overloads cannot differ in parameter names alone. -->
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Daybook.TransactionId.Deconstruct(Daybook.PartitionId@,Daybook.Epoch@,System.Int64@)$0</Target>
  </Suppression>
  <Suppression>
    <!-- 0.1.0 calls this parameter CoordinatorEpoch, and overloads cannot differ in parameter names alone. -->
    <DiagnosticId>CP0017</DiagnosticId>
    <Target>M:Daybook.TransactionId.Deconstruct(Daybook.PartitionId@,Daybook.Epoch@,System.Int64@)$1</Target>
  </Suppression>
  <Suppression>
    <!-- A settable property would change the fingerprint of every state that holds a TransactionId, and so invalidate
         the snapshots that 0.1.0 stored. The getter is restored. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.TransactionId.set_Home(Daybook.PartitionId)</Target>
  </Suppression>
  <Suppression>
    <!-- A settable property would change the fingerprint of every state that holds a TransactionId, and so invalidate
         the snapshots that 0.1.0 stored. The getter is restored. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.TransactionId.set_HomeEpoch(Daybook.Epoch)</Target>
  </Suppression>
</Suppressions>
