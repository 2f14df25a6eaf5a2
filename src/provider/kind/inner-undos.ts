import type { UndoLog } from '../provider.ts';

/** The undos of what is done inside a cluster of our own. */
export interface InnerUndos extends UndoLog {
  /** The cluster is deleted, and with it what could not be undone before, such as a held pod. */
  goneWithCluster(): Promise<void>;
  /** Whether something is still to be undone. */
  hasPending(): boolean;
}

/** Records in `journal`, and remembers which entries are about the inside of the cluster. */
export function innerUndos(journal: UndoLog): InnerUndos {
  const open = new Set<string>();
  const done = async (id: string) => {
    await journal.done(id);
    open.delete(id);
  };
  return {
    async record(undo) {
      const id = await journal.record(undo);
      open.add(id);
      return id;
    },
    done,
    hasPending: () => open.size > 0,
    async goneWithCluster() {
      for (const id of open) await done(id);
    },
  };
}
