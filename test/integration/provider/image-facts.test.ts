import { afterAll, beforeAll, expect, test } from 'vitest';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import { barePod, containerOf, statusOf, Workbench } from '../../contract/workbench.ts';

/** The volume and the init process of an image follow its tag, whichever local server stands in. */
const bench = new Workbench();

beforeAll(async () => {
  bench.provider = await openEmbedded({
    namespace: 'facts',
    undo: { record: async () => 'undo', done: async () => {} },
    log: (line) => process.stderr.write(`${line}\n`),
    signal: AbortSignal.timeout(170_000),
  });
});
afterAll(() => bench.provider.dispose());

const withInit = 'valkey/valkey:9.1';
const readOnly = { securityContext: { readOnlyRootFilesystem: true } };
const server = { readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 } };
let serial = 0;

async function start(image: string, container: object): Promise<string> {
  const name = `facts-${serial++}`;
  const containers = [{ name: 'main', image, ...container }];
  await bench.apply(barePod(name, bench.owns(name), { restartPolicy: 'Never', containers }));
  return name;
}

async function exitCodeOf(name: string): Promise<number | undefined> {
  const pod = await bench.pod(name, 'ended', (_, status) =>
    Boolean(containerOf(status)?.state.terminated),
  );
  return containerOf(statusOf(pod))?.state.terminated?.exitCode;
}

const refOf = ({ metadata: { name, uid = '' } }: KubeObject) => ({ name, uid });
const send = (pod: KubeObject, name: 'SIGKILL' | 'SIGTERM') =>
  bench.provider.signalProcess?.(refOf(pod), 'main', name, bench.signal);

test.each(['valkey/valkey:9.1', 'redis:8.6'])(
  '%s declares no volume, so a read-only root stops only a server that writes',
  async (image) => {
    const writing = await start(image, { ...readOnly, args: ['--appendonly', 'yes'] });
    expect(await exitCodeOf(writing)).toBe(1);
    expect(await bench.logs(writing)).toMatch(/append-only.*Read-only file system/);
    await bench.ready(await start(image, { ...readOnly, ...server, args: ['--save', ''] }));
  },
);

test.each(['valkey/valkey:8.0.2', 'redis:8.4'])(
  '%s declares a volume, which is writable below a read-only root',
  async (image) => {
    const name = await start(image, { ...readOnly, ...server, args: ['--appendonly', 'yes'] });
    await bench.ready(name);
    expect(await bench.sh(name, 'ls /data')).toContain('appendonly');
  },
);

test.runIf(process.getuid?.() === 0).each([
  ['redis:7.4', 999, true],
  ['redis:7.4', 1000, false],
  ['redis:8.8', 1000, false],
  ['valkey/valkey:9.1', 1000, true],
])('in %s, user %i can write to /data: %s', async (image, runAsUser, canWrite) => {
  const command = ['touch', '/data/file'];
  const name = await start(image, { command, securityContext: { runAsUser } });
  expect(await exitCodeOf(name)).toBe(canWrite ? 0 : 1);
});

test.runIf(process.getuid?.() === 0).each([
  ['valkey/valkey:9.1', '999:999'],
  ['valkey/valkey:9.1-alpine', '999:1000'],
  ['redis:7.4-alpine', '999:1000'],
])('the entry point of %s runs the server as %s, who owns /data', async (image, ids) => {
  const name = await start(image, server);
  await bench.ready(name);
  const ofServer = 'cd /data && redis-cli save >/dev/null && stat -c %u:%g . dump.rdb';
  expect(await bench.sh(name, ofServer)).toBe(`${ids}\n${ids}`);
});

test.runIf(process.getuid?.() === 0).each([
  ['redis:8.8', 'su redis -c "id -u"', '999\n'],
  ['redis:8.8', 'runuser -u redis -- id -u', '999\n'],
  ['redis:8.8', 'su nobody -c "su root -c true" </dev/null 2>/dev/null || echo no', 'no\n'],
  ['redis:8.8', 'chown nobody:nobody /data 2>/dev/null || echo no', 'no\n'],
  ['redis:8.8', 'chown www-data:nogroup /data; stat -c %u:%g /data', '33:65534\n'],
  ['redis:8.8-alpine', 'chown nobody:nobody /data; stat -c %u:%g /data', '65534:65534\n'],
])('in %s, the users of the base decide %j', async (image, text, output) => {
  const name = await start(image, { command: ['sh', '-c', text] });
  expect(await exitCodeOf(name)).toBe(0);
  await bench.says(name, output);
});

test("Valkey's image has a folder for its socket, and every image one for logs", async () => {
  const command = ['touch', '/run/valkey/file', '/var/log/file'];
  expect(await exitCodeOf(await start(withInit, { command }))).toBe(0);
});

test.each([
  ['cat /proc/1/comm\n', 'sh\n'],
  ['cat /proc/1/comm', 'cat\n'],
])("Alpine's shell runs %j with the main process %j", async (text, main) => {
  const name = await start('redis:8.0-alpine', { command: ['sh', '-c', text] });
  expect(await exitCodeOf(name)).toBe(0);
  await bench.says(name, main);
});

const script = ['sh', '-c', 'echo up; until [ -f /tmp/end ]; do sleep 0.1; done; exit 7'];

test.each([
  ['dies below the init process', withInit, { args: script }, 143],
  ['survives when a command replaces the init process', withInit, { command: script }, 7],
  ['survives in an image without an init process', 'valkey/valkey:9.1.1', { args: script }, 7],
])('at SIGTERM, a shell %s', async (_, image, container, exitCode) => {
  const name = await start(image, container);
  const pod = await bench.ready(name);
  await bench.says(name, 'up\n');
  await send(pod, 'SIGTERM');
  if (exitCode === 7) await bench.sh(name, 'touch /tmp/end').catch(() => {}); // may end with the container
  expect(await exitCodeOf(name)).toBe(exitCode);
});

test.each([
  ['SIGTERM', 0, true],
  ['SIGKILL', 137, false],
] as const)('%s ends a server below the init process with %i', async (name, exitCode, isClean) => {
  const pod = await bench.ready(await start(withInit, server));
  expect(await bench.sh(pod.metadata.name, 'cat /proc/1/comm')).toBe('tini');
  await send(pod, name);
  expect(await exitCodeOf(pod.metadata.name)).toBe(exitCode);
  expect((await bench.logs(pod.metadata.name)).includes('ready to exit')).toBe(isClean);
});

test('a pause stops a server below the init process until it is healed', async () => {
  const pod = await bench.ready(await start(withInit, server));
  const ping = (seconds: number) =>
    bench.sh(pod.metadata.name, `timeout ${seconds} redis-cli ping || echo silent`);
  const paused = await bench.provider.disturb?.(
    refOf(pod),
    { how: 'pause', container: 'main' },
    { faultId: 'f1', healAfterMs: 60_000 },
    bench.signal,
  );
  await bench.until('the proof', async () => (await paused?.proof(bench.signal))?.hit || 'none');
  expect(await ping(1)).toBe('silent');
  await paused?.heal(bench.signal);
  expect(await ping(15)).toBe('PONG');
});
