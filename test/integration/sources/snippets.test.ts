import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { everyAdvice } from '../../../src/checker/advice-catalogue.ts';
import { exampleFix } from '../../../src/checker/fixes/tailor.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { validateManifests } from '../../../src/kube/validate.ts';
import { lintRules } from '../../../src/lint/catalogue.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import * as suggestions from '../../../src/remedy/suggestions.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { type Form, forms, type OwnParts, ownSetup } from '../../support/own-setup.ts';
import { manifestsOf, pasted } from '../../support/paste.ts';
import { lintFix, runFix } from '../../support/remedied.ts';
import { localContainer, localPassword } from '../support/local-container.ts';
import { freePorts, RedisProcess } from '../support/redis-process.ts';

/**
 * Goal: a pasted snippet removes its finding, and a real server starts with the result.
 * Method: paste by the snippet's own comments, and run the container's command as a process.
 */

type Kind = 'data' | 'sentinel';
const [unusedPort] = await freePorts(1);
const monitor = (quorum = 2) => `sentinel monitor main 127.0.0.1 ${unusedPort} ${quorum}`;
const cluster = (...conf: string[]): OwnParts => ({
  conf: ['cluster-enabled yes', ...conf],
  replicas: 6,
});
const watched = (more: OwnParts = {}): OwnParts => ({
  sentinel: [monitor()],
  replicas: 3,
  ...more,
});
const limit = { resources: { limits: { memory: '1Gi' } } };
const pong = { exec: { command: ['sh', '-c', 'redis-cli ping | grep -q PONG'] } };
const linkUp = {
  exec: { command: ['sh', '-c', 'redis-cli info | grep -q master_link_status:up'] },
};
const misplacedMounts = [
  { name: 'files', mountPath: '/etc/cache' },
  { name: 'store', mountPath: '/var/lib/cache' },
];
const looseBudget = {
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'cache' },
  spec: { maxUnavailable: 3, selector: { matchLabels: { shard: '1' } } },
};
const rbac = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'cache' } };
const mayPatchFirstPod = [
  {
    ...rbac,
    kind: 'Role',
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['patch'], resourceNames: ['cache-0'] }],
  },
  {
    ...rbac,
    kind: 'RoleBinding',
    roleRef: { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'cache' },
    subjects: [{ kind: 'ServiceAccount', name: 'default' }],
  },
];

/** Each is tried in every form of start, unless it names some. */
const triggers: readonly (readonly [rule: string, parts: OwnParts, only?: readonly Form[]])[] = [
  ['variable-not-expanded', cluster('cluster-announce-ip $POD_IP'), ['command', 'script']],
  ['script-not-executable', { mode: 0o644 }, ['script']],
  ['server-daemonizes', { conf: ['daemonize yes'] }],
  ['persistence-off', { conf: ['appendonly no', 'save ""'] }],
  ['data-not-persistent', { conf: ['appendonly yes'], isEphemeral: true }],
  ['aof-never-synced', { conf: ['appendonly yes', 'appendfsync no'] }],
  ['claim-not-writable', { pod: { securityContext: { runAsUser: 1001 } } }, ['command']],
  ['address-not-announced', cluster()],
  [
    'address-rewrite-wrong',
    { ...cluster(), before: ['sed -i -E "/myself/ s/ [0-9.]*:/ POD_IP:/" /data/nodes.conf'] },
    ['script'],
  ],
  ['nodes-conf-not-persistent', cluster('cluster-config-file /run/cache/nodes.conf')],
  ['nodes-conf-not-persistent', { ...cluster(), isEphemeral: true }, ['command']],
  [
    'nodes-conf-required-at-first-start',
    { ...cluster(), before: ['set -e', 'grep myself /data/nodes.conf'] },
    ['script'],
  ],
  ['cluster-cannot-regroup', cluster()],
  ['cluster-too-small', { ...cluster(), replicas: 3 }, ['command']],
  ['full-coverage-required', cluster('cluster-require-full-coverage yes')],
  ['quorum-needs-every-sentinel', watched({ sentinel: [monitor(3)] }), ['command']],
  ['quorum-needs-every-sentinel', watched({ replicas: 2 }), ['command']],
  ['sentinel-identity-changes', watched(), ['command']],
  ['slow-failure-detection', watched(), ['command']],
  ['start-ignores-sentinels', watched()],
  ['no-write-fence', watched()],
  ['masterauth-missing', { ...cluster(), hasPassword: true }],
  [
    'acl-denies-replication',
    { ...cluster('user default on nopass +@all -@admin'), hasPassword: true },
    ['command', 'script'],
  ],
  ['sentinel-without-password', watched({ hasPassword: true }), ['command']],
  [
    'exporter-without-password',
    { hasPassword: true, sidecar: { name: 'metrics', image: 'oliver006/redis_exporter:v1' } },
    ['command'],
  ],
  ['bound-to-loopback', { conf: ['bind 127.0.0.1'] }],
  ['labeller-misses-pods', watched({ others: mayPatchFirstPod }), ['command']],
  ['liveness-kills-loading', { container: { livenessProbe: pong } }, ['command']],
  ['ready-before-sync', watched({ container: { readinessProbe: pong } }), ['command']],
  ['shell-swallows-sigterm', { isChild: true }, ['script']],
  [
    'shell-swallows-sigterm',
    { container: { command: ['sh', '-c', 'redis-server /etc/cache/cache.conf'] } },
    ['command'],
  ],
  ['no-room-for-fork', { conf: ['maxmemory 900mb'], container: limit }, ['command']],
  ['limit-without-maxmemory', { container: limit }],
  ['pods-not-spread', cluster(), ['command']],
  ['no-disruption-budget', cluster(), ['command']],
  ['budgets-allow-whole-shard', watched({ others: [looseBudget] }), ['command']],
  ['claim-beside-data', { container: { volumeMounts: misplacedMounts } }, ['command']],
  ['rollout-shares-claim', { isDeployment: true }, ['command']],
  ['comment-after-directive', { conf: ['maxmemory 100mb # enough'] }, ['command']],
  [
    'host-name-not-resolved',
    watched({ sentinel: [monitor().replace('127.0.0.1', 'localhost')] }),
    ['command'],
  ],
  ['liveness-needs-master', watched({ container: { livenessProbe: linkUp } }), ['command']],
];

const idsIn = (objects: readonly KubeObject[]) => lintObjects(objects).findings.map(({ id }) => id);

function snippetOf(objects: readonly KubeObject[], id: string) {
  const snippet = lintFix(objects, id)?.snippet;
  if (!snippet) throw new Error(`no snippet for ${id}; there is ${idsIn(objects)}`);
  return snippet;
}

function containerOf(
  objects: readonly KubeObject[],
  kind: Kind = 'data',
  reachable: number[] = [],
) {
  const server = serversOf(objects).find((one) => one.kind === kind);
  if (!server) throw new Error(`no ${kind} server`);
  return localContainer(server, reachable);
}

async function expectToServe(objects: readonly KubeObject[], kind: Kind = 'data') {
  validateManifests(objects);
  const { isServing, output } = await (await containerOf(objects, kind)).start();
  expect(isServing, output).toBe(true);
}

test.each(
  triggers.flatMap(([id, parts, only = forms]) => only.map((form) => ({ id, parts, form }))),
)('the snippet of $id works where the start is $form', async ({ id, parts, form }) => {
  const before = ownSetup(form, parts);
  const kind = lintRules.find((rule) => rule.id === id)?.of === 'sentinel' ? 'sentinel' : 'data';
  const after = pasted(before, snippetOf(before, id));
  expect(idsIn(after)).not.toContain(id);
  // It must not go because lint can no longer read the set-up.
  expect(lintObjects(after).servers).toEqual(lintObjects(before).servers);
  await expectToServe(after, kind);
});

test('a server does refuse arguments that repeat its command', async () => {
  const args = ['redis-server', '/etc/cache/cache.conf', '--cluster-announce-ip', '127.0.0.1'];
  const { isServing, output } = await (
    await containerOf(ownSetup('command', { ...cluster(), container: { args } }))
  ).start();
  expect(isServing).toBe(false);
  expect(output).toContain('FATAL CONFIG FILE ERROR');
});

/** These need another host, a module, certificates or a newer server. */
const needsMore = /^(replicaof|loadmodule|tls-port|cluster-bus-port-protected-mode) /m;
const plainDirectives = new Map(
  everyAdvice
    .filter(({ remedy }) => !remedy || Object.values(suggestions).includes(remedy))
    .filter((advice) => exampleFix(advice).snippet?.language === 'redis.conf')
    .map((advice) => [exampleFix(advice).snippet?.text ?? '', advice] as const)
    .filter(([text]) => !needsMore.test(text)),
);
/** The opposite of what these snippets say. */
const unusual = [
  'replica-priority 0',
  'replica-read-only no',
  'min-replicas-to-write 2',
  'cluster-replica-no-failover yes',
  'cluster-preferred-endpoint-type unknown-endpoint',
  'cluster-config-file other.conf',
];

describe.each(['command', 'flags'] as const)('where the start is %s', (form) => {
  test.each([...plainDirectives])("a server accepts a cause's %j", async (_, advice) => {
    const before = ownSetup(form, { conf: unusual, replicas: 3 });
    const { snippet } = runFix(before, advice);
    if (!snippet) throw new Error('no snippet');
    const conf = [...unusual, ...snippet.text.split('\n').filter((line) => !line.startsWith('#'))];
    await expectToServe(advice.remedy ? pasted(before, snippet) : ownSetup(form, { conf }));
  });
});

async function startedServer(...args: string[]) {
  const server = await RedisProcess.start(args);
  onTestFinished(() => server.dispose());
  return server;
}

test('the readiness probe fails on a master that loads its data, and passes afterwards', async () => {
  const server = await startedServer();
  const objects = ownSetup('command', watched({ conf: [`port ${server.port}`] }));
  const { command } = parse(snippetOf(objects, 'ready-before-sync').text).readinessProbe.exec;
  const { run } = await containerOf(objects, 'data', [server.port]);
  expect((await run(command)).code).toBe(0);

  await server.call('EVAL', "for i = 1, 50000 do redis.call('SET', 'key:' .. i, i) end", '0');
  await server.call('SAVE');
  await server.kill();
  const slow = await startedServer(
    ...['--dir', server.folder, '--key-load-delay', '2000'],
    ...['--loading-process-events-interval-bytes', '1024'],
  );
  const loading = await containerOf(objects, 'data', [slow.port]);
  const ask = (words: readonly string[]) =>
    loading.run(words.map((word) => word.replaceAll(`-p ${server.port}`, `-p ${slow.port}`)));
  const info = await ask(['sh', '-c', `redis-cli -p ${server.port} info`]);
  expect(info.output).toMatch(/^loading:1\b.*^role:master/ms);
  expect((await ask(command)).code).toBe(1);
});

test('a replica is ready once it has synced, and stays so while its master is down', async () => {
  const master = await startedServer('--repl-diskless-sync-delay', '0');
  const replica = await startedServer('--replicaof', '127.0.0.1', String(unusedPort));
  const objects = ownSetup('command', watched({ conf: [`port ${replica.port}`] }));
  const { command } = parse(snippetOf(objects, 'ready-before-sync').text).readinessProbe.exec;
  const { run } = await containerOf(objects, 'data', [replica.port]);
  const info = () => replica.call('INFO', 'replication');
  expect((await run(command)).code).toBe(1);

  await replica.call('REPLICAOF', '127.0.0.1', String(master.port));
  await expect.poll(info, { timeout: 30_000 }).toContain('master_link_status:up');
  expect((await run(command)).code).toBe(0);
  await master.kill();
  await expect.poll(info, { timeout: 30_000 }).toContain('master_link_status:down');
  expect((await run(command)).code).toBe(0);
  await replica.call('CONFIG', 'SET', 'replica-serve-stale-data', 'no');
  expect((await run(command)).code).toBe(0);
});

test.each([
  ['ready-before-sync', 'readinessProbe'],
  ['liveness-kills-loading', 'startupProbe'],
])('the probe for %s still passes when the server gets a password', async (id, field) => {
  const server = await startedServer();
  await server.call('CONFIG', 'SET', 'requirepass', localPassword);
  const objects = ownSetup(
    'command',
    watched({ conf: [`port ${server.port}`], container: { livenessProbe: pong } }),
  );
  const { run } = await containerOf(objects, 'data', [server.port]);
  expect((await run(parse(snippetOf(objects, id).text)[field].exec.command)).code).toBe(0);
});

describe('the start that asks Sentinels with a password', () => {
  async function started(change: (text: string) => string) {
    const master = await startedServer();
    const sentinel = await containerOf(
      ownSetup('command', {
        sentinel: [
          `requirepass "${localPassword}"`,
          `sentinel monitor main 127.0.0.1 ${master.port} 2`,
        ],
      }),
      'sentinel',
    );
    await sentinel.start();
    const before = ownSetup('script', {
      conf: [`port ${master.port}`],
      sentinel: [`port ${sentinel.port}`, 'requirepass example', monitor()],
      replicas: 3,
      hasPassword: true,
    });
    const after = pasted(before, snippetOf(before, 'start-ignores-sentinels'));
    const objects = parseManifests(change(manifestsOf(after)), 'changed.yaml');
    const server = await containerOf(objects, 'data', [master.port, sentinel.port]);
    return { master, port: server.port, ...(await server.start()) };
  }

  test('follows the master that they name', async () => {
    const { master, isServing, output } = await started((text) => text);
    expect(isServing, output).toBe(true);
    // A replica marks its log lines with S.
    expect(output).toMatch(/^\d+:S /m);
    await expect.poll(() => master.call('INFO', 'replication')).toContain('connected_slaves:1');
  });

  test('stops without their password, instead of taking the error for a host or starting as master', async () => {
    const { isServing, output } = await started((text) =>
      text.replaceAll('REDISCLI_AUTH="$CACHE_PASSWORD" ', ''),
    );
    expect(isServing).toBe(false);
    expect(output).toContain('the Sentinels need their password');
  });
});
