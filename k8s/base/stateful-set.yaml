apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: earlybird
  labels:
    app.kubernetes.io/name: earlybird
spec:
  # They share a PostgreSQL database, and keep nothing on their own disks.
  replicas: 3
  serviceName: earlybird-nodes
  # Cannot be changed later, and nodes of a cluster have no reason to wait for each other.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: earlybird
  template:
    metadata:
      labels:
        app.kubernetes.io/name: earlybird
    spec:
      serviceAccountName: earlybird
      automountServiceAccountToken: false
      # Otherwise the Service earlybird puts EARLYBIRD_PORT and the like among the keys of the configuration.
      enableServiceLinks: false
      # SIGTERM drains: buckets are handed on, new work is refused, what is acknowledged is written, then the process ends by
      # itself. This is how long the pause before it and the drain may take before SIGKILL, with room for a slow disk.
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: earlybird
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: earlybird
      containers:
        - name: earlybird
          image: earlybird
          args: [serve]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: EARLYBIRD_NODE__ID
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: NODE_SCHEME
              valueFrom:
                configMapKeyRef:
                  name: earlybird-config
                  key: NODE_SCHEME
            # How the others reach this node.
            - name: EARLYBIRD_CLUSTER__ADDRESS
              value: $(NODE_SCHEME)://$(EARLYBIRD_NODE__ID).earlybird-nodes.$(POD_NAMESPACE).svc:50051
          envFrom:
            - configMapRef:
                name: earlybird-config
            # EARLYBIRD_STORE__URL, and whatever else is secret.
            - secretRef:
                name: earlybird-secrets
          ports:
            - name: grpc
              containerPort: 50051
            - name: http
              containerPort: 9090
            # Closed until an overlay sets EARLYBIRD_BROWSERS__LISTEN=0.0.0.0:8080.
            - name: browsers
              containerPort: 8080
          # Between this pod's leaving the Services and their being followed everywhere, calls still come in: they are served
          # until then, and the drain begins after it.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          # Up to two minutes for a slow machine and a busy database, then it is a failure.
          startupProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 1
            failureThreshold: 120
          livenessProbe:
            httpGet:
              path: /healthz
              port: http
            periodSeconds: 5
            timeoutSeconds: 2
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            # A rolling update stops the next pod once this one is ready, so the delay lets a new node take its share first.
            # minReadySeconds cannot do this: some Kubernetes versions ignore it with podManagementPolicy: Parallel.
            initialDelaySeconds: 15
            periodSeconds: 2
            timeoutSeconds: 1
            failureThreshold: 2
          # No CPU limit: throttling would stop every actor of the node at once, in the busiest second.
          resources:
            requests:
              cpu: "1"
              memory: 1Gi
            limits:
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: cluster
              mountPath: /etc/earlybird/cluster
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        # `key`: whoever has it may join the cluster.
        - name: cluster
          secret:
            secretName: earlybird-cluster
            defaultMode: 0440
        # SQLite puts the temporary files of large sorts here.
        - name: tmp
          emptyDir:
            sizeLimit: 256Mi
