# Buyers sign in with mailed codes, so a node does not start without the SMTP server.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: earlybird
spec:
  template:
    spec:
      containers:
        - name: earlybird
          env:
            - name: EARLYBIRD_MAIL__SMTP_URL
              valueFrom:
                secretKeyRef:
                  name: earlybird-secrets
                  key: EARLYBIRD_MAIL__SMTP_URL
