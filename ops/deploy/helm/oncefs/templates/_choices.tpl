{{/*
What the release uses where its values leave the choice to the chart, as JSON. The StatefulSets record the result in an
annotation, so that an upgrade keeps it, with or without --reuse-values. A release of version 0.4.0 has no such annotation,
no zones, and no account for each role.

Only a new installation gets zones and accounts unasked. `helm template` cannot tell whether it renders one.
*/}}
{{- define "oncefs.choices" -}}
{{- $zones := .Values.zones | default dict }}
{{- $accounts := .Values.serviceAccount | default dict }}
{{- $running := dict }}
{{- range $role := list "master" "chunkserver" }}
  {{- $running = lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $.Release.Name $role) | default $running }}
{{- end }}
{{- $before := dig "metadata" "annotations" "oncefs.io/choices" "{}" $running | fromJson }}
{{- /* Without a connection, lookup returns nothing at all, and not an empty list. */}}
{{- $claims := lookup "v1" "PersistentVolumeClaim" .Release.Namespace "" }}
{{- $hasData := not (empty (include "oncefs.hasData" .)) }}
{{- $new := and (not (empty $claims)) (not $hasData) }}
{{- $ownRacks := pick (.Values.env | default dict) "ONCEFS_CHUNKSERVER_RACK" "ONCEFS_MASTER_RACK" "ONCEFS_CLIENT_RACK" }}

{{- $choices := dict "perRole" (or $new ($before.perRole | default false)) }}
{{- if kindIs "bool" $accounts.perRole }}
  {{- $_ := set $choices "perRole" $accounts.perRole }}
{{- end }}

{{- $enabled := or (and $new (not $ownRacks)) $before.zones }}
{{- if kindIs "bool" $zones.enabled }}
  {{- $enabled = $zones.enabled }}
{{- else if and $hasData (not $running) }}
  {{- $_ := set $choices "zonesUnknown" true }}
{{- end }}
{{- if $enabled }}
  {{- if $ownRacks }}
    {{- fail (printf "the zones are the racks; remove env.%s, or set zones.enabled=false" (keys $ownRacks | sortAlpha | first)) }}
  {{- end }}
  {{- $had := $before.zones | default dict }}
  {{- $label := $zones.label | default $had.label | default "topology.kubernetes.io/zone" }}
  {{- $copied := eq $label "topology.kubernetes.io/zone" }}
  {{- $source := ternary "pod" "node" (semverCompare ">=1.35.0-0" .Capabilities.KubeVersion.Version) }}
  {{- $source = $zones.source | default (ternary ($had.source | default $source) "node" $copied) }}
  {{- if and (eq $source "pod") (not $copied) }}
    {{- fail (printf "Kubernetes does not copy the label %s to pods; set zones.source=node" $label) }}
  {{- end }}
  {{- /* Existing volumes may be spread unevenly, and their pods must still be scheduled. */}}
  {{- $spread := $zones.spread | default $had.spread | default (ternary "preferred" "required" $hasData) }}
  {{- $_ := set $choices "zones" (dict "label" $label "source" $source "spread" $spread) }}
{{- end }}
{{- toJson $choices }}
{{- end }}

{{/*
The service account of a role, as JSON: its name, which is empty for the namespace's default account, and whether the chart
creates it for this role. Takes a list of the root context and the role.
*/}}
{{- define "oncefs.account" -}}
{{- $root := first . }}
{{- $role := last . }}
{{- $own := get ($root.Values.serviceAccount | default dict) $role | default dict }}
{{- $shared := ternary (include "oncefs.serviceAccount" $root) "" (has $role (list "master" "chunkserver")) }}
{{- if $own.name }}
  {{- toJson (dict "name" $own.name) }}
{{- else if or $own.annotations (and (not $shared) (include "oncefs.choices" $root | fromJson).perRole) }}
  {{- toJson (dict "name" (printf "%s-%s" $root.Release.Name $role) "create" true "annotations" ($own.annotations | default dict)) }}
{{- else }}
  {{- toJson (dict "name" $shared) }}
{{- end }}
{{- end }}

{{/* "true" if the release has StatefulSets, or volumes of an earlier installation. Otherwise nothing. */}}
{{- define "oncefs.hasData" -}}
{{- $found := false }}
{{- range $role := list "master" "chunkserver" }}
  {{- $found = or $found (lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-%s" $.Release.Name $role)) }}
{{- end }}
{{- range (lookup "v1" "PersistentVolumeClaim" .Release.Namespace "").items }}
  {{- $found = or $found (regexMatch (printf "^disk[0-9]+-%s-(master|chunkserver)-[0-9]+$" (regexQuoteMeta $.Release.Name)) .metadata.name) }}
{{- end }}
{{- if $found }}true{{ end }}
{{- end }}
