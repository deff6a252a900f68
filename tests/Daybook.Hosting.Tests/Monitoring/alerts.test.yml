rule_files: [alerts.yml]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - { series: 'daybook_partition_owned{daybook_partition="0",instance="a"}', values: '1x40' }
      - { series: 'daybook_partition_owned{daybook_partition="1",instance="b"}', values: '1x10 _x30' }
      - { series: 'daybook_partition_stalled_seconds{daybook_partition="0"}', values: '0x20 11x20' }
      - { series: 'daybook_transaction_in_doubt_seconds{daybook_partition="0"}', values: '0x20 31x20' }
      - { series: 'daybook_projection_halted{daybook_projection="rows",daybook_partition="0"}', values: '0x20 1x20' }
      - { series: 'daybook_projection_lag{daybook_projection="rows",daybook_partition="0"}', values: '2000+100x60' }
      - { series: 'daybook_projection_lag{daybook_projection="good",daybook_partition="0"}', values: '5000-10x60' }
      - { series: 'daybook_reaction_dead_letters{daybook_projection="reaction:pay",daybook_partition="0"}', values: '0x20 2x20' }
      - { series: 'daybook_job_stuck{daybook_job="retention"}', values: '0x20 2x20' }
      - { series: 'daybook_outbox_backlog{daybook_outbox="large"}', values: '5x20 20000x20' }
      - { series: 'daybook_outbox_age_seconds{daybook_outbox="old"}', values: '1x20 90x20' }
    alert_rule_test:
      - { eval_time: 9m, alertname: DaybookOutboxBacklog, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookOutboxBacklog
        exp_alerts:
          - exp_labels: { severity: warning, daybook_outbox: large }
            exp_annotations: { summary: 'Commands wait in the outbox large; daybook jobs shows why' }
          - exp_labels: { severity: warning, daybook_outbox: old }
            exp_annotations: { summary: 'Commands wait in the outbox old; daybook jobs shows why' }
      - { eval_time: 4m, alertname: DaybookJobStuck, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookJobStuck
        exp_alerts:
          - exp_labels: { severity: warning, daybook_job: retention }
            exp_annotations: { summary: 'The job retention makes no progress; daybook jobs shows why' }
      - { eval_time: 4m, alertname: DaybookDeadLetters, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookDeadLetters
        exp_alerts:
          - exp_labels: { severity: warning, daybook_projection: 'reaction:pay' }
            exp_annotations: { summary: 'reaction:pay has 2 dead letters to be replayed or dropped' }
      - { eval_time: 4m, alertname: DaybookPartitionWithoutOwner, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookPartitionWithoutOwner
        exp_alerts:
          - exp_labels: { severity: critical }
            exp_annotations: { summary: '1 partitions have no owner; commands of their aggregates are refused' }
      - { eval_time: 4m, alertname: DaybookLedgerStalled, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookLedgerStalled
        exp_alerts:
          - exp_labels: { severity: critical, daybook_partition: '0' }
            exp_annotations: { summary: 'Commands of partition 0 have waited for the disk or the bookies for 11s' }
      - { eval_time: 4m, alertname: DaybookTransactionInDoubt, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookTransactionInDoubt
        exp_alerts:
          - exp_labels: { severity: critical, daybook_partition: '0' }
            exp_annotations: { summary: 'A transaction has held aggregates of partition 0 for 31s' }
      - { eval_time: 4m, alertname: DaybookProjectionHalted, exp_alerts: [] }
      - eval_time: 19m
        alertname: DaybookProjectionHalted
        exp_alerts:
          - exp_labels: { severity: warning, daybook_projection: rows, daybook_partition: '0' }
            exp_annotations: { summary: 'rows is parked or stopped on partition 0' }
      - eval_time: 25m
        alertname: DaybookProjectionFallsBehind
        exp_alerts:
          - exp_labels: { severity: warning, daybook_projection: rows, daybook_partition: '0' }
            exp_annotations: { summary: 'rows is 5000 records behind on partition 0, and the lag grows' }
  - interval: 30s
    input_series:
      - { series: 'daybook_partition_commands_total{daybook_partition="0"}', values: '0+210000x60' }
      - { series: 'daybook_partition_commands_total{daybook_partition="1"}', values: '0+10000x60' }
      - { series: 'daybook_partition_commands_total{daybook_partition="2"}', values: '0+10000x60' }
      - { series: 'daybook_partition_commands_total{daybook_partition="3"}', values: '0+10000x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="quiet",daybook_partition="0"}', values: '0+300x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="quiet",daybook_partition="1"}', values: '0+0x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="quiet",daybook_partition="2"}', values: '0+0x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="quiet",daybook_partition="3"}', values: '0+0x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="even",daybook_partition="0"}', values: '0+90000x60' }
      - { series: 'daybook_partition_commands_total{daybook_book="even",daybook_partition="1"}', values: '0+90000x60' }
    alert_rule_test:
      - { eval_time: 10m, alertname: DaybookPartitionSkew, exp_alerts: [] }
      - eval_time: 25m
        alertname: DaybookPartitionSkew
        exp_alerts:
          - exp_labels: { severity: warning, daybook_partition: '0' }
            exp_annotations: { summary: 'Partition 0 gets 3.5 times the mean number of commands' }
