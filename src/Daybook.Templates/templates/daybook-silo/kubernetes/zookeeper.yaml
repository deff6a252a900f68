# Three ZooKeeper servers, so that one may fail.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app-1-zookeeper
spec:
  replicas: 3
  serviceName: app-1-zookeeper
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: app-1-zookeeper
  template:
    metadata:
      labels:
        app: app-1-zookeeper
    spec:
      enableServiceLinks: false
      # A drained server waits for a free node. Two on one node would take the quorum with them.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: app-1-zookeeper
      containers:
        - name: zookeeper
          image: zookeeper:3.9.3
          # Server ids start at 1, and pod numbers at 0.
          command: [bash, -c, "export ZOO_MY_ID=`expr ${HOSTNAME##*-} + 1`; exec /docker-entrypoint.sh zkServer.sh start-foreground"]
          env:
            - name: ZOO_SERVERS
              value: >-
                server.1=app-1-zookeeper-0.app-1-zookeeper:2888:3888;2181
                server.2=app-1-zookeeper-1.app-1-zookeeper:2888:3888;2181
                server.3=app-1-zookeeper-2.app-1-zookeeper:2888:3888;2181
            - name: ZOO_TICK_TIME
              value: "1000"
            - name: ZOO_INIT_LIMIT
              value: "20"
            - name: ZOO_SYNC_LIMIT
              value: "10"
            - name: ZOO_AUTOPURGE_PURGEINTERVAL
              value: "1"
            - name: ZOO_ADMINSERVER_ENABLED
              value: "false"
            - name: ZOO_CFG_EXTRA
              value: quorumListenOnAllIPs=true electionPortBindRetry=0
          # A server reports its mode only while it is part of a quorum.
          readinessProbe:
            exec:
              command: [bash, -c, "exec 3<>/dev/tcp/127.0.0.1/2181 && printf srvr >&3 && grep -q Mode: <&3"]
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 1280Mi
          volumeMounts:
            - name: data
              mountPath: /data
            - name: log
              mountPath: /datalog
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
    - metadata:
        name: log
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 5Gi
---
apiVersion: v1
kind: Service
metadata:
  name: app-1-zookeeper
spec:
  clusterIP: None
  # A server must resolve its own name before it is ready.
  publishNotReadyAddresses: true
  selector:
    app: app-1-zookeeper
  ports:
    - port: 2181
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app-1-zookeeper
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: app-1-zookeeper
---
# Give a pod that runs the daybook tool the label app: app-1-tool.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app-1-zookeeper
spec:
  podSelector:
    matchLabels:
      app: app-1-zookeeper
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - key: app
                operator: In
                values: [app-1, app-1-tool, app-1-zookeeper, app-1-bookie, app-1-autorecovery]
