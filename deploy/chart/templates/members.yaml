{{- /*
Rejects unsafe scaling. The previous number of nodes comes from the ConfigMap, because the
StatefulSet's replicas also change when the pods are only stopped. lookup finds nothing during
installation and in helm template.
*/}}
{{- $nodes := int .Values.nodes }}
{{- $namespace := .Release.Namespace }}
{{- $before := lookup "v1" "ConfigMap" $namespace (print (include "rondo.fullname" .) "-members") | dig "data" "nodes" "" }}
{{- $before = $before | default (lookup "apps/v1" "StatefulSet" $namespace (include "rondo.fullname" .) | dig "spec" "replicas" 0) | default $nodes | int }}

{{- range untilStep $nodes $before 1 }}
{{- $name := printf "%s-%d" (include "rondo.fullname" $) . }}
{{- $pod := lookup "v1" "Pod" $namespace $name }}
{{- $left := eq (dig "metadata" "annotations" "rondo/removed" "" $pod) "true" }}
{{- /* After a recovery, a stopped pod without a volume has nothing to lose. */}}
{{- if not (or $pod (lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $name))) }}{{ $left = true }}{{ end }}
{{- range dig "status" "containerStatuses" list $pod }}
{{- /* A node that has left exits with 0, and is never ready again. */}}
{{- if and (eq .name "rondo") (not .ready) (eq (dig "state" "terminated" "exitCode" (dig "lastState" "terminated" "exitCode" 1 .) . | int) 0) }}{{ $left = true }}{{ end }}
{{- end }}
{{- if not $left }}
{{- fail (printf "cannot scale down to %d nodes: %s may still be a member, and stopping it would put the quorum at risk. Run kubectl exec %s -- /usr/bin/rondo cluster leave --yes, wait a few seconds and try again. If you have removed it with rondo cluster remove, run kubectl annotate pod %s rondo/removed=true" $nodes $name $name $name) }}
{{- end }}
{{- end }}

{{- range untilStep $before $nodes 1 }}
{{- $claim := printf "data-%s-%d" (include "rondo.fullname" $) . }}
{{- if lookup "v1" "PersistentVolumeClaim" $namespace $claim }}
{{- fail (printf "cannot scale up to %d nodes: the volume %s belongs to an earlier node, which cannot rejoin once it has left. Run kubectl delete pvc %s and try again" $nodes $claim $claim) }}
{{- end }}
{{- end }}
# The settings that depend on the number of nodes. Changing them here restarts no pod.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "rondo.fullname" . }}-members
  labels: {{ include "rondo.labels" (list .) }}
data:
  nodes: {{ quote $nodes }}
  join: {{ ternary "" (print (include "rondo.domain" .) ":4602") (eq $nodes 1) | quote }}
