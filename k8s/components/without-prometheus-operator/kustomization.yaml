# Removes the two resources that a cluster without the Prometheus operator refuses.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - patch: |-
      apiVersion: monitoring.coreos.com/v1
      kind: ServiceMonitor
      metadata: {name: earlybird}
      $patch: delete
  - patch: |-
      apiVersion: monitoring.coreos.com/v1
      kind: PrometheusRule
      metadata: {name: earlybird}
      $patch: delete
