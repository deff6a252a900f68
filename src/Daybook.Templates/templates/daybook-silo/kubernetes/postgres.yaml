# One PostgreSQL server without failover, for read models and the keys of personal data.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app-1-postgres
spec:
  replicas: 1
  serviceName: app-1-postgres
  selector:
    matchLabels:
      app: app-1-postgres
  template:
    metadata:
      labels:
        app: app-1-postgres
    spec:
      enableServiceLinks: false
      containers:
        - name: postgres
          image: postgres:18
          env:
            - name: POSTGRES_USER
              value: daybook
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef:
                  name: app-1
                  key: postgres-password
          readinessProbe:
            exec:
              command: [pg_isready, --host, 127.0.0.1, --username, daybook]
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 250m
              memory: 512Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/postgresql
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
---
apiVersion: v1
kind: Service
metadata:
  name: app-1-postgres
spec:
  clusterIP: None
  selector:
    app: app-1-postgres
  ports:
    - port: 5432
---
# Give a pod that runs the daybook tool the label app: app-1-tool.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: app-1-postgres
spec:
  podSelector:
    matchLabels:
      app: app-1-postgres
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchExpressions:
              - key: app
                operator: In
                values: [app-1, app-1-tool]
