{{- /* `helm test`: the operator answers through its Service and says that it is ready, which it only is once it sees RingRiftClusters.
Left out where Helm only writes down what it would install: `kubectl apply` would run it, and `kubectl diff` would miss it. */ -}}
{{- if include "ringrift.connected" . -}}
apiVersion: v1
kind: Pod
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-test" (include "ringrift.fullname" .)) "defaults" (include "ringrift.noTracer" . | fromYaml) "annotations" (dict "helm.sh/hook" "test" "helm.sh/hook-delete-policy" "before-hook-creation,hook-succeeded")) | nindent 2 }}
  namespace: {{ .Release.Namespace }}
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  {{- with .Values.imagePullSecrets }}
  imagePullSecrets:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  securityContext:
    {{- include "ringrift.podSecurityContext" . | nindent 4 }}
  containers:
    - name: test
      image: {{ include "ringrift.image" (list . .Values.image) }}
      imagePullPolicy: {{ include "ringrift.pullPolicy" . }}
      securityContext:
        {{- include "ringrift.containerSecurityContext" . | nindent 8 }}
      command: [/opt/ringrift/jre/bin/java, -XX:+UseSerialGC, -XX:TieredStopAtLevel=1, -cp, /opt/ringrift/ringrift-operator.jar, io.ringrift.operator.SelfTest]
      args: ["http://{{ include "ringrift.fullname" . }}.{{ .Release.Namespace }}.svc:8080/q/health/ready"]
      resources:
        {{- include "ringrift.resources" . | nindent 8 }}
      volumeMounts:
        - name: tmp
          mountPath: /tmp
  volumes:
    - name: tmp
      emptyDir:
        sizeLimit: 16Mi
  {{- with .Values.nodeSelector }}
  nodeSelector:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.tolerations }}
  tolerations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
