import { worldAt } from '../../../../src/checker/run-index.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { plan, victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { workerPod } from './workload-pods.ts';

export type Step = readonly [second: number, event: object];

/** Times are seconds since run start. Null: it never happened. */
interface FaultSketch {
  readonly name?: FaultName;
  readonly promotedS?: number | null;
  readonly writableS?: number | null;
  readonly recoveredS?: number | null;
  /** Without this, the victim is not held. */
  readonly releaseS?: number;
  /** The verdict of `outage-within-budget`; null where no budget applies. */
  readonly outage?: string | null;
  readonly landed?: string;
  readonly fault?: object;
}

export interface Sketch extends FaultSketch {
  readonly steps?: readonly Step[];
  /** A second fault, 40 s after the first. */
  readonly second?: FaultSketch;
  readonly stall?: readonly [fromS: number, toS: number];
  readonly plan?: Partial<Record<'setup' | 'faults' | 'assert' | 'load' | 'probes', object>>;
  readonly run?: object;
}

export const us = (seconds: number | null) => (seconds === null ? null : Math.round(seconds * 1e6));
export const span = (fromS: number, toS: number) => ({ fromUs: us(fromS), toUs: us(toS) });
export const seconds = (fromS: number, toS: number, everyS = 1) =>
  Array.from({ length: Math.floor((toS - fromS) / everyS) + 1 }, (_, at) => fromS + at * everyS);

/** A write of the observer's. */
export const write = (second: number, ok: boolean, key = 'k'): Step => [
  second,
  { kind: 'probe', key, ok },
];

/** The run restarts a server whose disk it has freed. */
export const restart = (fromS: number, toS: number, watchedFromS = 30): Step => [
  toS,
  {
    kind: 'disk-recovery',
    faultId: 'f1',
    wait: 'restart',
    fromUs: us(fromS),
    watchedFromUs: us(watchedFromS),
  },
];

/** A master to which so many pods of Deployment/worker are connected. */
export const server = (pods = 1, more = {}, workload = 'Deployment/worker') => ({
  pod: 'redis-0',
  role: 'master',
  unknownAddresses: 0,
  workloads: pods > 0 ? [{ workload, pods, connections: pods }] : [],
  ...more,
});
export const listedBefore = (...servers): Step => [
  19,
  { kind: 'connections-before', faultId: 'f1', servers },
];
export const listedAt = (second: number, ...servers): Step => [
  second,
  { kind: 'connections-recovered', servers },
];
export const atNewMaster = (second: number, seen = server(), more = {}): Step => [
  second,
  {
    kind: 'connections-after',
    faultId: 'f1',
    oldMaster: 'redis-0',
    askedUs: us(second),
    server: { ...seen, pod: 'redis-3' },
    ...more,
  },
];

export const overlapping = { steps: [{ awayMs: null }, { awayMs: null, overlap: true }] };
export const notInjected = { fault: { injectedUs: null }, recoveredS: null };
const promotion = { lowMs: 5000, highMs: 7000 };

/**
 * What the checks of the application get, with Redis's part stated instead of derived from a whole
 * run. The master on node-1 is lost at 20 s. Redis takes writes at 25 s, and has recovered at 30 s.
 * The outage budget is 10 s, and the run ends at 100 s.
 */
export function sketch(given: Sketch = {}, ...more: readonly Step[]) {
  const { second, stall, steps = [] } = given;
  const parts = [
    faultPart('f1', 20, second ? 59 : 100, given),
    ...(second ? [faultPart('f2', 60, 100, second)] : []),
  ];
  const master = workerPod(
    {},
    { name: victim.pod, uid: victim.uid, owner: null, nodeName: 'node-1', ips: [] },
  );
  const events = [
    [0, { ...master, part: 'redis' }],
    ...parts.flatMap((one) => one.steps),
    ...steps,
    ...more,
  ]
    .map(([at, event]) => ({ ...event, atUs: us(at) }))
    .sort((a, b) => a.atUs - b.atUs);
  const perFault = parts.map(({ fault, account }) => ({
    ...account,
    fault: {
      ...fault,
      before: worldAt(events, fault.beginUs),
      after: worldAt(events, fault.endUs),
    },
  }));
  const sections = ['setup', 'faults', 'assert', 'load'].map((key) => [
    key,
    { ...plan[key], ...given.plan?.[key] },
  ]);
  const planned = { ...plan, ...given.plan, ...Object.fromEntries(sections) };
  const run = {
    plan: planned,
    faultList: listOf(planned),
    events,
    faults: perFault.map(({ fault }) => fault),
    endUs: us(100),
    timing: { promotion, silenceMs: 5000 },
    timingKnown: true,
    allowance: { podMs: 0 },
    stalls: stall ? [{ ...span(...stall), share: 1 }] : [],
    load: null,
    keys: [],
    takeovers: [],
    ...given.run,
  };
  return { run, perFault, account: perFault[0], fault: perFault[0].fault };
}

function faultPart(id: string, beginS: number, endS: number, given: FaultSketch) {
  const { name = 'master-delete', releaseS = null, outage = 'pass', landed = 'pass' } = given;
  const { writableS = beginS + 5, promotedS = writableS, recoveredS = beginS + 10 } = given;
  const fault = indexedFault({
    id,
    name,
    held: releaseS !== null,
    beginUs: us(beginS),
    injectedUs: us(beginS),
    releaseUs: us(releaseS),
    releasedUs: us(releaseS),
    endUs: us(endS),
    ...given.fault,
  });
  const stage = (stage: string): Step => [
    beginS,
    { kind: 'fault', faultId: id, name, stage, targets: fault.targets },
  ];
  const moments = { promotedUs: us(promotedS), firstAckUs: us(writableS), stoppedUs: us(beginS) };
  const writes = [write(beginS, false), ...(writableS === null ? [] : [write(writableS, true)])];
  return {
    fault,
    steps:
      fault.injectedUs === null
        ? []
        : [stage('inject'), stage('injected'), ...(writableS === beginS ? [] : writes)],
    account: {
      recovery: { recoveredUs: us(recoveredS) },
      victims: fault.targets.map((target) => ({ target, moments })),
      findings: [
        { id: 'fault-landed', verdict: landed },
        ...(outage ? [{ id: 'outage-within-budget', verdict: outage }] : []),
      ],
    },
  };
}

/** Joins the parts of a result that are set. */
export const said = (...parts: readonly unknown[]) => parts.flat().filter(Boolean).join(' ');
