# One small node on a laptop's cluster, with its data in an SQLite file, open to everybody: never for real sales.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: earlybird-dev
resources:
  - namespace.yaml
  - ../../base
components:
  - ../../components/without-prometheus-operator
configMapGenerator:
  - name: earlybird-config
    behavior: merge
    literals:
      - EARLYBIRD_AUTH__ALLOW_INSECURE=true
      - EARLYBIRD_STORE__URL=sqlite:///var/lib/earlybird/earlybird.db
secretGenerator:
  - name: earlybird-secrets
  - name: earlybird-cluster
    literals:
      - key=known-to-everybody-and-good-for-a-laptop-alone
patches:
  - path: small.yaml
  # Every pod on a laptop's cluster may call.
  - patch: |-
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: earlybird}
      $patch: delete
