# An mgrp sidecar for the Rook cluster in the namespace rook-ceph. It is an ordinary Ceph client, and the cluster keeps its managers.
# Replace MGRP_IMAGE with your image. See docs/operators/rook.md.

# Rook creates the key client.mgrp, and stores it in the secret rook-ceph-client-mgrp.
apiVersion: ceph.rook.io/v1
kind: CephClient
metadata:
  name: mgrp
  namespace: rook-ceph
spec:
  caps:
    # The second grant lets the sidecar fetch the read-only keys of modules, and has no effect until you create one. A Kubernetes name
    # cannot contain an underscore, so create the key of volume_usage in Rook's toolbox. Rook leaves it alone.
    #   ceph auth get-or-create client.mgrp-reader.volume_usage mon 'allow r' osd 'allow r class-read' mds 'allow r'
    mon: 'allow r, allow command "auth get" with entity prefix client.mgrp-reader.'
    mgr: allow r
---
# The enabled modules, their options, packages and API keys. Prefer a storage class that does not depend on this Ceph cluster, so that
# the sidecar keeps working when the cluster does not.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: mgrp-sidecar
  namespace: rook-ceph
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 2Gi
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: mgrp-sidecar
  namespace: rook-ceph
spec:
  # Sidecars hold no election, so two of them would both run each schedule.
  replicas: 1
  strategy:
    type: Recreate
  selector:
    matchLabels:
      app: mgrp-sidecar
  template:
    metadata:
      labels:
        app: mgrp-sidecar
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        # Keep these three equal. Kubernetes makes the store writable for fsGroup, which the sidecar accepts only for its user's own group.
        runAsUser: 2016
        runAsGroup: 2016
        fsGroup: 2016
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: sidecar
          image: MGRP_IMAGE
          # Other users can write the root of some volumes, so the sidecar creates a private directory in it.
          command: [mgrp, sidecar, --dir, /var/lib/mgrp/sidecar]
          env:
            # Rook keeps this list current. A running sidecar learns of changes from the monitors.
            - name: ROOK_CEPH_MON_HOST
              valueFrom:
                secretKeyRef:
                  name: rook-ceph-config
                  key: mon_host
            # These options also apply to 'mgrp run' and 'mgrp ceph' under 'kubectl exec'.
            - name: CEPH_ARGS
              value: --id mgrp --keyfile /etc/mgrp/key --mon-host $(ROOK_CEPH_MON_HOST)
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          # The sidecar waits up to five minutes for the monitors.
          startupProbe:
            exec:
              command: [mgrp, ceph, --dir, /var/lib/mgrp/sidecar, status]
            periodSeconds: 5
            timeoutSeconds: 10
            failureThreshold: 84
          # This also succeeds while the monitors are down, when a restart would discard the last known state of the cluster.
          livenessProbe:
            exec:
              command: [mgrp, ceph, --dir, /var/lib/mgrp/sidecar, status]
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 4
          # Sized for the bundled modules and up to about 1,000 OSDs. Keep the requests equal to the limits: only in a Guaranteed pod
          # can the sidecar make the OOM killer prefer a module to itself.
          resources:
            requests:
              cpu: 500m
              memory: 1Gi
            limits:
              cpu: 500m
              memory: 1Gi
          volumeMounts:
            - name: data
              mountPath: /var/lib/mgrp
            - name: key
              mountPath: /etc/mgrp
              readOnly: true
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: data
          persistentVolumeClaim:
            claimName: mgrp-sidecar
        - name: key
          secret:
            secretName: rook-ceph-client-mgrp
            # 0440
            defaultMode: 288
            items:
              - key: mgrp
                path: key
        - name: tmp
          emptyDir: {}
