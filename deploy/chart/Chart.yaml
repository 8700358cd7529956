apiVersion: v2
name: rondo
description: A Rondo cluster, which assigns customer conversations to agents
type: application
version: 0.2.0
kubeVersion: ">=1.30.0-0"
