/** The rows of bench/results.md: how many runs each has, and what each run is. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { PhaseName } from '../../src/model/event/lifecycle.ts';
import { seededRandom } from '../../src/platform/random.ts';
import { clusterManifest } from '../../test/support/broken-cluster.ts';
import { programsFrom } from '../../test/support/docker-programs.ts';
import { starvedSetUpAt } from '../../test/support/starvation.ts';
import { fillDiskAt, killAt, loseApiServerAt } from './disruptions.ts';
import { healthyOnEmbedded, healthyOnKind } from './healthy.ts';
import { passesWithRpo, powerLossFlags } from './power-loss.ts';
import { expectVerdict, type Trial } from './trial.ts';

interface Measurement {
  readonly runs: number;
  /** Runs at a time; 1 when absent. */
  readonly jobs?: number;
  readonly busyLoops?: number;
  /** All runs use one kind cluster through its kubeconfig, each in its own namespace. */
  readonly sharedCluster?: boolean;
  /** @param dir an empty folder that is removed after the run */
  trial(index: number, seed: number, dir: string): Trial;
}

const embedded = ['--provider', 'embedded'];
const kind = ['--provider', 'kind'];
const fast = [...embedded, '--node-timeout', '2s'];
const passes = expectVerdict(['pass']);
const passesWithFigures = expectVerdict(['pass'], { figures: true });
const images = ['redis:6.0', 'redis:7.0', 'redis:8.0', 'valkey/valkey:8.1'];
const phases: readonly PhaseName[] = [
  ...(['provision', 'deploy', 'ready', 'connect', 'form', 'settle', 'load-before'] as const),
  ...(['snapshot', 'inject', 'observe', 'heal', 'recover', 'window', 'drain'] as const),
  ...(['audit', 'dispose'] as const),
];

/** The list repeats when there are more runs than entries. */
function nth<T>(list: readonly T[], index: number): T {
  return list[index % list.length] as T;
}

/** The order of the draws is part of what a seed means. */
function soakTrial(seed: number, rate: string, topologies: readonly [string, ...string[]]): Trial {
  const random = seededRandom(seed);
  const nodeTimeout = random.pick(['2s', '5s']);
  const hold = random.pick(['auto', 'none']);
  const grace = random.pick(['', '0', '5']);
  const topology = random.pick(topologies);
  const failovers = random.pick(['1', '1', '1', '3']);
  const flags = [
    ...[...embedded, '--rate', rate, '--topology', topology],
    ...['--node-timeout', nodeTimeout, '--hold', hold],
    ...(grace === '' ? [] : ['--grace', grace]),
    ...(topology.startsWith('sentinel') ? ['--failovers', failovers] : []),
  ];
  return { flags, run: passes };
}

function starvedTrial(index: number, provider: readonly string[]): Trial {
  const { kind: group, flags } = starvedSetUpAt(index);
  return {
    group,
    flags: [...provider, '--rate', '80', ...flags],
    run: expectVerdict([group === 'healthy' ? 'pass' : 'fail', 'inconclusive']),
  };
}

function failoversTrial(topology: string, count: string): Trial {
  const campaign = ['--topology', topology, '--failovers', count, '--away', '1s', '--rate', '80'];
  return { flags: [...fast, ...campaign], run: passesWithFigures };
}

const safeguards = [
  { group: 'no safeguard', conf: '', flags: [], verdict: 'pass' },
  {
    group: '`min-replicas-to-write 1`',
    conf: '\n    min-replicas-to-write 1\n    min-replicas-max-lag 1',
    flags: [],
    verdict: 'fail',
  },
  { group: '`WAIT 1`', conf: '', flags: ['--wait-replicas', '1'], verdict: 'pass' },
];

function writeLossTrial(index: number, dir: string): Trial {
  const { group, conf, flags, verdict } = nth(safeguards, index);
  const manifests = join(dir, 'cluster.yaml');
  const anchor = '    appendonly yes';
  writeFileSync(manifests, clusterManifest('none', 3000).replace(anchor, anchor + conf));
  const plan = join(dir, 'plan.yaml');
  const faults = ['process-kill', 'process-pause', 'partition', 'bus-partition'];
  const steps = faults.map((fault) => ({ fault }));
  writeFileSync(plan, JSON.stringify({ apiVersion: 'redis-k8s-chaos/v1', faults: { steps } }));
  return {
    group,
    flags: [
      ...[plan, ...embedded, '--manifests', manifests, '--form', 'tool'],
      ...['--rate', '80', '--outage-budget', '30s', ...flags],
    ],
    run: expectVerdict([verdict], { figures: true }),
  };
}

function powerLoss(appendfsync: string): Measurement {
  const flags = (dir: string) => [...embedded, ...powerLossFlags(appendfsync, dir)];
  return { runs: 1, trial: (_, __, dir) => ({ flags: flags(dir), run: passesWithRpo }) };
}

function apiServerTrial(index: number, provider: readonly string[]): Trial {
  const phase = nth<PhaseName>(['load-before', 'observe', 'recover'], index);
  return { flags: provider, run: loseApiServerAt(phase, index % 6 < 3 ? 'stopped' : 'hung') };
}

const table: Readonly<Record<string, Measurement>> = {
  healthy: { runs: 115, jobs: 4, trial: (index) => nth(healthyOnEmbedded, index) },
  'healthy-kind': { runs: 14, trial: (index) => nth(healthyOnKind, index) },
  soak: { runs: 100, jobs: 6, trial: (_, seed) => soakTrial(seed, '80', ['cluster']) },
  'soak-sentinel': {
    runs: 100,
    jobs: 4,
    trial: (_, seed) => soakTrial(seed, '40', ['sentinel', 'sentinel-proxy', 'cluster-auth']),
  },
  'defaults-kind': { runs: 20, trial: () => ({ flags: kind, run: passesWithFigures }) },
  starved: { runs: 80, jobs: 6, busyLoops: 8, trial: (index) => starvedTrial(index, embedded) },
  'starved-kind': {
    runs: 20,
    jobs: 2,
    busyLoops: 8,
    sharedCluster: true,
    trial: (index) => starvedTrial(index, []),
  },
  failovers: { runs: 1, trial: () => failoversTrial('cluster', '50') },
  'failovers-sentinel': { runs: 1, trial: () => failoversTrial('sentinel', '20') },
  'write-loss': { runs: 3, trial: (index, _, dir) => writeLossTrial(index, dir) },
  'power-loss-always': powerLoss('always'),
  'power-loss-everysec': powerLoss('everysec'),
  'power-loss-no': powerLoss('no'),
  versions: {
    runs: 8,
    trial: (index, _, dir) => ({
      flags: [
        ...[...embedded, '--hold', index % 8 < 4 ? 'auto' : 'none'],
        ...['--image', `redis:8.0=${programsFrom(nth(images, index), join(dir, 'programs'))}`],
      ],
      run: passes,
    }),
  },
  'versions-kind': {
    runs: 8,
    trial: (index) => ({
      flags: [
        ...[...kind, '--nodes', index % 8 < 4 ? '1' : '3'],
        ...(nth(images, index) === 'redis:8.0'
          ? []
          : ['--image', `redis:8.0=${nth(images, index)}`]),
      ],
      run: passes,
    }),
  },
  kill: { runs: 16, trial: (index) => ({ flags: embedded, run: killAt(nth(phases, index)) }) },
  'kill-kind': { runs: 16, trial: (index) => ({ flags: kind, run: killAt(nth(phases, index)) }) },
  'kill-random': {
    runs: 50,
    trial: (_, seed) => ({ flags: fast, run: killAt(seededRandom(seed).below(25_000)) }),
  },
  'full-disk': {
    runs: 16,
    trial: (index) => ({ flags: fast, run: fillDiskAt(nth(phases, index)) }),
  },
  'api-server': { runs: 6, sharedCluster: true, trial: (index) => apiServerTrial(index, []) },
  'api-server-kind': { runs: 6, trial: (index) => apiServerTrial(index, kind) },
};

export const measurements: ReadonlyMap<string, Measurement> = new Map(Object.entries(table));
