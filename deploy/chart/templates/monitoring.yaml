{{- if .Values.podMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ include "rondo.fullname" . }}
  labels: {{ include "rondo.labels" (list . .Values.podMonitor.labels) }}
spec:
  selector: {matchLabels: {{ include "rondo.selector" . }}}
  podMetricsEndpoints:
    - port: http
      interval: {{ .Values.podMonitor.interval }}
      relabelings:
        # The alerts and the dashboard expect one job per cluster, whose name starts with rondo.
        - {action: replace, targetLabel: job, replacement: rondo-{{ .Release.Namespace }}-{{ include "rondo.fullname" . }}}
        - {action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name]}
      {{- with .Values.podMonitor.tokenSecret }}
      authorization: {credentials: {name: {{ quote . }}, key: token}}
      {{- end }}
      {{- if .Values.secret }}
      {{- $managed := not (empty .Values.certManager.issuerRef.name) }}
      {{- $secret := ternary (print (include "rondo.fullname" .) "-0-tls") .Values.secret (and $managed (not .Values.certManager.csi)) }}
      {{- $pair := ternary "tls" (print (include "rondo.fullname" .) "-0") $managed }}
      scheme: https
      tlsConfig:
        serverName: {{ include "rondo.fullname" . }}.{{ .Release.Namespace }}.svc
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
  name: {{ include "rondo.fullname" $ }}
  labels: {{ include "rondo.labels" (list $ $.Values.prometheusRule.labels) }}
{{- $rules := . }}
{{- with $.Values.prometheusRule.manualURL }}
{{- /* The URL may name the manual or its parent. */}}
{{- $parent := . | trimSuffix "/" | trimSuffix "/manual" }}
{{- $rules = regexReplaceAllLiteral `[{]{2} with query "rondo_manual_info".*? end [}]{2}` $rules (print $parent "/manual") }}
{{- end }}
spec: {{- $rules | nindent 2 }}
{{- end }}
