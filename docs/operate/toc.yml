- name: Overview
  href: README.md
- name: Monitoring and troubleshooting
- name: Operating a book
  href: operating.md
- name: Dashboard
  href: dashboard.md
- name: Command-line tool
  href: tool.md
- name: Traces and metrics
  href: telemetry.md
- name: Background jobs
  href: jobs.md
- name: Dead letters
  href: dead-letters.md
- name: Why was it rejected?
  href: support.md
- name: Stored data
- name: Backup and restore
  href: backup.md
- name: Tiers
  href: tiers.md
- name: Retention
  href: retention.md
- name: Redaction
  href: redaction.md
- name: Deleting an aggregate
  href: deletion.md
- name: What a removal reaches
  href: removed-data.md
- name: Procedures
- name: Runbooks
  href: ../runbooks/README.md
  items:
  - name: Disaster recovery
    href: ../runbooks/disaster-recovery.md
  - name: Releasing a changed event
    href: ../runbooks/changing-an-event.md
  - name: Correcting a wrong event
    href: ../runbooks/correcting-an-event.md
  - name: Rolling back
    href: ../runbooks/rolling-back.md
  - name: Restoring replicas with their keys
    href: ../runbooks/restoring-replicas.md
  - name: Offboarding a tenant
    href: ../runbooks/offboarding.md
  - name: A node that cannot serve
    href: ../runbooks/a-node-that-cannot-serve.md
  - name: Setting up ZooKeeper and bookies
    href: ../runbooks/setting-up-a-cluster.md
  - name: Replacing a bookie with an empty disk
    href: ../runbooks/replacing-a-bookie.md
  - name: Restoring a cluster
    href: ../runbooks/restoring-a-cluster.md
  - name: Deleting a book
    href: ../runbooks/deleting-a-book.md
