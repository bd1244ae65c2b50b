{{/* The masters' addresses, separated by commas. */}}
{{- define "oncefs.masters" -}}
{{- $addresses := list }}
{{- range until (int .Values.master.replicas) }}
{{- $addresses = append $addresses (printf "%s-master-%d.%s-master.%s.svc.%s:9640" $.Release.Name . $.Release.Name $.Release.Namespace $.Values.clusterDomain) }}
{{- end }}
{{- join "," $addresses }}
{{- end }}

{{/* The labels that select the pods of one role. Takes a list of the root context and the role. */}}
{{- define "oncefs.selector" -}}
app.kubernetes.io/name: oncefs
app.kubernetes.io/instance: {{ (first .).Release.Name }}
app.kubernetes.io/component: {{ last . }}
{{- end }}
