import { describe, expect, test } from 'vitest';
import { withDiagnostics } from '../../../../src/checker/diagnostics/describe.ts';
import { diagnose } from '../../../../src/checker/diagnostics/diagnose.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { PodEvent } from '../../../../src/model/event/kube.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import { advance, emptyWorld } from '../../../../src/topology/state.ts';
import { podState, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const worldOf = (events: readonly EventBody[]) =>
  events.map((body) => at(0, body)).reduce(advance, emptyWorld);

function pod(
  index: number,
  change: Partial<ContainerState> = {},
  part: PodEvent['part'] = 'redis',
): EventBody {
  const healthy = podState(index, ipOf(0));
  const containers = healthy.containers.map((one) => ({ ...one, ...change }));
  return { kind: 'pod', part, pod: { ...healthy, ready: change.ready ?? true, containers } };
}

/** After a fault that aims at redis-0. */
function diagnosed(
  before: readonly EventBody[],
  after: readonly EventBody[],
  { existing = false, ...change }: Partial<IndexedFault> & { existing?: boolean } = {},
) {
  const run = runIndexOf(
    after.map((body) => at(20_000, body)),
    [],
    (plan) => ({ ...plan, setup: { ...plan.setup, existing } }),
  );
  const worlds = { before: worldOf(before), after: worldOf([...before, ...after]) };
  return diagnose(run, indexedFault({ ...worlds, ...change }));
}

const killed = (restarts: number) => ({ restarts, lastExit: { reason: 'Error', exitCode: 137 } });

describe('containers that exited after a fault', () => {
  const exited = (...args: Parameters<typeof diagnosed>) =>
    diagnosed(...args).exits.map(({ pod }) => pod);

  test("the fault's own kill is none, but a second exit and another pod's are", () => {
    const before = [pod(0), pod(1)];
    const fault = { name: 'process-kill' } as const;
    expect(exited(before, [pod(0, killed(1))], fault)).toEqual([]);
    expect(exited(before, [pod(0, killed(2))], fault)).toEqual(['redis-0']);
    expect(exited(before, [pod(1, killed(1))], fault)).toEqual(['redis-1']);
  });

  test('an exit before the fault and a finished init container are none', () => {
    const done = pod(2, { state: 'terminated', exitCode: 0, reason: 'Completed' });
    expect(exited([pod(1, killed(3))], [pod(1, killed(3)), done])).toEqual([]);
  });

  test('a pod that failed and is gone counts, and one that ended well does not', () => {
    const gone = { kind: 'pod-gone', name: 'redis-1', uid: podState(1, '').uid } as const;
    const ended = (exitCode) => pod(1, { state: 'terminated', exitCode, ready: false }, 'other');
    expect(exited([], [ended(126), gone])).toEqual(['redis-1']);
    expect(exited([], [ended(0), gone])).toEqual([]);
  });

  test('in an existing set-up another workload counts only if it worked before', () => {
    const broken = pod(1, { ...killed(9), ready: false, state: 'waiting' }, 'other');
    expect(exited([broken], [broken], { existing: true })).toEqual([]);
    expect(exited([pod(1, {}, 'other')], [broken], { existing: true })).toEqual(['redis-1']);
  });
});

describe('errors that Redis counted', () => {
  const profile = (stage: string, pod: string, runId: string, errorCounts?: object) =>
    ({ kind: 'server-profile', faultId: 'f1', stage, pod, runId, errorCounts }) as EventBody;
  const counted = [
    profile('before', 'redis-0', 'a', { NOSCRIPT: 900 }),
    profile('before', 'redis-1', 'b', { NOSCRIPT: 5, ERR: 7 }),
    profile('after', 'redis-0', 'restarted', { NOSCRIPT: 1000, LOADING: 2 }),
    profile('after', 'redis-1', 'b', { NOSCRIPT: 15, ERR: 7 }),
  ];

  test('count from the fault, and from zero on a server that started since', () => {
    expect(diagnosed([], counted).errors).toEqual([
      { name: 'NOSCRIPT', count: 1010, pods: ['redis-0', 'redis-1'] },
      { name: 'LOADING', count: 2, pods: ['redis-0'] },
    ]);
  });

  test('are unknown in the report of a release that did not record them', () => {
    expect(diagnosed([], [profile('after', 'redis-0', 'a')]).errors).toEqual([]);
  });

  test('are shown where clients are not served, and not beside lost data', () => {
    const shown = (id: CheckId) =>
      withDiagnostics(
        { id, verdict: 'fail', expected: '', observed: '', evidence: [] },
        diagnosed([], counted),
      ).diagnostics;
    expect(shown('outage-within-budget')?.[0]?.lines[0]).toBe('1010 NOSCRIPT on redis-0, redis-1');
    expect(shown('data-kept')).toBeUndefined();
  });
});

describe('announced addresses', () => {
  const cluster = (announcedIp: string) =>
    [0, 1, 2, 3, 4, 5].flatMap((index) => [
      pod(index),
      viewEvent(
        index,
        0,
        { promoted: false, back: false, victimIp: announcedIp, flag: null },
        undefined,
      ),
    ]);
  const dial = (answeredId: string | null): EventBody => ({
    kind: 'announced',
    pod: 'redis-0',
    uid: 'uid-0',
    announced: '192.0.2.9:6379',
    answeredId,
    error: answeredId === null ? 'ETIMEDOUT' : null,
  });

  test("one that is no pod's is named with those who announce it", () => {
    expect(diagnosed(cluster('192.0.2.9'), [dial(null)]).addresses).toEqual([
      { address: '192.0.2.9:6379', by: expect.arrayContaining(['redis-0']), error: 'ETIMEDOUT' },
    ]);
  });

  test("a pod's own and a load balancer that leads to it are not", () => {
    expect(diagnosed(cluster(ipOf(0)), []).addresses).toEqual([]);
    expect(diagnosed(cluster('192.0.2.9'), [dial(idOf(0))]).addresses).toEqual([]);
  });
});
