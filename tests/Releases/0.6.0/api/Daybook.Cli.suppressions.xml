<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- The tool's entry point is no API. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Program</Target>
  </Suppression>
</Suppressions>
