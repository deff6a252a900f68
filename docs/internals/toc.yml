- name: Overview
  href: README.md
- name: The engine
- name: Architecture
  href: architecture.md
- name: Transactions
  href: transactions.md
- name: Invariants
  href: invariants.md
- name: Journal format
  href: journal-format.md
- name: Ledger format
  href: ledger-format.md
- name: ZooKeeper and BookKeeper
- name: ZooKeeper client
  href: ../../src/Daybook.ZooKeeper/README.md
- name: ZooKeeper recipes
  href: zookeeper-recipes.md
- name: BookKeeper client
  href: ../../src/Daybook.BookKeeper/README.md
- name: Inside the BookKeeper client
  href: bookkeeper.md
- name: Development bookie
  href: bookie.md
- name: Working on Daybook
- name: Contributing
  href: contributing.md
- name: Running benchmarks
  href: benchmarking.md
- name: Books of earlier releases
  href: ../../tests/Releases/README.md
- name: The API of the last release
  href: ../../tests/Releases/api.md
- name: Design notes
  href: ../design/README.md
  items:
  - name: The programming model
    href: ../design/model.md
  - name: Stored types and states
    href: ../design/stored-types.md
  - name: Command ids and outcomes
    href: ../design/command-ids.md
  - name: Transactions
    href: ../design/transactions.md
  - name: Tags and unique values
    href: ../design/tags.md
  - name: Tenants
    href: ../design/tenants.md
  - name: Projections
    href: ../design/projections.md
  - name: Versions and rebuilds
    href: ../design/rebuilds.md
  - name: Queries
    href: ../design/queries.md
  - name: Readers and subscriptions
    href: ../design/readers.md
  - name: One order
    href: ../design/order.md
  - name: Reactions and outlets
    href: ../design/reactions.md
  - name: Current queries
    href: ../design/current-queries.md
  - name: Outbox
    href: ../design/outbox.md
  - name: Timers
    href: ../design/timers.md
  - name: Time
    href: ../design/time.md
  - name: Journals
    href: ../design/journals.md
  - name: Memory
    href: ../design/memory.md
  - name: Indexes of a journal
    href: ../design/indexes.md
  - name: The embedded store
    href: ../design/embedded-store.md
  - name: The PostgreSQL store
    href: ../design/postgres-store.md
  - name: The BookKeeper client
    href: ../design/bookkeeper.md
  - name: Tiered storage
    href: ../design/tiers.md
  - name: Backups, copies and exports
    href: ../design/backups.md
  - name: Personal data
    href: ../design/personal-data.md
  - name: Removing data
    href: ../design/removals.md
  - name: Placement and repartitioning
    href: ../design/partitioning.md
  - name: Ownership and failover
    href: ../design/ownership.md
  - name: Replicas
    href: ../design/replicas.md
  - name: Requests between processes
    href: ../design/routing.md
  - name: Hosting, HTTP and operators' access
    href: ../design/hosting.md
  - name: Integrations
    href: ../design/integrations.md
  - name: Code structure
    href: ../design/code-structure.md
  - name: Compatibility between releases
    href: ../design/compatibility.md
