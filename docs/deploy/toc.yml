- name: Overview
  href: README.md
- name: Going to production
- name: Docker and Kubernetes
  href: deploying.md
- name: Aspire
  href: aspire.md
- name: PostgreSQL
  href: postgres.md
- name: Replicas
  href: replicas.md
- name: Orleans silos
  href: orleans.md
- name: Sizing
  href: sizing.md
- name: Security
  href: security.md
- name: Trimming and native AOT
  href: native.md
- name: New releases
- name: Upgrading
  href: upgrading.md
- name: Changing stored types
  href: shapes.md
- name: Changing Apply
  href: folds.md
