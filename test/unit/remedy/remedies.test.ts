import { expect, test } from 'vitest';
import { persist } from '../../../src/checker/fixes/shared-advice.ts';
import { remedyOf } from '../../../src/checker/fixes/tailor.ts';
import { validateManifests } from '../../../src/kube/validate.ts';
import { findingKeys, settingProposals } from '../../../src/lint/proposals.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { runProposals } from '../../../src/patch/run-proposals.ts';
import { chainOnly } from '../../../src/redis/cli.ts';
import { remedies } from '../../../src/remedy/catalogue.ts';
import { directives } from '../../../src/remedy/directives.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { type Form, forms, type OwnParts, ownSetup } from '../../support/own-setup.ts';
import { corrected, correctionFor, lintFix } from '../../support/remedied.ts';

test('each remedy has an id of its own', () => {
  expect(remedies.length).toBeGreaterThan(2);
  expect(new Set(remedies.map(({ id }) => id)).size).toBe(remedies.length);
});

const cluster = (...conf: string[]): OwnParts => ({
  conf: ['cluster-enabled yes', ...conf],
  replicas: 6,
});
const monitor = 'sentinel monitor main 10.0.0.1 6379 2';
const watched: OwnParts = { sentinel: [monitor], replicas: 3 };
const limit = { resources: { limits: { memory: '1Gi' } } };
const runs = (script: string) => ({ exec: { command: ['sh', '-c', script] } });
const pong = runs('redis-cli ping | grep -q PONG');
const files = { name: 'files', mountPath: '/etc/cache' };
const claimAt = (mountPath: string) => ({ volumeMounts: [files, { name: 'store', mountPath }] });
const looseBudget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'cache' },
  spec: { minAvailable: 0, selector: { matchLabels: { shard: '1' } } },
};
const after = (objects: readonly KubeObject[], rule: string) =>
  corrected(objects, correctionFor(objects, rule));
const serverAfter = (parts: OwnParts, rule: string) =>
  serversOf(after(ownSetup('command', parts), rule))[0];

const mistakes: readonly (readonly [rule: string, parts: OwnParts, only?: readonly Form[]])[] = [
  ['misspelt-directive', { conf: ['apendonly yes'] }],
  ['script-not-executable', { mode: 0o644 }, ['script']],
  ['server-daemonizes', { conf: ['daemonize yes'] }],
  ['persistence-off', { conf: ['save ""'] }],
  ['data-not-persistent', { conf: ['appendonly yes', 'maxmemory 4gb'], isEphemeral: true }],
  ['aof-never-synced', { conf: ['appendonly yes', 'appendfsync no'] }],
  ['claim-not-writable', { pod: { securityContext: { runAsUser: 1001 } } }],
  ['claim-beside-data', { container: claimAt('/mnt') }],
  ['claim-too-small', { conf: ['maxmemory 2gb'] }],
  ['rollout-shares-claim', { isDeployment: true }],
  ['replacement-before-save', { isDeployment: true }],
  ['cluster-too-small', { ...cluster(), replicas: 3 }],
  ['full-coverage-required', cluster()],
  ['slow-failure-detection', watched],
  ['no-write-fence', { ...watched, conf: ['min-slaves-to-write 0'] }],
  ['masterauth-missing', { ...cluster(), hasPassword: true }],
  [
    'acl-denies-replication',
    { ...cluster('user default on nopass +@all -@admin'), hasPassword: true },
  ],
  ['sentinel-without-password', { ...watched, hasPassword: true }],
  [
    'exporter-without-password',
    { hasPassword: true, sidecar: { name: 'metrics', image: 'oliver006/redis_exporter:v1' } },
  ],
  ['bound-to-loopback', { conf: ['bind 127.0.0.1'], hasPassword: true }],
  ['liveness-kills-loading', { container: { livenessProbe: pong } }],
  [
    'liveness-needs-master',
    {
      ...watched,
      container: { livenessProbe: runs('redis-cli info | grep -q master_link_status:up') },
    },
  ],
  [
    'ready-before-sync',
    { ...watched, container: { readinessProbe: { tcpSocket: { port: 6379 } } } },
  ],
  ['no-room-for-fork', { conf: ['maxmemory 900mb'], container: limit }],
  ['pods-not-spread', cluster()],
  ['no-disruption-budget', cluster()],
  ['budgets-allow-whole-shard', { ...watched, others: [looseBudget] }],
];

test.each(mistakes)(
  'the edits for %s remove that finding and bring none',
  (rule, parts, only = forms) => {
    for (const form of only) {
      // With Redis 8, a claim that comes into use calls for a second remedy.
      const objects = ownSetup(form, {
        ...parts,
        container: { image: 'redis:7.4', ...parts.container },
      });
      expect(correctionFor(objects, rule)).not.toHaveProperty('question');
      const edited = after(objects, rule);
      validateManifests(edited);
      expect(findingKeys(edited), form).not.toContain(rule);
      expect([...findingKeys(objects)], form).toEqual(
        expect.arrayContaining([...findingKeys(edited)]),
      );
    }
  },
);

test.each<[string, OwnParts]>([
  ['limit-without-maxmemory', { container: limit }],
  ['no-write-fence', { ...watched, container: { livenessProbe: runs('redis-cli set up 1') } }],
  ['ready-before-sync', cluster('rename-command INFO ""')],
  [
    'ready-before-sync',
    { ...watched, container: { readinessProbe: runs('test ! -f /drain && redis-cli ping') } },
  ],
  ['persistence-off', { conf: ['save ""', 'maxmemory 9mb', 'maxmemory-policy allkeys-lru'] }],
  [
    'no-room-for-fork',
    {
      conf: ['maxmemory 1gb'],
      container: limit,
      others: [{ apiVersion: 'v1', kind: 'LimitRange', metadata: { name: 'caps' } }],
    },
  ],
  [
    'variable-not-expanded',
    { conf: ['dbfilename $(DB).rdb'], container: { env: [{ name: 'DB', value: 'a' }] } },
  ],
  [
    'liveness-kills-loading',
    { container: { livenessProbe: runs('redis-cli --user probe ping | grep PONG') } },
  ],
  ['no-write-fence', { ...watched, replicas: 2 }],
  ['bound-to-loopback', { conf: ['bind 127.0.0.1'] }],
  ['masterauth-missing', cluster('requirepass hunter2')],
  ['ready-before-sync', cluster('requirepass hunter2')],
])('%s is a question where only the owner can decide', (rule, parts) => {
  const correction = correctionFor(ownSetup('command', parts), rule);
  expect(correction?.question).toContain('?');
  expect(JSON.stringify(correction)).not.toContain('hunter2');
});

test.each<[string, OwnParts]>([
  ['is not mounted', { conf: ['appendonly yes'], container: { volumeMounts: [files] } }],
  ['has other files', { conf: ['appendonly yes', 'logfile /mnt/log'], container: claimAt('/mnt') }],
])('a claim that %s serves in place of a second one', (_, parts) => {
  const server = serverAfter(parts, 'data-not-persistent');
  expect(server?.workload.spec).toMatchObject({
    volumeClaimTemplates: [{ metadata: { name: 'store' } }],
  });
  expect(server?.container.spec.volumeMounts).toContainEqual({ name: 'store', mountPath: '/data' });
});

test('the emptyDir that a claim displaces is removed', () => {
  const volumeMounts = [...claimAt('/mnt').volumeMounts, { name: 'run', mountPath: '/data' }];
  const { container } = serverAfter({ container: { volumeMounts } }, 'claim-beside-data') ?? {};
  expect(container?.spec).toMatchObject(claimAt('/data'));
  expect(container?.pod.volumes).toMatchObject([{ name: 'files' }]);
});

test('a shell around the start hides no setting of a copied file, unless it may change the file', () => {
  const keysWith = (step: string) => {
    const script = `cp /etc/cache/cache.conf /tmp/c\n${step}\nexec "$@"`;
    const command = ['sh', '-c', script, 'sh', 'redis-server', '/tmp/c'];
    return [...findingKeys(ownSetup('command', { conf: ['save ""'], container: { command } }))];
  };
  expect(keysWith('set -- "$@" --hz 20')).toEqual(['persistence-off']);
  expect(keysWith('configure "$2"')).toEqual(['hidden settings']);
});

test('the first argument of Redis 6.0 comes with its default snapshots', () => {
  const setup = (image: string, ...args: string[]) =>
    ownSetup('flags', { container: { ...limit, image, args } });
  expect(findingKeys(setup('redis:6.0', '--hz', '20'))).toContain('persistence-off');
  expect(findingKeys(setup('redis:6.2', '--hz', '20'))).not.toContain('persistence-off');
  const rule = 'limit-without-maxmemory';
  expect(findingKeys(after(setup('redis:6.0'), rule))).not.toContain('persistence-off');
  expect(lintFix(setup('redis:6.0'), rule)?.snippet?.text).toContain('--save');
  expect(lintFix(setup('redis:6.2'), rule)?.snippet?.text).not.toContain('--save');
});

test('a higher limit does not raise the request, and a new probe keeps the patience of the old', () => {
  const raised = serverAfter({ conf: ['maxmemory 1gb'], container: limit }, 'no-room-for-fork');
  expect(raised?.container.spec.resources).toEqual({
    requests: { memory: '1Gi' },
    limits: { memory: '2Gi' },
  });
  const timing = { timeoutSeconds: 20, failureThreshold: 9 };
  const probed = serverAfter(
    { ...watched, container: { readinessProbe: { ...pong, ...timing } } },
    'ready-before-sync',
  );
  expect(probed?.container.spec.readinessProbe).toMatchObject(timing);
});

test.each([
  ['exec redis-server \\\n  --save "" \\\n  --appendonly no', '\n  --appendonly yes'],
  ['exec redis-server \\\n  --save "" # none', '--save "" --appendonly yes # none'],
  ['cat > /tmp/c <<EOF\nsave ""\nEOF\nexec redis-server /tmp/c', 'save ""\nappendonly yes\nEOF'],
  ['echo "appendonly no" > /tmp/c\nexec redis-server /tmp/c --save ""', 'echo "appendonly yes" >'],
])('a directive is set within the script %j', (script, wanted) => {
  const server = serverAfter({ container: runs(script).exec }, 'persistence-off');
  expect(String(server?.container.spec.command)).toContain(wanted);
});

test.each([
  [
    { image: 'bitnami/redis:7.0', args: [], env: [{ name: 'REDIS_AOF_ENABLED', value: 'no' }] },
    '"value":"yes"',
  ],
  [runs('[ -f /c ] || echo appendonly no > /c; exec redis-server /c').exec, 'echo appendonly yes'],
])('a hidden setting is changed where it likely comes from: %j', (container, wanted) => {
  const objects = ownSetup('flags', { container });
  const [server] = factsOfServers({ objects, selector: null });
  expect(
    JSON.stringify(corrected(objects, server && directives(server, 'appendonly yes'))),
  ).toContain(wanted);
});

test.each([
  [['bind 10.0.0.5'], '-h "$HOSTNAME"'],
  [
    ['port 0', 'tls-port 6379', 'tls-cert-file /server.crt'],
    '--tls --cert /client.crt',
    ` ${chainOnly('redis-cli')}`,
  ],
])('a new probe reaches a server with %j', (conf, options, added = '') => {
  const container = { livenessProbe: runs(`redis-cli ${options} ping | grep PONG`) };
  expect(
    serverAfter({ conf, container }, 'liveness-kills-loading')?.container.spec.startupProbe,
  ).toMatchObject(runs(expect.stringContaining(`redis-cli ${options}${added} ping`)));
});

test('the data does not go onto a claim that a sidecar writes to', () => {
  const sidecar = { name: 'backup', image: 'busybox', ...claimAt('/backup') };
  const server = serverAfter(
    { conf: ['appendonly yes'], container: claimAt('/backup'), sidecar },
    'data-not-persistent',
  );
  expect(server?.container.spec.volumeMounts).toContainEqual({
    name: 'redis-data',
    mountPath: '/data',
  });
});

test('a replica in another workload needs masterauth only if its master has a password', () => {
  const setup = (hasPassword: boolean) => [
    ...ownSetup('command', { name: 'main', hasPassword }),
    ...ownSetup('command', { conf: ['replicaof main-0.main-pods 6379'], hasPassword: true }),
  ];
  const rule = 'masterauth-missing';
  expect(findingKeys(setup(false))).not.toContain(rule);
  expect(findingKeys(after(setup(true), rule))).not.toContain(rule);
});

test('exec is not offered where it would skip a command', () => {
  const objects = ownSetup('command', { container: runs('redis-server\ncp a b').exec });
  expect(lintFix(objects, 'shell-swallows-sigterm')).not.toHaveProperty('snippet');
});

test('a size comes from the running server where the manifests hide it', () => {
  const objects = ownSetup('command', {
    conf: ['include /etc/of-the-image.conf'],
    container: limit,
  });
  const settings = { maxmemory: [String(2 ** 30)], appendonly: ['yes'] };
  const [proposal] = settingProposals(objects, [
    { pod: 'cache-0', workload: 'cache', container: 'server', role: 'master', settings },
  ]);
  expect(proposal?.correction.goals?.at(-1)).toMatchObject({ value: '2Gi' });
});

test("a failed check's remedy is written again from its id", () => {
  const objects = ownSetup('command', { conf: ['save ""'], isEphemeral: true });
  const servers = factsOfServers({ objects, selector: null });
  const remedy = remedyOf(persist, { servers, victimWorkloads: [] });
  const check: Finding = {
    id: 'data-kept',
    verdict: 'fail',
    expected: '',
    observed: '',
    evidence: [],
    cause: { id: 'only-copy-not-persisted' },
    fix: { summary: '', ...(remedy && { remedy }) },
  };
  const proposals = runProposals({ checks: [check, check] }, servers, null);
  expect(proposals.map(({ correction }) => correction.goals?.map(({ kind }) => kind))).toEqual([
    ['claim', 'setting'],
  ]);
  expect(proposals[0]?.correction.migration).toBeDefined();
});

const needsLink: OwnParts = {
  ...watched,
  container: {
    readinessProbe: runs('redis-cli info | grep -E "role:master|master_link_status:up"'),
  },
};
const written = (id: string, parts: OwnParts, spec = {}) => {
  const objects = ownSetup('command', parts).map((one) =>
    one.kind === 'StatefulSet' ? { ...one, spec: { ...one.spec, ...spec } } : one,
  );
  const servers = factsOfServers({ objects, selector: null });
  const setup = { server: servers[0], servers, victimWorkloads: [], outageBudgetMs: null };
  return remedies.find((one) => one.id === id).write(setup);
};

test('a probe that needs the master is corrected in place of a change to Parallel', () => {
  const policyAfter = (parts: OwnParts) =>
    serversOf(corrected(ownSetup('command', parts), written('parallel-start', parts)))[0].workload
      .spec.podManagementPolicy;
  expect(policyAfter(watched)).toBe('Parallel');
  expect(policyAfter(needsLink)).toBeUndefined();
  expect(written('parallel-start', needsLink).goals).toHaveLength(
    written('ready-without-master', needsLink).goals.length,
  );
});

test('the rollout of that probe needs a migration only with Parallel', () => {
  const parallel = { podManagementPolicy: 'Parallel' };
  expect(written('ready-without-master', needsLink, parallel).migration.kind).toBe(
    'pods-go-together',
  );
  expect(written('ready-without-master', needsLink).migration).toBeUndefined();
});

test.each([
  ['redis-cli cluster info | grep -q cluster_state:ok', true],
  ['redis-cli ping', false],
])('a probe that also runs %s is replaced only after a question: %s', (more, asks) => {
  const readinessProbe = runs(`${more} && redis-cli info | grep -q master_link_status:up`);
  const { question } = written('ready-without-master', {
    ...watched,
    container: { readinessProbe },
  });
  expect(question !== undefined).toBe(asks);
});
