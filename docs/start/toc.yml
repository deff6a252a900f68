- name: Overview
  href: README.md
- name: First steps
- name: Installing
  href: install.md
- name: Tutorial
  href: tutorial.md
- name: Concepts
  href: concepts.md
- name: Choosing a store
  href: stores.md
- name: How do I…
  href: how-to.md
- name: Samples
- name: The first program
  href: ../../README.md
- name: Bank
  href: ../../samples/Bank/README.md
  items:
  - name: Sample journals
    href: ../../samples/Bank/journals/README.md
- name: Bookings
  href: ../../samples/Bookings/README.md
- name: Coming from other systems
- name: Comparison
  href: comparison.md
- name: Coming from Marten
  href: coming-from-marten.md
- name: Coming from MediatR
  href: mediatr.md
- name: Coming from Orleans
  href: coming-from-orleans.md
