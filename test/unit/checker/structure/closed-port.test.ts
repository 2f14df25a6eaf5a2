import { describe, expect, test } from 'vitest';
import { withBystanders } from '../../../../src/checker/structure/bystanders.ts';
import { withLastingErrors } from '../../../../src/checker/structure/lasting-errors.ts';
import { formedFinding } from '../../../../src/checker/structure/start/formed.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { livenessRestarts } from '../../../../src/run/evidence/liveness-restarts.ts';
import { advance } from '../../../../src/topology/state.ts';
import { objectsWith, type Parts, shell } from '../../lint/build.ts';
import { serverView, worldOf } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import {
  bareIndex,
  containerOf,
  endedWith,
  passedFinding,
  podAt,
  sampleViolations,
  span,
  stallFrom,
  us,
} from './bare-index.ts';

/**
 * Goal: a stall excuses a liveness probe's kill, unless the probe's port was closed while the server
 * answered. Method: the run reads the kubelet's Events, and the checker judges with a host that always
 * stalls. The server is killed at 30 s.
 */
const refusedAt = (address: string) => `dial tcp ${address}: connect: connection refused`;
const closed = refusedAt('10.0.0.1:6380');

interface Case {
  readonly failures?: readonly string[];
  readonly parts?: Parts;
  /** When the server first answered, and when it last did. */
  readonly answered?: readonly [number, number];
  readonly error?: string;
  readonly exitCode?: number;
  readonly kills?: number;
}

async function eventsOf(given: Case): Promise<RunEvent[]> {
  const { failures = [closed], parts = {}, answered = [1, 29], error = 'ECONNREFUSED' } = given;
  const view = serverView(0, null);
  const down = { ...view, status: 'unreachable', error, server: null } as const;
  const events: RunEvent[] = [
    podAt(0, 0, containerOf()),
    { kind: 'view', atUs: us(answered[0]), view, turn: 1 },
    { kind: 'looks', atUs: us(answered[1]), looks: [{ uid: view.uid, turn: 1, agoUs: 0 }] },
    { kind: 'view', atUs: us(30), view: down, turn: 2 },
    podAt(30, 0, endedWith(given.exitCode ?? 0, 2)),
  ];
  const listed = [
    ...failures.map((text) => ({ message: `Liveness probe failed: ${text}` })),
    { message: 'Container redis failed liveness probe', count: given.kills ?? 2 },
  ].map((one) => ({
    ...one,
    involvedObject: { uid: view.uid, fieldPath: 'spec.containers{redis}' },
  }));
  const provider = { list: async () => listed as unknown as KubeObject[] };
  const setup = { objects: objectsWith(parts), selector: null };
  const found = await livenessRestarts(
    { provider, setup, recorder: { events } },
    new AbortController().signal,
  );
  return [...events, ...found.map((one) => ({ ...one, atUs: us(99) }))];
}

/** Whether the stall excuses the start, a bystander's restart, and a pod that stays unready. */
async function excuses(given: Case): Promise<boolean[]> {
  const events = await eventsOf(given);
  const noFault = { ...plan, faults: { ...plan.faults, name: 'none' as const } };
  const run = bareIndex(events, { plan: noFault, ...stallFrom(0, 100) });
  const fault = indexedFault({
    targets: [],
    before: worldOf(),
    after: events.reduce(advance, worldOf()),
  });
  const violation = {
    kind: 'pod-not-ready',
    pod: 'redis-0',
    phase: 'Running',
    reason: null,
  } as const;
  const spans = [
    { ...span(30, 100), violations: [{ ...sampleViolations.unready, violation }], blind: false },
  ];
  const deadlines = { baseUs: 0, contentUs: us(60), relapseUs: us(5) };
  const inDoubt = { verdict: 'inconclusive', doubt: 'stall', observed: '', evidence: [] } as const;
  const formed = formedFinding(run);
  expect(formed?.verdict).toBe('fail');
  return [
    formed?.dependsOnHost !== undefined,
    withBystanders(run, fault, passedFinding, us(30)).verdict === 'inconclusive',
    withLastingErrors(run, fault, 'topology-converged', spans, deadlines, inDoubt) === inDoubt,
  ];
}

describe('a server that its liveness probe kills on a busy host', () => {
  const exporter = { name: 'metrics', image: 'oliver006/redis_exporter' };

  test.each<[string, Case]>([
    ['the kubelet', {}],
    ['the embedded provider', { failures: ['Get /: connect ECONNREFUSED 10.0.0.1:6380'] }],
    [
      'redis-cli',
      { failures: ['Could not connect to Redis at 127.0.0.1:6380: Connection refused'] },
    ],
    ['the kubelet, on IPv6,', { failures: [refusedAt('[::1]:6380')] }],
    ['the kubelet, beside an exporter,', { parts: { sidecar: exporter } }],
    [
      'the kubelet, before a short grace period,',
      { exitCode: 137, parts: { pod: { terminationGracePeriodSeconds: 5 } } },
    ],
  ])('fails if %s met a closed port', async (_, given) => {
    expect(await excuses(given)).toEqual([false, false, false]);
  });

  test.each<[string, Case]>([
    ['the probe timed out', { failures: ['dial tcp 10.0.0.1:6380: i/o timeout'] }],
    ['one attempt timed out', { failures: [closed, 'dial tcp 10.0.0.1:6380: i/o timeout'] }],
    ["the server's own port was not open yet", { failures: [refusedAt('10.0.0.1:6379')] }],
    ['another pod refused', { failures: [refusedAt('10.0.0.2:26379')] }],
    ['the server had only just started', { answered: [25, 29] }],
    ['the server was not seen to answer for long', { answered: [1, 5] }],
    ['the server that answered was not seen to end', { error: 'timeout' }],
    ['the container also ended for another reason', { kills: 1 }],
    ['the server may have started after an ignored SIGTERM', { exitCode: 137 }],
    [
      'the server may have started during a hook',
      { parts: { container: { lifecycle: { preStop: shell('sleep 29') } } } },
    ],
    ['a script may open the port', { parts: { script: ['health &', 'exec redis-server'] } }],
    [
      'an exporter may open the port',
      { failures: [refusedAt('10.0.0.1:9121')], parts: { sidecar: exporter } },
    ],
  ])('is excused if %s', async (_, given) => {
    expect(await excuses(given)).toEqual([true, true, true]);
  });
});
