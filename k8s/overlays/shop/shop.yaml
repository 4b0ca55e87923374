apiVersion: apps/v1
kind: Deployment
metadata:
  name: earlybird-shop
  labels:
    app.kubernetes.io/name: earlybird-shop
spec:
  replicas: 2
  selector:
    matchLabels: &shop
      app.kubernetes.io/name: earlybird-shop
  template:
    metadata:
      labels: *shop
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9091"}
    spec:
      serviceAccountName: earlybird
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: *shop}
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: {matchLabels: *shop}
      containers:
        - name: shop
          image: earlybird
          command: [earlybird-shop, --config, /etc/earlybird/shop/shop.toml]
          env:
            # The authority of the nodes' certificates, beside the image's own.
            - {name: SSL_CERT_DIR, value: "/etc/ssl/certs:/etc/earlybird/ca"}
            - name: TOSS_CLIENT_KEY
              valueFrom:
                secretKeyRef: {name: earlybird-shop, key: toss-client-key}
          ports:
            - {name: http, containerPort: 8000}
            - {name: status, containerPort: 9091}
          # The proxy sends requests until it learns that the pod has left the Service. SIGTERM comes after this pause.
          lifecycle:
            preStop:
              sleep: {seconds: 5}
          # A new pod must reach a node. Later it stays ready without one, to tell buyers what is wrong.
          startupProbe:
            httpGet: {path: /readyz, port: status}
            timeoutSeconds: 2
            periodSeconds: 2
            failureThreshold: 60
          readinessProbe:
            httpGet: {path: /healthz, port: status}
          livenessProbe:
            httpGet: {path: /healthz, port: status}
          resources:
            requests: {cpu: 500m, memory: 128Mi}
            limits: {memory: 512Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/earlybird/shop, readOnly: true}
            - {name: secrets, mountPath: /etc/earlybird/secrets, readOnly: true}
            - {name: ca, mountPath: /etc/earlybird/ca, readOnly: true}
      volumes:
        - name: config
          configMap: {name: earlybird-shop-config}
        - name: secrets
          secret: {secretName: earlybird-shop, defaultMode: 0440}
        - name: ca
          secret:
            secretName: earlybird-tls
            items: [{key: ca.crt, path: ca.crt}]
---
apiVersion: v1
kind: Service
metadata:
  name: earlybird-shop
  labels:
    app.kubernetes.io/name: earlybird-shop
spec:
  selector:
    app.kubernetes.io/name: earlybird-shop
  ports:
    - {name: http, port: 8000, targetPort: http}
    - {name: status, port: 9091, targetPort: status}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: earlybird-shop
  labels:
    app.kubernetes.io/name: earlybird-shop
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: earlybird-shop
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: earlybird-shop
  labels:
    app.kubernetes.io/name: earlybird-shop
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: earlybird-shop
  policyTypes: [Ingress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels:
              earlybird/browsers: "true"
      ports: [{port: http, protocol: TCP}]
    - from:
        - namespaceSelector:
            matchLabels:
              earlybird/http: "true"
      ports: [{port: status, protocol: TCP}]
