# The production overlay with two shops, and with the browser port and the mail that they need from the nodes.
# docs/operations/kubernetes.md lists the Secrets, and the addresses to replace.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: earlybird
resources:
  - ../production
  - shop.yaml
configMapGenerator:
  - name: earlybird-shop-config
    files:
      - shop.toml
  - name: earlybird-config
    behavior: merge
    envs:
      - nodes.env
patches:
  - path: mail.yaml
images:
  - name: earlybird
    newTag: 0.5.0
labels:
  - pairs:
      app.kubernetes.io/part-of: earlybird
