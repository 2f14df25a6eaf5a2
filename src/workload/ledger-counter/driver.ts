import { tokenHeader } from '../../pod/token.ts';
import { authorityOf } from '../../redis/address.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { counterReads } from '../counter-reads.ts';
import type { Driver } from '../driver.ts';
import { hitCounterProtocol } from '../hit-counter.ts';
import { announceRepeat, watchRepeatedValues } from '../repeated-values.ts';

/** Ledger entries per LRANGE; few enough not to block a server. */
const sliceLength = 1000;

/** Drives our hit-counter with one counter on every shard. */
export const openLedgerCounter: Driver = async (context, services) => {
  const { setup, provider, topology, recorder, runId, signal } = context;
  const perShard = topology
    .shards(recorder.world)
    .map(({ name }) => topology.keyFor(`rkc:${runId}:`, name));
  // In a user's set-up `hits` may be theirs.
  const keys = setup.shipped ? ['hits', ...perShard] : perShard;
  const reads = counterReads(context, services, keys);
  const repeated = watchRepeatedValues();

  const ledgerLength = async (key: string, untilUs: number) => {
    const { answer } = await services.askOwner(key, ['LLEN', ledgerKey(key)], untilUs);
    return answer?.ok ? Number(answer.reply) : null;
  };
  const readLedger = async (key: string, untilUs: number) => {
    for (let offset = 0; ; offset += sliceLength) {
      const argv = ['LRANGE', ledgerKey(key), String(offset), String(offset + sliceLength - 1)];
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
  };

  return {
    origin: `http://${authorityOf(await provider.endpoint(setup.app.service, signal))}`,
    protocol: hitCounterProtocol(tokenHeader(setup.token)),
    keys,
    ownKeys: [...perShard, ...perShard.map(ledgerKey)],
    aim: 'hits',
    readInitial: () => reads.initial(ledgerLength),
    readFinal: () => reads.final(readLedger),
    observe: (operation) => announceRepeat(repeated, operation),
    contradiction: () => repeated.first,
  };
};
