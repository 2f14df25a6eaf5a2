import { expect, test } from 'vitest';
import { findFault } from '../../../../src/fault/catalogue.ts';
import { isJoint, overlapRefusal } from '../../../../src/fault/together.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import { stepsOf } from '../../../../src/model/fault-step.ts';
import { notReplaced, notReturned, readySurvivors } from '../../../../src/run/fault/triggers.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { containerOf, overlapPlan } from '../../checker/structure/bare-index.ts';
import { podOf, serverView, unreachable, worldOf } from '../../topology/replication-world.ts';

const topology = sentinelTopology;
const before = worldOf();
const hit = (name: FaultName, pod: number) => ({
  id: 'f1',
  fault: { ...findFault(name), joint: true as const },
  targets: topology.targets(before).slice(pod, pod + 1),
  before,
});
const master = hit('master-delete', 0);
const gone = { pods: [podOf(0, { terminating: true })], views: [unreachable(serverView(0, null))] };

test('promoted needs a new master that is no victim', () => {
  expect(notReplaced(topology, worldOf(0, gone), [master])).toHaveLength(1);
  expect(notReplaced(topology, worldOf(1, gone), [master, hit('partition', 1)])).toHaveLength(1);
  expect(notReplaced(topology, worldOf(1, gone), [master])).toEqual([]);
});

test('returned needs a pod that is ready after its restart', () => {
  const restarted = (ready: boolean) =>
    worldOf(0, { pods: [podOf(1, { ready, containers: [containerOf({ restarts: 1 })] })] });
  const killed = [hit('process-kill', 1)];
  expect(notReturned(before, killed)).toHaveLength(1);
  expect(notReturned(restarted(false), killed)).toHaveLength(1);
  expect(notReturned(restarted(true), killed)).toEqual([]);
});

test('the hold waits for ready survivors only while there is no master', () => {
  const world = worldOf(0, { ...gone, pods: [...gone.pods, podOf(1, { ready: false })] });
  expect(readySurvivors(topology, world, [master])).toEqual(['redis-2 is ready']);
  expect(readySurvivors(topology, worldOf(1, gone), [master])).toEqual([]);
});

test('a group is joint with a trigger, or if it takes half of the Sentinels', () => {
  const timing = topology.timing(topology.defaults);
  const [step] = stepsOf(overlapPlan.faults);
  const apart = {
    ...before,
    sentinels: new Map([...before.sentinels].map(([id, view]) => [`own-${id}`, view])),
  };
  expect(isJoint([step, step], before, timing)).toBe(true);
  expect(isJoint([{ ...step, fault: 'dns' }, step], before, timing)).toBe(false);
  expect(isJoint([step, step], apart, timing)).toBe(false);
  expect(isJoint([step, { ...step, when: 'gone' }], apart, timing)).toBe(true);
});

test("only a joint group may take the Sentinels' majority, and none the last server", () => {
  const replica = hit('replica-delete', 1);
  const world = worldOf(0, gone);
  const nested = { ...replica, fault: findFault('replica-delete') };
  expect(overlapRefusal(topology, world, ['mymaster'], [master], replica, before)).toBeNull();
  expect(overlapRefusal(topology, world, ['mymaster'], [master], nested, before)).toContain(
    'no majority',
  );
  expect(
    overlapRefusal(
      topology,
      world,
      ['mymaster'],
      [master, hit('replica-delete', 2)],
      replica,
      before,
    ),
  ).toContain('nothing would be left');
});
