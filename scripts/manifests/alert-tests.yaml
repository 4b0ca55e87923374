# Series as they would be scraped, and the alerts that fire on them. For promtool; scripts/check-manifests.py puts the rules
# beside this file.
rule_files: [alerts.yaml]
evaluation_interval: 15s
tests:
  - name: a node in good health raises no alert
    interval: 15s
    input_series:
      - {series: 'up{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_ready{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_buckets_owned{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1024x80'}
      - {series: 'earlybird_clock_offset_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0.01x80'}
      - {series: 'earlybird_tls_certificate_not_after_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '8000000x80'}
      - {series: 'earlybird_store_silence_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_lanes_failing{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_commit_retries_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_outbox_fullness_ratio{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0.1x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.01"}', values: '0+100x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="1"}', values: '0+100x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="+Inf"}', values: '0+100x80'}
      - {series: 'earlybird_fenced_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_conflicts_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_snapshots_failed_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_expiry_late_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.2"}', values: '0+1000x80'}
      - {series: 'earlybird_expiry_late_seconds_count{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1000x80'}
      - {series: 'earlybird_inbox_fullness_ratio{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0.1x80'}
      - {series: 'earlybird_requests_refused_total{job="earlybird",namespace="shop",pod="earlybird-0",reason="OVERLOADED"}', values: '0x80'}
      - {series: 'earlybird_commands_total{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",outcome="OVERLOADED"}', values: '0x80'}
      - {series: 'earlybird_connections_refused_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="0.1"}', values: '0+100x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="10"}', values: '0+100x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="+Inf"}', values: '0+100x80'}
      - {series: 'earlybird_shard_restarts_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_performances_unreadable{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_payments_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '3x80'}
      - {series: 'earlybird_payments_outage{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_payments_misconfigured_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_payments_mismatched_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_webhooks_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '2x80'}
      - {series: 'earlybird_payment_differences{job="earlybird",namespace="shop",pod="earlybird-0",kind="AMOUNT"}', values: '0x80'}
      - {series: 'earlybird_jobs_ended_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="failed"}', values: '0x80'}
      - {series: 'earlybird_deliveries_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="stuck"}', values: '0x80'}
      - {series: 'earlybird_mail_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '2x80'}
      - {series: 'earlybird_mail_warnings_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_mail_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="failed"}', values: '0x80'}
      - {series: 'earlybird_webhook_signatures_refused_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_payment_differences{job="earlybird",namespace="shop",pod="earlybird-0",kind="REFUND_AWAITS_FUNDS"}', values: '0x80'}
      - {series: 'earlybird_shop_missing_keys_total{namespace="shop"}', values: '0x80'}
      - {series: 'earlybird_ballot_steps_failed_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_audit_violations_total{job="earlybird",namespace="shop",pod="earlybird-0",invariant="I1"}', values: '0x80'}
      - {series: 'earlybird_cluster_lease_failures_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_cluster_nodes_lost_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.05"}', values: '0+10x80'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="2.5"}', values: '0+10x80'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="+Inf"}', values: '0+10x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 18m
        exp_samples: []

  - name: a node with which everything is wrong raises all
    interval: 15s
    input_series:
      - {series: 'up{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_ready{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x80'}
      - {series: 'earlybird_buckets_owned{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '700x80'}
      - {series: 'earlybird_clock_offset_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '-2x80'}
      - {series: 'earlybird_tls_certificate_not_after_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '500000x80'}
      - {series: 'earlybird_store_silence_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '12x80'}
      - {series: 'earlybird_lanes_failing{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_commit_retries_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+3x80'}
      - {series: 'earlybird_outbox_fullness_ratio{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0.9x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.01"}', values: '0+1x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="1"}', values: '0+100x80'}
      - {series: 'earlybird_commit_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="+Inf"}', values: '0+100x80'}
      - {series: 'earlybird_fenced_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x20 1x60'}
      - {series: 'earlybird_conflicts_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x20 1x60'}
      - {series: 'earlybird_snapshots_failed_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x20 1x60'}
      - {series: 'earlybird_expiry_late_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.2"}', values: '0+900x80'}
      - {series: 'earlybird_expiry_late_seconds_count{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1000x80'}
      - {series: 'earlybird_inbox_fullness_ratio{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0.9x80'}
      - {series: 'earlybird_requests_refused_total{job="earlybird",namespace="shop",pod="earlybird-0",reason="OVERLOADED"}', values: '0+100x80'}
      - {series: 'earlybird_commands_total{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",outcome="OVERLOADED"}', values: '0+100x80'}
      - {series: 'earlybird_connections_refused_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="0.1"}', values: '0+1x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="10"}', values: '0+100x80'}
      - {series: 'earlybird_command_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",command="hold_seats",le="+Inf"}', values: '0+100x80'}
      - {series: 'earlybird_shard_restarts_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x20 1x60'}
      - {series: 'earlybird_performances_unreadable{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_payments_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+15x80'}
      - {series: 'earlybird_payments_outage{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_payments_misconfigured_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1x80'}
      - {series: 'earlybird_payments_mismatched_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x20 1x60'}
      - {series: 'earlybird_webhooks_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+30x80'}
      - {series: 'earlybird_payment_differences{job="earlybird",namespace="shop",pod="earlybird-0",kind="AMOUNT"}', values: '0x20 1x60'}
      - {series: 'earlybird_jobs_ended_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="failed"}', values: '0x20 1x60'}
      - {series: 'earlybird_deliveries_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="stuck"}', values: '0+1x80'}
      - {series: 'earlybird_mail_oldest_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+30x80'}
      - {series: 'earlybird_mail_warnings_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1x80'}
      - {series: 'earlybird_mail_total{job="earlybird",namespace="shop",pod="earlybird-0",outcome="failed"}', values: '0+1x80'}
      - {series: 'earlybird_webhook_signatures_refused_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1x80'}
      - {series: 'earlybird_payment_differences{job="earlybird",namespace="shop",pod="earlybird-0",kind="REFUND_AWAITS_FUNDS"}', values: '0+1x80'}
      - {series: 'earlybird_shop_missing_keys_total{namespace="shop"}', values: '0+1x80'}
      - {series: 'earlybird_ballot_steps_failed_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+1x80'}
      - {series: 'earlybird_audit_violations_total{job="earlybird",namespace="shop",pod="earlybird-0",invariant="I1"}', values: '0x20 1x60'}
      - {series: 'earlybird_cluster_lease_failures_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+3x80'}
      - {series: 'earlybird_cluster_nodes_lost_total{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0x50 1x30'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="0.05"}', values: '0+1x80'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="2.5"}', values: '0+10x80'}
      - {series: 'earlybird_cluster_handoff_seconds_bucket{job="earlybird",namespace="shop",pod="earlybird-0",le="+Inf"}', values: '0+10x80'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="EarlybirdAuditViolation"}', value: 1}
          - {labels: '{alertname="EarlybirdBallotStalled"}', value: 1}
          - {labels: '{alertname="EarlybirdBooksDiffer"}', value: 1}
          - {labels: '{alertname="EarlybirdBucketsWithoutOwner"}', value: 1}
          - {labels: '{alertname="EarlybirdClockOffset"}', value: 1}
          - {labels: '{alertname="EarlybirdCommitsRetried"}', value: 1}
          - {labels: '{alertname="EarlybirdCommitsSlow"}', value: 1}
          - {labels: '{alertname="EarlybirdConnectionsRefused"}', value: 1}
          - {labels: '{alertname="EarlybirdExpiryLate"}', value: 1}
          - {labels: '{alertname="EarlybirdHoldsSlow"}', value: 1}
          - {labels: '{alertname="EarlybirdInboxFilling"}', value: 1}
          - {labels: '{alertname="EarlybirdJobFailed"}', value: 1}
          - {labels: '{alertname="EarlybirdJournalConflict"}', value: 1}
          - {labels: '{alertname="EarlybirdMailBacklog"}', value: 1}
          - {labels: '{alertname="EarlybirdMailFaulty"}', value: 1}
          - {labels: '{alertname="EarlybirdMailFailed"}', value: 1}
          - {labels: '{alertname="EarlybirdRefundsAwaitFunds"}', value: 1}
          - {labels: '{alertname="EarlybirdShopLacksKey"}', value: 1}
          - {labels: '{alertname="EarlybirdWebhooksForbidden"}', value: 1}
          - {labels: '{alertname="EarlybirdNodeDown"}', value: 1}
          - {labels: '{alertname="EarlybirdNodeNotReady"}', value: 1}
          - {labels: '{alertname="EarlybirdOutboxFilling"}', value: 1}
          - {labels: '{alertname="EarlybirdOverloaded"}', value: 1}
          - {labels: '{alertname="EarlybirdLeaseRenewalsFailing"}', value: 1}
          - {labels: '{alertname="EarlybirdNodeLost"}', value: 1}
          - {labels: '{alertname="EarlybirdCertificateExpiring"}', value: 1}
          - {labels: '{alertname="EarlybirdHandoffsSlow"}', value: 1}
          - {labels: '{alertname="EarlybirdPaymentUnsettled"}', value: 1}
          - {labels: '{alertname="EarlybirdPerformanceRestarted"}', value: 1}
          - {labels: '{alertname="EarlybirdPerformanceUnreadable"}', value: 1}
          - {labels: '{alertname="EarlybirdProviderFailing"}', value: 1}
          - {labels: '{alertname="EarlybirdProviderMismatch"}', value: 1}
          - {labels: '{alertname="EarlybirdProviderRefusesKey"}', value: 1}
          - {labels: '{alertname="EarlybirdSnapshotsFailing"}', value: 1}
          - {labels: '{alertname="EarlybirdStoreFailing"}', value: 1}
          - {labels: '{alertname="EarlybirdStoreSilent"}', value: 1}
          - {labels: '{alertname="EarlybirdWebhookBacklog"}', value: 1}
          - {labels: '{alertname="EarlybirdWebhooksFailing"}', value: 1}
          - {labels: '{alertname="EarlybirdWritesFenced"}', value: 1}

  - name: two nodes claim the same buckets
    interval: 15s
    input_series:
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_buckets_owned{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1024x80'}
      - {series: 'earlybird_buckets_owned{job="earlybird",namespace="shop",pod="earlybird-1"}', values: '0x10 341x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - {labels: '{alertname="EarlybirdBucketsClaimedTwice"}', value: 1}

  - name: a handoff takes a moment, and raises nothing
    interval: 15s
    input_series:
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x80'}
      - {series: 'earlybird_buckets_owned{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1024x10 1000 1024x70'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m45s
        exp_samples: []

  - name: nothing is scraped
    interval: 15s
    input_series: []
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="EarlybirdAbsent"}', value: 1}

  - name: orders are not compared, in one run and in run after run
    interval: 3m
    input_series:
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x1000'}
      - {series: 'earlybird_payment_differences{job="earlybird",namespace="shop",pod="earlybird-0",kind="NOT_COMPARED"}', values: '0x44 3x44 0x159 1x300'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 8h
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 21h
        exp_samples:
          - {labels: '{alertname="EarlybirdBooksNotCompared"}', value: 1}

  - name: the change feed is blocked briefly, and then for minutes
    interval: 15s
    input_series:
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x40'}
      - {series: 'earlybird_changes_stalled_seconds{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '0+15x5 0x5 0+15x20'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 1m15s
        exp_samples: []
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="EarlybirdChangeFeedStalled"}', value: 1}

  - name: a waiting room stalls briefly, and then for minutes while it moves to another node
    interval: 15s
    input_series:
      - {series: 'earlybird_build_info{job="earlybird",namespace="shop",pod="earlybird-0"}', values: '1x40'}
      - {series: 'earlybird_waiting_room_stalled{job="earlybird",namespace="shop",pod="earlybird-0",room="calm"}', values: '0x40'}
      - {series: 'earlybird_waiting_room_stalled{job="earlybird",namespace="shop",pod="earlybird-0",room="tour"}', values: '1x2 0x4 1x2 0x29'}
      - {series: 'earlybird_waiting_room_stalled{job="earlybird",namespace="shop",pod="earlybird-1",room="tour"}', values: '0x10 1x9 0x19'}
    alert_rule_test:
      - {alertname: EarlybirdWaitingRoomStalled, eval_time: 30s, exp_alerts: []}
      - {alertname: EarlybirdWaitingRoomStalled, eval_time: 1m30s, exp_alerts: []}
      - alertname: EarlybirdWaitingRoomStalled
        eval_time: 3m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, room: tour}
            exp_annotations:
              summary: Buyers wait in the waiting room tour, and a fault stops its draw or its admissions.
      - {alertname: EarlybirdWaitingRoomStalled, eval_time: 6m, exp_alerts: []}
