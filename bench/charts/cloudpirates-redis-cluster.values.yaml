# all-delete: every pod has a new address, so each server meets its peers again by their host names.
customScripts:
  postStart:
    enabled: true
    command:
      - /bin/sh
      - -c
      - |
        # A new server knows no peer, and is left to the chart's Job.
        peers=$(grep -sv myself /data/nodes.conf | awk -F '[ ,]' '/@/ { print $3 }')
        [ -n "$peers" ] || exit 0
        for second in $(seq 300); do
          [ "$(redis-cli -t 1 ping)" = PONG ] && break
          sleep 1
        done
        for peer in $peers; do
          address=$(getent hosts "$peer" | awk 'NR == 1 { print $1 }')
          [ -z "$address" ] || redis-cli cluster meet "$address" 6379
        done
        exit 0
