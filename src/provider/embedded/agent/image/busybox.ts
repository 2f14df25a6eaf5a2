import { findProgram } from './tools.ts';

const own = (name: string) => `/usr/local/libexec/image/${name}`;

/** A named pipe in the image, to which a tool writes a key of `toolFailures` when it cannot run. */
export const failurePipe = 'failures';

/** What this machine lacks. It ends the run as an infrastructure error: the set-up is not at fault. */
export const toolFailures = {
  busybox:
    'a pod called nc, nslookup or ping, which the embedded provider takes from busybox, and busybox is not installed here (Debian: apt-get install busybox-static); install it, or run with --provider kind',
  net_raw:
    "a pod called ping without the NET_RAW capability, which this machine's busybox needs although the image's may not; run with --provider kind",
  nc_option:
    "a pod called nc with -u, -b or -o, which the images have and embedded's nc lacks; run with --provider kind",
} as const;

const fail = (key: keyof typeof toolFailures) => `{ echo ${key} >${own(failurePipe)}; exit 127; }`;

/**
 * The network tools that init containers and probes use and few machines have, from the host's
 * busybox. All other tools are the host's own.
 * @param version of the image, when that is busybox itself
 * @param busybox the host's program; null when it is not installed
 */
export function busyboxPrograms(version: string | null, busybox: string | null) {
  const applet = (body: string) => ({
    file: busybox ?? '/bin/sh',
    script: `#!/bin/sh\n${busybox === null ? fail('busybox') : body}\n`,
  });
  const [major = 99, minor = 99] = (version ?? '').split('.').filter(Boolean).map(Number);
  const getent = major === 1 && minor < 29 ? findProgram('getent', '') : null;
  return {
    nc: applet(netcat),
    ping: applet(ping),
    nslookup: getent
      ? { file: getent, script: libcLookup }
      : applet(`exec ${own('nslookup')} "$@"`),
  };
}

/**
 * Debian builds nc without -z, -v, -k, -n and -s, which the images have. Untranslated, `until nc -z
 * redis 6379` would wait for ever.
 */
const netcat = `options='' host='' port='' scan=false verbose=false
while [ $# -gt 0 ]; do
  OPTIND=1
  while getopts zvnkleubo:w:p:i:s: option; do
    case $option in
      z) scan=true ;;
      v) verbose=true ;;
      n | s) ;;
      k | l) options="$options -l" ;;
      e) shift $((OPTIND - 1)); exec ${own('nc')} $options $host $port -e "$@" ;;
      w | p | i) options="$options -$option $OPTARG" ;;
      u | b | o) ${fail('nc_option')} ;;
      *) exit 1 ;;
    esac
  done
  shift $((OPTIND - 1))
  [ $# -gt 0 ] || break
  if [ "$host" ]; then port=$1; else host=$1; fi
  shift
done
$scan || exec ${own('nc')} $options $host $port
${own('nc')} $options $host $port -e true || exit 1
! $verbose || echo "$host ($host:$port) open" >&2`;

/** NET_RAW is bit 13. Alpine patches ping to work without it. */
const ping = `capabilities=$(sed -n 's/^CapEff:[[:space:]]*//p' /proc/self/status)
[ $((0x$capabilities >> 13 & 1)) = 1 ] || ${fail('net_raw')}
exec ${own('ping')} "$@"`;

/**
 * Up to 1.28, nslookup asked the C library, and manifests pin that version for it. Later ones do not
 * try the search domains for a name with a dot, such as `redis-0.redis`, so they cannot stand in.
 */
const libcLookup = `#!/bin/sh
while [ "\${1#-}" != "$1" ]; do shift; done
server=$(sed -n 's/^nameserver //p' /etc/resolv.conf | head -n 1)
printf 'Server:    %s\\nAddress 1: %s\\n\\n' "$server" "$server"
found=$(${own('nslookup')} ahosts "$1") || { echo "nslookup: can't resolve '$1'" >&2; exit 1; }
printf 'Name:      %s\\n' "$1"
echo "$found" | awk '$2 == "STREAM" { print "Address " ++n ": " $1 ($3 ? " " $3 : "") }'
`;
