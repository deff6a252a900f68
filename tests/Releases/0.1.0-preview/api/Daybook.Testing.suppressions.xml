<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- 0.1.0 returns IFolderLock instead of IDisposable, and overloads cannot differ in their return type alone.
         Callers compile unchanged. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Testing.Faults.SimulatedFileSystem.Lock(System.String)</Target>
  </Suppression>
</Suppressions>
