# Three nodes on a PostgreSQL database. Use it through an overlay, which says where the Secrets come from and who may call.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - service-account.yaml
  - services.yaml
  - stateful-set.yaml
  - pod-disruption-budget.yaml
  - network-policy.yaml
  - monitoring/service-monitor.yaml
  - monitoring/alerts.yaml
# Every key of the configuration is EARLYBIRD_<SECTION>__<KEY>. What is secret, and a PostgreSQL URL is, comes from the
# Secret earlybird-secrets under the same names; it is read after this and so wins.
configMapGenerator:
  - name: earlybird-config
    literals:
      - EARLYBIRD_GRPC__LISTEN=0.0.0.0:50051
      - EARLYBIRD_HTTP__LISTEN=0.0.0.0:9090
      # http, or https with certificates.
      - NODE_SCHEME=http
      - EARLYBIRD_CLUSTER__KEY_FILE=/etc/earlybird/cluster/key
      - EARLYBIRD_LOG__FORMAT=json
  # The sidecar of Grafana's chart looks for this label.
  - name: earlybird-dashboard
    files:
      - earlybird.json=monitoring/dashboard.json
    options:
      disableNameSuffixHash: true
      labels:
        grafana_dashboard: "1"
images:
  - name: earlybird
    newTag: 0.5.0
labels:
  - pairs:
      app.kubernetes.io/part-of: earlybird
