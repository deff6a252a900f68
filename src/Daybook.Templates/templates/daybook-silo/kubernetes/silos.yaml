# Three silos, for Kubernetes 1.30 or later. Set the image below.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app-1
spec:
  replicas: 3
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  selector:
    matchLabels:
      app: app-1
  template:
    metadata:
      labels:
        app: app-1
    spec:
      # 5 seconds for preStop, and up to 30 for the host to finish its requests and hand its partitions over.
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app: app-1
      containers:
        - name: app
          image: registry.example.com/app-1:1.0.0
          ports:
            - name: http
              containerPort: 8080
            - name: silo
              containerPort: 11111
          env:
            - name: ZooKeeper
              value: app-1-zookeeper-0.app-1-zookeeper:2181,app-1-zookeeper-1.app-1-zookeeper:2181,app-1-zookeeper-2.app-1-zookeeper:2181
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: app-1
                  key: postgres-password
            - name: ConnectionStrings__ReadModels
              value: Host=app-1-postgres;Database=daybook;Username=daybook;Password=$(POSTGRES_PASSWORD)
            - name: Silo__AdvertisedIPAddress
              valueFrom:
                fieldRef:
                  fieldPath: status.podIP
            - name: OTEL_SERVICE_NAME
              value: app-1
            # - name: OTEL_EXPORTER_OTLP_ENDPOINT
            #   value: http://collector:4317
            # The gateway rejects all requests until you name your identity provider:
            # - name: Authentication__Schemes__Bearer__Authority
            #   value: https://login.example.com
            # - name: Authentication__Schemes__Bearer__ValidAudience
            #   value: app-1
          # HTTP starts once ZooKeeper is reachable.
          startupProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 150
          livenessProbe:
            httpGet:
              path: /health/live
              port: http
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 3
          # Tolerates a failover, during which requests wait for the next owner.
          readinessProbe:
            httpGet:
              path: /health
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 3
          # Keeps serving until the load balancer has stopped sending requests.
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            requests:
              cpu: 500m
              memory: 512Mi
            # The book fits its caches to this limit.
            limits:
              memory: 1Gi
          # Passes the "restricted" Pod Security level.
          securityContext:
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities:
              drop: [ALL]
            seccompProfile:
              type: RuntimeDefault
---
apiVersion: v1
kind: Service
metadata:
  name: app-1
spec:
  selector:
    app: app-1
  ports:
    - name: http
      port: 80
      targetPort: http
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: app-1
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app: app-1
---
# Silos trust whoever reaches their ports. Add your Orleans clients here.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app-1
spec:
  podSelector:
    matchLabels:
      app: app-1
  policyTypes: [Ingress]
  ingress:
    - ports:
        - port: http
    - from:
        - podSelector:
            matchLabels:
              app: app-1
      ports:
        - port: silo
        - port: gateway
