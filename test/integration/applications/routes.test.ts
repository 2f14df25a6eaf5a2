import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { changeOf, openChangeStep } from '../../support/changed-manifests.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import {
  finding,
  openWorkspace,
  readReport,
  redChecks,
  runTool,
  type Workspace,
} from '../../support/run-tool.ts';
import { watchForSecrets } from '../../support/secret-watch.ts';
import { root, toolProgram } from '../../support/tool-program.ts';

const nightly = { tags: 'nightly' } as const;
const read = (path: string) => readFileSync(join(root, 'test/fixtures', path), 'utf8');
const single = read('pull-requests/service-of-one-server.yaml');

const app = (name: string, variables: Readonly<Record<string, string>>) => `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      containers:
        - name: app
          image: example/app:1
          env: ${JSON.stringify(Object.entries(variables).map(([name, value]) => ({ name, value })))}
`;

async function run(workspace: Workspace, manifests: string, ...more: string[]) {
  writeFileSync(join(workspace.dir, 'all.yaml'), manifests);
  const flags = '--provider embedded --manifests all.yaml --only-redis --failovers 1 --rate 60';
  const args = ['run', ...flags.split(' '), '--report-dir', workspace.reportDir, ...more];
  const { stdout, stderr } = await runTool(workspace, args);
  const stored = readReport(workspace.reportDir);
  const rows = stored.report.routes?.map((one) => `${one.workload} ${one.before} ${one.after}`);
  return { ...stored, rows, output: stdout + stderr };
}

test("a run tries its clients' passwords, and shows them nowhere", async () => {
  using workspace = openWorkspace();
  const [unused, refused] = ['unused-7Hq2xK', 'refused-7Hq2xK'];
  using watch = watchForSecrets(workspace.reportDir, [unused, refused]);
  watch.begin();
  const clients =
    app('web', { REDIS_HOST: 'kv', REDIS_PASSWORD: unused }) +
    app('worker', { REDIS_URL: `redis://worker:${refused}@kv` });
  const { report, rows, output, file } = await run(workspace, single + clients, '--hold', 'none');
  expect(rows, output).toEqual([
    'Deployment/shop writes writes',
    'Deployment/web writes writes',
    'Deployment/worker broken broken',
  ]);
  expect(finding(report, 'routes-kept').verdict).toBe('pass');
  expect(report.routes?.map(({ outage }) => outage?.ended)).toEqual([true, true, undefined]);
  expect(output).toMatch(/route-broken.*WRONGPASS.*client-password-unused/s);
  expect([...watch.found]).toEqual([]);
  expect(output + ['report.json', 'report.html', 'summary.md'].map(file)).not.toContain('7Hq2xK');
});

test('a Service that stays on the old master fails only its own client', nightly, async () => {
  using workspace = openWorkspace();
  const { report, rows, output } = await run(
    workspace,
    read('routes/master-service-stays-behind.yaml') +
      app('shop', { REDIS_HOST: 'redis-master' }) +
      app('web', { REDIS_SENTINEL_HOST: 'sentinel', REDIS_SENTINEL_MASTER: 'mymaster' }) +
      app('worker', { REDIS_URL: 'redis://sentinel:26379' }),
  );
  expect(rows, output).toEqual([
    'Deployment/shop writes reads',
    'Deployment/web writes writes',
    'Deployment/worker broken broken',
  ]);
  expect(redChecks(report)).toEqual(['routes-kept']);
});

test('a route under an unread policy is unknown, and still fails', nightly, async () => {
  using workspace = openWorkspace();
  const policy = `---
{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: out}, spec: {endpointSelector: {matchLabels: {app: shop}}}}
`;
  const { report, rows, output } = await run(
    workspace,
    read('routes/master-service-stays-behind.yaml') +
      app('shop', { REDIS_HOST: 'redis-master' }) +
      app('web', { REDIS_SENTINEL_HOST: 'sentinel', REDIS_SENTINEL_MASTER: 'mymaster' }) +
      policy,
  );
  expect(rows, output).toEqual(['Deployment/shop unknown unknown', 'Deployment/web writes writes']);
  expect(report.routes?.[0]).toMatchObject({
    unreadPolicies: ['CiliumNetworkPolicy out'],
    outage: { ended: false },
  });
  expect(redChecks(report)).toEqual(['routes-kept']);
});

test('a Service that is empty until the old master returns fails its client', nightly, async () => {
  using workspace = openWorkspace();
  const ping = 'redis-cli, -h, redis-master-0.redis-master-pods, ping';
  const redis = read('routes/master-service-stays-behind.yaml')
    .replace('tcpSocket: {port: 26379}', `exec: {command: [${ping}]}, failureThreshold: 1`)
    .replace('  selector: {app: sentinel}\n', '  publishNotReadyAddresses: true\n$&');
  const ready = `---
{apiVersion: v1, kind: Service, metadata: {name: watchers}, spec: {selector: {app: sentinel}, ports: [{port: 26379}]}}
`;
  const asking = (name, host) =>
    app(name, { REDIS_SENTINEL_HOST: host, REDIS_SENTINEL_MASTER: 'mymaster' });
  const { report, rows, output } = await run(
    workspace,
    redis +
      ready +
      asking('api', 'sentinel') +
      asking('shop', 'watchers') +
      asking('web', 'sentinel'),
  );
  expect(rows, output).toContain('Deployment/shop writes writes');
  expect(redChecks(report), output).toEqual(['routes-kept']);
  expect(finding(report, 'routes-kept')).toMatchObject({
    cause: { id: 'route-follows-late' },
    subjects: [{ name: 'Deployment/shop' }],
  });
});

test("an upgrade tries the clients' new settings at its new Service", nightly, async () => {
  using workspace = openWorkspace();
  const moved = single
    .replace('Service\nmetadata: {name: kv}', 'Service\nmetadata: {name: store}')
    .replace('//kv:', '//store:');
  writeFileSync(
    join(workspace.dir, 'next.yaml'),
    moved + app('web', { REDIS_URL: 'redis://store/99' }),
  );
  const { report, rows, output } = await run(
    workspace,
    single + app('web', { REDIS_URL: 'redis://kv/0' }),
    ...'--fault upgrade --to-manifests next.yaml'.split(' '),
  );
  expect(rows, output).toEqual(['Deployment/shop writes writes', 'Deployment/web writes broken']);
  expect(finding(report, 'routes-kept').cause?.id).toBe('route-refused');
});

test.for([
  ['kv-0.kv-pods', 0, /Deployment\/shop .* writes/],
  ['kv-1.kv-pods', 1, /^::error title=routes-kept.*replica kv-1/m],
] as const)(
  'a pull request that moves a client to %s exits with %i',
  nightly,
  async ([host, code, text]) => {
    using _slot = await takeRunSlot('few');
    const base = changeOf('service-of-one-server.yaml', 'replicas: 1', 'replicas: 2').head.replace(
      'spec:\n  selector: {app: kv',
      '$&, statefulset.kubernetes.io/pod-name: kv-0',
    );
    await using step = openChangeStep(
      { base, head: base.replace('//kv:', `//${host}:`) },
      { main: toolProgram('action'), post: toolProgram('post') },
    );
    for (const folder of ['.', 'base']) {
      mkdirSync(join(step.dir, folder, '.github/workflows'), { recursive: true });
      const workflow =
        'uses: org/redis-k8s-chaos\nplan: plan.yaml\nprovider: embedded\nclient: none\nseed: 1\nreport-dir: report\n';
      writeFileSync(join(step.dir, folder, '.github/workflows/chaos.yml'), workflow);
    }
    const { exitCode, output } = await step.startMain().ended;
    expect(exitCode, output).toBe(code);
    expect(output).toMatch(text);
    expect(output).toContain('without a fault');
  },
);
