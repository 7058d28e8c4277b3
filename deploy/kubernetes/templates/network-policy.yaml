{{- $kit := include "demofl.kit" . | fromYaml }}
{{- $isServer := eq $kit.role "server" }}
{{- include "demofl.checkEgress" . -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: {{ quote .Release.Name }} }
spec:
  podSelector:
    matchLabels: {{ include "demofl.labels" . }}
  policyTypes: [Ingress, Egress]
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: {{ quote .Values.monitoring.namespace }} }
      ports:
        - { protocol: TCP, port: {{ $kit.metrics }} }
    {{- if $isServer }}
    # A load balancer can hide the caller's address. TLS and the roster authenticate it.
    - ports:
        - { protocol: TCP, port: grpc }
        {{- if $kit.config.cluster }}
        - { protocol: TCP, port: servers }
        {{- end }}
    {{- end }}
    {{- if include "demofl.startsPods" . }}
    # The pods' own policy limits the ports. The node tests that with a further port, which this rule must not block.
    - from:
        - podSelector:
            matchLabels: {{ include "demofl.codeLabels" . }}
    {{- end }}
    {{- range .Values.network.ingress }}
    - {{ toJson . }}
    {{- end }}
  egress:
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: kube-system }
        # The address of NodeLocal DNSCache, where deployed.
        - ipBlock: { cidr: 169.254.20.10/32 }
      ports:
        - { protocol: UDP, port: 53 }
        - { protocol: TCP, port: 53 }
    {{- if include "demofl.isOpenShift" . }}
    # The policy sees the port of OpenShift's DNS pods, and not their Service's.
    - to:
        - namespaceSelector:
            matchLabels: { kubernetes.io/metadata.name: openshift-dns }
      ports:
        - { protocol: UDP, port: 5353 }
        - { protocol: TCP, port: 5353 }
    {{- end }}
    {{- if or (not $isServer) $kit.config.cluster }}
    - to: {{ toJson .Values.network.servers }}
      ports:
        {{- range $kit.servers | required "The roster has no server's address. Give the roster of a kit." }}
        - { protocol: TCP, port: {{ $isServer | ternary .peer .grpc }} }
        {{- end }}
        {{- range regexFindAll `https://[^", ]+` (toJson $kit.config.server) -1 }}
        - { protocol: TCP, port: {{ include "demofl.port" . }} }
        {{- end }}
    # For a server in this Kubernetes cluster, the policy sees the pod's port and not the Service's.
    - to:
        - namespaceSelector: {}
          podSelector:
            matchLabels: { app.kubernetes.io/name: demofl-server }
      ports:
        - { protocol: TCP, port: {{ $isServer | ternary 7071 7070 }} }
    {{- end }}
    {{- if include "demofl.startsPods" . }}
    - to: {{ toJson (.Values.network.apiServer | default list) }}
      ports:
        - { protocol: TCP, port: 443 }
        - { protocol: TCP, port: 6443 }
    {{- end }}
    {{- range .Values.network.egress }}
    - {{ toJson . }}
    {{- end }}
