{{- $tls := include "oncefs.tls" . | fromJson }}
{{- range $role, $port := dict "master" 9640 "chunkserver" 9650 }}
{{- $values := index $.Values $role }}
{{- $name := printf "%s-%s" $.Release.Name $role }}
{{- $selector := include "oncefs.selector" (list $ $role) }}
{{- $scheme := ternary "HTTPS" "HTTP" $tls.enabled }}
{{- $disks := until (int ($values.disks | default 1)) }}
{{- $maintenance := and (eq $role "master") $.Values.master.maintenance }}
{{- $secrets := dict }}
{{- if and $tls.enabled (eq $role "master") }}
{{- $secrets = dict "master" $tls.secrets.master "admin" $tls.secrets.admin }}
{{- else if $tls.enabled }}
{{- $secrets = dict "chunkserver" $tls.secrets.chunkserver }}
{{- end }}
{{- $files := include "oncefs.files" (list $ $role) | fromYaml }}
{{- $pod := include "oncefs.pod" (list $ $role $values.resources) | fromYaml }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $selector | nindent 4 }}
  annotations:
    oncefs.io/choices: {{ include "oncefs.choices" $ | quote }}
spec:
  serviceName: {{ $name }}
  replicas: {{ $values.replicas }}
  # The masters wait for each other on their first start.
  podManagementPolicy: Parallel
  # With that policy, a rolling update would stop a pod while another one is down. The script "restart" replaces them.
  updateStrategy:
    type: OnDelete
    # Removes the default that an installation of version 0.1.0 was given.
    rollingUpdate: null
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: {{ add $port 2 | quote }}
        prometheus.io/scheme: {{ lower $scheme }}
        {{- if or $pod.containers $pod.spec.initContainers }}
        kubectl.kubernetes.io/default-container: {{ $role }}
        {{- end }}
    spec:
      {{- toYaml $pod.spec | nindent 6 }}
      # Kubernetes would set variables such as ONCEFS_MASTER_PORT.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      imagePullSecrets: {{ toJson $.Values.image.pullSecrets }}
      nodeSelector: {{ toJson $values.nodeSelector }}
      tolerations: {{ toJson $values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 9640
        runAsGroup: 9640
        fsGroup: 9640
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: {{ $role }}
          image: {{ printf "%s:%s" $.Values.image.repository ($.Values.image.tag | default $.Chart.AppVersion | toString) | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args: [{{ if $maintenance }}maintenance{{ else }}{{ $role }}{{ end }}]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: ADVERTISED_HOST
              value: $(POD_NAME).{{ $name }}.{{ $.Release.Namespace }}.svc.{{ $.Values.clusterDomain }}
            - name: ONCEFS_MASTERS
              value: {{ include "oncefs.masters" $ | quote }}
            - name: DATA_DIR
              value: /disks/0
            {{- if eq $role "chunkserver" }}
            - name: ONCEFS_CHUNKSERVER_DIRS
              value: "{{ range $disks }}{{ if . }},{{ end }}/disks/{{ . }}/chunkserver{{ end }}"
            {{- end }}
            {{- if $secrets }}
            - name: ONCEFS_TLS_DIR
              value: /etc/oncefs/tls
            {{- else }}
            - name: ONCEFS_PLAINTEXT
              value: "true"
            {{- end }}
            {{- with $pod.env }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- range $key, $value := $files.env }}
            - name: {{ $key }}
              value: {{ $value | quote }}
            {{- end }}
            {{- range $key, $value := $.Values.env }}
            - name: {{ $key }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            - name: grpc
              containerPort: {{ $port }}
            - name: admin
              containerPort: {{ add $port 2 }}
          {{- if not $maintenance }}
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 120
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          {{- end }}
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson $values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- range $disks }}
            - name: disk{{ . }}
              mountPath: /disks/{{ . }}
            {{- end }}
            {{- range $identity, $_ := $secrets }}
            - name: tls-{{ $identity }}
              mountPath: /etc/oncefs/tls/{{ $identity }}
              readOnly: true
            {{- end }}
            {{- range $directory, $_ := $files.secrets }}
            - name: {{ $directory }}
              mountPath: /etc/oncefs/{{ $directory }}
              readOnly: true
            {{- end }}
            {{- with $pod.mounts }}{{ toYaml . | nindent 12 }}{{ end }}
        {{- with $pod.containers }}{{ toYaml . | nindent 8 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $pod.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- range $identity, $secret := $secrets }}
        - name: tls-{{ $identity }}
          secret:
            secretName: {{ required "each identity in tls needs a secret" $secret }}
            defaultMode: 0440
        {{- end }}
        {{- range $directory, $secret := $files.secrets }}
        - name: {{ $directory }}
          secret:
            secretName: {{ $secret | quote }}
            defaultMode: 0440
            {{- if and (eq $role "master") (eq $directory "keys") }}
            # The masters get neither the keys nor the chunkservers' token.
            items: [{key: vault-ca.crt, path: vault-ca.crt}]
            {{- end }}
            # A server runs without these files, and health reports what it cannot do.
            optional: true
        {{- end }}
  volumeClaimTemplates:
    {{- range $disks }}
    - metadata:
        name: disk{{ . }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $values.storageClass }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $values.storage }}
    {{- end }}
{{- end }}
