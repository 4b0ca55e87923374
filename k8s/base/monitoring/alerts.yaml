# What to do about each is in docs/operations/runbook.md. `critical` is for whoever is on call, `warning` for the next morning.
# Counters are there from the start of a node, so that their first rise is seen.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: earlybird
  labels:
    app.kubernetes.io/name: earlybird
spec:
  groups:
    - name: earlybird-nodes
      rules:
        - alert: EarlybirdAbsent
          expr: absent(earlybird_build_info{job="earlybird"})
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: No node of earlybird is scraped.
        - alert: EarlybirdNodeDown
          expr: up{job="earlybird"} == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} does not answer its scrapes.'
        - alert: EarlybirdNodeNotReady
          expr: earlybird_ready{job="earlybird"} == 0
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} runs and is not ready; GET /readyz says why.'
        - alert: EarlybirdBucketsWithoutOwner
          expr: sum by (namespace) (earlybird_buckets_owned{job="earlybird"}) < 1024
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: 'Only {{ $value }} of 1024 buckets have an owner: some performances cannot be sold.'
        - alert: EarlybirdBucketsClaimedTwice
          expr: sum by (namespace) (earlybird_buckets_owned{job="earlybird"}) > 1024
          for: 1m
          labels: {severity: warning}
          annotations:
            summary: 'Nodes claim {{ $value }} buckets, and there are 1024: one of them does not know yet that it was replaced.'
        - alert: EarlybirdLeaseRenewalsFailing
          expr: increase(earlybird_cluster_lease_failures_total{job="earlybird"}[1m]) > 2
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} could not renew its lease {{ $value }} times within a minute; without it, others take its buckets.'
        - alert: EarlybirdNodeLost
          expr: sum by (namespace) (increase(earlybird_cluster_nodes_lost_total{job="earlybird"}[5m])) > 0
          labels: {severity: warning}
          annotations:
            summary: A node did not renew its lease, and others took its buckets over.
        - alert: EarlybirdHandoffsSlow
          expr: |
            histogram_quantile(0.99,
              sum by (namespace, pod, le) (rate(earlybird_cluster_handoff_seconds_bucket{job="earlybird"}[10m]))) > 0.5
          labels: {severity: warning}
          annotations:
            summary: 'Performances that {{ $labels.pod }} hands over stand still for {{ $value }} s.'
        - alert: EarlybirdCertificateExpiring
          expr: |
            earlybird_tls_certificate_not_after_seconds{job="earlybird"} - time() < 7 * 86400
              and earlybird_tls_certificate_not_after_seconds{job="earlybird"} > 0
          for: 10m
          labels: {severity: warning}
          annotations:
            summary: 'The certificate of {{ $labels.pod }} ends in {{ $value | humanizeDuration }}.'
        - alert: EarlybirdClockOffset
          expr: abs(earlybird_clock_offset_seconds{job="earlybird"}) > 0.5
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'The clock of {{ $labels.pod }} and the store''s are {{ $value }} s apart.'

    - name: earlybird-store
      rules:
        - alert: EarlybirdStoreSilent
          expr: earlybird_store_silence_seconds{job="earlybird"} > 5
          for: 15s
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} has not heard of the store for {{ $value }} s, and cannot see to what it owns.'
        - alert: EarlybirdStoreFailing
          expr: earlybird_lanes_failing{job="earlybird"} > 0
          for: 15s
          labels: {severity: critical}
          annotations:
            summary: 'The store does not take the journal of {{ $labels.pod }}.'
        - alert: EarlybirdCommitsRetried
          expr: increase(earlybird_commit_retries_total{job="earlybird"}[10m]) > 10
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} had to write {{ $value }} batches again within ten minutes.'
        - alert: EarlybirdOutboxFilling
          expr: earlybird_outbox_fullness_ratio{job="earlybird"} > 0.5
          for: 30s
          labels: {severity: critical}
          annotations:
            summary: 'The outbox of {{ $labels.pod }} is {{ $value | humanizePercentage }} full; full, it refuses holds and payments.'
        - alert: EarlybirdCommitsSlow
          expr: |
            histogram_quantile(0.99,
              sum by (namespace, pod, le) (rate(earlybird_commit_seconds_bucket{job="earlybird"}[5m]))) > 0.25
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'One in a hundred writes of {{ $labels.pod }} takes {{ $value }} s or more, and every reply waits for one.'
        - alert: EarlybirdWritesFenced
          expr: increase(earlybird_fenced_total{job="earlybird"}[10m]) > 0
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} tried to write for buckets that it had lost. Nothing was written.'
        - alert: EarlybirdJournalConflict
          expr: increase(earlybird_conflicts_total{job="earlybird"}[10m]) > 0
          labels: {severity: critical}
          annotations:
            summary: 'The store''s journal contradicts what {{ $labels.pod }} had in memory.'
        - alert: EarlybirdChangeFeedStalled
          expr: max by (namespace) (earlybird_changes_stalled_seconds{job="earlybird"}) > 60
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'The change feed and webhooks have been blocked for {{ $value | humanizeDuration }}.'
        - alert: EarlybirdSnapshotsFailing
          expr: increase(earlybird_snapshots_failed_total{job="earlybird"}[30m]) > 0
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} cannot make snapshots: recovery takes longer and longer.'

    - name: earlybird-sale
      rules:
        - alert: EarlybirdExpiryLate
          expr: |
            1 - sum by (namespace, pod) (rate(earlybird_expiry_late_seconds_bucket{job="earlybird",le="0.2"}[5m]))
              / sum by (namespace, pod) (rate(earlybird_expiry_late_seconds_count{job="earlybird"}[5m])) > 0.01
          for: 2m
          labels: {severity: warning}
          annotations:
            summary: '{{ $value | humanizePercentage }} of the holds of {{ $labels.pod }} expire more than 200 ms late.'
        - alert: EarlybirdInboxFilling
          expr: earlybird_inbox_fullness_ratio{job="earlybird"} > 0.8
          for: 15s
          labels: {severity: warning}
          annotations:
            summary: 'An inbox of {{ $labels.pod }} is {{ $value | humanizePercentage }} full; full, it answers OVERLOADED.'
        - alert: EarlybirdOverloaded
          expr: |
            sum by (namespace, pod) (rate(earlybird_requests_refused_total{job="earlybird",reason="OVERLOADED"}[1m]))
              + sum by (namespace, pod) (rate(earlybird_commands_total{job="earlybird",outcome="OVERLOADED"}[1m])) > 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} turns away {{ $value }} calls a second.'
        - alert: EarlybirdConnectionsRefused
          expr: increase(earlybird_connections_refused_total{job="earlybird"}[5m]) > 0
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} has as many connections as grpc.connections_max allows.'
        - alert: EarlybirdHoldsSlow
          expr: |
            histogram_quantile(0.99, sum by (namespace, pod, le) (
              rate(earlybird_command_seconds_bucket{job="earlybird",command=~"hold_seats|hold_best_available"}[5m]))) > 1
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'One in a hundred holds of {{ $labels.pod }} takes {{ $value }} s or more.'
        - alert: EarlybirdPerformanceRestarted
          expr: increase(earlybird_shard_restarts_total{job="earlybird"}[15m]) > 0
          labels: {severity: warning}
          annotations:
            summary: '{{ $labels.pod }} loaded a performance again after a failure.'
        - alert: EarlybirdPerformanceUnreadable
          expr: earlybird_performances_unreadable{job="earlybird"} > 0
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} cannot read {{ $value }} of its performances: nothing of them is sold, settled or refunded.'
        # Without the label `pod`, the alert keeps firing when the room moves to another node.
        - alert: EarlybirdWaitingRoomStalled
          expr: max by (namespace, room) (earlybird_waiting_room_stalled{job="earlybird"}) == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'Buyers wait in the waiting room {{ $labels.room }}, and a fault stops its draw or its admissions.'

    - name: earlybird-money
      rules:
        - alert: EarlybirdPaymentUnsettled
          expr: earlybird_payments_oldest_seconds{job="earlybird"} > 600
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'A payment or refund of {{ $labels.pod }} has had no outcome for {{ $value | humanizeDuration }}.'
        - alert: EarlybirdProviderFailing
          expr: earlybird_payments_outage{job="earlybird"} == 1
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: '{{ $labels.pod }} gets no definite answers from the payment provider.'
        - alert: EarlybirdProviderRefusesKey
          expr: increase(earlybird_payments_misconfigured_total{job="earlybird"}[5m]) > 0
          labels: {severity: critical}
          annotations:
            summary: The payment provider does not accept a key, the account or its settings, or a node lacks an organiser's key.
        - alert: EarlybirdShopLacksKey
          expr: sum by (namespace) (increase(earlybird_shop_missing_keys_total[5m])) > 0
          labels: {severity: critical}
          annotations:
            summary: Buyers cannot pay, because the shop lacks the public key of an account.
        - alert: EarlybirdWebhooksForbidden
          expr: sum by (namespace) (increase(earlybird_webhook_signatures_refused_total{job="earlybird"}[1h])) > 0
          labels: {severity: warning}
          annotations:
            summary: Webhooks of the payment provider have a wrong signature.
        - alert: EarlybirdProviderMismatch
          expr: increase(earlybird_payments_mismatched_total{job="earlybird"}[1h]) > 0
          labels: {severity: critical}
          annotations:
            summary: The payment provider answered about another payment, amount or currency than it was asked about.
        - alert: EarlybirdWebhookBacklog
          expr: earlybird_webhooks_oldest_seconds{job="earlybird"} > 600
          for: 5m
          labels: {severity: warning}
          annotations:
            summary: 'A webhook has waited for {{ $value | humanizeDuration }} to be looked at.'
        - alert: EarlybirdBooksDiffer
          expr: max by (namespace, kind) (earlybird_payment_differences{job="earlybird",kind!~"NOT_COMPARED|REFUND_AWAITS_FUNDS"}) > 0
          labels: {severity: critical}
          annotations:
            summary: 'Orders and the provider''s books differ, and somebody has to find out which is wrong: {{ $labels.kind }}.'
        - alert: EarlybirdRefundsAwaitFunds
          expr: max by (namespace) (earlybird_payment_differences{job="earlybird",kind="REFUND_AWAITS_FUNDS"}) > 0
          labels: {severity: critical}
          annotations:
            summary: 'The payment provider holds {{ $value }} refunds until your balance covers them.'
        - alert: EarlybirdBooksNotCompared
          expr: max by (namespace) (earlybird_payment_differences{job="earlybird",kind="NOT_COMPARED"}) > 0
          for: 4h
          labels: {severity: warning}
          annotations:
            summary: For hours the payment provider has not told enough to compare all orders with its books.

    - name: earlybird-work
      rules:
        - alert: EarlybirdJobFailed
          expr: increase(earlybird_jobs_ended_total{job="earlybird",outcome="failed"}[30m]) > 0
          labels: {severity: critical}
          annotations:
            summary: 'A job of {{ $labels.pod }} failed and is not tried again.'
        - alert: EarlybirdBallotStalled
          expr: sum by (namespace) (increase(earlybird_ballot_steps_failed_total{job="earlybird"}[2m])) > 0
          for: 5m
          labels: {severity: critical}
          annotations:
            summary: A ballot cannot go on, so its applicants wait for their results.
        - alert: EarlybirdWebhooksFailing
          expr: sum by (namespace) (increase(earlybird_deliveries_total{job="earlybird",outcome="stuck"}[20m])) > 0
          labels: {severity: warning}
          annotations:
            summary: A receiver of webhooks has not accepted a change for almost ten minutes or more.
        - alert: EarlybirdMailBacklog
          expr: max by (namespace) (earlybird_mail_oldest_seconds{job="earlybird"}) > 300
          for: 1m
          labels: {severity: critical}
          annotations:
            summary: 'Mail to buyers has waited for {{ $value | humanizeDuration }}.'
        - alert: EarlybirdMailFailed
          expr: sum by (namespace) (increase(earlybird_mail_total{job="earlybird",outcome="failed"}[1h])) > 0
          labels: {severity: warning}
          annotations:
            summary: Mail to buyers has failed for good.
        - alert: EarlybirdMailFaulty
          expr: sum by (namespace) (increase(earlybird_mail_warnings_total{job="earlybird"}[1h])) > 0
          labels: {severity: warning}
          annotations:
            summary: A mail template is broken, a ticket lacks a font, or a change got no mail.
        - alert: EarlybirdAuditViolation
          expr: sum by (namespace, invariant) (increase(earlybird_audit_violations_total{job="earlybird"}[1h])) > 0
          labels: {severity: critical}
          annotations:
            summary: 'An audit found that {{ $labels.invariant }} does not hold.'
