import { type CheckId, checkIds, checkTraits } from '../../src/model/verdict/checks.ts';
import { topologyOf } from '../../src/topology/catalogue.ts';
import { table } from './table.ts';

const structural = {
  'Redis Cluster': topologyOf('cluster').checks,
  Sentinels: topologyOf('sentinel').checks,
  'plain replication, a single server': topologyOf('standalone').checks,
};

/** Every check of this version. */
export function checkRows(): string {
  return table(
    ['check', 'passes when', 'applies to', 'can fail'],
    checkIds.map((id) => [
      `[\`${id}\`](#${id})`,
      checkTraits[id].passesWhen,
      checkTraits[id].appliesTo ?? topologyScope(id),
      checkTraits[id].canFail ? 'yes' : 'no, only inconclusive',
    ]),
  );
}

function topologyScope(id: CheckId): string {
  const has = Object.entries(structural).filter(([, checks]) =>
    checks.some((one) => one.id === id),
  );
  return has.length === 0 || has.length === Object.keys(structural).length
    ? 'every set-up'
    : has.map(([name]) => name).join(', ');
}
