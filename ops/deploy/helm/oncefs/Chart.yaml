apiVersion: v2
name: oncefs
description: A distributed file system with exactly-once append
type: application
version: 0.6.0
appVersion: 0.6.0
kubeVersion: ">=1.21.0-0"
