import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { knownBadFolder } from '../../scripts/known-bad/manifests.ts';

/** A set-up to run on a machine that has too little CPU for it. */
export interface StarvedSetUp {
  readonly name: string;
  readonly kind: 'healthy' | 'broken';
  /** Flags of `run`. */
  readonly flags: readonly string[];
}

const knownBad = (name: string, ...flags: readonly string[]) => [
  ...['--manifests', join(knownBadFolder, `${name}.yaml`), '--form', 'tool'],
  ...flags,
];
/** What never gets whole need not be waited for: a standstill puts the deadline off, here to a minute and more. */
const soon = ['--green-within', '10s'];
const shipped = ['--node-timeout', '2s'];
const sentinelAuth = ['--auth', 'secret:redis-sentinel-auth/password'];
const natural = ['--hold', 'none'];

/** Four healthy ones, and four with a lasting defect: an address, the data, a link, a stale Sentinel. */
export const starvedSetUps: readonly StarvedSetUp[] = [
  { name: 'shipped', kind: 'healthy', flags: shipped },
  { name: 'shipped, natural delete', kind: 'healthy', flags: [...shipped, ...natural] },
  {
    name: 'healthy-password',
    kind: 'healthy',
    flags: knownBad('healthy-password', '--auth', 'secret:redis-cluster-auth/password'),
  },
  {
    name: 'shipped sentinel',
    kind: 'healthy',
    flags: ['--topology', 'sentinel', '--failovers', '1'],
  },
  { name: 'no-rewrite', kind: 'broken', flags: knownBad('no-rewrite', ...soon) },
  { name: 'no-persistence', kind: 'broken', flags: knownBad('no-persistence', ...natural) },
  {
    name: 'masterauth-missing',
    kind: 'broken',
    flags: knownBad(
      'masterauth-missing',
      ...soon,
      ...['--auth', 'secret:redis-cluster-auth/password'],
    ),
  },
  {
    name: 'sentinel-ghosts',
    kind: 'broken',
    // With the default deadline: the stale entry appears only once the new Sentinel runs.
    flags: [
      ...['--manifests', join(knownBadFolder, 'sentinel-ghosts.yaml')],
      ...['--fault', 'master-delete', '--failovers', '1', ...sentinelAuth],
    ],
  },
];

/** Healthy and broken set-ups in turn, counted from 0. */
export function starvedSetUpAt(index: number): StarvedSetUp {
  const kind = index % 2 === 0 ? 'healthy' : 'broken';
  const setUps = starvedSetUps.filter((setUp) => setUp.kind === kind);
  return setUps[Math.floor(index / 2) % setUps.length] as StarvedSetUp;
}

/**
 * What a starved machine may make of it: a healthy set-up is never red, a broken one never green, and
 * neither ends as an error of the machine's.
 */
export function acceptable(kind: StarvedSetUp['kind'], verdict: string): boolean {
  return verdict === 'inconclusive' || verdict === (kind === 'healthy' ? 'pass' : 'fail');
}

/**
 * Programs that take all the CPU they get, until disposed of. They end with their parent: each looks once
 * a while whether it is still there.
 *
 * Each has a session of its own: Linux first shares the processors among sessions (sched(7), autogroup), and every
 * pod on embedded is one. In a common session eight loops took a sixth of a processor from six runs.
 * @param sessions `common` beside kind, whose node with all its pods counts as one: the loops then take half of the
 * machine, and apart they would leave it less than its control plane needs
 */
export function startBusyLoops(count: number, sessions: 'own' | 'common' = 'own'): Disposable {
  const parent = process.pid;
  const loop = `let turns = 0; while (true) if (++turns % 1e8 === 0 && process.ppid !== ${parent}) process.exit();`;
  const loops = Array.from({ length: count }, () =>
    spawn(process.execPath, ['-e', loop], { stdio: 'ignore', detached: sessions === 'own' }),
  );
  return {
    [Symbol.dispose]: () => {
      for (const child of loops) child.kill('SIGKILL');
    },
  };
}
