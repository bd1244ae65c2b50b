{{- /*
Refuses values that would lose the quorum or a volume, before anything is changed. It compares them with what is in the
Kubernetes cluster, so it has no effect in `helm template`. It creates no resource.
*/}}
{{- $modes := dict "off" 0 "allow" 1 "prefer" 2 "require" 3 }}
{{- range $role := list "master" "chunkserver" }}
{{- $values := index $.Values $role }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $replicas := int $values.replicas }}
{{- $disks := int ($values.disks | default 1) }}
{{- $decommissioned := ternary ($values.decommissioned | default list) list (eq $role "chunkserver") }}
{{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name }}
{{- $env := dict }}
{{- range $index := until $replicas }}
  {{- if has (printf "%s-%d" $name $index) $decommissioned }}
    {{- fail (printf "%s-%d would be in service again; remove it from chunkserver.decommissioned" $name $index) }}
  {{- end }}
{{- end }}

{{- if $running }}
  {{- range (first $running.spec.template.spec.containers).env }}
    {{- $_ := set $env .name (.value | default "") }}
  {{- end }}
  {{- $masters := len (splitList "," $env.ONCEFS_MASTERS) }}
  {{- if ne $masters (int $.Values.master.replicas) }}
    {{- fail (printf "master.replicas must stay %d: the masters' quorum was formed with that number" $masters) }}
  {{- end }}
  {{- $wanted := dict "ONCEFS_MASTERS" (include "oncefs.masters" $) "DATA_DIR" "/disks/0" "ONCEFS_MASTER_DIR" "" "ONCEFS_CHUNKSERVER_DIR" "" "ONCEFS_CHUNKSERVER_ADDRESS" "" }}
  {{- range $key := list "ADVERTISED_HOST" "ONCEFS_CHUNKSERVER_DIRS" }}
    {{- $_ := set $wanted $key (get $env $key) }}
  {{- end }}
  {{- range $key, $value := $wanted }}
    {{- if ne (toString (get ($.Values.env | default dict) $key | default $value)) (get $env $key) }}
      {{- fail (printf "%s must stay %q, or the servers would lose each other or their data; check clusterDomain and env" $key (get $env $key)) }}
    {{- end }}
  {{- end }}

  {{- $before := ternary ($env.ONCEFS_TLS_MODE | default "require") "off" (hasKey $env "ONCEFS_TLS_DIR") | lower }}
  {{- $after := ternary (($.Values.env | default dict).ONCEFS_TLS_MODE | default "require") "off" $.Values.tls.enabled | lower }}
  {{- $step := sub (get $modes $after) (get $modes $before) }}
  {{- if or (gt $step 1) (lt $step -1) }}
    {{- fail (printf "TLS cannot go from %s to %s, because restarted servers could not reach the others; pass through env.ONCEFS_TLS_MODE=allow and prefer, and restart after each step" $before $after) }}
  {{- end }}

  {{- $claims := $running.spec.volumeClaimTemplates }}
  {{- $claim := (first $claims).spec }}
  {{- if ne (len $claims) $disks }}
    {{- fail (printf "%s.disks must stay %d: Kubernetes cannot change the volumes of a StatefulSet" $role (len $claims)) }}
  {{- end }}
  {{- if ne ($claim.storageClassName | default "") ($values.storageClass | default "") }}
    {{- fail (printf "%s.storageClass must stay %q: Kubernetes cannot change the volumes of a StatefulSet" $role ($claim.storageClassName | default "")) }}
  {{- end }}
  {{- range $index := untilStep $replicas (int $running.spec.replicas) 1 }}
    {{- if not (has (printf "%s-%d" $name $index) $decommissioned) }}
      {{- fail (printf "%s.replicas=%d would remove %s-%d with its data; decommission its disks with `oncefs server decommission`, and then name it in chunkserver.decommissioned" $role $replicas $name $index) }}
    {{- end }}
  {{- end }}

{{- else }}
  {{- /* The volumes of an uninstalled release stay, and a new installation must use them all. */}}
  {{- range (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace "").items }}
    {{- if regexMatch (printf "^disk[0-9]+-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name }}
      {{- $index := int (regexFind "[0-9]+$" .metadata.name) }}
      {{- $unused := or (ge $index $replicas) (ge (int (regexFind "[0-9]+" .metadata.name)) $disks) }}
      {{- if and $unused (not (has (printf "%s-%d" $name $index) $decommissioned)) }}
        {{- fail (printf "the volume %s of an earlier installation would not be used; install with the earlier numbers of replicas and disks, or delete all its volumes" .metadata.name) }}
      {{- end }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}
