---
# "./portal package" appends the version.
namespace: clusterportal
name: ha
description: Installs ClusterPortal, applies topologies, and patches nodes one at a time.
readme: README.md
authors: [the ClusterPortal authors]
tags: [linux, networking]
build_ignore: [.ansible-lint]
