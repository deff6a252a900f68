<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Tiering.PromotionExtensions</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Tiering.RepartitionExtensions</Target>
  </Suppression>
  <Suppression>
    <!-- Hidden twin of a method of book.Admin. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Tiering.BackupExtensions.BackUpAsync(Daybook.IDaybook,Daybook.Tiering.IUnderStore,System.Threading.CancellationToken)</Target>
  </Suppression>
</Suppressions>
