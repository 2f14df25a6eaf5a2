import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { phaseUs } from '../../../../src/checker/phases.ts';
import { ofKind } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { CheckId } from '../../../../src/model/verdict/finding.ts';
import type { SentinelMaster } from '../../../../src/model/view.ts';
import { checked, evidenceOf, storedRun } from './stored-run.ts';

/**
 * Goal: a split brain, a ghost or a stale endpoint that outlasts a recovery fails its own check.
 * Method: in a passing run of two fail-overs, the last word of one server or Service about each is
 * falsified. An edit gets the events up to there.
 */
type Fake = (events: readonly RunEvent[]) => void;

const lastViews = (events: readonly RunEvent[]) =>
  ofKind(events, 'view')
    .map(({ view }) => view)
    .reverse();
const secondMaster: Fake = (events) => {
  const replica = lastViews(events).find(({ server }) => server?.replication.role === 'slave');
  const none = { masterHost: null, masterPort: null, masterLink: null, connectedReplicas: [] };
  Object.assign(replica?.server?.replication ?? {}, { role: 'master', ...none });
};
type Peer = SentinelMaster['sentinels'][number];
const peers =
  (instead: (first: Peer) => readonly Peer[]): Fake =>
  (events) => {
    const master = lastViews(events).find(({ sentinel }) => sentinel)?.sentinel?.masters[0];
    const sentinels = master?.sentinels.flatMap((one, index) => (index === 0 ? instead(one) : one));
    Object.assign(master ?? {}, { sentinels });
  };
const endpoint =
  (instead: (addresses: readonly string[]) => readonly string[]): Fake =>
  (events) => {
    const last = ofKind(events, 'endpoint').findLast(({ service }) => service === 'redis-master');
    if (last) Object.assign(last, { addresses: instead(last.addresses) });
  };
const nowhere = '10.99.0.9';
const dead = { ip: nowhere, flags: ['sentinel', 's_down'] };

const fakes: readonly (readonly [string, CheckId, Fake])[] = [
  ['a replica says that it is a master', 'single-master', secondMaster],
  ['a Sentinel too many', 'no-ghosts', peers((one) => [one, { ...one, ...dead, runId: 'gone' }])],
  [
    'an unknown peer in place of a Sentinel',
    'no-ghosts',
    peers((one) => [{ ...one, runId: 'gone' }]),
  ],
  ['a Sentinel at a dead address', 'no-ghosts', peers((one) => [{ ...one, ...dead }])],
  ['the Service leads elsewhere', 'endpoint-follows-master', endpoint(() => [nowhere])],
  ['the Service leads to two', 'endpoint-follows-master', endpoint((all) => [...all, nowhere])],
  ['the Service leads nowhere', 'endpoint-follows-master', endpoint(() => [])],
];

describe.each(['f1', 'f2'])('after %s', (faultId) => {
  test.each(fakes)('%s: fails %s', (_, id, fake) => {
    const run = storedRun('sentinel');
    const own = run.events.filter((one) => one.kind === 'phase' && one.faultId === faultId);
    const endUs = phaseUs(own, 'window', 'end') ?? 0;
    fake(run.events.filter(({ atUs }) => atUs <= endUs));
    const { verdict, checks } = checked(run);
    expect(checks.find((one) => one.id === id && one.faultId === faultId)).toMatchObject({
      verdict: 'fail',
    });
    expect(verdict).toBe('fail');
  });
});

test.each(['window', 'audit'])(
  'a run without its %s phase is inconclusive, as it may have ended too early',
  (phase) => {
    const run = storedRun('sentinel');
    secondMaster(run.events);
    const events = run.events.filter((one) => one.kind !== 'phase' || one.name !== phase);
    expect(evaluate(evidenceOf({ ...run, events })).verdict).toBe('inconclusive');
  },
);
