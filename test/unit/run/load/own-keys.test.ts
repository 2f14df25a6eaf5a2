import { expect, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { keysOfRun, removeOwnKeys } from '../../../../src/run/load/keys.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { emptyWorld, type WorldState } from '../../../../src/topology/state.ts';
import { podState, viewEvent } from '../../checker/script-cluster.ts';
import { ipOf } from '../../checker/script-plan.ts';

/**
 * Goal: what the run wrote goes with it, and nothing else does. Method: an observer that notes what it is told, in
 * an empty world or before three masters.
 */
const keys = {
  load: ['hits', 'rkc:r1:1', 'rkc:r12:1'],
  own: ['rkc:r1:1', '{rkc:r1:1}:ledger'],
  probes: ['rkc:r1:probe:1'],
  canaries: ['rkc:r1:canary:1'],
  clients: [{ address: 'redis-master:6379', key: 'rkc:r1:client:1', stays: true }],
  aim: 'hits',
};

test('lists the workload’s own keys and the run’s, and no other key of the load', () => {
  expect(keysOfRun(keys)).toEqual([
    'rkc:r1:1',
    '{rkc:r1:1}:ledger',
    'rkc:r1:canary:1',
    'rkc:r1:client:1',
    'rkc:r1:probe:1',
  ]);
});

function stageOf(
  shipped: boolean,
  aborted: boolean,
  world: WorldState = emptyWorld,
  answer: (key: string | undefined) => object = () => ({ ok: true }),
) {
  const said: unknown[] = [];
  const noted: { text?: string }[] = [];
  const context = {
    runId: 'r1',
    setup: { shipped },
    topology: clusterTopology,
    signal: aborted ? AbortSignal.abort() : new AbortController().signal,
    recorder: { world, record: (event: { text?: string }) => noted.push(event) },
    observer: {
      setProbes: async (probes: unknown) => void said.push(probes),
      setClients: async (clients: unknown) => void said.push(clients),
      ask: async (address: string, argv: readonly string[]) => {
        said.push([address, ...argv]);
        return answer(argv[1]);
      },
    },
  } as unknown as TopologyContext;
  return { stage: context, said, noted };
}

test.each([
  [true, false],
  [false, true],
])('shipped %s, interrupted %s: nothing to delete one by one', async (shipped, aborted) => {
  const { stage: context, said, noted } = stageOf(shipped, aborted);
  await removeOwnKeys(context, keys);
  expect([said, noted]).toEqual([[], []]);
});

test('what could not be deleted is named, and is no error', async () => {
  const { stage: context, said, noted } = stageOf(false, false);
  await removeOwnKeys(context, keys);
  expect(said).toEqual([[], []]); // probes and clients were stopped: they would make theirs again
  expect(noted[0]?.text).toContain('rkc:r1:1 (it has no owner)');
});

const quiet = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const formed: WorldState = {
  ...emptyWorld,
  pods: new Map(
    [0, 1, 2].map((index) => [`uid-${index}`, { part: 'redis', pod: podState(index, ipOf(0)) }]),
  ),
  views: new Map(
    [0, 1, 2]
      .map((index) => viewEvent(index, 0, quiet, undefined))
      .flatMap((event) => (event.kind === 'view' ? [[event.view.uid, event.view] as const] : [])),
  ),
};
const unlink = (master: number, key: string) => [`${ipOf(master)}:6379`, 'UNLINK', key];
/** Each at the master of its slot; a ledger has the slot of its counter. */
const deletions = [
  unlink(0, 'rkc:r1:1'),
  unlink(0, '{rkc:r1:1}:ledger'),
  unlink(1, 'rkc:r1:canary:1'),
  unlink(1, 'rkc:r1:client:1'),
  unlink(0, 'rkc:r1:probe:1'),
];

test('once their writers have stopped, our keys are unlinked at their owners, and no other key is', async () => {
  const { stage: context, said, noted } = stageOf(false, false, formed);
  await removeOwnKeys(context, keys);
  expect(said).toEqual([[], [], ...deletions]);
  expect(noted).toEqual([{ kind: 'note', text: 'our 5 keys rkc:r1:… were deleted' }]);
});

test('a key that is refused is named, and the others go all the same', async () => {
  const {
    stage: context,
    said,
    noted,
  } = stageOf(false, false, formed, (key) =>
    key === 'rkc:r1:1' ? { ok: false, error: { message: 'NOPERM' } } : { ok: true },
  );
  await removeOwnKeys(context, keys);
  expect(said).toEqual([[], [], ...deletions]);
  expect(noted.map(({ text }) => text)).toEqual([
    'not all of our keys rkc:r1:… could be deleted: rkc:r1:1 (NOPERM)',
  ]);
});
