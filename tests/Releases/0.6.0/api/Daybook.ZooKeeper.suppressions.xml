<?xml version="1.0" encoding="utf-8"?>
<Suppressions>
  <Suppression>
    <!-- Only the client creates it. Read Value and Changed. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ZooKeeper.Watched`1.#ctor(`0,System.Threading.Tasks.Task{Daybook.ZooKeeper.WatchEvent})</Target>
  </Suppression>
  <Suppression>
    <!-- Only the client creates it. Read Value and Changed. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ZooKeeper.Watched`1.Deconstruct(`0@,System.Threading.Tasks.Task{Daybook.ZooKeeper.WatchEvent}@)</Target>
  </Suppression>
  <Suppression>
    <!-- Only the client creates it. Read Value and Changed. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ZooKeeper.Watched`1.set_Changed(System.Threading.Tasks.Task{Daybook.ZooKeeper.WatchEvent})</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Set Scheduler. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ZooKeeper.ZooKeeperOptions.get_Random</Target>
  </Suppression>
  <Suppression>
    <!-- Forwarder. Set Scheduler. -->
    <DiagnosticId>CP0002</DiagnosticId>
    <Target>M:Daybook.ZooKeeper.ZooKeeperOptions.set_Random(System.Random)</Target>
  </Suppression>
</Suppressions>
