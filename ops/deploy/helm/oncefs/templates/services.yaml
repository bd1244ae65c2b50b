{{- range $role, $port := dict "master" 9640 "chunkserver" 9650 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
  labels: {{- include "oncefs.selector" (list $ $role) | nindent 4 }}
spec:
  clusterIP: None
  # Servers must find each other before they can become ready.
  publishNotReadyAddresses: true
  selector: {{- include "oncefs.selector" (list $ $role) | nindent 4 }}
  ports:
    - name: grpc
      port: {{ $port }}
    - name: admin
      port: {{ add $port 2 }}
{{- end }}
