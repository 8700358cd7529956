{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "rondo.fullname" . }}
  labels: {{ include "rondo.labels" (list .) }}
spec:
  podSelector: {matchLabels: {{ include "rondo.selector" . }}}
  policyTypes: [Ingress]
  ingress:
    # This includes the Job, because rondo recover checks that no node responds.
    - from:
        - podSelector:
            matchLabels: {app.kubernetes.io/instance: {{ .Release.Name | quote }}}
            matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [{{ include "rondo.name" . }}, {{ include "rondo.name" . }}-job]}]
      ports: [{port: 4600}, {port: 4601}, {port: 4602}, {port: 4602, protocol: UDP}]
    - ports: [{port: 4600}]
      {{- with .Values.networkPolicy.clients }}
      from: {{ toJson . }}
      {{- end }}
{{- end }}
