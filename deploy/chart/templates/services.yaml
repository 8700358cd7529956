# Headless service for node discovery. It includes pods that are not ready yet.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rondo.fullname" . }}-nodes
  labels: {{ include "rondo.labels" (list .) }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "rondo.selector" . }}
  ports:
    - {name: http, port: 4600}
    - {name: cluster, port: 4601}
    - {name: gossip, port: 4602}
    - {name: gossip-udp, port: 4602, protocol: UDP}
---
# Service for the API and web console. Any node accepts any request.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "rondo.fullname" . }}
  labels: {{ include "rondo.labels" (list .) }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector: {{ include "rondo.selector" . }}
  ports:
    - {name: http, port: 4600, targetPort: http, appProtocol: {{ ternary "http" "https" (not .Values.secret) }}}
