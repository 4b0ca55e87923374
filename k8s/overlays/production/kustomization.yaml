# Nodes on machines of their own, TLS on their gRPC port, and tokens checked. The Secrets and what to set first are in docs/operations/kubernetes.md.
# It needs the Prometheus operator, unless your overlay adds ../../components/without-prometheus-operator.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: earlybird
resources:
  - namespace.yaml
  - ../../base
configMapGenerator:
  - name: earlybird-config
    behavior: merge
    literals:
      # Who issues the tokens of callers, and for whom. Set both.
      - EARLYBIRD_AUTH__ENABLED=true
      - EARLYBIRD_AUTH__ISSUER=https://login.example.com/
      - EARLYBIRD_AUTH__AUDIENCE=earlybird
      - EARLYBIRD_AUTH__JWKS_FILE=/etc/earlybird/auth/jwks.json
      # The roles in those tokens. API keys need none of these settings.
      - EARLYBIRD_AUTH__ROLE_NAMES__BUYER=tickets-buyer
      - EARLYBIRD_AUTH__ROLE_NAMES__BFF=tickets-shop
      - EARLYBIRD_AUTH__ROLE_NAMES__CASHIER=tickets-cashier
      - EARLYBIRD_AUTH__ROLE_NAMES__ADMIN=tickets-admin
      - EARLYBIRD_AUTH__ROLE_NAMES__HOUSE=tickets-house
      - NODE_SCHEME=https
      - EARLYBIRD_TLS__CERT_FILE=/etc/earlybird/tls/tls.crt
      - EARLYBIRD_TLS__KEY_FILE=/etc/earlybird/tls/tls.key
      - EARLYBIRD_TLS__CA_FILE=/etc/earlybird/tls/ca.crt
      # Where earlybirdctl asks in a pod, and by what it knows the node.
      - EARLYBIRD_ENDPOINT=https://earlybird.earlybird.svc:50051
      - EARLYBIRD_CA_FILE=/etc/earlybird/tls/ca.crt
      - EARLYBIRD_LANE__COUNT=2
      - EARLYBIRD_PAYMENTS__GATEWAY=toss
patches:
  - path: large.yaml
  - path: auth.yaml
  - path: tls.yaml
  # Proxies are told that HTTP/2 comes encrypted.
  - target:
      kind: Service
      name: earlybird|earlybird-nodes
    patch: |-
      - op: test
        path: /spec/ports/0/name
        value: grpc
      - op: replace
        path: /spec/ports/0/appProtocol
        value: https
  # The browser port uses the same certificate.
  - target:
      kind: Service
      name: earlybird-browsers
    patch: |-
      - op: replace
        path: /spec/ports/0/appProtocol
        value: https
