import { describe, expect, test } from 'vitest';
import { longestGaps, refusedBy } from '../../../src/checker/availability/outage/longest-gaps.ts';
import { survivingGaps } from '../../../src/checker/availability/outage/surviving-gaps.ts';
import { podReady } from '../../../src/checker/availability/recovery-moments.ts';
import { momentsOf } from '../../../src/checker/availability/timeline.ts';
import { promiseText, withRpo } from '../../../src/checker/data/durability.ts';
import { lossWindow } from '../../../src/checker/data/loss-window.ts';
import { startRefusal } from '../../../src/checker/diagnostics/server-log.ts';
import { landedFinding } from '../../../src/checker/guards/landed.ts';
import { indexEvidence } from '../../../src/checker/index-evidence.ts';
import type { DurabilityEvent } from '../../../src/model/event/disk.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import type { FaultRecord } from '../../../src/model/fault.ts';
import type { Plan } from '../../../src/model/plan.ts';
import { causeOf, failed } from './causes/build-context.ts';
import { scriptRun } from './script.ts';
import { victim } from './script-plan.ts';
import { at, indexedFault, request, runIndexOf } from './small-index.ts';

const moments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
const ofVictim = { faultId: 'f1', uid: victim.uid };
const everysec: DurabilityEvent = {
  kind: 'durability',
  ...ofVictim,
  appendOnly: true,
  appendfsync: 'everysec',
  save: '',
  syncSuspended: false,
  savedUs: null,
};

describe('power-loss', () => {
  const fault = indexedFault({ name: 'power-loss', injectedUs: 11e6 });
  const windowOf = (said: Partial<DurabilityEvent>, change?: (plan: Plan) => Plan) =>
    lossWindow(runIndexOf([at(9900, { ...everysec, ...said })], [], change), fault, {
      target: victim,
      moments,
    });

  test.each<[string, Partial<DurabilityEvent>, number]>([
    [
      'a failed save excuses no older loss',
      { appendOnly: false, savedUs: 3e6, saveFailed: true },
      3e6,
    ],
    ['everysec may lose two seconds', {}, 8e6],
    ['no may lose everything since the rewrite', { appendfsync: 'no', savedUs: 4e6 }, 4e6],
    [
      'appendfsync promises nothing without appendonly',
      { appendOnly: false, appendfsync: 'always', savedUs: 3e6 },
      3e6,
    ],
  ])('%s', (_, said, fromUs) => {
    expect(windowOf(said)).toMatchObject({ fromUs, toUs: 11e6 });
    expect(windowOf(said)?.doubt).toBeUndefined();
  });

  test.each([
    { appendfsync: 'always', beforeS: 1 },
    { appendfsync: 'everysec', beforeS: 2 },
    { appendfsync: null, beforeS: 1 },
  ] as const)(
    'after a promotion, appendfsync $appendfsync may lose $beforeS s that no replica copied',
    ({ appendfsync, beforeS }) => {
      const said = at(19_900, { ...everysec, appendfsync });
      const run = indexEvidence(scriptRun({ name: 'power-loss', events: (all) => [...all, said] }));
      const [held = fault] = run.faults;
      const seen = { ...momentsOf(run, held, []), stoppedUs: 20e6, lastAckUs: 20e6 };
      expect(lossWindow(run, held, { target: victim, moments: seen })).toMatchObject({
        fromUs: (20 - beforeS) * 1e6,
        toUs: held.injectedUs,
        replicatingUntilUs: held.injectedUs,
        text: expect.stringContaining('copied by no replica'),
      });
    },
  );

  test('always and --loss strict may lose nothing', () => {
    expect(windowOf({ appendfsync: 'always' })).toBeNull();
    expect(
      windowOf({}, (plan) => ({ ...plan, assert: { ...plan.assert, loss: 'strict' } })),
    ).toBeNull();
  });

  test.each([
    [10.2e6, 10.2e6],
    [9.9e6, 10e6],
    [12e6, 11e6],
    [null, 11e6],
  ])('a last write at %s µs dates the cut at %i µs, within the injection', (lastOkUs, cutUs) => {
    const write = { key: 'p0', slot: 300, ok: false, node: null, error: 'timeout', lastOkUs };
    const run = runIndexOf([at(13_000, { kind: 'probe', ...write })]);
    expect(momentsOf(run, { ...fault, held: true }, []).stoppedUs).toBe(cutUs);
  });

  test('the promise names what suspended it', () => {
    expect(promiseText({ ...everysec, syncSuspended: true })).toContain('on-rewrite');
    expect(promiseText(everysec)).not.toContain('on-rewrite');
  });

  test('a loss decides nothing while the promise is unknown', () => {
    expect(windowOf({ appendfsync: null, savedUs: 4e6 })?.doubt?.text).toContain('CONFIG GET');
    expect(windowOf({ faultId: 'f2' })?.doubt?.text).toContain('not recorded');
  });

  test('has landed only when the disk dropped unsynced bytes', () => {
    const verdictOf = (...events: RunEvent[]) => landedFinding(runIndexOf(events), fault).verdict;
    const proof = (dropped: boolean) =>
      at(20_000, { kind: 'unsynced-bytes', ...ofVictim, dropped, detail: '' });
    expect(verdictOf(proof(true))).toBe('pass');
    expect(verdictOf(proof(false))).toBe('inconclusive');
    expect(verdictOf()).toBe('inconclusive');
  });

  test('its RPO spans the writes that were lost before it, where those are known', () => {
    const writes = [9.2e6, 9.9e6, 30e6].map((us) =>
      request({ id: `${us}`, startUs: us, endUs: us + 1000 }),
    );
    const run = {
      ...runIndexOf([at(9900, everysec)], writes),
      faults: [fault],
      covers: () => true,
    };
    const rpoOf = (lost: number[] | null) =>
      withRpo(run, { id: 'f1', target: victim } as FaultRecord, lost).rpo;
    expect(rpoOf([0, 1, 2])).toMatchObject({ lost: 2, measuredMs: 701, promisedMs: 2000 });
    expect(rpoOf([])).toMatchObject({ lost: 0, measuredMs: 0 });
    expect(rpoOf(null)).toMatchObject({ lost: null, measuredMs: null });
  });
});

describe('disk-full', () => {
  const fault = indexedFault({ name: 'disk-full', releasedUs: 20e6 });

  test.each([
    ['restart', 29_000],
    ['back-off', undefined],
  ] as const)('of an outage by a %s, the run held %s ms', (wait, heldMs) => {
    const writes = [10e6, 41e6].map((us) => request({ id: `${us}`, startUs: us - 1 }));
    const waited = at(40_000, { kind: 'disk-recovery', faultId: 'f1', wait, fromUs: 11e6 });
    const run = {
      ...runIndexOf([waited], writes),
      faults: [fault],
      load: { fromUs: 10e6, toUs: 41.01e6 },
    };
    expect(survivingGaps(run, [], []).totals.longestSurvivingGap?.heldMs).toBe(heldMs);
  });

  test('a pod that is ready between two exits is not ready again', () => {
    const states = [11_000, 12_000, 13_000, 21_000].map((ms, index) => {
      const pod = { name: victim.pod, uid: victim.uid, ready: index % 2 === 1 };
      return at(ms, { kind: 'pod', pod } as never);
    });
    const waited = at(21_000, {
      kind: 'disk-recovery',
      faultId: 'f1',
      wait: 'back-off',
      fromUs: 20e6,
    });
    const readyUs = (events: RunEvent[]) => podReady({ ...runIndexOf([]), events }, fault, victim);
    expect(readyUs(states)).toBe(12e6);
    expect(readyUs([...states, waited])).toBe(21e6);
  });

  test.each([
    [victim.pod, 15_000, 'inconclusive'],
    [victim.pod, 25_000, 'pass'],
    ['another', 15_000, 'pass'],
  ])('a probe of %s without a result at %i ms: %s', (pod, ms, verdict) => {
    for (const state of ['failing', 'unreported'] as const) {
      const probes = [{ pod, container: 'redis', state, inMs: 1000 }] as const;
      const run = runIndexOf([at(ms, { kind: 'unprobed', faultId: 'f1', probes })]);
      expect(landedFinding(run, { ...fault, releaseUs: 20e6 }).verdict).toBe(verdict);
    }
  });

  test('may lose nothing', () => {
    expect(lossWindow(runIndexOf([]), fault, { target: victim, moments })).toBeNull();
  });

  test("its outage leaves out the fault, the back-off and the run's restart, and nothing else", () => {
    const outageUs = (...events: RunEvent[]) => {
      const writes = [10e6, 41e6].map((us) => request({ id: `${us}`, startUs: us - 1 }));
      const run = {
        ...runIndexOf(events, writes),
        load: { fromUs: 10e6, toUs: 41.5e6 },
        covers: () => true,
      };
      const gaps = longestGaps(run, 10e6, 41.5e6, refusedBy(run, fault));
      return Math.max(...gaps.map(({ fromUs, toUs }) => toUs - fromUs));
    };
    const waited = (wait: 'back-off' | 'restart', fromUs: number) =>
      at(40_000, { kind: 'disk-recovery', faultId: 'f1', wait, fromUs });
    expect(outageUs()).toBe(21e6);
    expect(outageUs(waited('back-off', 20e6))).toBe(1e6);
    expect(outageUs(waited('restart', 35e6))).toBe(15e6);
  });
});

test.each([
  ['killed-on-full-disk', { endedBy: 'liveness-probe', durability: null }],
  ['exited-on-full-disk', { endedBy: 'exit', durability: null }],
  ['save-failed', { endedBy: null, durability: { ...everysec, saveFailed: true } }],
  ['sync-suspended', { endedBy: null, durability: { ...everysec, syncSuspended: true } }],
] as const)('%s needs its evidence, a loss, and no takeover', (id, disk) => {
  const lost = [{ kind: 'key-missing', owner: null }] as const;
  const harmless = { endedBy: null, durability: everysec };
  expect(causeOf(failed('counter-continuity', ...lost), { disk })).toBe(id);
  expect(causeOf(failed('counter-continuity'), { disk })).not.toBe(id);
  expect(causeOf(failed('counter-continuity', ...lost), { disk, promoted: true })).not.toBe(id);
  expect(causeOf(failed('counter-continuity', ...lost), { disk: harmless })).not.toBe(id);
});

test.each([
  ['Unexpected end of file', 'aof-load-truncated yes'],
  ['Bad file format', 'redis-check-aof'],
])('a server that logs "%s" is told of %s', (words, remedy) => {
  const line = `# ${words} reading the append only file appendonly.aof.1.incr.aof`;
  expect(startRefusal([line], false)?.advice.summary).toContain(remedy);
});

test('a crash may cost the writes since a recorded snapshot, and otherwise one second', () => {
  const fault = indexedFault({ name: 'process-kill', injectedUs: 11e6 });
  const saved = [at(9900, { ...everysec, appendOnly: false, savedUs: 3e6 })];
  const windowOf = (events, change?) =>
    lossWindow(runIndexOf(events, [], change), fault, { target: victim, moments });
  expect(windowOf(saved)).toMatchObject({ fromUs: 3e6, toUs: 11e6 });
  expect(windowOf([])).toMatchObject({ fromUs: 10e6, toUs: 11e6 });
  expect(
    windowOf(saved, (plan) => ({ ...plan, assert: { ...plan.assert, loss: 'strict' } })),
  ).toBeNull();
});
