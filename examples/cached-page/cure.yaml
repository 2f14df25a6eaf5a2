# Each plan-cure.yaml adds this. The adapters use their cure when CURE is set.
apiVersion: v1
kind: ConfigMap
metadata: {name: cure}
data: {CURE: 'yes'}
