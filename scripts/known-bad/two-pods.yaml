# A plan: a replica and the master go together, as when they share a node.
apiVersion: redis-k8s-chaos/v1
faults:
  claims: [one-pod, majority]
  steps:
    - {fault: replica-delete}
    - {fault: master-delete, when: gone}
