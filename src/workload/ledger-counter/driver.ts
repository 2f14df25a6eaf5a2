import { tokenHeader } from '../../pod/token.ts';
import { authorityOf } from '../../redis/address.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { counterReads } from '../counter-reads.ts';
import type { Driver } from '../driver.ts';
import { hitCounterProtocol } from '../hit-counter.ts';
import { ledgerReads } from '../ledger-reads.ts';
import { announceRepeat, watchRepeatedValues } from '../repeated-values.ts';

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
  const ledgers = ledgerReads(context, services);

  return {
    origin: `http://${authorityOf(await provider.endpoint(setup.app.service, signal))}`,
    protocol: hitCounterProtocol(tokenHeader(setup.token)),
    keys,
    ownKeys: [...perShard, ...perShard.map(ledgerKey)],
    aim: 'hits',
    readInitial: () => reads.initial(ledgers.length),
    readFinal: () => reads.final(ledgers.record),
    observe: (operation) => announceRepeat(repeated, operation),
    contradiction: () => repeated.first,
  };
};
