{{- range $role := list "master" "chunkserver" }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $.Release.Name }}-{{ $role }}
  labels: {{- include "oncefs.selector" (list $ $role) | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "oncefs.selector" (list $ $role) | nindent 6 }}
{{- end }}
