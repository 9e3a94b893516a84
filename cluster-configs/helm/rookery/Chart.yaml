apiVersion: v2
name: rookery
description: The replicated back end of a messenger. The manual's page kubernetes.md explains it.
type: application
version: 0.10.0
appVersion: "0.10"
kubeVersion: ">=1.28.0-0"
