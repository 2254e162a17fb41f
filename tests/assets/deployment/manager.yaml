# The image's manager with fewer privileges than Rook gives it: no root, no init container that changes owners, and a read-only root.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mgr-b
  namespace: rook-ceph
spec:
  selector:
    matchLabels: {app: mgr-b}
  template:
    metadata:
      labels: {app: mgr-b}
    spec:
      securityContext:
        runAsNonRoot: true
        # The user ceph of Debian's packages. Other users cannot enter the image's /var/lib/ceph.
        runAsUser: 64045
        runAsGroup: 64045
        fsGroup: 64045
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mgr
          image: MGRP_IMAGE
          command: [ceph-mgr, --foreground, --id=b, --public-addr=$(POD_IP), --keyring=/etc/ceph/keyring-store/keyring,
                    --mon-host=$(ROOK_CEPH_MON_HOST), --default-log-to-stderr=true, --default-log-to-file=false]
          env:
            - name: ROOK_CEPH_MON_HOST
              valueFrom:
                secretKeyRef: {name: rook-ceph-config, key: mon_host}
            - name: POD_IP
              valueFrom:
                fieldRef: {fieldPath: status.podIP}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          # Rook's probe.
          startupProbe:
            exec:
              command: [env, -i, sh, -c, ceph --admin-daemon /run/ceph/ceph-mgr.b.asok status]
            timeoutSeconds: 30
            failureThreshold: 30
          volumeMounts:
            - {name: keyring, mountPath: /etc/ceph/keyring-store, readOnly: true}
            - {name: data, mountPath: /var/lib/ceph/mgr/ceph-b}
            - {name: run, mountPath: /run/ceph}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: keyring
          secret:
            secretName: rook-ceph-mgr-b-keyring
            defaultMode: 288
            items: [{key: keyring, path: keyring}]
        - {name: data, emptyDir: {}}
        - {name: run, emptyDir: {}}
        - {name: tmp, emptyDir: {}}
