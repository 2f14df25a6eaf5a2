import { expect, test } from 'vitest';
import { findFault } from '../../../../src/fault/catalogue.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { confirmLanded } from '../../../../src/run/fault/inject/landing.ts';
import type { InjectedFault } from '../../../../src/run/injected-fault.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import type { WorldState } from '../../../../src/topology/state.ts';
import { podOf, serverView, worldOf } from '../../topology/replication-world.ts';

const topology = topologyOf('sentinel');
const target = { ...topology.targets(worldOf())[0], container: 'redis' };
const container = (name: string, state: ContainerState['state'], restarts = 0) =>
  ({ name, state, restarts, reason: null }) as ContainerState;
const init = container('init', 'terminated');

/** What is recorded when the world is like this after the fault. The clock advances only in waits. */
async function landing(name: FaultName, world: WorldState, runIdBefore = 'run-0') {
  let nowUs = 0;
  const recorded: EventBody[] = [];
  const containers = [init, container('redis', 'running'), container('sentinel', 'running')];
  const context = {
    topology,
    clock: {
      nowUs: () => nowUs,
      sleep: async () => {
        nowUs += 500_000;
      },
    },
    signal: new AbortController().signal,
    recorder: {
      events: [{ atUs: 0, kind: 'pod', part: 'redis', pod: podOf(0, { containers }) }],
      nowUs: () => nowUs,
      record: (event: EventBody) => recorded.push(event),
      world,
    },
  } as unknown as TopologyContext;
  await confirmLanded(context, {
    fault: findFault(name),
    step: { hold: 'auto' },
    targets: [target],
    holds: [],
    injectedUs: 0,
    runIds: new Map([[target.uid, runIdBefore]]),
  } as unknown as InjectedFault);
  const [event] = recorded;
  return event?.kind === 'fault' ? `${event.stage} ${event.detail}` : '';
}

test('a failover has landed once a replica is master, although the old master still is too', async () => {
  const twoMasters = worldOf(0, { views: [serverView(2, null)] });
  expect(await landing('failover', twoMasters)).toBe(
    'landed redis-0: redis-2 is master in its place',
  );
});

test('a failover that was accepted and promoted nobody has missed', async () => {
  expect(await landing('failover', worldOf())).toMatch(/^missed .*no replica says/);
});

const withSentinel = (sentinel: ContainerState, serverRestarts = 1) => {
  const containers = [init, container('redis', 'running', serverRestarts), sentinel];
  return worldOf(0, { pods: [podOf(0, { containers })] });
};

test.each([container('sentinel', 'running', 1), container('sentinel', 'waiting')])(
  'a container restart has landed with a new server and a Sentinel that is $state',
  async (sentinel) => {
    expect(await landing('container-restart', withSentinel(sentinel), 'earlier')).toBe(
      'landed redis-0: run_id changed; containers ended: redis, sentinel',
    );
  },
);

test('a container restart has missed when the Sentinel or the server survived', async () => {
  const survived = withSentinel(container('sentinel', 'running'));
  expect(await landing('container-restart', survived, 'earlier')).toMatch(
    /^missed .*still running: sentinel/,
  );
  const sameServer = withSentinel(container('sentinel', 'running', 1), 0);
  expect(await landing('container-restart', sameServer)).toMatch(/^missed .*run_id is the same/);
});
