# Three instances of the sample. Their properties are in the profile "kubernetes" of application.yaml.
# A new cluster waits for one command: kubectl exec report-0 -- touch /data/.init
apiVersion: v1
kind: Service
metadata: {name: report-peers}
spec:
  clusterIP: None
  publishNotReadyAddresses: true   # nodes must find each other before they are ready
  selector: {app: report}
---
apiVersion: v1
kind: Service                      # for clients: only pods that are ready
metadata: {name: report}
spec:
  selector: {app: report}
  ports: [{name: http, port: 8080}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: report}
spec:
  serviceName: report-peers
  replicas: 3                      # at least stateful-set.voters
  podManagementPolicy: Parallel    # the first election needs every member
  selector: {matchLabels: {app: report}}
  template:
    metadata: {labels: {app: report}}
    spec:
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      securityContext:
        {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch,
         seccompProfile: {type: RuntimeDefault}}
      affinity:
        podAntiAffinity:           # the loss of a machine must not take a majority
          requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: report}}}
      containers:
        - name: report
          image: registry.example/report:1
          args:
            - --spring.profiles.active=kubernetes
          env:
            - name: JDK_JAVA_OPTIONS   # a replaced pod has a new address, so cache names only briefly
              value: -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError -Dsun.net.inetaddr.ttl=1
          ports: [{containerPort: 7000}, {containerPort: 8080}]
          resources: {requests: {cpu: 500m, memory: 1Gi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          lifecycle:
            preStop: {exec: {command: [sleep, "5"]}}   # until the Service sends no new connections
          startupProbe:
            {httpGet: {path: /actuator/health/liveness, port: 8080}, periodSeconds: 5, failureThreshold: 120}
          livenessProbe:
            {httpGet: {path: /actuator/health/liveness, port: 8080}, timeoutSeconds: 5}
          readinessProbe:
            {httpGet: {path: /actuator/health/readiness, port: 8080}, timeoutSeconds: 5}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - {name: tmp, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: report}
spec: {maxUnavailable: 1, selector: {matchLabels: {app: report}}}
