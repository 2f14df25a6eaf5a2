import { runCommand, stepAttempts } from '../container/command.ts';
import type { NodeContext } from '../kubelet/node-context.ts';

export type RulesNode = Pick<NodeContext, 'store' | 'tools' | 'fail'>;

interface KeptRules {
  /** What they are for, as it stands in an error. */
  readonly what: string;
  /** The objects that they follow from. */
  readonly kinds: readonly string[];
  /** The whole table as nft takes it; null while there is none to load. */
  readonly rules: () => string | null;
}

/** Loads the kernel's table anew whenever its objects changed, one load at a time. */
export function keepLoaded(
  { store, tools, fail }: RulesNode,
  { what, kinds, rules }: KeptRules,
): void {
  let loaded = '';
  let loading = false;
  const sync = async (attempt = 1) => {
    if (loading) return;
    loading = true;
    try {
      for (;;) {
        const wanted = rules();
        if (wanted === null || wanted === loaded) return;
        await runCommand(tools.nft, ['-f', '-'], wanted);
        loaded = wanted;
      }
    } catch (error) {
      if (attempt < stepAttempts) setImmediate(() => void sync(attempt + 1));
      else fail(`load its ${what}`, error);
    } finally {
      loading = false;
    }
  };
  store.subscribe(({ kind }) => {
    if (kinds.includes(kind)) setImmediate(() => void sync());
  });
}
