import { describe, expect, test } from 'vitest';
import { landedFinding } from '../../../../src/checker/guards/landed.ts';
import { type IndexedFault, worldAt } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { ServerView } from '../../../../src/model/view.ts';
import { podState, type ViewChange, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, victim } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';

const now = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
/** The world in which redis-0 says this of itself. */
const saying = (change?: ViewChange) => worldAt([at(0, viewEvent(0, 0, now, change))], 0);
const held = { held: true, releaseUs: 14e6, releasedUs: 14.1e6 };

const judged = (change: Partial<IndexedFault> = {}, events: readonly RunEvent[] = []) => {
  const { id, evidence, ...said } = landedFinding(
    runIndexOf(events),
    indexedFault({ before: saying(), ...change }),
  );
  return { ...said, evidence };
};
const unproven = (observed: string, evidence: readonly string[] = []) =>
  expect.objectContaining({ verdict: 'inconclusive', observed, evidence });

describe('fault-landed', () => {
  test('passes when the fault hit its target, with its stages as evidence', () => {
    const stage = (ms: number, faultId: string) =>
      at(ms, {
        kind: 'fault',
        faultId,
        name: 'master-delete',
        hold: 'none',
        stage: 'injected',
        targets: [],
        predicted: null,
        detail: 'gone',
      });
    expect(judged({}, [stage(10_000, 'f1'), stage(11_000, 'f2')])).toEqual({
      verdict: 'pass',
      expected: 'master-delete hits redis-0 as master, confirmed by the target itself',
      observed: 'gone',
      evidence: ['10.000 s injected: gone'],
      faultId: 'f1',
    });
    const many = Array.from({ length: 13 }, (_, index) => stage(10_000 + index, 'f1'));
    expect(judged({}, many).evidence).toHaveLength(12);
    expect(judged({}, many).evidence[0]).toBe('10.000 s injected: gone');
  });
  test('passes for a fault without a target', () => {
    expect(judged({ targets: [], landing: null, name: 'noop' })).toMatchObject({
      verdict: 'pass',
      expected: 'noop hits nothing, confirmed by the target itself',
      observed: 'there was nothing to hit',
    });
  });
  test('is inconclusive when the fault was incomplete, missed, or never confirmed', () => {
    expect(judged({ injectedUs: null })).toEqual(
      unproven('the fault was started but not completed'),
    );
    expect(judged({ landing: { landed: false, detail: 'still there' } })).toEqual(
      unproven('the fault missed: still there'),
    );
    expect(judged({ landing: null })).toEqual(unproven('the target never confirmed the fault'));
  });
  test('blames a miss on a host stall only if there was one', () => {
    const missed = { ...held, landing: { landed: false, detail: 'it was awake' } };
    const stall = at(14_000, { kind: 'host', cpuPressure: 0, steal: 0, loopLagMs: 1000 });
    expect(judged(missed, [stall])).toMatchObject({ verdict: 'inconclusive', doubt: 'stall' });
    expect(judged(missed)).not.toHaveProperty('doubt');
  });

  const server =
    (change: Partial<ServerView>): ViewChange =>
    (_pod, _ms, truth) => ({ ...truth, ...change });
  test('the target was of another role, or another node', () => {
    const slave = [{ ...victim, role: 'slave' as const }];
    const role = 'redis-0 is a master, but the fault targeted a slave';
    expect(judged({ targets: slave })).toEqual(
      unproven(`the target was not what it was taken for: ${role}`, [role]),
    );
    const other = saying(server({ myId: idOf(4) }));
    const node = `redis-0 is node ${idOf(4)}, but the fault targeted ${idOf(0)}`;
    expect(judged({ before: other })).toEqual(
      unproven(`the target was not what it was taken for: ${node}`, [node]),
    );
  });
  test('the target served other slots than the ones aimed at, or was aimed at for none', () => {
    const aimed = (slots: readonly string[]) => judged({ targets: [{ ...victim, slots }] });
    const other = 'redis-0 serves 0-5460, but the fault targeted 5461-10922';
    expect(aimed(['5461-10922'])).toEqual(
      unproven(`the target was not what it was taken for: ${other}`, [other]),
    );
    expect(aimed([]).verdict).toBe('inconclusive');
    expect(aimed(['0-99']).verdict).toBe('pass');
  });
  test('passes when the target did not report its identity', () => {
    expect(judged({ before: saying(server({ myId: null })) }).verdict).toBe('pass');
    expect(judged({ before: saying(() => null) }).verdict).toBe('pass');
    expect(judged({ before: indexedFault().before }).verdict).toBe('pass');
  });

  describe('a held pod must stay away', () => {
    const successor = (ms: number, change: { uid?: string; name?: string } = {}) =>
      at(ms, {
        kind: 'pod',
        part: 'redis',
        pod: { ...podState(0, ipOf(0)), uid: 'uid-0b', ...change },
      });
    const early = 'a new redis-0 appeared 1.5s after the delete';
    test('for two seconds', () => {
      expect(judged(held, [successor(11_500)])).toEqual(
        unproven(`the hold did not hold: ${early}`, [early]),
      );
      expect(judged(held, [successor(10_000)]).verdict).toBe('inconclusive');
      expect(judged(held, [successor(9999)]).verdict).toBe('pass');
      expect(judged(held, [successor(11_999)]).verdict).toBe('inconclusive');
      expect(judged(held, [successor(12_000)]).verdict).toBe('pass');
    });
    test('or until it was released', () => {
      const soon = { ...held, releaseUs: 11e6 };
      expect(judged(soon, [successor(10_999)]).verdict).toBe('inconclusive');
      expect(judged(soon, [successor(11_000)]).verdict).toBe('pass');
      expect(judged({}, [successor(10_500)]).verdict).toBe('pass');
    });
    test('an early successor passes when the fault holds no pod down, as in a drain', () => {
      const drained = { ...held, held: false, name: 'node-drain' } as const;
      expect(judged(drained, [successor(10_500)]).verdict).toBe('pass');
    });
    test('the pod itself and others are no successors', () => {
      expect(judged(held, [successor(11_000, { uid: 'uid-0' })]).verdict).toBe('pass');
      expect(judged(held, [successor(11_000, { name: 'redis-1' })]).verdict).toBe('pass');
    });
  });
});

test('a stage that was recorded before the one that it follows leaves the fault unproven', () => {
  expect(judged({ ...held, releasedUs: 13e6 })).toEqual(
    unproven(
      'according to the record it was released at 13.000 s, before it was let go at 14.000 s',
    ),
  );
});

test('a Sentinel is not contradicted by the role of the server in its pod', () => {
  expect(judged({ targets: [{ ...victim, role: 'sentinel' }] }).verdict).toBe('pass');
});

// biome-ignore format: one case in each line
test.each([
  ['kept failing on one of two targets', 'disk-full', 12, {}, 'inconclusive'],
  ['may have failed unreported', 'disk-full', 12, { state: 'unreported' }, 'inconclusive'],
  ['failed on another pod', 'disk-full', 12, { pod: 'redis-5' }, 'pass'],
  ['failed before the fault', 'disk-full', 9, {}, 'pass'],
  ['failed after the release', 'disk-full', 15, {}, 'pass'],
  ['failed without a full disk', 'master-delete', 12, {}, 'pass'],
])('a liveness probe that %s', (_, name, s, probe, verdict) => {
  const targets = [victim, { ...victim, pod: 'redis-1', uid: 'uid-1' }];
  const probes = [{ pod: victim.pod, state: 'failing', ...probe }];
  const result = judged({ ...held, name, targets }, [at(s * 1000, { kind: 'unprobed', probes })]);
  expect(result.verdict).toBe(verdict);
  expect(result.observed.includes('may be incomplete')).toBe(probe.state === 'unreported');
});

test.each([
  ["dropped the master's unsynced bytes", {}, 'pass'],
  ['kept them', { dropped: false }, 'inconclusive'],
  ["dropped only the replica's", { uid: 'uid-3' }, 'inconclusive'],
  ["has only another fault's proof", { faultId: 'f2' }, 'inconclusive'],
])('a power loss that %s', (_, change, verdict) => {
  const targets = [victim, { ...victim, uid: 'uid-3', role: 'slave' }];
  const proof = {
    kind: 'unsynced-bytes',
    faultId: 'f1',
    uid: victim.uid,
    dropped: true,
    ...change,
  };
  expect(judged({ name: 'power-loss', targets }, [at(0, proof)]).verdict).toBe(verdict);
});

test.each([
  ['was reached', {}, 'pass'],
  ['was not reached', { reached: false }, 'inconclusive'],
  ['was measured only in another fault', { faultId: 'f2' }, 'inconclusive'],
])('a dose that %s', (_, change, verdict) => {
  const dose = at(0, { kind: 'dose', faultId: 'f1', reached: true, ...change });
  expect(judged({ dose: {} }, [dose]).verdict).toBe(verdict);
});

test('an early successor of one of two held pods leaves the fault unproven', () => {
  const targets = [victim, { ...victim, pod: 'redis-1', uid: 'uid-1' }];
  const pod = { ...podState(0, ipOf(0)), uid: 'uid-0b' };
  expect(
    judged({ ...held, targets }, [at(11_000, { kind: 'pod', part: 'redis', pod })]).verdict,
  ).toBe('inconclusive');
});

test.each([
  ['pass', [true]],
  ['inconclusive', [false]],
  ['inconclusive', []],
])('a start without DNS is %s if its lookups were shown to fail: %j', (verdict, proofs) => {
  const doses = proofs.map((reached) =>
    at(14_000, { kind: 'dose', faultId: 'f1', reached, detail: '' }),
  );
  expect(judged({ name: 'start-without-dns' }, doses).verdict).toBe(verdict);
});
