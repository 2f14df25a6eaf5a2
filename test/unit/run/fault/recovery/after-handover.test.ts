import { describe, expect, test } from 'vitest';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import { unansweredNodes } from '../../../../../src/redis/cluster-nodes.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  awaitStable,
  holdAfterHandover,
} from '../../../../../src/run/fault/recovery/after-handover.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { masterAt } from '../../../checker/availability/victim/sentinel-index.ts';
import { plan } from '../../../checker/script-plan.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
} from '../../../topology/replication-world.ts';

interface Case {
  /** From the exit of redis-0 to the promotion of redis-1. */
  readonly promotedMs?: number;
  readonly downAfterMs?: number;
  /** Makes the fault a kill, with this `faults.crash`. */
  readonly crash?: boolean;
  readonly awayMs?: number;
  /** The SENTINEL list in which an entry has been silent for long. */
  readonly silentIn?: 'MASTERS' | 'SENTINELS';
  readonly servedUntilMs?: number;
  readonly relapseAtMs?: number;
}

/** A delete of the master behind Sentinels, on a simulated clock that starts after the promotion. */
function afterDelete(given: Case) {
  const { promotedMs = -1000, downAfterMs = 60_000, servedUntilMs = Infinity } = given;
  const startUs = 100e6;
  let nowUs = startUs;
  const elapsedMs = () => (nowUs - startUs) / 1000;
  const acknowledged = new Map([['hits', 0]]);
  const sleep = async (ms: number) => {
    nowUs += ms * 1000;
    if (elapsedMs() <= servedUntilMs) acknowledged.set('hits', nowUs);
    if (elapsedMs() !== given.relapseAtMs) return;
    recorder.record({ kind: 'view', view: unreachable(serverView(2, 1)) });
    recorder.record({ kind: 'view', view: serverView(2, 1) });
  };
  const clock = { nowUs: () => nowUs, wallMs: () => 0, sleep };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const containers = [{ name: 'sentinel' }] as never;
  for (const index of [0, 1, 2]) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podOf(index, { containers }) }, 0);
    recorder.record({ kind: 'view', view: serverView(index, index === 0 ? null : 0) }, 0);
    recorder.record({ kind: 'view', view: sentinelView(index, 0) }, 0);
  }
  const name = given.crash === undefined ? 'master-delete' : 'process-kill';
  const fault = { faultId: 'f1', name, hold: 'auto', predicted: null } as const;
  const stage = { stage: 'inject', targets: [masterAt(0)], detail: '' } as const;
  recorder.record({ kind: 'fault', ...fault, ...stage }, 10e6);
  recorder.record({ kind: 'view', view: unreachable(serverView(0, null)) }, 20e6);
  recorder.record({ kind: 'view', view: serverView(1, null) }, 20e6 + promotedMs * 1000);
  const ask = async (_: string, argv: string[]) => ({
    ok: true,
    reply: [['last-ok-ping-reply', argv[1] === given.silentIn ? '14000' : '400']],
  });
  const violations = ({ views }: typeof recorder.world) =>
    views.get('uid-2')?.status === 'ok' ? [] : [{ code: 'no-answer' }];
  const context = {
    recorder,
    clock,
    plan: { ...plan, faults: { ...plan.faults, name, crash: given.crash } },
    observer: { ask },
    state: {},
    signal: new AbortController().signal,
    topology: { ...sentinelTopology, violations },
    progress: { status: () => {}, say: () => {} },
    setup: {
      topology: 'sentinel',
      redisPorts: new Map(),
      sentinelPorts: new Map([['sentinel', 26379]]),
    },
  } as unknown as TopologyContext;
  const timing = sentinelTopology.timing({ silenceMs: downAfterMs, known: true });
  const injected = { id: 'f1', timing, step: { awayMs: given.awayMs ?? null } } as InjectedFault;
  const result = () => ({
    seconds: elapsedMs() / 1000,
    recorded: recorder.events.flatMap((event) => (event.kind === 'shortened' ? event.toMs : [])),
  });
  return { context, injected, acknowledged, result };
}

describe('the hold', () => {
  const hold = async (given: Case) => {
    const { context, injected, acknowledged, result } = afterDelete(given);
    return { enough: await holdAfterHandover(context, injected, { acknowledged }), ...result() };
  };

  test.each<Case>([{}, { promotedMs: 47 }, { silentIn: 'SENTINELS' }])(
    'is short after a handover: %o',
    async (given) => {
      expect(await hold(given)).toEqual({ enough: true, seconds: 15, recorded: [15_000] });
    },
  );
  test.each<[string, Case]>([
    ['after a failover', { promotedMs: 60_000 }],
    ['with --away', { awayMs: 40_000 }],
    ['with a short node timeout', { downAfterMs: 5000 }],
    ['while a Sentinel gets no answer from its master', { silentIn: 'MASTERS' }],
    ['when writes stop after 12 s', { servedUntilMs: 12_000 }],
  ])('is the usual one %s', async (_, given) => {
    expect(await hold(given)).toMatchObject({ enough: false, recorded: [] });
  });
});

describe('the stability window', () => {
  const window = async (given: Case) => {
    const { context, injected, result } = afterDelete(given);
    const expectation = sentinelTopology.expect(context.recorder.world);
    expect(await awaitStable(context, injected, expectation, 90_000)).toBe(true);
    return result();
  };

  test('is short after a handover', async () => {
    expect(await window({})).toEqual({ seconds: 20, recorded: [20_000] });
  });
  test.each<[string, Case]>([
    ['after a failover', { promotedMs: 60_000 }],
    ['while a Sentinel gets no answer from another', { silentIn: 'SENTINELS' }],
    ['after a relapse', { relapseAtMs: 5000 }],
  ])('is the usual one %s', async (_, given) => {
    const { seconds, recorded } = await window(given);
    expect(seconds).toBeGreaterThanOrEqual(120);
    expect(recorded).toEqual([]);
  });
});

test('a cluster node counts as unanswered by an old ping or a missing link', () => {
  const lines = [
    'myself,master - 0 0 1 connected',
    'master - 0 50000 2 connected',
    'master - 49900 30000 3 connected',
    'master - 40000 30000 4 connected',
    'master - 0 30000 5 disconnected',
  ].map((rest, index) => `${String(index).repeat(40)} 10.0.0.${index}:6379@16379 ${rest}`);
  expect(unansweredNodes(lines.join('\n'), 3000).map(({ epoch }) => epoch)).toEqual([4, 5]);
});

test.each<[Case, number[]]>([
  [{ crash: true }, [20_000]],
  [{ crash: true, silentIn: 'MASTERS' }, []],
  [{ crash: false }, []],
])('after a kill with %j, the window is shortened to %j', async (given, recorded) => {
  const { context, injected, result } = afterDelete({ promotedMs: 61_000, ...given });
  expect(await awaitStable(context, injected, { shards: [] }, 300_000)).toBe(true);
  expect(result().recorded).toEqual(recorded);
});
