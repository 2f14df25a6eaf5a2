#!/bin/sh
# The preStop hook: a master pauses writes, waits until its replicas have all of them, and has a Sentinel
# promote one. SENTINEL FAILOVER alone loses writes, because the old master goes on accepting them.
# Takes about 3 s, and at most about 40. When it fails, the pod has a FailedPreStopHook event and stops,
# and the Sentinels fail over after down-after-milliseconds.
. /conf/common.sh

# replication HOST FIELD: that field of INFO replication.
replication() { cli -h "$1" info replication | tr -d '\r' | sed -n "s/^$2://p"; }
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

# The Sentinel in this pod is stopping too, so only those of the other pods are asked.
others=$(for i in $(ordinals); do [ "$i" = "$ordinal" ] || peer "$i"; done)
# ask HOST SUBCOMMAND: SENTINEL SUBCOMMAND for our master name.
ask() { cli -h "$1" -p 26379 sentinel "$2" "$MASTER_NAME"; }
master_by() { ask "$1" get-master-addr-by-name | head -n 1; }

# Whether every replica that $sentinel may promote has our writes. It chooses by offsets that are up to
# 10 s old, so one replica that has them is not enough.
caught_up() {
  candidates=$(ask "$sentinel" replicas |
    awk 'key == "ip" { ip = $0 } key == "flags" && $0 == "slave" { print ip } { key = $0 }')
  offset=$(replication 127.0.0.1 master_repl_offset)
  [ -n "$candidates" ] && [ -n "$offset" ] || return 1
  for candidate in $candidates; do
    reached=$(replication "$candidate" slave_repl_offset)
    [ "${reached:--1}" -ge "$offset" ] || return 1
  done
}
# Sets `sentinel` to one that can lead the failover.
find_sentinel() {
  [ "$(replication 127.0.0.1 connected_slaves)" != 0 ] || fail 'no replica is connected'
  for sentinel in $others; do
    [ "$(master_by "$sentinel")" = "$self" ] && caught_up && return 0
  done
  return 1
}
start_failover() { caught_up && [ "$(ask "$sentinel" failover)" = OK ]; }
promoted() { successor=$(master_by "$sentinel"); [ -n "$successor" ] && [ "$successor" != "$self" ]; }
# Whether no Sentinel sends clients here, and the new master has a replica besides this server, without
# which it would refuse writes (min-replicas-to-write).
settled() {
  for host in $others; do [ "$(master_by "$host")" != "$self" ] || return 1; done
  cli -h "$successor" info replication | grep state=online | grep -qvF "ip=$self,"
}

[ "$(role_of 127.0.0.1)" = master ] || exit 0

# Before the pause, so that clients do not wait for a replica that is far behind.
within 10 find_sentinel || fail 'no Sentinel with replicas that have caught up in 10 s'

# A ping after the promotion would put the other replicas ahead of the new master, and cost them a full sync.
cli config set repl-ping-replica-period 3600 > /dev/null
# As long as the grace period: if a later step fails, no write is acknowledged that could be lost.
reply=$(cli client pause 60000 write)
[ "$reply" = OK ] || fail "cannot pause writes (that needs Redis 6.2): ${reply:-no reply}"
within 3 start_failover || fail "a replica is behind, or $sentinel does not start a failover"
within 8 promoted || fail "$sentinel has promoted no replica in 8 s"

# Only a replica may lift the pause: the writes that waited get READONLY, and their clients ask the Sentinels.
[ "$(cli replicaof "$successor" 6379)" = OK ] && cli client unpause > /dev/null
# The Sentinel does this too, but not for a replica that it has not seen since that one restarted.
for host in $others; do
  [ "$host" = "$successor" ] || cli -h "$host" replicaof "$successor" 6379 > /dev/null
done
log "$successor is the master"
within 5 settled || log "stopping before $successor has another replica and all Sentinels name it"
