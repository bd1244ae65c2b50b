{{- /*
Makes a CA and the certificates of the servers and of the administrator. A secret that exists is rendered as it is, so a CA is
never replaced, and a deleted certificate is issued again. Helm cannot issue a URI name, so the identity is the subject.
*/}}
{{- $tls := include "oncefs.tls" . | fromJson }}
{{- if $tls.generate }}
{{- $days := 3653 }}
{{- $caName := printf "%s-tls-ca" .Release.Name }}
{{- $all := dict }}
{{- range $name := append (values $tls.secrets) $caName }}
  {{- $_ := set $all $name (lookup "v1" "Secret" $.Release.Namespace $name).data }}
{{- end }}

{{- if not (get $all $caName) }}
  {{- range $name := values $tls.secrets }}
    {{- if get $all $name }}
      {{- fail (printf "the secret %s is missing, and a new CA would lock out every client; restore it, or set tls.enabled=true and tls.generate=false and name your own secrets" $caName) }}
    {{- end }}
  {{- end }}
  {{- $made := genCAWithKey (printf "oncefs://%s" .Release.Name) $days (genPrivateKey "ecdsa") }}
  {{- $_ := set $all $caName (dict "ca.crt" (b64enc $made.Cert) "ca.key" (b64enc $made.Key)) }}
{{- end }}
{{- $authority := get $all $caName }}

{{- $principals := dict "master" "master" "chunkserver" "chunkserver" "gateway" "oncefs-gateway" "admin" "admin" }}
{{- range $role, $name := $tls.secrets }}
  {{- if not (get $all $name) }}
    {{- $service := printf "%s-%s" $.Release.Name $role }}
    {{- $qualified := printf "%s.%s.svc.%s" $service $.Release.Namespace $.Values.clusterDomain }}
    {{- $hosts := list $qualified (printf "*.%s" $qualified) (printf "%s.%s.svc" $service $.Release.Namespace) (printf "%s.%s" $service $.Release.Namespace) $service "localhost" }}
    {{- $isServer := ne $role "admin" }}
    {{- $subject := printf "oncefs://%s/%s/%s" $.Release.Name $role (get $principals $role) }}
    {{- $ca := buildCustomCert (get $authority "ca.crt") (get $authority "ca.key") }}
    {{- $made := genSignedCertWithKey $subject (ternary (list "127.0.0.1") list $isServer) (ternary $hosts list $isServer) $days $ca (genPrivateKey "ecdsa") }}
    {{- $_ := set $all $name (dict "ca.crt" (get $authority "ca.crt") "tls.crt" (b64enc $made.Cert) "tls.key" (b64enc $made.Key)) }}
  {{- end }}
{{- end }}

{{- range $name, $data := $all }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "oncefs.selector" (list $ "tls") | nindent 4 }}
  annotations:
    # The volumes outlast the release too.
    helm.sh/resource-policy: keep
data: {{- toYaml $data | nindent 2 }}
{{- end }}
{{- end }}
