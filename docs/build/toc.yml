- name: Overview
  href: README.md
- name: Commands and rules
- name: Programming model
  href: programming-model.md
- name: Tags and unique values
  href: tags.md
- name: Keys that follow from state
  href: lookups.md
- name: Money
  href: money.md
- name: Reading
- name: Projections
  href: projections.md
- name: Queries
  href: queries.md
- name: Live results
  href: live.md
- name: Looking up other documents
  href: document-lookups.md
- name: Entity Framework Core
  href: ef-core.md
- name: Reading and subscriptions
  href: reading.md
- name: State as of a time
  href: as-of.md
- name: Events in SQL
  href: events-table.md
- name: Side effects
- name: Reactions
  href: reactions.md
- name: Timers and sagas
  href: timers.md
- name: Outbox
  href: outbox.md
- name: Publishing events
  href: messaging.md
- name: The application
- name: Hosting and HTTP
  href: hosting.md
- name: Tenants
  href: tenants.md
- name: Personal data
  href: personal-data.md
- name: Placement groups
  href: placement.md
- name: Plugins
  href: plugins.md
