# Three servers, each with its own volume. Clients connect to zookeeper:2181.
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
spec:
  selector: { app: zookeeper }
  ports: [{ port: 2181 }]
---
# The servers find each other by these names before they are ready, because they need a quorum for that.
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-servers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: zookeeper }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: zookeeper
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: zookeeper } }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
spec:
  replicas: 3
  serviceName: zookeeper-servers
  podManagementPolicy: Parallel
  selector: { matchLabels: { app: zookeeper } }
  template:
    metadata:
      labels: { app: zookeeper }
    spec:
      # OpenShift chooses the user itself, so remove this line there.
      securityContext: { runAsNonRoot: true, runAsUser: 1000, runAsGroup: 1000, fsGroup: 1000 }
      # The time of preStop, and that for the server to stop.
      terminationGracePeriodSeconds: 150
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: zookeeper } }
      containers:
        - name: zookeeper
          image: zoocheck
          imagePullPolicy: IfNotPresent
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper-servers:2888:3888;2181
                server.2=zookeeper-1.zookeeper-servers:2888:3888;2181
                server.3=zookeeper-2.zookeeper-servers:2888:3888;2181
            # A new pod starts before its own name is known.
            - { name: ZOO_CFG_EXTRA, value: quorumListenOnAllIPs=true }
            # Logs and snapshots are in the same volume.
            - { name: ZOO_DATA_LOG_DIR, value: /data }
            # Removes old snapshots and logs every hour.
            - { name: ZOO_AUTOPURGE_PURGEINTERVAL, value: "1" }
          volumeMounts: [{ name: data, mountPath: /data }]
          resources: { requests: { cpu: 500m, memory: 1Gi }, limits: { memory: 1Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          # A server with much data needs time to read it.
          startupProbe: { httpGet: { path: /commands/ruok, port: 8080 }, failureThreshold: 180 }
          livenessProbe: { httpGet: { path: /commands/ruok, port: 8080 }, timeoutSeconds: 10 }
          readinessProbe: { exec: { command: [zkServer.sh, status] }, timeoutSeconds: 10 }
          # Delays the end of a pod until the others are a quorum without it. A server that is dead or hangs ends at once.
          lifecycle: { preStop: { exec: { command: [sh, -c, "if zkServer.sh health; then zkServer.sh ok-to-stop --wait 120; fi"] } } }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
