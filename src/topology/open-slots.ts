import type { WorldState } from './state.ts';

export interface OpenSlot {
  readonly pod: string;
  /** As CLUSTER NODES prints the slot: `[77->-ID]` or `[77-<-ID]`. */
  readonly field: string;
  readonly slot: number;
  /** The slot is marked as importing, and its source does not migrate it. */
  readonly isMisplaced: boolean;
}

/** Only a node's own line of CLUSTER NODES has its open slots. */
export function openSlots({ views, pods }: WorldState): readonly OpenSlot[] {
  const nodes = [...views.values()].flatMap(({ pod, uid, server }) => {
    const own = server?.nodes.find(({ flags }) => flags.includes('myself'));
    return own && !pods.get(uid)?.pod.terminating ? { pod, own } : [];
  });
  const open = nodes.flatMap(({ pod, own }) =>
    own.slots
      .filter((field) => field.startsWith('['))
      .map((field) => ({ pod, field, slot: Number.parseInt(field.slice(1), 10) })),
  );
  const migrating = new Set(open.flatMap(({ field, slot }) => (field.includes('->-') ? slot : [])));
  // Only the source's own view shows that it does not migrate the slot.
  return open.map((one) => ({
    ...one,
    isMisplaced:
      !migrating.has(one.slot) && nodes.some(({ own }) => one.field.endsWith(`-<-${own.id}]`)),
  }));
}
