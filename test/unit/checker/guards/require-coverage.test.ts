import { expect, test } from 'vitest';
import { requireCoverage } from '../../../../src/checker/guards/require-coverage.ts';
import type { RunIndex } from '../../../../src/checker/run-index.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { CheckId, Finding } from '../../../../src/model/verdict/finding.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';

/** Goal: a check with a coverage gap names what was not observed. Method: the few events on which a check depends, less one. */
const app = (own: boolean): EventBody => ({ kind: 'app', own, service: 'shop' });
const ledger: EventBody = {
  kind: 'ledger',
  key: 'hits',
  owner: 'x',
  offset: 0,
  entries: [],
  last: true,
};
const read: Extract<EventBody, { kind: 'counter-read' }> = {
  kind: 'counter-read',
  key: 'hits',
  stage: 'after',
  value: 1,
  owner: 'x',
  error: null,
};
const begun = initial('hits', 100);

const looked = (
  id: CheckId,
  bodies: readonly EventBody[],
  change: Partial<RunIndex> = {},
  finding: Partial<Finding> = {},
) => {
  const passing: Finding = { id, verdict: 'pass', expected: '', observed: 'green', evidence: [] };
  const events = bodies.map((body) => at(0, body));
  const run = { ...runIndexOf(events, [request()]), ...change };
  return requireCoverage(run, { ...passing, ...finding }).observed;
};

test('of a counter: its first value, its last and, of our own app, its ledger', () => {
  const counted = (...bodies: EventBody[]) => looked('counter-continuity', bodies);
  expect(counted(app(true), begun, ledger, read)).toBe('green');
  expect(counted(app(true), ledger, read)).toBe('no observation of hits before the load');
  const unread = 'no observation of hits after the load';
  expect(counted(app(true), begun, ledger, { ...read, value: null })).toBe(unread);
  expect(counted(app(true), begun, ledger, { ...read, stage: 'before' })).toBe(unread);
  const whole = 'no observation of the whole ledger of hits';
  expect(counted(app(true), begun, { ...ledger, last: false } as EventBody, read)).toBe(whole);
  expect(counted(app(false), begun, read)).toBe('green');
  expect(counted(app(true))).toBe('no observation of hits before the load (and 2 more)');
});

test('of the load of a user’s app: one key', () => {
  expect(looked('load-sufficient', [app(false)])).toBe('green');
  expect(looked('load-sufficient', [app(false)], { keys: [] })).toBe(
    'no observation of a key under load',
  );
});

test('of the owners: a canary, and the pods that there are at the end', () => {
  expect(looked('one-owner', [])).toBe('no observation of a canary');
  const canary: EventBody = {
    kind: 'canary',
    purpose: 'canary',
    stage: 'after',
    seed: 'redis-0',
    key: 'c0',
    expected: 'v',
    value: 'v',
    owner: 'n@x',
    error: null,
  };
  expect(looked('one-owner', [canary])).toBe('green');
  const pods = [{ fromUs: 0, toUs: 9 }];
  const proof = { servers: new Map(), pods, observer: [] };
  expect(looked('one-owner', [canary], { coverage: proof, endUs: 5 })).toBe(
    'no observation of the pods at the end',
  );
  expect(looked('one-owner', [canary], { coverage: proof, endUs: 9 })).toBe('green');
});

test('of a fault: its targets, unless it does nothing', () => {
  const landed = (name: 'noop' | 'master-delete') => {
    const faults = [indexedFault({ name, targets: [] })];
    return looked('fault-landed', [], { faults }, { faultId: 'f1' });
  };
  expect(landed('noop')).toBe('green');
  expect(landed('master-delete')).toBe('no observation of a target of the fault');
});

test('of an upgrade: its targets, unless it is to restart nothing', () => {
  const landed = (skipsOwnRestart: boolean) => {
    const resize = { addedServers: [], addedSentinels: [], removed: [] };
    const rollout = { kind: 'rollout', faultId: 'f1', resize } as const;
    const faults = [indexedFault({ name: 'upgrade', targets: [] })];
    const { plan } = runIndexOf([]);
    const own = { ...plan, faults: { ...plan.faults, skipsOwnRestart } };
    return looked('fault-landed', [rollout], { faults, plan: own }, { faultId: 'f1' });
  };
  expect(landed(true)).toBe('green');
  expect(landed(false)).toBe('no observation of a target of the fault');
});

test('nothing passes on an incomplete record, and other verdicts are unchanged', () => {
  const incomplete = 'events are missing';
  expect(looked('promotion', [], { eventsIncomplete: incomplete })).toBe(incomplete);
  expect(looked('promotion', [], { eventsIncomplete: incomplete }, { verdict: 'fail' })).toBe(
    'green',
  );
  expect(looked('one-owner', [], {}, { verdict: 'fail' })).toBe('green');
});
