# Three example servers in the namespace "default". A pod's number gives its node id.
# docs/operations/KUBERNETES.md shows how to deploy, update and restore them.
# A new cluster waits for one command: kubectl exec kv-0 -- raftkit init --data /data
apiVersion: v1
kind: ConfigMap
metadata: {name: kv}
data:
  cluster.json: |
    {"1": {"id": 1, "addr": "kv-0.kv.default.svc.cluster.local:6000", "http": "0.0.0.0:8000"},
     "2": {"id": 2, "addr": "kv-1.kv.default.svc.cluster.local:6000", "http": "0.0.0.0:8000"},
     "3": {"id": 3, "addr": "kv-2.kv.default.svc.cluster.local:6000", "http": "0.0.0.0:8000"}}
---
apiVersion: v1
kind: Service
metadata: {name: kv}
spec:
  clusterIP: None
  publishNotReadyAddresses: true   # nodes must find each other before they are ready
  selector: {app: kv}
---
apiVersion: v1
kind: Service                      # for clients: only pods that are ready
metadata: {name: kv-clients}
spec:
  selector: {app: kv}
  ports: [{name: http, port: 8000}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  serviceName: kv
  replicas: 3
  podManagementPolicy: Parallel    # the first election needs every member
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch,
         seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:           # the loss of a machine must not take a majority
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: kv}}}
      containers:
        - name: kv
          image: registry.example/raft-examples:1
          command: [sh, -c]
          args:
            - exec raftkit server --id $((${HOSTNAME##*-} + 1))
              --config /etc/kv/cluster.json --data /data --plain-text
              --admin-token-file /etc/kv-admin/token --client-token-file /etc/kv-client/token
          env:
            - name: JDK_JAVA_OPTIONS   # a replaced pod has a new address, so cache names only briefly
              value: -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError -Dsun.net.inetaddr.ttl=1
          ports: [{containerPort: 6000}, {containerPort: 8000}]
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          lifecycle:
            preStop: {exec: {command: [sleep, "5"]}}   # until kv-clients sends no new connections
          startupProbe:
            {httpGet: {path: /health/live, port: 8000}, periodSeconds: 5, failureThreshold: 120}
          livenessProbe:
            {httpGet: {path: /health/live, port: 8000}, timeoutSeconds: 5}
          readinessProbe:
            {httpGet: {path: /health/serving, port: 8000}, timeoutSeconds: 5}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/kv}
            - {name: admin, mountPath: /etc/kv-admin}
            - {name: client, mountPath: /etc/kv-client}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: config, configMap: {name: kv}}
        - {name: admin, secret: {secretName: kv-admin, defaultMode: 0440}}
        - {name: client, secret: {secretName: kv-client, defaultMode: 0440}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: kv}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: kv}}}
