/** Flags that change only the logs, a timeout or further metrics, and so neither `redis_up` nor the role. */
const harmless =
  'check-*|count-keys|incl*-metrics*|export-client-*|exclude-*|redact-*|redis-only-metrics|config-command|connection-timeout|set-client-name|ping-on-connect|debug|log-*';
/** The same as variables, and those that Kubernetes sets for a Service named redis-exporter. */
const harmlessVariables = `${harmless.toUpperCase().replaceAll('-', '_')}|WEB_LISTEN_ADDRESS|PORT|PORT_*|*_PORT|*_PORT_*|*SERVICE_HOST`;

/**
 * Plays redis_exporter as far as Prometheus and probes can see, with our own exporter and the
 * original's flags and variables. Given any input that is not listed here, that exporter only serves
 * the probes and names the input, never its value.
 * @param program the path of our bundled programs in the container
 */
export const redisExporter = (program: string) => `#!/bin/sh
address=\${REDIS_ADDR-redis://localhost:6379}
listen=\${REDIS_EXPORTER_WEB_LISTEN_ADDRESS:-:9121}
REFUSED_INPUT=
refuse() { REFUSED_INPUT=\${REFUSED_INPUT:-$1}; }
matches() { printf '%s\\n' "$1" | grep -qxE "$2"; }
while [ $# -gt 0 ]; do
  word=$1
  shift
  case $word in -*) ;; *) continue ;; esac
  flag=\${word%%=*}; flag=\${flag#-}; flag=\${flag#-}
  case $word in *=*) value=\${word#*=} ;; *) value=$1 ;; esac
  case $flag in
    redis.addr) address=$value ;;
    redis.user) REDIS_USER=$value ;;
    redis.password) REDIS_PASSWORD=$value ;;
    redis.password-file) REDIS_PASSWORD_FILE=$value ;;
    web.listen-address) listen=$value ;;
    ${harmless}) continue ;;
    *) refuse "the flag --$flag"; continue ;;
  esac
  case $word in *=*) ;; *) [ $# = 0 ] || shift ;; esac
done
for name in $(env | sed -n 's/^REDIS_EXPORTER_\\([A-Z0-9_]*\\)=..*/\\1/p'); do
  case $name in ${harmlessVariables}) ;; *) refuse "the variable REDIS_EXPORTER_$name" ;; esac
done
matches "$address" '((redis|valkey)://)?([^:/@%]*:[^/%?#]*@)?[[:alnum:]_.-]+(:[0-9]+)?(/[0-9]*)?' ||
  refuse "the form of its address"
matches "$listen" '(0\\.0\\.0\\.0|\\[::\\])?:[0-9]+' || refuse "the address on which it listens"
[ "$REDIS_PASSWORD" ] || [ -z "$REDIS_PASSWORD_FILE" ] || refuse "a password file"
server=\${address#*://}
case "$server" in
  *:*@*) login=\${server%@*}; REDIS_USER=\${login%%:*} REDIS_PASSWORD=\${login#*:} ;;
esac
server=\${server##*@}
server=\${server%%/*}
case "$server" in *:*) REDIS_PORT=\${server##*:} ;; *) REDIS_PORT=6379 ;; esac
REDIS_HOST=\${server%:*}
REDIS_USERNAME=$REDIS_USER
PORT=\${listen##*:}
export REDIS_HOST REDIS_PORT REDIS_USERNAME REDIS_PASSWORD PORT REFUSED_INPUT
exec node ${program} exporter
`;

/** Where the images of oliver006 and of Bitnami have the program. */
export const exporterFiles: Readonly<Record<string, string>> = Object.fromEntries(
  ['/redis_exporter', '/opt/bitnami/redis-exporter/bin/redis_exporter'].map((path) => [
    path,
    '#!/bin/sh\nexec /usr/local/bin/redis_exporter "$@"\n',
  ]),
);
