# Four Apache bookies: three store each entry, and autorecovery copies a lost one's entries to the fourth.
apiVersion: v1
kind: ConfigMap
metadata:
  name: app-1-bookkeeper
# The image writes each BK_ variable into bk_server.conf.
data:
  BK_zkServers: app-1-zookeeper-0.app-1-zookeeper:2181,app-1-zookeeper-1.app-1-zookeeper:2181,app-1-zookeeper-2.app-1-zookeeper:2181
  BK_metadataServiceUri: zk+hierarchical://app-1-zookeeper-0.app-1-zookeeper:2181;app-1-zookeeper-1.app-1-zookeeper:2181;app-1-zookeeper-2.app-1-zookeeper:2181/ledgers
  BK_DATA_DIR: /opt/bookkeeper/data
  # Without this line, the journal is in /tmp and is lost with the pod.
  BK_journalDirectories: /opt/bookkeeper/data/journal/bookie
  BK_ledgerDirectories: /opt/bookkeeper/data/ledgers/bookie
  BK_journalSyncData: "true"
  # The admin API can delete ledgers, and has no authentication.
  BK_httpServerEnabled: "false"
  # Autorecovery gives a restarting bookie this many seconds before it copies its entries to the others.
  BK_lostBookieRecoveryDelay: "300"
  BOOKIE_MEM_OPTS: -Xms256m -Xmx1g -XX:MaxDirectMemorySize=1g
---
# At the first start, the bookies race to create the cluster's metadata. Those that lose may restart once.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app-1-bookie
spec:
  replicas: 4
  serviceName: app-1-bookie
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: app-1-bookie
  template:
    metadata:
      labels:
        app: app-1-bookie
    spec:
      enableServiceLinks: false
      # A drained bookie waits for a free node. Two on one node could be the only ones that have an entry.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: app-1-bookie
      securityContext:
        fsGroup: 10000
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: bookie
          image: apache/bookkeeper:4.17.4
          envFrom:
            - configMapRef:
                name: app-1-bookkeeper
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            # Ledgers refer to a bookie by this address, so it must outlast the pod's IP address.
            - name: BK_advertisedAddress
              value: $(POD_NAME).app-1-bookie
          # The port opens before the journal is replayed, so this sends a request (GET_BOOKIE_INFO) and waits for a response.
          readinessProbe:
            timeoutSeconds: 5
            exec:
              command:
                - bash
                - -c
                - |
                  exec 3<>/dev/tcp/127.0.0.1/3181 &&
                  printf '\x00\x00\x00\x0b\x0a\x06\x08\x03\x10\x08\x18\x01\xca\x06\x00' >&3 &&
                  read -r -n 1 -t 4 <&3
          resources:
            requests:
              cpu: 500m
              memory: 2560Mi
          volumeMounts:
            - name: journal
              mountPath: /opt/bookkeeper/data/journal
            - name: ledgers
              mountPath: /opt/bookkeeper/data/ledgers
  volumeClaimTemplates:
    - metadata:
        name: journal
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
    - metadata:
        name: ledgers
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 50Gi
---
apiVersion: v1
kind: Service
metadata:
  name: app-1-bookie
spec:
  clusterIP: None
  # A server must resolve its own name before it is ready.
  publishNotReadyAddresses: true
  selector:
    app: app-1-bookie
  ports:
    - port: 3181
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app-1-bookie
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: app-1-bookie
---
# Give a pod that runs the daybook tool the label app: app-1-tool.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app-1-bookie
spec:
  podSelector:
    matchLabels:
      app: app-1-bookie
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - key: app
                operator: In
                values: [app-1, app-1-tool, app-1-bookie, app-1-autorecovery]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app-1-autorecovery
spec:
  replicas: 1
  selector:
    matchLabels:
      app: app-1-autorecovery
  template:
    metadata:
      labels:
        app: app-1-autorecovery
    spec:
      enableServiceLinks: false
      containers:
        - name: autorecovery
          image: apache/bookkeeper:4.17.4
          args: [/opt/bookkeeper/bin/bookkeeper, autorecovery]
          envFrom:
            - configMapRef:
                name: app-1-bookkeeper
          resources:
            requests:
              cpu: 100m
              memory: 1Gi
