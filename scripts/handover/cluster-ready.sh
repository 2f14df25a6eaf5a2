#!/bin/sh
# The readiness probe. A rollout stops the next pod as soon as this one is ready, and that pod may be
# this one's master: so a replica is ready only when it has the data.
state=$(printf 'info persistence\ninfo replication\ncluster info\ncluster nodes\n' |
  timeout 2 redis-cli --raw | tr -d '\r')
has() { echo "$state" | grep -q "$1"; }

has '^loading:0$' || exit 1
# A first start: the cluster is formed from ready pods.
has '^cluster_slots_assigned:0$' && exit 0
has '^cluster_state:ok$' || exit 1
# A master never waits for its replica, which needs the master first.
has ' myself,master' || has '^master_link_status:up$' && exit 0
# Kubernetes 1.37 deletes every unready pod of a rollout at once. So a replica that has synced stays
# ready for 999 s without its master. The number is -1 until the first sync.
has '^master_link_down_since_seconds:[0-9]\{1,3\}$'
