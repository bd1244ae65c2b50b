{{- /*
Refuses values that would lose the quorum or a volume, or that no pod could run with, before anything is changed. Most checks
compare them with what is in the Kubernetes cluster, and so have no effect in `helm template`. It creates no resource.
*/}}
{{- $tls := include "oncefs.tls" . | fromJson }}
{{- if and (not $tls.enabled) (not .Values.tls.plaintext) }}
  {{- fail "without TLS, everybody who can reach a pod is an administrator; set tls.plaintext=true to accept that, or tls.enabled=true with your secrets. The chart makes certificates only for a new installation by `helm install`, or with tls.generate=true" }}
{{- else if and $tls.generate (not $tls.connected) }}
  {{- fail "tls.generate needs `helm install` or `helm upgrade`, because each rendering without a connection would replace the CA" }}
{{- end }}
{{- $modes := dict "off" 0 "allow" 1 "prefer" 2 "require" 3 }}
{{- range $role := list "master" "chunkserver" }}
{{- $values := index $.Values $role }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $replicas := int $values.replicas }}
{{- $disks := int ($values.disks | default 1) }}
{{- $decommissioned := ternary ($values.decommissioned | default list) list (eq $role "chunkserver") }}
{{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace $name }}
{{- $env := dict }}
{{- $volumes := list }}
{{- range (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace "").items }}
  {{- if regexMatch (printf "^disk[0-9]+-%s-[0-9]+$" (regexQuoteMeta $name)) .metadata.name }}
    {{- $volumes = append $volumes .metadata.name }}
  {{- end }}
{{- end }}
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
  {{- $after := ternary (($.Values.env | default dict).ONCEFS_TLS_MODE | default "require") "off" $tls.enabled | lower }}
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
  {{- /* The StatefulSet may have been scaled by hand, so the volumes tell which chunkservers have data. */}}
  {{- if eq $role "chunkserver" }}
    {{- $indexes := until (int $running.spec.replicas) }}
    {{- range $volumes }}
      {{- $indexes = append $indexes (int (regexFind "[0-9]+$" .)) }}
    {{- end }}
    {{- range $index := $indexes }}
      {{- if and (ge $index $replicas) (not (has (printf "%s-%d" $name $index) $decommissioned)) }}
        {{- fail (printf "%s.replicas=%d would remove %s-%d with its data; decommission its disks with `oncefs server decommission`, and then name it in chunkserver.decommissioned" $role $replicas $name $index) }}
      {{- end }}
    {{- end }}
  {{- end }}

{{- else }}
  {{- /* The volumes of an uninstalled release stay, and a new installation must use them all. */}}
  {{- range $volumes }}
    {{- $index := int (regexFind "[0-9]+$" .) }}
    {{- $unused := or (ge $index $replicas) (ge (int (regexFind "[0-9]+" .)) $disks) }}
    {{- if and $unused (not (has (printf "%s-%d" $name $index) $decommissioned)) }}
      {{- fail (printf "the volume %s of an earlier installation would not be used; install with the earlier numbers of replicas and disks, or delete all its volumes" .) }}
    {{- end }}
  {{- end }}
{{- end }}
{{- end }}

{{- $choices := include "oncefs.choices" . | fromJson }}
{{- if $choices.zonesUnknown }}
  {{- fail "the volumes of an earlier installation do not show whether it had zones; set zones.enabled to true or false, as it was" }}
{{- end }}
{{- with $choices.zones }}
  {{- $label := .label }}
  {{- $running := lookup "apps/v1" "StatefulSet" $.Release.Namespace (printf "%s-chunkserver" $.Release.Name) }}
  {{- $before := dig "metadata" "annotations" "oncefs.io/choices" "{}" $running | fromJson }}
  {{- if and (ne $label (dig "zones" "label" "" $before)) (dig "checkNodes" true ($.Values.zones | default dict)) }}
    {{- $nodes := lookup "v1" "Node" "" "" }}
    {{- $labelled := empty $nodes }}
    {{- range $nodes.items }}
      {{- $labelled = or $labelled (dig "metadata" "labels" $label "" .) }}
    {{- end }}
    {{- if not $labelled }}
      {{- fail (printf "no node has the label %s, so no pod could run; label the nodes, or set zones.enabled=false to do without zones" $label) }}
    {{- end }}
  {{- end }}
{{- end }}

{{- $jwt := .Values.jwt | default dict }}
{{- if or $jwt.kubernetes $jwt.configMap $jwt.issuer }}
  {{- if eq (empty $jwt.kubernetes) (empty $jwt.configMap) }}
    {{- fail "jwt needs one source of keys; set either jwt.kubernetes=true or jwt.configMap" }}
  {{- else if not $jwt.issuer }}
    {{- fail "jwt.issuer is not set; for Kubernetes, see: kubectl get --raw /.well-known/openid-configuration" }}
  {{- else if not $tls.enabled }}
    {{- fail "jwt needs tls.enabled=true, because tokens are sent only over TLS" }}
  {{- end }}
{{- end }}
