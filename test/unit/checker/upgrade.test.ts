import { expect, test } from 'vitest';
import { evaluate } from '../../../src/checker/evaluate.ts';
import { requireCoverage } from '../../../src/checker/guards/require-coverage.ts';
import { indexEvidence } from '../../../src/checker/index-evidence.ts';
import type { UpgradeEvent } from '../../../src/model/event/fault.ts';
import type { EventBody } from '../../../src/model/event.ts';
import { causeOf, failed } from './causes/build-context.ts';
import { scriptRun } from './script.ts';
import { indexedFault } from './small-index.ts';

/** A healthy scripted run whose fault also applied a new set-up. */
function upgradeEvidence(change: Partial<UpgradeEvent>, ...logins: readonly (boolean | null)[]) {
  const evidence = scriptRun();
  const added: EventBody[] = [
    {
      kind: 'rollout',
      faultId: 'f1',
      refusal: null,
      changes: ['ConfigMap store changes'],
      restarted: [],
      resize: { addedServers: [], addedSentinels: [], removed: [] },
      newPassword: logins.length > 0,
      ...change,
    },
    ...logins.map(
      (accepted, index) =>
        ({ kind: 'login', faultId: 'f1', pod: `redis-${index}`, accepted, answer: 'x' }) as const,
    ),
  ];
  const events = [...evidence.events, ...added.map((body) => ({ ...body, atUs: 20_000_000 }))].sort(
    (a, b) => a.atUs - b.atUs,
  );
  return { ...evidence, events };
}

function judge(change: Partial<UpgradeEvent>, ...logins: readonly (boolean | null)[]) {
  const { verdict, reasons, findings } = evaluate(upgradeEvidence(change, ...logins));
  return {
    verdict,
    reasons,
    findings,
    finding: findings.find(({ id }) => id === 'upgrade-accepted'),
  };
}

test('an accepted change passes, and a restart by the run is among the reasons', () => {
  const { verdict, reasons } = judge({ restarted: ['StatefulSet store'] });
  expect(verdict).toBe('pass');
  expect(reasons).toContainEqual(expect.stringContaining('the run restarted StatefulSet store'));
});

test('a pass names the workloads whose new configuration was not tested', () => {
  expect(judge({ notRestarted: ['Deployment proxy'] }).reasons).toContainEqual(
    expect.stringContaining('the run did not restart Deployment proxy'),
  );
  expect(judge({ notRestarted: [] }).finding).not.toHaveProperty('note');
});

test('a refused change fails with the API server’s message', () => {
  const { verdict, finding } = judge({ refusal: 'spec: Forbidden' });
  expect(verdict).toBe('fail');
  expect(finding?.observed).toContain('spec: Forbidden');
  expect(finding?.cause).toEqual({ id: 'change-refused', confidence: 'shown' });
});

test.each([
  ['upgrade', 'empty-after-upgrade'],
  ['rolling-restart', 'only-copy-not-persisted'],
] as const)('a single server that is empty after %s: %s', (name, cause) => {
  const shards = [{ name: '0-5460', masterId: 'a', replicas: 0, members: ['a'] }];
  const fault = indexedFault({ name, expectation: { ...indexedFault().expectation, shards } });
  expect(causeOf(failed('data-kept'), { fault, wiped: true, isUpgrade: name === 'upgrade' })).toBe(
    cause,
  );
});

test('every server must accept the new password', () => {
  expect(judge({}, true, true).verdict).toBe('pass');
  expect(judge({}, true, null).verdict).toBe('inconclusive');
  expect(judge({ newPassword: true }).verdict).toBe('inconclusive');
  expect(judge({}, true, false).finding).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining('redis-1 rejects the new password'),
    cause: { id: 'new-password-rejected' },
  });
});

test('the structure is judged against the new replica count', () => {
  const { findings } = judge({
    resize: { addedServers: ['redis-6'], addedSentinels: [], removed: [] },
  });
  expect(findings.find(({ id }) => id === 'identity-kept')?.verdict).not.toBe('pass');
  expect(judge({}).findings.find(({ id }) => id === 'identity-kept')?.verdict).toBe('pass');
});

test('a pod that the upgrade removes counts as observed before the fault', () => {
  const resize = { addedServers: [], addedSentinels: [], removed: ['redis-5'] };
  const run = indexEvidence(upgradeEvidence({ resize }));
  const passed = { ...failed('topology-converged'), verdict: 'pass', faultId: 'f1' } as const;
  expect(run.faults[0]?.expectation.ids.has('redis-5')).toBe(false);
  expect(requireCoverage(run, passed).verdict).toBe('pass');
  const events = run.events.filter(({ kind }) => kind !== 'rollout');
  expect(requireCoverage({ ...run, events }, passed)).toMatchObject({
    verdict: 'inconclusive',
    observed: 'no observation of redis-5 right before the fault',
  });
});

test('an upgrade that only adds pods needs no target, and any other does', () => {
  const landed = { ...failed('fault-landed'), verdict: 'pass', faultId: 'f1' } as const;
  const verdictWith = (addedServers: readonly string[]) => {
    const resize = { addedServers, addedSentinels: [], removed: [] };
    const run = indexEvidence(upgradeEvidence({ resize }));
    const faults = run.faults.map((fault) => ({ ...fault, targets: [] }));
    return requireCoverage({ ...run, faults }, landed).verdict;
  };
  expect(verdictWith(['redis-6'])).toBe('pass');
  expect(verdictWith([])).toBe('inconclusive');
});

test('a Service that an upgrade breaks fails the run with its cause', () => {
  const evidence = upgradeEvidence({});
  const before = {
    kind: 'service',
    faultId: 'f1',
    stage: 'before',
    service: 'redis',
    port: 6379,
    reached: true,
    role: 'server',
    answer: 'PONG',
    atUs: 20_000_000,
  } as const;
  const judgeAfter = (reached: boolean) => {
    const after = { ...before, stage: 'after', portBefore: 6379, reached } as const;
    const events = [...evidence.events, before, after].sort((a, b) => a.atUs - b.atUs);
    return evaluate({ ...evidence, events });
  };
  expect(judgeAfter(true).verdict).toBe('pass');
  const { verdict, findings } = judgeAfter(false);
  expect(verdict).toBe('fail');
  expect(findings.find(({ id }) => id === 'upgrade-accepted')?.cause).toEqual({
    id: 'service-broken-by-upgrade',
    confidence: 'shown',
  });
});

test('a hook has one cause before the rollout, and another after it has begun', () => {
  const failure = { refusal: 'Job warm failed', hookFailed: true } as const;
  expect(judge(failure).finding?.cause).toEqual({ id: 'upgrade-hook-failed', confidence: 'shown' });
  const evidence = upgradeEvidence({});
  const events = evidence.events.flatMap((event) =>
    event.kind === 'rollout' ? [event, { ...event, ...failure }] : event,
  );
  const { findings } = evaluate({ ...evidence, events });
  expect(findings.find(({ id }) => id === 'upgrade-accepted')).toMatchObject({
    verdict: 'fail',
    cause: { id: 'upgrade-job-failed' },
  });
});

test('a change that a stand-in hides is inconclusive, unless the upgrade failed anyway', () => {
  const hidden = { undecided: ['the source changes'], assumed: [] };
  expect(judge({ hidden })).toMatchObject({
    verdict: 'inconclusive',
    finding: { observed: 'the source changes' },
  });
  expect(judge({ hidden }, false).verdict).toBe('fail');
});

test('a pass names what it takes for granted', () => {
  const { verdict, reasons } = judge({ hidden: { undecided: [], assumed: ['a new label'] } });
  expect(verdict).toBe('pass');
  expect(reasons).toContain('upgrade-accepted: a new label');
});
