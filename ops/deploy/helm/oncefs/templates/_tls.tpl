{{/*
Whether the release uses TLS, whether the chart makes its certificates, and the secret of each identity, as JSON. Without a
connection, lookup finds nothing. The chart then makes no certificates, because each rendering would replace the CA.
*/}}
{{- define "oncefs.tls" -}}
{{- $tls := .Values.tls }}
{{- $connected := not (empty (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "")) }}
{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (printf "%s-master" .Release.Name) }}
{{- $hasCa := not (empty (lookup "v1" "Secret" .Release.Namespace (printf "%s-tls-ca" .Release.Name))) }}
{{- $new := and $connected (not (include "oncefs.hasData" .)) }}

{{- $enabled := $tls.enabled }}
{{- if not (kindIs "bool" $enabled) }}
  {{- $enabled = and (not $tls.plaintext) (or $new $hasCa ($tls.generate | default false)) }}
  {{- if $running }}
    {{- $enabled = false }}
    {{- range (first $running.spec.template.spec.containers).env }}
      {{- $enabled = or $enabled (eq .name "ONCEFS_TLS_DIR") }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $generate := $tls.generate }}
{{- $mounted := false }}
{{- range dig "spec" "template" "spec" "volumes" list $running }}
  {{- $mounted = or $mounted (eq (dig "secret" "secretName" "" .) (printf "%s-tls-master" $.Release.Name)) }}
{{- end }}
{{- if not (kindIs "bool" $generate) }}
  {{- $generate = or $mounted (and (empty $running) (or $hasCa (and $new (not (kindIs "bool" $tls.enabled))))) }}
{{- end }}
{{- $generate = and $enabled $generate }}

{{- $secrets := dict "master" .Values.tls.masterSecret "chunkserver" .Values.tls.chunkserverSecret "gateway" .Values.tls.gatewaySecret "admin" .Values.tls.adminSecret }}
{{- if $generate }}
  {{- range $identity := keys $secrets }}
    {{- $_ := set $secrets $identity (printf "%s-tls-%s" $.Release.Name $identity) }}
  {{- end }}
{{- end }}
{{- toJson (dict "enabled" $enabled "generate" $generate "secrets" $secrets "connected" $connected) }}
{{- end }}
