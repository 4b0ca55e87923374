# Two shops beside the nodes of the production overlay. Change shop.toml, and create the Secret earlybird-shop with the keys `token` and
# `secret`. Your proxy reaches the shops from a namespace with the label earlybird/browsers: "true".
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: earlybird
resources:
  - shop.yaml
configMapGenerator:
  - name: earlybird-shop-config
    files:
      - shop.toml
images:
  - name: earlybird
    newTag: 0.5.0
labels:
  - pairs:
      app.kubernetes.io/name: earlybird-shop
      app.kubernetes.io/part-of: earlybird
