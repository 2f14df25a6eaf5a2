import { describe, expect, test } from 'vitest';
import { failoverTrials } from '../../../../../src/checker/availability/failover-trials.ts';
import { faultAccounts } from '../../../../../src/checker/availability/fault-account.ts';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { lossesOf } from '../../../../../src/checker/counter/loss/losses.ts';
import type { FaultStory, RunStory } from '../../../../../src/checker/run-story.ts';
import type { Finding } from '../../../../../src/model/finding.ts';
import { podOf, worldOf } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, faultStory, initial, request, storyOf } from '../../small-story.ts';
import {
  masterAt,
  nobodyPromotes,
  probeAt,
  sentinelFault,
  sentinelStory,
} from './sentinel-story.ts';

/** Goal: what the report keeps of each fault and its victims. */
const recordsOf = (story: RunStory, dataKept: Finding | null = null) =>
  faultAccounts(story, accountsOf(story), dataKept).flatMap(({ victims }) =>
    victims.map(({ record }) => record),
  );
const record = (change: Partial<FaultStory>) =>
  recordsOf({ ...sentinelStory(), faults: [sentinelFault(change)] })[0];
const blank = { expected: '', observed: '', evidence: [] };
const faults = [1, 2, 3].map((n) =>
  sentinelFault({ id: `f${n}`, beginUs: n * 10e6, injectedUs: n * 10e6, endUs: (n + 1) * 10e6 }),
);

test('a record has both addresses, and a prediction only for a master', () => {
  const after = worldOf(0, { pods: [podOf(0, { ips: ['10.0.1.1', 'fd00::1'] })] });
  expect(record({ after })).toMatchObject({
    oldIp: '10.0.0.1',
    newIp: '10.0.1.1',
    predictedMs: { lowMs: 4000, highMs: 7000 },
  });
  expect(record({ targets: [masterAt(1, { role: 'slave', ip: '' })] })).toMatchObject({
    oldIp: null,
    predictedMs: null,
  });
});

test('a record has draws only if the seed chose something', () => {
  const draws = [{ of: 'master', among: ['a', 'b'], drawn: 'a' }];
  expect(record({ draws })?.draws).toEqual(draws);
  expect(record({})?.draws).toBeUndefined();
});

test.each<[string, Finding['verdict'], number[], string[]]>([
  ['are kept: no fault took them', 'pass', [1, 2, 3, 4], []],
  ['went with the fault after which a number came again', 'fail', [1, 1, 2, 3], ['f1']],
  ['went with the last fault if no counter tells', 'fail', [1, 2, 3, 4], ['f3']],
])('the canaries %s', (_, verdict, numbers, wiped) => {
  const operations = numbers.map((value, n) =>
    request({ id: `${n}`, value, startUs: 5e6 + n * 10e6 }),
  );
  const records = recordsOf(
    { ...sentinelStory([], operations), faults },
    { ...blank, id: 'data-kept', verdict },
  );
  expect(records.filter(({ mode }) => mode === 'wiped').map(({ id }) => id)).toEqual(wiped);
});

test('the stages of every fault that landed are samples, and no others', () => {
  const events = [1, 2, 3].flatMap((n) => [
    probeAt(n * 10_000 + 100, false),
    probeAt(n * 11_000, true),
  ]);
  const story = { ...sentinelStory(events), faults };
  const landed = ['f1', 'f3'].map(
    (faultId): Finding => ({ ...blank, id: 'fault-landed', verdict: 'pass', faultId }),
  );
  const counted = { accounts: [], losses: lossesOf(story, [], []) };
  const { stages } = failoverTrials(story, counted, landed, recordsOf(story));
  expect(stages?.flatMap(({ samples }) => samples.map(({ ms }) => ms))).toEqual([1000, 3000]);
});

describe('an app that serves nobody up to 60 s is to blame', () => {
  const operations = [
    request(),
    request({ id: 'b', startUs: 60e6, outcome: 'rejected', value: null }),
  ];
  const events = [at(0, initial('hits', 100)), probeAt(11_000, false), probeAt(20_000, true)];
  const observed = (story: RunStory, fault: FaultStory) =>
    faultAccounts({ ...story, faults: [fault] }, [], null)[0]?.findings.find(
      ({ id }) => id === 'outage-within-budget',
    )?.observed;
  test('from when a single server takes writes again', () => {
    const story = { ...sentinelStory(events, operations), ...nobodyPromotes };
    expect(observed(story, sentinelFault())).toContain('in the 40.0s after');
  });
  test('from when the last of several masters does', () => {
    const story = storyOf(
      [...events, probeAt(11_000, false, 6000), probeAt(30_000, true, 6000)],
      operations,
    );
    const targets = [victim, { ...victim, pod: 'redis-1', uid: 'uid-1', slots: ['5461-10922'] }];
    expect(observed(story, faultStory({ name: 'all-delete', targets }))).toContain(
      'in the 30.0s after',
    );
  });
});
