- name: Start
  href: start/
  topicHref: start/README.md
- name: Build
  href: build/
  topicHref: build/README.md
- name: Test
  href: test/
  topicHref: test/README.md
- name: Deploy
  href: deploy/
  topicHref: deploy/README.md
- name: Operate
  href: operate/
  topicHref: operate/README.md
- name: Reference
  href: reference/
  topicHref: reference/README.md
- name: API
  href: api/
  topicHref: api/README.md
- name: Internals
  href: internals/
  topicHref: internals/README.md
