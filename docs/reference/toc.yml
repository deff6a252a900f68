- name: Overview
  href: README.md
- name: Lists
- name: Errors
  href: ../errors.md
  items:
  - name: AlreadyInUse
    href: ../errors/AlreadyInUse.md
  - name: Closed
    href: ../errors/Closed.md
  - name: CommandIdReused
    href: ../errors/CommandIdReused.md
  - name: Corrupted
    href: ../errors/Corrupted.md
  - name: HandlerFailed
    href: ../errors/HandlerFailed.md
  - name: InvalidArgument
    href: ../errors/InvalidArgument.md
  - name: LedgerClosed
    href: ../errors/LedgerClosed.md
  - name: LedgerFenced
    href: ../errors/LedgerFenced.md
  - name: NewerFormat
    href: ../errors/NewerFormat.md
  - name: NoSuchEntry
    href: ../errors/NoSuchEntry.md
  - name: NoSuchLedger
    href: ../errors/NoSuchLedger.md
  - name: NoSuchObject
    href: ../errors/NoSuchObject.md
  - name: NotOwner
    href: ../errors/NotOwner.md
  - name: OtherBook
    href: ../errors/OtherBook.md
  - name: Overloaded
    href: ../errors/Overloaded.md
  - name: PoisonEvent
    href: ../errors/PoisonEvent.md
  - name: StaleEpoch
    href: ../errors/StaleEpoch.md
  - name: StoreFailed
    href: ../errors/StoreFailed.md
  - name: TenantDeleted
    href: ../errors/TenantDeleted.md
  - name: TenantSuspended
    href: ../errors/TenantSuspended.md
  - name: TooLarge
    href: ../errors/TooLarge.md
  - name: Truncated
    href: ../errors/Truncated.md
  - name: Unavailable
    href: ../errors/Unavailable.md
  - name: UnknownType
    href: ../errors/UnknownType.md
  - name: VersionMismatch
    href: ../errors/VersionMismatch.md
- name: Options
  href: options.md
- name: Log events
  href: log-events.md
- name: Jobs
  href: jobs.md
- name: Glossary
  href: glossary.md
- name: The Bank's HTTP API
  href: bank-api.md
- name: Rules
- name: Model
  href: model.md
- name: Stored types
  href: stored-types.md
- name: Testing
  href: testing.md
- name: Consumers
  href: consumers.md
- name: The order of events
  href: order.md
- name: Projections
  href: projections.md
- name: Waiting for read models
  href: waiting.md
- name: Deploys and rebuilds
  href: rebuilds.md
- name: Queries
  href: queries.md
- name: Sinks
  href: sinks.md
- name: Readers and subscriptions
  href: reading.md
- name: Reactions
  href: reactions.md
- name: Personal data
  href: personal-data.md
- name: Hosting
  href: hosting.md
- name: HTTP
  href: http.md
- name: Plugins
  href: plugins.md
- name: Clusters
  href: clusters.md
- name: Orleans grains
  href: grains.md
- name: Marten and MediatR
  href: marten.md
- name: Storage
  href: storage.md
- name: PostgreSQL
  href: postgres.md
- name: Tiers
  href: tiers.md
- name: Indexes and sizes
  href: sizes.md
- name: Limits and releases
- name: Known limitations
  href: known-limitations.md
- name: Benchmarks
  href: benchmarks.md
- name: Platforms
  href: platforms.md
- name: Changelog
  href: ../CHANGELOG.md
- name: Data from earlier releases
  href: migration.md
- name: Security policy
  href: ../../SECURITY.md
