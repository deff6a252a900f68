# Two replicas on one PostgreSQL, at http://localhost:8080 and http://localhost:8081.
# Put POSTGRES_PASSWORD=... into the file .env, then: docker compose up --build
# The gateway needs a bearer token. To try it without an identity provider, add ALLOW_ANONYMOUS=true to .env.
name: app-1

x-replica: &replica
  build: .
  environment:
    ConnectionStrings__Daybook: Host=postgres;Database=daybook;Username=daybook;Password=${POSTGRES_PASSWORD:?set it in .env}
    Daybook__AllowAnonymous: ${ALLOW_ANONYMOUS:-false}
  depends_on:
    postgres:
      condition: service_healthy
  # A replica that the others have declared dead exits.
  restart: unless-stopped
  # The host takes up to 30 seconds to finish its requests and hand the book over.
  stop_grace_period: 45s

services:
  replica-1:
    <<: *replica
    ports: ["127.0.0.1:8080:8080"]

  replica-2:
    <<: *replica
    ports: ["127.0.0.1:8081:8080"]

  postgres:
    image: postgres:18
    environment:
      POSTGRES_USER: daybook
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?set it in .env}
    volumes: ["postgres:/var/lib/postgresql"]
    restart: unless-stopped
    healthcheck:
      test: ["CMD", "pg_isready", "--host", "127.0.0.1", "--username", "daybook"]
      interval: 2s
      retries: 30

volumes:
  postgres:
