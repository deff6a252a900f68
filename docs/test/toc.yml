- name: Overview
  href: README.md
- name: Testing
  href: testing.md
- name: Analyzers
  href: ../analyzers.md
