import { beforeAll, describe } from 'vitest';
import { openEmbedded } from '../../../src/provider/embedded/provider.ts';
import { returnTests } from '../../support/hardened/returns.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';

describe.concurrent('on embedded', { tags: 'nightly' }, () => {
  let provider = null;
  beforeAll(async () => {
    const slot = await takeRunSlot('few');
    const undo = { record: async () => 'undo', done: async () => {} };
    provider = await openEmbedded({
      namespace: 'hardened',
      undo,
      log() {},
      signal: AbortSignal.timeout(1_800_000),
    });
    return () => provider.dispose().finally(() => slot[Symbol.dispose]());
  });
  returnTests(() => provider);
});
