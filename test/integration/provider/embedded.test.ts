import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test, vi } from 'vitest';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { identify, isAlive } from '../../../src/platform/process-identity.ts';
import { waitFor } from '../../../src/platform/wait.ts';
import { findProgram } from '../../../src/provider/embedded/agent/image/tools.ts';
import { childrenOf } from '../../../src/provider/embedded/node-end.ts';
import { undoEmbeddedNode } from '../../../src/provider/embedded/node-process.ts';
import { probeEmbedded } from '../../../src/provider/embedded/probe.ts';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import type { Provider, Undo } from '../../../src/provider/provider.ts';

/**
 * What only the embedded provider promises: nothing left behind, nothing of the host visible, local
 * programs as images, its LoadBalancer. What all providers promise is in test/contract.
 */
const signal = AbortSignal.timeout(600_000);
const secret = 'very-secret-value';
const folder = mkdtempSync(join(tmpdir(), 'embedded-test-'));
const namedProgram = join(folder, 'redis-server');
const undos: Undo[] = [];
let provider: Provider;

const open = (log: Undo[] = []) =>
  openEmbedded({
    namespace: 'alone',
    undo: {
      record: async (undo) => {
        log.push(undo);
        return 'undo';
      },
      done: async () => {},
    },
    log: (line) => process.stderr.write(`${line}\n`),
    signal,
  });

const pod = (name: string, container: object): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, labels: { app: name } },
  spec: { containers: [{ name: 'main', image: 'redis:8.0', ...container }] },
});
const loadBalancer = (name: string): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { type: 'LoadBalancer', selector: { app: name }, ports: [{ port: 80, targetPort: 7000 }] },
});
const node = (script: string) => ({ image: 'node:26', command: ['node', '-e', script] });

interface Status {
  readonly phase?: string;
  readonly containerStatuses?: {
    readonly ready: boolean;
    readonly state: { readonly waiting?: { reason: string; message: string } };
  }[];
}

async function statusOf(name: string, done: (status: Status) => boolean): Promise<Status> {
  return waitFor({ what: `pod ${name}`, timeoutMs: 60_000, everyMs: 20, signal }, async () => {
    const pods = await provider.list('Pod', null, signal);
    const status = (pods.find((each) => each.metadata.name === name)?.status ?? {}) as Status;
    return done(status)
      ? { done: true, value: status }
      : { done: false, seen: JSON.stringify(status) };
  });
}

async function run(name: string, argv: string[]): Promise<string> {
  const result = await provider.exec(name, 'main', argv, { timeoutMs: 60_000 }, signal);
  return result.stdout.toString() + result.stderr.toString();
}

beforeAll(async () => {
  const real = findProgram('redis-server') ?? findProgram('redis-check-rdb');
  if (!real) throw new Error('needs a local Redis server (redis-tools)');
  symlinkSync(real, namedProgram);
  for (const name of ['six', 'seven']) {
    const own = join(folder, name);
    mkdirSync(own);
    writeFileSync(join(own, 'neighbour'), `beside ${name}\n`);
    symlinkSync(realpathSync(real), join(own, 'redis-server-real'));
    const script = `#!/bin/sh\n[ "$1" = --version ] || echo '${own}/neighbour' >> /data/beside\nexec '${own}/redis-server-real'  "$@"\n`;
    writeFileSync(join(own, 'redis-server'), script, { mode: 0o755 });
  }
  provider = await open(undos);
});

afterAll(async () => {
  await provider?.dispose();
  rmSync(folder, { recursive: true, force: true });
});

test('the rehearsal says yes here', async () => {
  expect(await probeEmbedded(signal)).toEqual({ ok: true });
  expect(findProgram('surely-not-a-program')).toBeNull();
});

test('a container sees nothing of the host but its programs', async () => {
  const env = [{ name: 'PASSWORD', value: secret }];
  await provider.apply([pod('inside', { command: ['sleep', '1000'], env })], signal);
  await statusOf('inside', ({ phase }) => phase === 'Running');
  expect((await run('inside', ['ls', '/', '-1'])).split('\n')).not.toContain('work');
  for (const path of ['/root', '/home', '/mnt', '/opt', '/srv']) {
    expect((await run('inside', ['find', path, '-type', 'f'])).trim()).toBe('');
  }
  const shadow = await run('inside', ['cat', '/etc/shadow']);
  expect(shadow).toContain('No such file');
  expect(await run('inside', ['cat', '/etc/hostname'])).toBe('inside\n');
  expect((await run('inside', ['sh', '-c', 'ls -d /proc/[0-9]* | wc -l'])).trim()).toMatch(
    /^[1-9]$/,
  );
  const turned = await run('inside', ['sh', '-c', 'echo 0 > /proc/sys/vm/swappiness']);
  expect(turned).toMatch(/Read-only|Permission denied/);
  expect(await run('inside', ['sh', '-c', 'touch /usr/bin/x'])).toMatch(
    /Read-only|Permission denied/,
  );
  const names = (await run('inside', ['env'])).split('\n').map((line) => line.split('=')[0]);
  expect(names).not.toContain('EMBEDDED_ROOTLESS');
  expect(names).not.toContain('NODE_CHANNEL_FD');
});

test('a secret is in no argument list of the machine', async () => {
  await statusOf('inside', ({ phase }) => phase === 'Running');
  const slow = provider.exec('inside', 'main', ['sleep', '1'], { timeoutMs: 60_000 }, signal);
  for (const pid of processes()) expect(commandLine(pid)).not.toContain(secret);
  await slow;
  expect(await run('inside', ['printenv', 'PASSWORD'])).toBe(`${secret}\n`);
});

test('an image may be a local program; one that is unknown cannot be pulled, by name', async () => {
  await provider.apply(
    [
      pod('mapped', { image: namedProgram, args: ['--port', '7001', '--save', ''] }),
      pod('unknown', { image: 'bitnami/redis:8.0' }),
    ],
    signal,
  );
  // The first reason is brief, so nothing else is awaited before it.
  const { containerStatuses } = await statusOf(
    'unknown',
    (status) => status.containerStatuses?.[0]?.state.waiting?.reason === 'ErrImagePull',
  );
  expect(containerStatuses?.[0]?.state.waiting?.message).toContain('bitnami/redis:8.0');
  await statusOf(
    'unknown',
    (status) => status.containerStatuses?.[0]?.state.waiting?.reason === 'ImagePullBackOff',
  );
  await statusOf('mapped', ({ phase }) => phase === 'Running');
  expect(provider.environment().fidelity.join('\n')).toContain(`${namedProgram} is the local `);
});

test("Bitnami's image has its user and libraries, and keeps protected mode on", async () => {
  const script = '. /opt/bitnami/scripts/libos.sh; is_boolean_yes yes && exec redis-server';
  const container = {
    image: 'bitnamilegacy/redis:7.0',
    command: ['bash', '-ec', script],
    securityContext: { runAsNonRoot: true },
    readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 1 },
  };
  await provider.apply([pod('bitnami', container)], signal);
  await statusOf('bitnami', (status) => status.containerStatuses?.[0]?.ready === true);
  expect(await run('bitnami', ['redis-cli', 'config', 'get', 'protected-mode'])).toContain('yes');
  expect(provider.environment().fidelity.join('\n')).toContain(`in place of ${container.image}`);
});

test("Bitnami's image of Redis 8 starts without the modules that an included file loads", async () => {
  const script = `cat >/tmp/common.conf <<END
loadmodule /opt/bitnami/redis/lib/redis/modules/redisearch.so
maxclients 77
END
exec redis-server --include /tmp/common.conf`;
  const container = { image: 'bitnami/redis:latest', command: ['bash', '-ec', script] };
  await provider.apply([pod('modules', container)], signal);
  await statusOf('modules', ({ phase }) => phase === 'Running');
  await expect
    .poll(() => run('modules', ['redis-cli', 'config', 'get', 'maxclients']), { timeout: 60_000 })
    .toBe('maxclients\n77\n');
});

/** A container that outlives its server, and keeps the exit code in /tmp/ended. */
const outliving = (image: string, line: string, start: string) =>
  pod('refusing', {
    image,
    command: ['sh', '-c', `echo '${line}' >/tmp/a.conf; ${start}; echo $? >/tmp/ended; sleep 600`],
  });
const localServer = findProgram('redis-server') ?? findProgram('redis-check-rdb') ?? '';
const localVersion = String(
  spawnSync(localServer, ['--version'], { argv0: 'redis-server' }).stdout,
);

test.skipIf(/^Redis server v=[89]/.test(localVersion)).each([
  ['redis:8.4', 'link_buffer 1', 'redis-sentinel /tmp/a.conf', "Sentinel's option link_buffer"],
  ['redis:8.4', 'link_buffer 1', 'redis-server /tmp/a.conf --sentinel', 'starts with it'],
  ['redis:8.4', 'io-threads 999', 'redis-server /tmp/a.conf', 'value of io-threads'],
])(
  'in %s, a refusal of "%s" by %s is an error of the provider',
  async (image, line, start, text) => {
    const own = await open();
    onTestFinished(() => own.dispose());
    const objects = [outliving(image, line, start)];
    await expect
      .poll(() => own.apply(objects, signal).then(String, String), { timeout: 60_000 })
      .toContain(text);
  },
);

test.each([
  ['redis:8.4', 'redis-server /tmp/a.conf'],
  ['redis:7.4', 'redis-sentinel /tmp/a.conf'],
])('in %s, a misspelt option of %s is left to the checks', async (image, start) => {
  const own = await open();
  onTestFinished(() => own.dispose());
  await own.apply([outliving(image, 'apendonly yes', start)], signal);
  const ended = () =>
    own
      .exec('refusing', 'main', ['cat', '/tmp/ended'], { timeoutMs: 60_000 }, signal)
      .then(({ stdout }) => String(stdout), String);
  await expect.poll(ended, { timeout: 60_000 }).toBe('1\n');
  await expect(own.list('Pod', null, signal)).resolves.toHaveLength(1);
});

test("a Sentinel of Redis 8's image starts after the trial of a valid file", async () => {
  const command = ['sh', '-c', 'echo port 26379 >/tmp/a.conf; exec redis-sentinel /tmp/a.conf'];
  await provider.apply([pod('tried', { command })], signal);
  await statusOf('tried', ({ phase }) => phase === 'Running');
  await expect
    .poll(() => run('tried', ['redis-cli', '-p', '26379', 'role']), { timeout: 60_000 })
    .toContain('sentinel');
});

test('the Event of a failed preStop hook names its container', async () => {
  const name = 'hooked';
  await provider.apply(
    [pod(name, { lifecycle: { preStop: { exec: { command: ['false'] } } } })],
    signal,
  );
  await statusOf(name, ({ phase }) => phase === 'Running');
  const pods = await provider.list('Pod', `app=${name}`, signal);
  await provider.deletePod(
    { name, uid: pods[0]?.metadata.uid ?? '' },
    { graceSeconds: 5, hold: false },
    signal,
  );
  await statusOf(name, ({ phase }) => phase === undefined);
  const events = await provider.list('Event', null, signal);
  expect(events.find(({ reason }) => reason === 'FailedPreStopHook')).toMatchObject({
    involvedObject: { fieldPath: 'spec.containers{main}' },
  });
});

test('several programs by path run side by side, each with the files beside it', async () => {
  const named = (name: string) => ({ image: join(folder, name, 'redis-server') });
  const pods = [pod('tag-6', named('six')), pod('tag-7', named('seven')), pod('tag-8', {})];
  await provider.apply(pods, signal);
  for (const name of ['tag-6', 'tag-7', 'tag-8']) {
    await statusOf(name, ({ phase }) => phase === 'Running');
  }
  const beside = (name: string) =>
    waitFor({ what: `a start of ${name}`, timeoutMs: 60_000, everyMs: 20, signal }, async () => {
      const seen = await run(name, ['sh', '-c', 'cat $(tail -1 /data/beside)']);
      return seen.startsWith('beside') ? { done: true, value: seen } : { done: false, seen };
    });
  expect(await beside('tag-6')).toBe('beside six\n');
  expect(await beside('tag-7')).toBe('beside seven\n');
  expect(await run('tag-7', ['sh', '-c', `touch ${folder}/seven/x`])).toMatch(/Read-only|denied/);
  expect(await run('tag-7', ['ls', folder])).toBe('seven\n');
  expect(await run('tag-8', ['sh', '-c', `ls -d ${folder} 2>&1`])).toContain('No such file');
});

test('the LoadBalancer carries much both ways, and the other half after one is closed', async () => {
  const echo =
    "require('net').createServer({allowHalfOpen:true},c=>{const b=[];c.on('data',d=>b.push(d));c.on('end',()=>c.end(Buffer.concat(b)))}).listen(7000)";
  await provider.apply([pod('echo', node(echo)), loadBalancer('echo')], signal);
  await statusOf('echo', ({ phase }) => phase === 'Running');
  const address = await provider.endpoint('echo', signal);
  const sent = Buffer.alloc(8_000_000, 'abcdefg');
  const received = await waitFor(
    { what: 'an echo', timeoutMs: 60_000, everyMs: 50, signal },
    async () => {
      const answer = await exchange(address, sent);
      return answer.length === sent.length
        ? { done: true, value: answer }
        : { done: false, seen: `${answer.length} bytes` };
    },
  );
  expect(received.equals(sent)).toBe(true);
});

test('connections end with the pod, and are reset while there is none', async () => {
  const talk =
    "require('net').createServer(c=>{c.write('hello');c.on('error',()=>{})}).listen(7000)";
  await provider.apply([pod('talk', node(talk)), loadBalancer('talk')], signal);
  await statusOf('talk', ({ phase }) => phase === 'Running');
  const address = await provider.endpoint('talk', signal);
  const socket = await waitFor<Socket>(
    { what: 'a connection', timeoutMs: 60_000, everyMs: 50, signal },
    async () => {
      const attempt = connect({ ...address, allowHalfOpen: true });
      const first = await new Promise<string>((resolve) => {
        attempt.on('error', (error) => resolve(error.message)); // it has not begun to listen
        attempt.once('data', (chunk) => resolve(String(chunk)));
      });
      return first === 'hello' ? { done: true, value: attempt } : { done: false, seen: first };
    },
  );
  const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
  const [talking] = (await provider.list('Pod', null, signal)).filter(
    (each) => each.metadata.name === 'talk',
  );
  if (!talking) throw new Error('no pod');
  const { name, uid = '' } = talking.metadata;
  await provider.deletePod({ name, uid }, { graceSeconds: 0, hold: false }, signal);
  socket.end();
  await closed;
  const late = connect(address);
  const [error] = (await once(late, 'error')) as [NodeJS.ErrnoException];
  expect(error.code).toBe('ECONNRESET');
});

test('any user may listen on any port, as container runtimes allow', async () => {
  const listen = "require('net').createServer(c=>c.end('low')).listen(80)";
  const container = { ...node(listen), securityContext: { runAsUser: 1000 } };
  await provider.apply([pod('low', container)], signal);
  await waitFor({ what: 'an answer', timeoutMs: 60_000, everyMs: 50, signal }, async () => {
    const status = await statusOf('low', ({ phase }) => phase === 'Running');
    const ip = (status as { podIP?: string }).podIP ?? '';
    const ask = `require('net').connect(80,'${ip}').on('error',()=>{}).pipe(process.stdout)`;
    const answer = await run('low', ['node', '-e', ask]);
    return answer === 'low' ? { done: true, value: null } : { done: false, seen: answer };
  });
});

test('a NetworkPolicy admits only the peers that it names', async () => {
  const answering = node("require('net').createServer(c=>c.end('in')).listen(7000)");
  const waiting = { command: ['sleep', '1000'] };
  const spec = {
    podSelector: { matchLabels: { app: 'guarded' } },
    ingress: [{ from: [{ podSelector: { matchLabels: { app: 'friend' } } }] }],
  };
  const policy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'guard' },
    spec,
  };
  const pods = [pod('guarded', answering), pod('friend', waiting), pod('stranger', waiting)];
  await provider.apply([policy, ...pods], signal);
  for (const name of ['friend', 'stranger']) {
    await statusOf(name, ({ phase }) => phase === 'Running');
  }
  const { podIP = '' } = (await statusOf('guarded', ({ phase }) => phase === 'Running')) as {
    podIP?: string;
  };
  const dial = (from: string) =>
    run(from, ['timeout', '2', 'bash', '-c', `cat < /dev/tcp/${podIP}/7000 2>&1`]);
  await waitFor({ what: 'the friend', timeoutMs: 60_000, everyMs: 50, signal }, async () => {
    const answer = await dial('friend');
    return answer === 'in' ? { done: true, value: null } : { done: false, seen: answer };
  });
  expect(await dial('stranger')).toBe('');
});

test('an address without a pod is silent, and a Sentinel that dials it stays idle', async () => {
  const gone = '10.244.200.200';
  const script = `echo 'sentinel monitor m ${gone} 6379 1' > /data/s.conf; exec redis-server /data/s.conf --sentinel`;
  await provider.apply([pod('dialler', { command: ['sh', '-c', script] })], signal);
  await statusOf('dialler', ({ phase }) => phase === 'Running');
  const info = () => run('dialler', ['redis-cli', '-p', '26379', 'INFO']);
  const field = (text: string, name: string) =>
    Number(new RegExp(`^${name}:([\\d.]+)`, 'm').exec(text)?.[1]);
  const wait = { what: 'some dials of the Sentinel', timeoutMs: 60_000, everyMs: 500, signal };
  const text = await waitFor(wait, async () => {
    const value = await info();
    return field(value, 'uptime_in_seconds') >= 5
      ? { done: true, value }
      : { done: false, seen: value };
  });
  const cpuSeconds = field(text, 'used_cpu_sys') + field(text, 'used_cpu_user');
  expect(cpuSeconds / field(text, 'uptime_in_seconds')).toBeLessThan(0.05);
  const dial = `timeout 2 bash -c 'cat < /dev/tcp/${gone}/6379' 2>&1; echo $?`;
  expect((await run('dialler', ['bash', '-c', dial])).trim()).toBe('124');
});

test('two nodes on one machine do not meet', async () => {
  const other = await open();
  onTestFinished(() => other.dispose());
  expect(await other.list('Pod', null, signal)).toEqual([]);
  await other.apply([pod('inside', { command: ['sleep', '1000'] })], signal);
  await statusOf('inside', ({ phase }) => phase === 'Running');
});

test('after SIGKILL of the tool nothing of it stays alive', async () => {
  const tool = child(['27123']);
  await said(tool, 'up');
  const servers = () =>
    processes().filter((pid) => commandLine(pid).includes('redis-server *:27123'));
  expect(servers()).toHaveLength(3);
  tool.kill('SIGKILL');
  await waitFor({ what: 'the servers to end', timeoutMs: 30_000, everyMs: 20, signal }, () => {
    const left = servers().length;
    return left === 0 ? { done: true, value: null } : { done: false, seen: `${left} alive` };
  });
  expect(readFileSync('/proc/self/mountinfo', 'utf8')).not.toMatch(/embedded|pod-namespaces/);
});

test("a long pod name is shortened to the kubelet's host name", async () => {
  const name = `${'a'.repeat(62)}-and-more`;
  await provider.apply([{ ...pod(name, {}), metadata: { name } }], signal);
  await statusOf(name, ({ phase }) => phase === 'Running');
  expect(await run(name, ['uname', '-n'])).toBe(`${'a'.repeat(62)}\n`);
});

test('a server starts with activedefrag, and the report says if its build ignores that', async () => {
  await provider.apply([pod('defrag', { args: ['--activedefrag', 'yes'] })], signal);
  const isIgnored = provider.environment().fidelity.join().includes('without effect: activedefrag');
  await expect
    .poll(() => run('defrag', ['redis-cli', 'config', 'get', 'activedefrag']), { timeout: 60_000 })
    .toBe(`activedefrag\n${isIgnored ? 'no' : 'yes'}\n`);
});

test.each([
  ['unshare', '--uts=', 'start pod web'],
  ['mount', 'fstab.container', 'start container main of pod web'],
  ['nft', '-f', 'load its service rules'],
])('a failure of %s %s is an error of the provider', async (name, argument, step) => {
  const bin = mkdtempSync(join(folder, 'bin-'));
  const script = `#!/bin/sh\ncase "$*" in *${argument}*) echo refused >&2; exit 1;; esac\nexec ${findProgram(name)} "$@"\n`;
  writeFileSync(join(bin, name), script, { mode: 0o755 });
  vi.stubEnv('PATH', `${bin}:${process.env.PATH}`);
  const broken = await open().finally(() => vi.unstubAllEnvs());
  onTestFinished(() => broken.dispose());
  const objects = [pod('web', {}), loadBalancer('web')];
  await expect
    .poll(() => broken.apply(objects, signal).then(String, String), { timeout: 60_000 })
    .toMatch(new RegExp(`could not ${step}, .*refused.*--provider kind`, 's'));
});

test('the journalled undo ends a node, and leaves a younger process of that pid alone', async () => {
  const journal: Undo[] = [];
  const doomed = await open(journal);
  onTestFinished(() => doomed.dispose());
  const [undo] = journal;
  if (!undo) throw new Error('no undo was recorded');
  await undoEmbeddedNode({ ...undo, startTicks: 1 }, signal);
  expect(await doomed.list('Pod', null, signal)).toEqual([]);
  await undoEmbeddedNode(undo, signal);
  await expect(doomed.list('Pod', null, signal)).rejects.toThrow(/embedded node/);
  await undoEmbeddedNode(undo, signal);
});

test.each([
  ['its PID 1', (pid: number) => pid],
  ['the process that started it, as earlier releases wrote', parentOf],
])('no process of a node outlives an undo that names %s', async (_, named) => {
  const journal: Undo[] = [];
  const doomed = await open(journal);
  onTestFinished(() => doomed.dispose());
  const init = Number(journal[0]?.pid);
  const inside = [identify(init), ...childrenOf(init)];
  expect(inside.some(({ pid }) => commandLine(String(pid)).startsWith(process.execPath))).toBe(
    true,
  );
  await undoEmbeddedNode({ kind: 'embedded-node', ...identify(named(init)) }, signal);
  expect(inside.filter(isAlive)).toEqual([]);
});

test('dispose ends a node whose agent hangs', async () => {
  const journal: Undo[] = [];
  const hung = await open(journal);
  onTestFinished(() => hung.dispose());
  const inside = childrenOf(Number(journal[0]?.pid));
  expect(inside).not.toEqual([]);
  for (const { pid } of inside) process.kill(pid, 'SIGSTOP');
  await hung.dispose();
  expect(inside.filter(isAlive)).toEqual([]);
});

test('an abort while it opens ends it again', async () => {
  const controller = new AbortController();
  const before = agents().length;
  const opening = openEmbedded({
    namespace: 'aborted',
    undo: { record: async () => 'undo', done: async () => {} },
    log: () => {},
    signal: controller.signal,
  });
  controller.abort(new Error('enough'));
  await expect(opening).rejects.toThrow('enough');
  expect(agents()).toHaveLength(before);
});

function processes(): string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
}

function parentOf(pid: number): number {
  return Number(/^PPid:\s+(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1]);
}

function commandLine(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8').replaceAll('\0', ' ');
  } catch {
    return ''; // it ended meanwhile
  }
}

/** Our own nodes: other runs on this machine are none of our business. */
function agents(): string[] {
  const children = readFileSync(`/proc/${process.pid}/task/${process.pid}/children`, 'utf8');
  return children.split(' ').filter((pid) => commandLine(pid).includes('embedded'));
}

function child(args: string[]): ChildProcess {
  const script = join(import.meta.dirname, 'embedded-child.ts');
  const tool = spawn(process.execPath, [script, ...args], {
    stdio: ['ignore', 'pipe', 'inherit'],
    cwd: '/',
  });
  onTestFinished(() => {
    tool.kill('SIGKILL');
  });
  return tool;
}

/** Everything the child has written when it writes `word`, or ends. */
async function said(tool: ChildProcess, word: string): Promise<string> {
  let text = '';
  for await (const chunk of tool.stdout ?? []) {
    text += String(chunk);
    if (text.includes(word)) return text;
  }
  throw new Error(`the child ended without "${word}"; it said: ${text}`);
}

/** Sends everything, closes its half, and gives what came until the end. */
async function exchange(address: { host: string; port: number }, sent: Buffer): Promise<Buffer> {
  const socket = connect(address);
  const chunks: Buffer[] = [];
  socket.on('data', (chunk) => chunks.push(chunk));
  socket.on('error', () => {}); // reset: the answer is then too short
  socket.end(sent);
  await new Promise((resolve) => socket.once('close', resolve));
  return Buffer.concat(chunks);
}

test.each([
  ['exits', { command: ['sh', '-c', 'exit 3'] }, 'exited with 3'],
  ['absent', { command: ['/bin/no-such-exporter'] }, ''],
  [
    'unready',
    { readinessProbe: { tcpSocket: { port: 1 }, periodSeconds: 1, failureThreshold: 1 } },
    'failed a probe',
  ],
  [
    'unstarted',
    { startupProbe: { tcpSocket: { port: 1 }, periodSeconds: 1, failureThreshold: 1 } },
    'failed a probe',
  ],
  [
    'hooked',
    { lifecycle: { postStart: { exec: { command: ['false'] } } } },
    'failed its postStart',
  ],
])('the pod goes on without the imitated exporter %s, and names it', async (name, given, why) => {
  await provider.apply(
    [pod(name, { name, image: 'oliver006/redis_exporter:v1', ...given })],
    signal,
  );
  const line = new RegExp(`^container ${name}, .*${why}`);
  await vi.waitUntil(() => provider.environment().gaps?.some((one) => line.test(one)), 60_000);
  const { containerStatuses } = await statusOf(name, (one) => one.containerStatuses?.[0]?.ready);
  expect(containerStatuses).toMatchObject([{ restartCount: 0, state: { running: {} } }]);
});

test('a sidecar that is no imitation is seen to fail', async () => {
  await provider.apply(
    [pod('failing', { image: 'busybox', command: ['sh', '-c', 'exit 3'] })],
    signal,
  );
  const status = await statusOf('failing', (one) => one.containerStatuses?.[0]?.restartCount > 0);
  expect(status.containerStatuses?.[0]?.lastState.terminated.exitCode).toBe(3);
});
