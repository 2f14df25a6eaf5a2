import { describe, expect, test } from 'vitest';
import { withSharedCause } from '../../../../src/checker/causes/catalogue.ts';
import type { CauseContext } from '../../../../src/checker/causes/context.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { advance } from '../../../../src/topology/state.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../topology/replication-world.ts';
import { podState } from '../script-cluster.ts';
import { at } from '../small-index.ts';
import { causeOf, explained, failed } from './build-context.ts';

/** These events, 2 s apart, after redis-0 was the master of three healthy pods. */
function after(...bodies: readonly EventBody[]): Partial<CauseContext> {
  const events = bodies.map((body, index) => ({ ...at(0, body), atUs: index * 2e6 }));
  return { before: worldOf(), events, world: events.reduce(advance, worldOf()) };
}

const seen = (view: NodeView): EventBody => ({ kind: 'view', view });
const inNewPod = (view: NodeView): EventBody => seen({ ...view, uid: `new-${view.uid}` });

function replaced(index: number): readonly EventBody[] {
  const { containers } = podState(index, '');
  const pod = podOf(index, { uid: `new-uid-${index}`, ready: false, containers });
  return [
    { kind: 'pod-gone', name: pod.name, uid: `uid-${index}` },
    { kind: 'pod', part: 'redis', pod },
  ];
}

/** A master has no link. */
function restarted(index: number, masterLink: 'up' | 'down' | null): EventBody {
  const view = serverView(index, masterLink && 0);
  const server = view.server ?? expect.fail();
  const replication = { ...server.replication, masterLink };
  return inNewPod({ ...view, server: { ...server, runId: `new-${index}`, replication } });
}

const twoLost = [...replaced(0), ...replaced(1)];
const lostWrite = failed('counter-continuity', { kind: 'lost', copied: true });

describe('sentinels-wait-for-master', () => {
  const down = seen(sentinelView(2, 0, { flags: ['master', 's_down'] }));
  const silent = [0, 1].map((index) => inNewPod(unreachable(sentinelView(index, 0))));
  const started = [0, 1].map((index) => inNewPod(sentinelView(index, 0)));
  test.each([
    ['two never start', silent, true],
    ['a majority answers', [...silent, ...started.slice(1)], false],
    ['they had started', [...started, ...silent], false],
    ['there is a master', [...silent, seen(serverView(2, null))], false],
  ])('%s', (_, events, applies) => {
    const cause = causeOf(failed('single-master'), after(...twoLost, down, ...events));
    expect(cause === 'sentinels-wait-for-master').toBe(applies);
  });
});

describe('stale-pod-bootstraps', () => {
  const unready: EventBody = { kind: 'pod', part: 'redis', pod: podOf(2, { ready: false }) };
  test.each([
    ['a former replica starts as master', [unready, restarted(1, null)], true],
    ['the survivor is ready', [restarted(1, null)], false],
    ['the last master returns', [unready, restarted(0, null)], false],
    ['the pod is promoted', [unready, restarted(1, 'down'), restarted(1, null)], false],
  ])('%s', (_, events, applies) => {
    expect(causeOf(lostWrite, after(...twoLost, ...events)) === 'stale-pod-bootstraps').toBe(
      applies,
    );
  });
});

describe('failover-waits-for-lost-replica', () => {
  const outage = failed('outage-within-budget');
  function leading(...ofReplicas: readonly string[][]): Partial<CauseContext> {
    const replica = sentinelView(2, 0).sentinel?.masters[0]?.replicas[0] ?? expect.fail();
    const replicas = ofReplicas.map((flags) => ({ ...replica, flags: [...flags, 'slave'] }));
    const flags = ['failover_in_progress', 'master'];
    return after(seen(sentinelView(2, 0, { flags, replicas })), seen(sentinelView(2, 1)));
  }

  test('asks for more than the turns that stale entries already take', () => {
    const lost = ['reconf_sent', 's_down'];
    expect(explained(outage, leading(lost, lost, [])).fix?.snippet?.text).toContain('mymaster 3');
  });

  test('a lost replica keeps a live one waiting', () => {
    const { cause, fix } = explained(outage, leading(['reconf_sent', 's_down'], []));
    expect(cause?.id).toBe('failover-waits-for-lost-replica');
    expect(fix?.snippet?.text).toContain('parallel-syncs mymaster 2');
  });

  test.each([
    ['parallel-syncs is high enough', leading(['reconf_sent', 's_down'], ['reconf_sent'])],
    ['the replica only syncs slowly', leading(['reconf_inprog'], [])],
  ])('%s', (_, context) => {
    expect(causeOf(outage, context)).toBeNull();
  });
});

test('two faults share the cause of one outage, and not that of another', () => {
  const outage = { ...failed('outage-within-budget'), evidence: ['9s of hits from 20.0 s on'] };
  const known = explained({ ...outage, symptoms: [{ kind: 'no-writes-without-replica' }] });
  expect(withSharedCause(outage, [outage, known]).cause?.id).toBe('master-needs-replica');
  const later = { ...outage, evidence: ['9s of hits from 50.0 s on'] };
  expect(withSharedCause(later, [later, known])).toBe(later);
});

test.each([
  ['web', 'route-leads-to-replica'],
  ['other', 'workload-refused'],
])('a refused client, beside a route of %s to a replica, has the cause %s', (workload, cause) => {
  const refused = explained(
    failed('app-survives', {
      kind: 'workload-down',
      how: 'refused',
      workload: 'web',
      error: 'READONLY',
    }),
  );
  const route = {
    ...refused,
    cause: { id: 'route-leads-to-replica' },
    symptoms: [{ kind: 'route-lost', workload }],
  };
  expect(withSharedCause(refused, [refused, route]).cause.id).toBe(cause);
});
