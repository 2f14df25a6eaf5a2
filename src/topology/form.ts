import type { ServerView } from '../model/view.ts';
import type { Address } from '../redis/address.ts';
import { clusterTopology } from './cluster/cluster.ts';
import {
  type Ask,
  type Attempt,
  type FormOptions,
  type FormResult,
  formCluster,
  meetingPlace,
  replicasPerMaster,
  shownDefect,
} from './cluster/form.ts';
import type { WorldState } from './state.ts';
import type { Topology } from './topology.ts';

export type { FormResult };

/** Turns servers that wait to be joined into a set-up, as an administrator would by hand. */
export interface Former {
  /** Whether any server already knows another one. */
  met(world: WorldState): boolean;
  /**
   * The address that the other servers use in CLUSTER MEET for the first one, which listens at
   * `pod`.
   */
  meetingPlace(pod: Address, server: ServerView, ask: Ask): Promise<Address>;
  /** @throws UsageError when so many members cannot give each master the wanted number */
  replicasPerMaster(members: number, wanted: number): number;
  form(options: FormOptions): Promise<FormResult>;
  /** What the servers show of a defect after `form` has failed; null if the failure is ours. */
  shownDefect(options: FormOptions, attempt: Attempt): Promise<string | null>;
}

const formers: ReadonlyMap<Topology, Former> = new Map([
  [
    clusterTopology,
    {
      met: (world) =>
        [...world.views.values()].some(({ server }) => (server?.nodes.length ?? 0) > 1),
      meetingPlace,
      replicasPerMaster,
      form: formCluster,
      shownDefect,
    },
  ],
]);

/** Null for a topology whose servers find each other through their own configuration. */
export function formerOf(topology: Topology): Former | null {
  return formers.get(topology) ?? null;
}
