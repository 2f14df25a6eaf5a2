#!/bin/sh
# The preStop hook: a master makes its replica the master before it stops. CLUSTER FAILOVER pauses
# writes until the replica has all of them, so none is lost. Takes about 2 s, and at most about 30.
# When it fails, the pod has a FailedPreStopHook event and stops as it would without the hook.
set -u

cli() { timeout 2 redis-cli --raw "$@" 2>/dev/null | tr -d '\r'; }
# replication HOST FIELD: that field of INFO replication.
replication() { cli -h "$1" info replication | sed -n "s/^$2://p"; }
# Kubernetes discards the output of a hook that succeeds, so write to the container's log.
log() { { echo "handover.sh: $*" >> /proc/1/fd/1; } 2>/dev/null || :; }
fail() { log "$*"; echo "handover.sh: $*" >&2; exit 1; }
# within SECONDS COMMAND...: repeats the command until it succeeds or the time is up.
within() {
  deadline=$(($(date +%s) + $1)); shift
  until "$@"; do
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 0.1
  done
}

# Sets `successor` to a replica that is not behind, which keeps the pause short.
find_successor() {
  info=$(cli info replication)
  case "$info" in *connected_slaves:0*) fail 'no replica is connected' ;; esac
  offset=$(echo "$info" | sed -n 's/^master_repl_offset://p')
  for successor in $(echo "$info" | sed -n 's/^slave[0-9]*:ip=\([^,]*\),.*state=online.*/\1/p'); do
    reached=$(replication "$successor" slave_repl_offset)
    [ "${reached:--1}" -ge "$offset" ] && return 0
  done
  return 1
}
demoted() { [ "$(replication 127.0.0.1 role)" = slave ]; }

# Only a master's line in CLUSTER NODES has a ninth field: its slots.
[ -n "$(cli cluster nodes | awk '$3 ~ /myself/ { print $9 }')" ] || exit 0

within 10 find_successor || fail 'no replica has caught up in 10 s'
reply=$(cli -h "$successor" cluster failover)
[ "$reply" = OK ] || fail "$successor does not take over: ${reply:-no reply}"
# Redis abandons a manual failover after 5 s.
within 6 demoted || fail "$successor was not elected: is a majority of the masters up?"
log "$successor is the master"

# Clients that still come here get MOVED, which is faster for them than a refused connection.
sleep 2
