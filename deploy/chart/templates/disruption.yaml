# Preserves the quorum: a pod can be evicted only while all others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "rondo.fullname" . }}
  labels: {{ include "rondo.labels" (list .) }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "rondo.selector" . }}
