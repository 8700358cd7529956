{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{ include "rondo.labels" (list . .Values.podMonitor.labels) }}
spec:
  selector: {matchLabels: {{ include "rondo.selector" . }}}
  podMetricsEndpoints:
    - port: http
      interval: {{ .Values.podMonitor.interval }}
      relabelings:
        # The alerts and the dashboard expect one job per cluster, whose name starts with rondo.
        - {action: replace, targetLabel: job, replacement: rondo-{{ .Release.Namespace }}-{{ .Release.Name }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- with .Values.podMonitor.tokenSecret }}
      authorization: {credentials: {name: {{ quote . }}, key: token}}
      {{- end }}
      {{- if .Values.secret }}
      {{- $managed := not (empty .Values.certManager.issuerRef.name) }}
      {{- $secret := ternary (print .Release.Name "-0-tls") .Values.secret (and $managed (not .Values.certManager.csi)) }}
      {{- $pair := ternary "tls" (print .Release.Name "-0") $managed }}
      scheme: https
      tlsConfig:
        serverName: {{ .Release.Name }}.{{ .Release.Namespace }}.svc
        ca: {secret: {name: {{ quote $secret }}, key: ca.crt}}
        {{- if .Values.requireClientCertificates }}
        cert: {secret: {name: {{ quote $secret }}, key: {{ $pair }}.crt}}
        keySecret: {name: {{ quote $secret }}, key: {{ $pair }}.key}
        {{- end }}
      {{- end }}
{{- end }}
{{- with .Values.prometheusRule.rules }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ $.Release.Name }}
  labels: {{ include "rondo.labels" (list $ $.Values.prometheusRule.labels) }}
spec: {{- . | nindent 2 }}
{{- end }}
