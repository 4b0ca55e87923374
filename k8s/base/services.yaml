# For clients: any node accepts any call. A gRPC client keeps one connection, so clients of several nodes balance over the
# names of the headless Service below, or an L7 proxy does it.
apiVersion: v1
kind: Service
metadata:
  name: earlybird
  labels:
    app.kubernetes.io/name: earlybird
    app.kubernetes.io/component: clients
spec:
  selector:
    app.kubernetes.io/name: earlybird
  ports:
    - name: grpc
      port: 50051
      targetPort: grpc
      appProtocol: kubernetes.io/h2c
---
# For names of single pods: nodes reach and find each other by them, also before they are ready, and are scraped.
apiVersion: v1
kind: Service
metadata:
  name: earlybird-nodes
  labels:
    app.kubernetes.io/name: earlybird
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: earlybird
  ports:
    - name: grpc
      port: 50051
      targetPort: grpc
      appProtocol: kubernetes.io/h2c
    - name: http
      port: 9090
      targetPort: http
      appProtocol: http
---
# For the proxy or CDN in front of buyers' browsers: seat maps, and the status of waiting rooms. Any node answers.
apiVersion: v1
kind: Service
metadata:
  name: earlybird-browsers
  labels:
    app.kubernetes.io/name: earlybird
    app.kubernetes.io/component: browsers
spec:
  selector:
    app.kubernetes.io/name: earlybird
  ports:
    - name: browsers
      port: 8080
      targetPort: browsers
      appProtocol: http
