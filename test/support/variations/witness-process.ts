/**
 * Starts the witness in the network namespace of the run's observer pod. There it has the cluster's
 * Services and DNS, and is no object that the product could judge or learn an address from.
 */
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { familyOf } from '../process-family.ts';
import type { Workspace } from '../run-tool.ts';
import type { Design } from './bases.ts';
import { addressOf, clientTopology, masterName, password } from './servers.ts';
import type { Ack } from './witness.ts';

/** What the witness saw until the run ended; nothing if the set-up never settled. */
export async function witnessRun(
  run: ChildProcess,
  { dir, reportDir }: Workspace,
  design: Design,
  isKind: boolean,
): Promise<Ack[]> {
  const hasEnded = (): boolean => run.exitCode !== null || run.signalCode !== null;
  const events = (): string => readIfThere(join(reportDir, 'events.ndjson'));
  while (!hasEnded() && !events().includes('"name":"settle","edge":"end"')) await sleep(250);
  if (hasEnded()) return [];
  const observer = (isKind ? kindNodePids(events()) : [run.pid ?? -1])
    .flatMap(familyOf)
    .find(({ pid }) =>
      /^[^\0]*node\0.*pod\.cjs\0observer\0$/.test(readIfThere(`/proc/${pid}/cmdline`)),
    );
  if (!observer) throw new Error("the observer's process was not found");
  const resolver = join(dir, 'resolv.conf');
  writeFileSync(resolver, readFileSync(`/proc/${observer.pid}/root/etc/resolv.conf`));
  const target = {
    ...addressOf(design),
    topology: clientTopology(design),
    masterName,
    password: design.passwordIn && password,
  };
  const witness = spawn(
    'nsenter',
    [
      ...['--target', String(observer.pid), '--net'],
      // A plain user has rights over that network only in the user namespace that owns it.
      ...(process.getuid?.() === 0
        ? []
        : [`--user=/proc/${observer.parent}/ns/user`, '--preserve-credentials']),
      ...['unshare', '--mount', 'sh', '-c', 'mount --bind "$0" /etc/resolv.conf && exec "$@"'],
      ...[resolver, process.execPath, join(import.meta.dirname, 'witness.ts')],
    ],
    { env: { PATH: process.env.PATH, WITNESS: JSON.stringify(target) }, detached: true },
  );
  run.once('exit', () => witness.kill());
  const [lines, errors] = await Promise.all([text(witness.stdout), text(witness.stderr)]);
  if (!hasEnded()) throw new Error(`it ended before the run: ${errors}`);
  writeFileSync(join(dir, 'witness.ndjson'), lines);
  return lines
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line) as Ack);
}

function kindNodePids(events: string): number[] {
  const docker = (...args: string[]): string[] =>
    execFileSync('docker', args, { encoding: 'utf8', timeout: 60_000 }).trim().split('\n');
  const runId = /"redis-k8s-chaos\/run":"(\w+)"/.exec(events)?.[1];
  const nodes = docker('ps', '-q', '--filter', `label=io.x-k8s.kind.cluster=rkc-${runId}`);
  return docker('inspect', '--format', '{{.State.Pid}}', ...nodes).map(Number);
}

function readIfThere(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
