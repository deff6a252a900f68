# Alert rules of Daybook for Prometheus. What to do is on the page "Operating a book".
groups:
  - name: daybook
    rules:
      - alert: DaybookPartitionWithoutOwner
        # Partitions that had an owner in the last hour and have none now.
        expr: count(max by (daybook_partition) (last_over_time(daybook_partition_owned[1h]))) - (sum(daybook_partition_owned) or vector(0)) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} partitions have no owner; commands of their aggregates are refused"
      - alert: DaybookLedgerStalled
        expr: max by (daybook_partition) (daybook_partition_stalled_seconds) > 10
        labels: { severity: critical }
        annotations:
          summary: "Commands of partition {{ $labels.daybook_partition }} have waited for the disk or the bookies for {{ $value | humanizeDuration }}"
      - alert: DaybookTransactionInDoubt
        expr: max by (daybook_partition) (daybook_transaction_in_doubt_seconds) > 30
        labels: { severity: critical }
        annotations:
          summary: "A transaction has held aggregates of partition {{ $labels.daybook_partition }} for {{ $value | humanizeDuration }}"
      - alert: DaybookProjectionHalted
        expr: max by (daybook_projection, daybook_partition) (daybook_projection_halted) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.daybook_projection }} is parked or stopped on partition {{ $labels.daybook_partition }}"
      - alert: DaybookJobStuck
        expr: sum by (daybook_job) (daybook_job_stuck) > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The job {{ $labels.daybook_job }} makes no progress; daybook jobs shows why"
      - alert: DaybookDeadLetters
        expr: sum by (daybook_projection) (daybook_reaction_dead_letters) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.daybook_projection }} has {{ $value }} dead letters to be replayed or dropped"
      - alert: DaybookOutboxBacklog
        expr: max by (daybook_outbox) (daybook_outbox_backlog) > 10000 or max by (daybook_outbox) (daybook_outbox_age_seconds) > 60
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "Commands wait in the outbox {{ $labels.daybook_outbox }}; daybook jobs shows why"
      - alert: DaybookProjectionFallsBehind
        expr: min_over_time(daybook_projection_lag[10m]) > 1000 and deriv(daybook_projection_lag[10m]) > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.daybook_projection }} is {{ $value }} records behind on partition {{ $labels.daybook_partition }}, and the lag grows"
      - alert: DaybookPartitionSkew
        # A partition with over 1,000 commands a second, and over three times the mean. Set the rate to half of what one partition can take.
        expr: |
          (sum by (daybook_book, daybook_partition) (rate(daybook_partition_commands_total[5m])) > 1000)
            / on (daybook_book) group_left ()
          avg by (daybook_book) (sum by (daybook_book, daybook_partition) (rate(daybook_partition_commands_total[5m]))) > 3
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Partition {{ $labels.daybook_partition }} gets {{ $value | humanize }} times the mean number of commands"
