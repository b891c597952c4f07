# Apache ZooKeeper as it is often deployed: the pods start in order, and the service names only ready ones.
apiVersion: v1
kind: Service
metadata:
  name: zookeeper
spec:
  selector: { app: zookeeper }
  ports: [{ port: 2181 }]
---
apiVersion: v1
kind: Service
metadata:
  name: zookeeper-servers
spec:
  clusterIP: None
  selector: { app: zookeeper }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: zookeeper
spec:
  replicas: 3
  serviceName: zookeeper-servers
  podManagementPolicy: OrderedReady
  selector: { matchLabels: { app: zookeeper } }
  template:
    metadata:
      labels: { app: zookeeper }
    spec:
      enableServiceLinks: false
      containers:
        - name: zookeeper
          image: apache
          imagePullPolicy: IfNotPresent
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=zookeeper-0.zookeeper-servers:2888:3888;2181
                server.2=zookeeper-1.zookeeper-servers:2888:3888;2181
                server.3=zookeeper-2.zookeeper-servers:2888:3888;2181
            - { name: ZOO_CFG_EXTRA, value: quorumListenOnAllIPs=true }
            - { name: ZOO_4LW_COMMANDS_WHITELIST, value: "ruok,srvr" }
          volumeMounts: [{ name: data, mountPath: /data }, { name: datalog, mountPath: /datalog }]
          readinessProbe: { exec: { command: [sh, -c, "echo ruok | nc 127.0.0.1 2181 | grep imok"] }, timeoutSeconds: 10 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
    - metadata: { name: datalog }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 10Gi } } }
