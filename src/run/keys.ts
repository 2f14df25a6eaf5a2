import type { ClientRequest } from '../pod/observer/observer-protocol.ts';
import type { Session } from '../workload/driver.ts';
import type { TopologyContext } from './context.ts';

/**
 * The keys of one run: those of the load, the observer's probes, and the canaries that never
 * change. There is one of each for every shard.
 */
export interface RunKeys {
  readonly load: readonly string[];
  /** The workload's keys that belong to this run alone. Client libraries add theirs. */
  readonly own: string[];
  readonly probes: readonly string[];
  readonly canaries: readonly string[];
  /** Plain clients that write to an address which leads to a master; each has a key of its own. */
  readonly clients: readonly ClientRequest[];
  /** The key whose master the faults aim at: `hits`, or the key of the user's app. */
  readonly aim: string;
}

/** Adds a probe and a canary on every shard to the workload's keys. */
export function chooseKeys(
  { topology, recorder, runId }: TopologyContext,
  { keys, ownKeys, aim }: Session,
  clients: readonly ClientRequest[],
): RunKeys {
  const shards = topology.shards(recorder.world);
  const perShard = (kind: string) =>
    shards.map(({ name }) => topology.keyFor(`rkc:${runId}:${kind}:`, name));
  const [probes, canaries] = [perShard('probe'), perShard('canary')];
  return { load: keys, own: [...ownKeys], probes, canaries, clients, aim };
}

/** The keys to delete. Probes come last, because one may write once more after it is stopped. */
export function keysOfRun(keys: RunKeys): readonly string[] {
  const clients = new Set(keys.clients.map(({ key }) => key));
  return [...keys.own, ...keys.canaries, ...clients, ...keys.probes];
}

/**
 * Where the servers outlive the run, our keys go with the observer's pod: so also after an
 * interruption, and by `clean`. That pod has no successor that could take them for lost.
 */
export async function armKeyCleanup(
  { observer, setup }: TopologyContext,
  keys: RunKeys,
): Promise<void> {
  if (setup.observerPod !== null) await observer.setKeys(keysOfRun(keys));
}
