apiVersion: v2
name: rondo
description: A Rondo cluster, which assigns customer conversations to agents
type: application
# scripts/generate copies both versions from cmd/rondo/version.go.
version: 0.23.0
appVersion: 0.23.0
kubeVersion: ">=1.30.0-0"
