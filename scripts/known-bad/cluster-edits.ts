import { blockOf, type TextEdit } from './text-edits.ts';

/** Each makes one mistake in manifests/cluster.yaml; given the text that it is to change. */
type ClusterEdit = (cluster: string) => readonly TextEdit[];

const setting = (from: string, to: string): ClusterEdit => {
  return () => [{ from: `    ${from}\n`, to: `    ${to}\n` }];
};

/** Replaces our start script up to its last part, which starts the server on any version. */
function startScript(name: string, ...lines: readonly string[]): ClusterEdit {
  const text = lines.map((line) => `    ${line}\n`).join('');
  return (cluster) => [
    {
      from: blockOf(cluster, '  update-node.sh: |\n', '    # Newer Redis 8 '),
      to: `  ${name}: |\n${text}\n`,
    },
    { from: 'command: [/conf/update-node.sh]', to: `command: [/conf/${name}]` },
  ];
}

const octets = (count: number) => `([0-9]+[.]){${count - 1}}[0-9]+`;
const rewrite = (lines: string, pattern: string, to: string) =>
  startScript(
    'update-node.sh',
    '#!/bin/sh',
    `address='${pattern}'`,
    `[ ! -s /data/nodes.conf ] || sed -E -i "${lines}s/ $address/ ${to}/" /data/nodes.conf`,
  );

export const noRewrite = startScript('start.sh', '#!/bin/sh');
// biome-ignore lint/suspicious/noTemplateCurlyInString: it is the shell's
const podIp = '${POD_IP}';
export const threeOctets = rewrite('/ myself,/ ', octets(3), podIp);
export const literalPlaceholder = rewrite('/ myself,/ ', octets(4), '{POD_IP}');
export const everyAddress = rewrite('', octets(4), podIp);
export const missingFile = startScript(
  'update-node.sh',
  '#!/bin/sh',
  'set -e',
  'file=/data/nodes.conf',
  'old=$(grep myself "$file" | cut -d " " -f 2 | cut -d : -f 1)',
  `sed -i -e "s/$old/${podIp}/" "$file"`,
);

export const emptyDir: ClusterEdit = (cluster) => [
  {
    from: '      volumes:\n        - name: conf\n',
    to: '      volumes:\n        - name: data\n          emptyDir: {}\n        - name: conf\n',
  },
  { from: cluster.slice(cluster.indexOf('  volumeClaimTemplates:\n')), to: '' },
];

export const nodesConfOutside: ClusterEdit = () => [
  { from: 'cluster-config-file nodes.conf', to: 'cluster-config-file /run/redis/nodes.conf' },
  {
    from: '          env:\n            - name: POD_IP\n',
    to: '          env:\n            - name: NODES_CONF\n              value: /run/redis/nodes.conf\n            - name: POD_IP\n',
  },
  {
    from: '              mountPath: /data\n',
    to: '              mountPath: /data\n            - name: run\n              mountPath: /run/redis\n',
  },
  {
    from: '      volumes:\n        - name: conf\n',
    to: '      volumes:\n        - name: run\n          emptyDir: {}\n        - name: conf\n',
  },
];

export const noPersistence: ClusterEdit = (text) => [
  // a machine that is busy brings the pod back late, and then its replica is first: not what is shown here
  { from: 'cluster-node-timeout 2000', to: 'cluster-node-timeout 10000' },
  ...setting('appendonly yes', 'appendonly no')(text),
];
export const noReplicas: ClusterEdit = () => [{ from: '  replicas: 6\n', to: '  replicas: 3\n' }];
export const neverSynced = setting(
  'appendonly yes',
  [
    'appendonly yes',
    '',
    '    # "Dangerous commands are for nobody": replication is made of two of them.',
    '    user default on nopass ~* &* +@all -psync -sync',
    '    # "A replica with old data is better than no shard."',
    '    cluster-replica-validity-factor 0',
  ].join('\n'),
);
export const fullCoverage = setting(
  'cluster-require-full-coverage no',
  'cluster-require-full-coverage yes',
);
export const unknownDirective = setting(
  'cluster-require-full-coverage no',
  'cluster-require-full-coverge no',
);
export const notExecutable: ClusterEdit = () => [
  { from: 'defaultMode: 0555', to: 'defaultMode: 0444' },
];
export const literalAnnounced = setting(
  'cluster-enabled yes',
  'cluster-enabled yes\n    cluster-announce-ip $(POD_IP)',
);
const password = (...settings: readonly string[]): ClusterEdit => {
  const flags = settings.map((name) => `--${name}, $(REDIS_PASSWORD)`).join(', ');
  const key = 'valueFrom: {secretKeyRef: {name: redis-cluster-auth, key: password}}';
  const variables = ['REDIS_PASSWORD', 'REDISCLI_AUTH'];
  return () => [
    {
      from: '          args: [redis-server, /conf/redis.conf]\n',
      to: `          args: [redis-server, /conf/redis.conf, ${flags}]\n`,
    },
    {
      from: '          env:\n            - name: POD_IP\n',
      to: `          env:\n${variables.map((name) => `            - name: ${name}\n              ${key}\n`).join('')}            - name: POD_IP\n`,
    },
    {
      from: '---\napiVersion: v1\nkind: Service\n',
      to: '---\napiVersion: v1\nkind: Secret\nmetadata:\n  name: redis-cluster-auth\nstringData:\n  password: only-for-tests\n---\napiVersion: v1\nkind: Service\n',
    },
  ];
};
export const masterauthMissing = password('requirepass');
export const withPassword = password('requirepass', 'masterauth');
/** Saves bandwidth, and a replica has the data up to 40 ms later (redis.conf). */
export const slowReplication = setting(
  'appendonly yes',
  'appendonly yes\n    repl-disable-tcp-nodelay yes',
);
export const unchanged: ClusterEdit = () => [];
