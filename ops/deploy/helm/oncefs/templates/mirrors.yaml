{{- $tls := include "oncefs.tls" . | fromJson }}
{{- range $mirror := .Values.mirrors }}
{{- $selector := include "oncefs.selector" (list $ (printf "mirror-%s" $mirror.name)) }}
{{- $pod := include "oncefs.pod" (list $ "mirror" ($mirror.resources | default dict)) | fromYaml }}
{{- $args := list "mirror" "run" "--from" $mirror.from }}
{{- $secrets := dict }}
{{- if $tls.enabled }}
{{- $_ := set $secrets "target" $tls.secrets.admin }}
{{- end }}
{{- with $mirror.tlsSecret }}
{{- $_ := set $secrets "source" . }}
{{- $args = concat $args (list "--from-tls" "/etc/oncefs/source") }}
{{- end }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $.Release.Name }}-mirror-{{ $mirror.name }}
  labels: {{- $selector | nindent 4 }}
spec:
  replicas: 1
  # Two processes of one mirror would keep taking it over from each other.
  strategy:
    type: Recreate
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
    spec:
      {{- toYaml $pod.spec | nindent 6 }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 9640
        runAsGroup: 9640
        fsGroup: 9640
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: mirror
          image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion | toString) | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args: {{ concat $args ($mirror.args | default list) (list $mirror.source $mirror.target) | toJson }}
          env:
            - name: ONCEFS_MASTERS
              value: {{ include "oncefs.masters" $ | quote }}
            - name: ONCEFS_SUPERVISED
              value: "1"
            {{- if $tls.enabled }}
            - name: ONCEFS_TLS_DIR
              value: /etc/oncefs/target
            {{- end }}
            {{- with $pod.env }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- range $key, $value := $.Values.env }}
            - name: {{ $key }}
              value: {{ $value | quote }}
            {{- end }}
          resources: {{ toJson ($mirror.resources | default dict) }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- range $side, $_ := $secrets }}
            - name: {{ $side }}
              mountPath: /etc/oncefs/{{ $side }}
              readOnly: true
            {{- end }}
            {{- with $pod.mounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $pod.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- range $side, $secret := $secrets }}
        - name: {{ $side }}
          secret:
            secretName: {{ $secret | quote }}
            defaultMode: 0440
        {{- end }}
{{- end }}
