{{- $tls := include "oncefs.tls" . | fromJson }}
{{- if .Values.gateway.replicas }}
{{- $name := printf "%s-gateway" .Release.Name }}
{{- $selector := include "oncefs.selector" (list $ "gateway") }}
{{- $pod := include "oncefs.pod" (list $ "gateway" .Values.gateway.resources) | fromYaml }}
{{- $scheme := ternary "HTTPS" "HTTP" $tls.enabled }}
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $selector | nindent 4 }}
spec:
  type: {{ .Values.gateway.serviceType }}
  selector: {{- $selector | nindent 4 }}
  ports:
    - name: s3
      port: 9600
    - name: streams
      port: 9601
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  labels: {{- $selector | nindent 4 }}
spec:
  replicas: {{ .Values.gateway.replicas }}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $selector | nindent 8 }}
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "9602"
        prometheus.io/scheme: {{ lower $scheme }}
    spec:
      {{- toYaml $pod.spec | nindent 6 }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.gateway.nodeSelector }}
      tolerations: {{ toJson .Values.gateway.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 9640
        runAsGroup: 9640
        fsGroup: 9640
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: gateway
          image: {{ printf "%s:%s" .Values.image.repository (.Values.image.tag | default .Chart.AppVersion | toString) | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          args: [gateway]
          env:
            - name: ONCEFS_MASTERS
              value: {{ include "oncefs.masters" . | quote }}
            {{- if $tls.enabled }}
            - name: ONCEFS_TLS_DIR
              value: /etc/oncefs/tls
            {{- else }}
            - name: ONCEFS_PLAINTEXT
              value: "true"
            {{- end }}
            {{- with $pod.env }}{{ toYaml . | nindent 12 }}{{ end }}
            {{- range $key, $value := .Values.env }}
            - name: {{ $key }}
              value: {{ $value | quote }}
            {{- end }}
          ports:
            - name: s3
              containerPort: 9600
            - name: streams
              containerPort: 9601
            - name: admin
              containerPort: 9602
          startupProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 24
          livenessProbe:
            httpGet: {path: /livez, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: admin, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {{ toJson .Values.gateway.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- if $tls.enabled }}
            - name: tls
              mountPath: /etc/oncefs/tls/gateway
              readOnly: true
            {{- end }}
            {{- with $pod.mounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- with $pod.volumes }}{{ toYaml . | nindent 8 }}{{ end }}
        {{- if $tls.enabled }}
        - name: tls
          secret:
            secretName: {{ required "each identity in tls needs a secret" $tls.secrets.gateway }}
            defaultMode: 0440
        {{- end }}
{{- end }}
