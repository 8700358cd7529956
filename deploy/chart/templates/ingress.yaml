{{- with .Values.ingress }}
{{- if .enabled }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ include "rondo.fullname" $ }}
  labels: {{ include "rondo.labels" (list $) }}
  annotations: {{ toJson .annotations }}
spec:
  {{- with .className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- if .tlsSecret }}
  tls: [{hosts: [{{ quote .host }}], secretName: {{ quote .tlsSecret }}}]
  {{- end }}
  rules:
    - host: {{ required "ingress.host is required: the public host name, such as rondo.example.com" .host | quote }}
      http:
        paths:
          - path: {{ quote .path }}
            pathType: Prefix
            backend: {service: {name: {{ include "rondo.fullname" $ }}, port: {name: http}}}
{{- end }}
{{- end }}
