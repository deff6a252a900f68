<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Forwarder to ProjectionOperations. -->
    <DiagnosticId>CP0001</DiagnosticId>
    <Target>T:Daybook.Postgres.CommandLine.ProjectionCommands</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload for DaybookBuilder. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Postgres.PostgresBuilderExtensions.AddRawProjection``1(Daybook.IStorageBuilder)</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder to the overload for DaybookBuilder. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.Postgres.PostgresBuilderExtensions.AddTableProjection``2(Daybook.IStorageBuilder)</Target>
  </Suppression>
  <Suppression>
    <!-- The internal interface ILevelAwareSink is gone. -->
    <DiagnosticId>CP0008</DiagnosticId>
    <Target>T:Daybook.Postgres.PostgresProjections</Target>
  </Suppression>
</Suppressions>
