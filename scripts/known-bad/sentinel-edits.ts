import { blockOf, type TextEdit } from './text-edits.ts';

/** Each makes one mistake in manifests/sentinel.yaml. */
type SentinelEdit = (text: string) => readonly TextEdit[];

const startRules = '    tries=0\n    while :; do\n      master=$(named)';
const afterRules = "    # By printf, which is the shell's own";

export const plainStart: SentinelEdit = (text) => [
  // a machine that is busy brings the pod back late, and then the Sentinels are first: not what is shown here
  {
    from: 'down-after-milliseconds mymaster 2000',
    to: 'down-after-milliseconds mymaster 15000',
  },
  {
    from: blockOf(text, startRules, afterRules),
    to: '    master=\n    [ "$ordinal" = 0 ] || master=$(peer 0)\n',
  },
];

/** How soon they act where that is not the point. */
const soon: TextEdit = {
  from: 'failover-timeout mymaster 10000',
  to: 'failover-timeout mymaster 5000',
};

export const quorumOfAll: SentinelEdit = () => [
  soon,
  { from: ' $((REPLICAS / 2 + 1))', to: ' "$REPLICAS"' },
];

export const waitsTooLong: SentinelEdit = () => [
  {
    from: 'down-after-milliseconds mymaster 2000',
    to: 'down-after-milliseconds mymaster 30000',
  },
];

export const unreadyWithoutMaster: SentinelEdit = (text) => [
  // The election must outlast the probe's two failures, as it does in the shipped file.
  { from: 'down-after-milliseconds mymaster 2000', to: 'down-after-milliseconds mymaster 5000' },
  {
    from: blockOf(text, '          # A replica that has synced stays', '          readinessProbe:'),
    to: '',
  },
  { from: '|master_link_down_since_seconds:[0-9]{1,3}[^0-9]', to: '' },
];

export const noPasswordForSentinel: SentinelEdit = () => [
  { from: `      printf 'sentinel auth-pass %s "%s"\\n' "$MASTER_NAME" "$quoted"\n`, to: '' },
];

export const masterauthOnReplicasOnly: SentinelEdit = () => [
  {
    from: `printf 'requirepass "%s"\\nmasterauth "%s"\\n' "$quoted" "$quoted"\n`,
    to: `printf 'requirepass "%s"\\n' "$quoted"\n      [ -z "$master" ] || printf 'masterauth "%s"\\n' "$quoted"\n`,
  },
];

export const appendsConfig: SentinelEdit = () => [
  { from: '    } > /run/redis/sentinel.conf\n', to: '    } >> /run/redis/sentinel.conf\n' },
];

export const serviceOverAll: SentinelEdit = () => [
  { from: '    app: redis\n    redis-role: master\n', to: '    app: redis\n' },
];

export const labelsOneAlone: SentinelEdit = () => [
  { from: 'resourceNames: [redis-0, redis-1, redis-2]', to: 'resourceNames: [redis-0]' },
];

/** A sidecar that labels any server that reports the master role. */
export const labelsByRole: SentinelEdit = (text) => [
  ...noFence(text),
  {
    from: '          command: [node, /app/pod.cjs, role-labeller]\n',
    to: String.raw`          command: [node, -e]
          args:
            - |
              const { env } = process;
              const own = (file) => fs.readFileSync('/var/run/secrets/kubernetes.io/serviceaccount/' + file);
              let last;
              function label(role) {
                if (role === last) return;
                const patch = {
                  host: env.KUBERNETES_SERVICE_HOST, port: env.KUBERNETES_SERVICE_PORT, ca: own('ca.crt'),
                  method: 'PATCH', path: '/api/v1/namespaces/' + env.POD_NAMESPACE + '/pods/' + env.POD_NAME,
                  headers: { authorization: 'Bearer ' + own('token'), 'content-type': 'application/merge-patch+json' },
                };
                https.request(patch, (reply) => { if (reply.resume().statusCode === 200) last = role; })
                  .on('error', console.error)
                  .end(JSON.stringify({ metadata: { labels: { 'redis-role': role } } }));
              }
              setInterval(() => {
                const socket = net.connect(6379, '127.0.0.1');
                let text = '';
                socket.setTimeout(1000, () => socket.destroy()).on('error', () => {});
                socket.on('data', (chunk) => { text += chunk; });
                socket.on('close', () => label(/^master/m.test(text) ? 'master' : /^slave/m.test(text) ? 'replica' : 'none'));
                socket.write('AUTH ' + env.REDIS_PASSWORD + '\r\nROLE\r\nQUIT\r\n');
              }, 500);
              process.on('SIGTERM', () => process.exit(0));
`,
  },
];

/** It means to let the replicas catch up, and nobody asks them to take over. */
export const slowHook: SentinelEdit = () => [
  {
    from: '          command: [/conf/redis.sh]\n',
    to: `          command: [/conf/redis.sh]
          lifecycle:
            preStop:
              exec:
                command: [sh, -c, 'redis-cli config set min-replicas-to-write 9; sleep 10']
`,
  },
];

/** Redis' own default: a master that nobody copies goes on as if nothing were. */
export const noFence: SentinelEdit = () => [
  { from: '    min-replicas-to-write 1\n', to: '    min-replicas-to-write 0\n' },
];

export const exporterWithoutPassword: SentinelEdit = () => [
  {
    from: '          command: [node, /app/pod.cjs, exporter]\n          env: *own\n',
    to: '          command: [node, /app/pod.cjs, exporter]\n',
  },
];

const noKnownReplicas = (text: string): TextEdit => ({
  from: blockOf(text, '      # A master that is down cannot list', '      # Two Sentinels that'),
  to: '',
});

export const waitsForMaster: SentinelEdit = (text) => [
  {
    from: blockOf(text, '    # Also on a master that is down', '    say "watching'),
    to: `    # A name alone is not enough: a Sentinel that starts on a dead address stays there.
    while :; do
      master=$(named)
      [ -n "$master" ] && [ "$(role_of "$master")" = master ] && break
      master=
      for i in $(ordinals); do
        [ "$(role_of "$(peer "$i")")" = master ] && { master=$(peer "$i"); break; }
      done
      [ -n "$master" ] && break
      pause
    done
`,
  },
  {
    from: blockOf(text, "      printf 'sentinel config-epoch", '      # Two Sentinels that'),
    to: '',
  },
];

const namesOfSentinel = (text: string) =>
  blockOf(text, '      # The same id after every restart', "      printf 'sentinel monitor ");

export const addressesAndRandomIds: SentinelEdit = (text) => [
  { from: namesOfSentinel(text), to: '' },
  noKnownReplicas(text),
  ...addressesForNames,
];

const nameToAddress =
  '    case $master in *[!0-9.]*) master=$(getent hosts "$master" | cut -d " " -f 1) ;; esac\n';

const addressesForNames: readonly TextEdit[] = [
  {
    from: '      printf \'replica-announce-ip %s\\nreplica-announce-port 6379\\n\' "$self"\n',
    to: '',
  },
  {
    from: '    say "watching $master"\n',
    to: `${nameToAddress}    say "watching $master"\n`,
  },
  // a replica that follows a name is told the address by the Sentinels later, and loses its link then
  { from: afterRules, to: `${nameToAddress}${afterRules}` },
  { from: '    self=$(sed -n', to: '    self=$POD_IP\n    name=$(sed -n' },
  { from: '    [ -n "$self" ] ||', to: '    [ -n "$name" ] ||' },
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the shell's
  { from: '${POD_NAME%-*}-$1.${self#*.}', to: '${POD_NAME%-*}-$1.${name#*.}' },
  // biome-ignore lint/suspicious/noTemplateCurlyInString: it is the shell's
  { from: '${self#*.svc.}', to: '${name#*.svc.}' },
  {
    from: '            - name: REDISCLI_AUTH\n',
    to: '            - name: POD_IP\n              valueFrom:\n                fieldRef:\n                  fieldPath: status.podIP\n            - name: REDISCLI_AUTH\n',
  },
];
