import { ledgerKey } from '../redis/ledger-key.ts';
import type { DriverContext, RunServices } from './driver.ts';

/** Ledger entries per LRANGE; few enough not to block a server. */
const sliceLength = 1000;

/** The reads of a counter's ledger, for `counterReads`. */
export function ledgerReads({ recorder }: Pick<DriverContext, 'recorder'>, services: RunServices) {
  return {
    async length(key: string, untilUs: number): Promise<number | null> {
      const { answer } = await services.askOwner(key, ['LLEN', ledgerKey(key)], untilUs);
      return answer?.ok ? Number(answer.reply) : null;
    },
    /** Records the ledger without its first `skipped` entries. */
    async record(key: string, untilUs: number, skipped = 0): Promise<void> {
      for (let offset = 0; ; offset += sliceLength) {
        const from = skipped + offset;
        const argv = ['LRANGE', ledgerKey(key), String(from), String(from + sliceLength - 1)];
        const { owner, answer } = await services.askOwner(key, argv, untilUs);
        if (!owner || !answer?.ok) {
          const why = answer?.ok === false ? answer.error.message : 'the key has no owner';
          recorder.record({ kind: 'note', text: `ledger of ${key} at ${offset}: ${why}` });
          return;
        }
        const entries = (answer.reply as readonly unknown[]).map(String);
        const last = entries.length < sliceLength;
        recorder.record({ kind: 'ledger', key, owner: owner.node, offset, entries, last });
        if (last) return;
      }
    },
  };
}
