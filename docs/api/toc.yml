- name: Overview
  href: README.md
- name: Packages
  items:
  - name: Daybook.EntityFrameworkCore
    href: ../../src/Daybook.EntityFrameworkCore/README.md
  - name: Daybook.Marten
    href: ../../src/Daybook.Marten/README.md
  - name: Daybook.MediatR
    href: ../../src/Daybook.MediatR/README.md
  - name: Daybook.Messaging
    href: ../../src/Daybook.Messaging/README.md
  - name: Daybook.Messaging.Kafka
    href: ../../src/Daybook.Messaging.Kafka/README.md
  - name: Daybook.Messaging.Nats
    href: ../../src/Daybook.Messaging.Nats/README.md
  - name: Daybook.Messaging.Pulsar
    href: ../../src/Daybook.Messaging.Pulsar/README.md
  - name: Daybook.Plugins
    href: ../../src/Daybook.Plugins/README.md
  - name: Daybook.Templates
    href: ../../src/Daybook.Templates/README.md
  - name: Daybook.Tiering
    href: ../../src/Daybook.Tiering/README.md
  - name: Daybook.Tiering.Azure
    href: ../../src/Daybook.Tiering.Azure/README.md
  - name: Daybook.Tiering.S3
    href: ../../src/Daybook.Tiering.S3/README.md
- name: Namespaces
  href: ../site/obj/api/toc.yml
  expanded: true
