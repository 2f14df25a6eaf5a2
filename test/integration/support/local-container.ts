/** Runs a server's container as a process, in a temporary folder and on loopback ports of its own. */
import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { onTestFinished } from 'vitest';
import { asList, asMap } from '../../../src/model/json-value.ts';
import type { Server } from '../../../src/source/server/server.ts';
import { freePorts, redisProgram } from './redis-process.ts';

export const localPassword = 'only for tests';

export interface Ended {
  readonly isServing: boolean;
  readonly output: string;
}

/** `reachable` are the only ports that the container's client connects to, whatever host it names. */
export async function localContainer(
  { kind, container }: Server,
  reachable: readonly number[] = [],
) {
  const root = mkdtempSync(join(tmpdir(), 'rkc-container-'));
  const stops: (() => Promise<unknown>)[] = [];
  onTestFinished(async () => {
    await Promise.all(stops.map((stop) => stop()));
    rmSync(root, { recursive: true, force: true });
  });
  const [port = 0, busPort] = await freePorts(2);
  const mounts = asList(container.spec.volumeMounts).map((one) => String(asMap(one).mountPath));
  const paths = new RegExp(String.raw`(?<![\w/])(${mounts.join('|')})\b`, 'g');
  const local = (text: string) => text.replaceAll(paths, (path) => join(root, path));
  const write = (path: string, text: string, mode = 0o755) => {
    mkdirSync(dirname(join(root, path)), { recursive: true });
    writeFileSync(join(root, path), text, { mode });
  };
  for (const path of [...mounts, 'real']) mkdirSync(join(root, path), { recursive: true });
  for (const [path, { text, mode }] of container.files) write(path, local(text), mode);
  symlinkSync(redisProgram(), join(root, 'real/redis-server'));
  const ports = `--port ${port} --bind 127.0.0.1 ${kind === 'data' ? `--cluster-port ${busPort}` : ''}`;
  const programs = {
    'redis-server': `exec ${root}/real/redis-server "$@" ${ports}`,
    'docker-entrypoint.sh': 'exec "$@"',
    // A start script waits for DNS, which knows no other name here.
    getent: '[ "$2" = kubernetes.default.svc ] || exit 2',
    'redis-cli': [
      'port=6379',
      'for word; do',
      '  shift',
      '  case $last in -p) port=$word ;; -h) word=127.0.0.1 ;; esac',
      '  last=$word; set -- "$@" "$word"',
      'done',
      `case " ${reachable.join(' ')} " in *" $port "*) exec /usr/bin/redis-cli "$@" ;; esac`,
      'exit 1',
    ].join('\n'),
  };
  for (const [name, text] of Object.entries(programs)) write(`bin/${name}`, `#!/bin/sh\n${text}\n`);
  const variables = asList(container.spec.env)
    .map(asMap)
    .map(({ name, value, valueFrom }) => [
      name,
      value ?? (asMap(valueFrom).fieldRef ? '127.0.0.1' : localPassword),
    ]);
  const env = {
    ...Object.fromEntries(variables),
    HOSTNAME: 'pod-0',
    PATH: `${root}/bin:/usr/bin:/bin`,
  };

  /** Resolves once a server serves or the command has ended. */
  function run(
    words: readonly unknown[],
    onOutput = (_: string) => {},
  ): Promise<Ended & { code: number | null }> {
    const [program = '', ...args] = words.map((word) =>
      local(String(word)).replaceAll(/\$\((\w+)\)/g, (whole, name) => env[name] ?? whole),
    );
    const child = spawn(program, args, { env, cwd: join(root, 'data'), detached: true });
    const closed = new Promise<number | null>((resolve) => child.once('close', resolve));
    stops.push(() => {
      if (child.pid && child.exitCode === null && child.signalCode === null)
        process.kill(-child.pid, 'SIGKILL');
      return closed;
    });
    let output = '';
    return new Promise((resolve) => {
      const read = (chunk: unknown) => {
        output += String(chunk);
        onOutput(output);
        if (/Ready to accept connections|\+monitor master/.test(output))
          resolve({ isServing: true, output, code: null });
      };
      child.stdout.on('data', read);
      child.stderr.on('data', read);
      child.once('error', read);
      void closed.then((code) => resolve({ isServing: false, output, code }));
    });
  }

  const { command, args } = container.spec;
  const entry = command ? asList(command) : ['redis-server'];
  return {
    port,
    run,
    start: (onOutput?: (output: string) => void) => run([...entry, ...asList(args)], onOutput),
  };
}
