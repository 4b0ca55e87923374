# Who may reach the nodes, and whom they may reach. Namespaces are let in by labels:
#   earlybird/clients: "true"   calls: the frontends' backends
#   earlybird/http: "true"      /metrics and /webhooks/toss: Prometheus, and the proxy before the provider's webhooks
#                               Both are on one port, which a policy cannot divide: let that proxy pass /webhooks/toss alone.
#   earlybird/browsers: "true"  the browser port: the proxy in front of buyers
# The kubelet's probes come from the machine itself and pass with every network plugin.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: earlybird
  labels:
    app.kubernetes.io/name: earlybird
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: earlybird
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: earlybird
      ports:
        - port: grpc
          protocol: TCP
    - from:
        - podSelector: {}
        - namespaceSelector:
            matchLabels:
              earlybird/clients: "true"
      ports:
        - port: grpc
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              earlybird/http: "true"
      ports:
        - port: http
          protocol: TCP
    - from:
        - namespaceSelector:
            matchLabels:
              earlybird/browsers: "true"
      ports:
        - port: browsers
          protocol: TCP
  egress:
    - to:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: earlybird
      ports:
        - port: 50051
          protocol: TCP
    - to:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: kube-system
        # The cache of names on each machine, where there is one.
        - ipBlock:
            cidr: 169.254.20.10/32
      ports:
        - port: 53
          protocol: UDP
        - port: 53
          protocol: TCP
    # PostgreSQL, a mail relay and a receiver of traces in the cluster: some network plugins do not count pods among the
    # addresses below.
    - to:
        - namespaceSelector: {}
      ports:
        - port: 5432
          protocol: TCP
        - port: 25
          protocol: TCP
        - port: 465
          protocol: TCP
        - port: 587
          protocol: TCP
        - port: 4317
          protocol: TCP
        - port: 4318
          protocol: TCP
    # PostgreSQL, the SMTP server, the payment provider and the waiting rooms' beacon elsewhere, wherever they are, but
    # not the cloud's metadata service. An overlay that knows the addresses may narrow this.
    - to:
        - ipBlock:
            cidr: 0.0.0.0/0
            except: [169.254.0.0/16]
        - ipBlock:
            cidr: ::/0
            except: [fe80::/10]
      ports:
        - port: 5432
          protocol: TCP
        - port: 25
          protocol: TCP
        - port: 465
          protocol: TCP
        - port: 587
          protocol: TCP
        - port: 443
          protocol: TCP
