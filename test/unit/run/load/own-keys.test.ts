import { expect, test } from 'vitest';
import { UsageError } from '../../../../src/model/errors.ts';
import type { KeyRemoval, TopologyContext } from '../../../../src/run/context.ts';
import { keysOfRun } from '../../../../src/run/keys.ts';
import { prepareKeyRemoval, removeOwnKeys } from '../../../../src/run/load/remove-keys.ts';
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
  answer: (argv: readonly string[]) => object = () => ({ ok: true }),
  { existing = true, workload = 'counter', apps = {} } = {},
) {
  const said: unknown[] = [];
  const noted: { text?: string }[] = [];
  const lines: string[] = [];
  const reported: KeyRemoval[] = [];
  const context = {
    plan: { setup: { existing }, load: { workload } },
    provider: {},
    progress: { say: (line: string) => lines.push(line) },
    keyCleanup: { report: (removal: KeyRemoval) => reported.push(removal) },
    runId: 'r1',
    setup: { shipped, applied: [], app: { own: false }, ...apps },
    topology: clusterTopology,
    signal: aborted ? AbortSignal.abort() : new AbortController().signal,
    recorder: { world, record: (event: { text?: string }) => noted.push(event) },
    observer: {
      setProbes: async (probes: unknown) => void said.push(probes),
      setClients: async (clients: unknown) => void said.push(clients),
      ask: async (address: string, argv: readonly string[]) => {
        said.push([address, ...argv]);
        return answer(argv);
      },
    },
  } as unknown as TopologyContext;
  return { stage: context, said, noted, lines, reported };
}

test.each([
  [true, false],
  [false, true],
])('shipped %s, interrupted %s: nothing to delete one by one', async (shipped, aborted) => {
  const { stage: context, said, noted } = stageOf(shipped, aborted);
  await removeOwnKeys(context, keys, [], true);
  expect([said, noted]).toEqual([[], []]);
});

test('a key without an owner is named', async () => {
  const { stage: context, said, noted } = stageOf(false, false);
  await removeOwnKeys(context, keys, [], true);
  expect(said).toEqual([[], []]); // probes and clients were stopped: they would make theirs again
  expect(noted[0]?.text).toContain('rkc:r1:1 has no owner');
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
  await removeOwnKeys(context, keys, [], true);
  expect(said).toEqual([[], [], ...deletions]);
  expect(noted).toEqual([{ kind: 'note', text: 'our 5 keys rkc:r1:… were deleted' }]);
});

const refusing =
  (message: string, ...commands: readonly string[]) =>
  ([command = '']: readonly string[]) =>
    commands.includes(command) ? { ok: false, error: { message } } : { ok: true };

test('a key that is refused is reported, and the others are still removed', async () => {
  const { stage, said, reported } = stageOf(false, false, formed, ([, key]) =>
    key === 'rkc:r1:1' ? { ok: false, error: { message: 'NOREPLICAS' } } : { ok: true },
  );
  await removeOwnKeys(stage, keys, [], true);
  expect(said).toEqual([[], [], ...deletions]);
  expect(reported[0]?.failure).toContain('NOREPLICAS');
});

test('DEL deletes the keys where UNLINK is renamed, and the run says so beforehand', async () => {
  const renamed = refusing("ERR unknown command 'UNLINK'", 'UNLINK');
  const { stage, said, lines, reported } = stageOf(false, false, formed, renamed);
  await prepareKeyRemoval(stage);
  expect(lines).toEqual([expect.stringContaining('deleted with DEL')]);
  await removeOwnKeys(stage, keys, [], true);
  for (const [address, , key] of deletions) expect(said).toContainEqual([address, 'DEL', key]);
  expect(reported).toEqual([{ failure: null, complete: true, hadOwnApp: false }]);
});

test('an existing set-up that lets us delete nothing is refused, and a deployed one is not', async () => {
  const denied = refusing('NOPERM no', 'UNLINK', 'DEL');
  await expect(prepareKeyRemoval(stageOf(false, false, formed, denied).stage)).rejects.toThrow(
    UsageError,
  );
  const deployed = stageOf(false, false, formed, denied, { existing: false });
  await prepareKeyRemoval(deployed.stage);
  expect(deployed.lines).toEqual([expect.stringContaining('cannot be deleted')]);
});

test('a passing error is no reason to refuse a set-up', async () => {
  const { stage, lines } = stageOf(false, false, formed, refusing('LOADING', 'UNLINK', 'DEL'));
  await prepareKeyRemoval(stage);
  expect(lines).toEqual([]);
});

test.each([
  ['counter', false, true],
  ['queue', true, true],
  ['queue', false, false],
  ['bullmq', true, false],
])('workload %s, audited %s: all names are known is %s', async (workload, audited, complete) => {
  const { stage, reported } = stageOf(false, false, formed, undefined, { workload });
  await removeOwnKeys(stage, keys, [], audited);
  expect(reported).toEqual([{ failure: null, complete, hadOwnApp: false }]);
});

test.each([
  ['the hit-counter', { app: { own: true } }],
  ["a client's app", { clientAccess: {} }],
])('%s may have written keys that the run did not name', async (_, apps) => {
  const { stage, reported } = stageOf(false, false, formed, undefined, { apps });
  await removeOwnKeys(stage, keys, [], true);
  expect(reported).toEqual([{ failure: null, complete: true, hadOwnApp: true }]);
});
