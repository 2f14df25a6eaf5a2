import { passesWhen } from '../../src/checker/check-summaries.ts';
import { type CheckId, checkIds } from '../../src/model/finding.ts';
import { checksThatFail } from '../../src/plan/codec/steps.ts';
import { topologyOf } from '../../src/topology/catalogue.ts';
import { table } from './table.ts';

const structural = {
  'Redis Cluster': topologyOf('cluster').checks,
  Sentinels: topologyOf('sentinel').checks,
  'plain replication, a single server': topologyOf('standalone').checks,
};

/** Checks whose scope does not follow from the topology. */
const scopes: Readonly<Partial<Record<CheckId, string>>> = {
  promotion: 'set-ups with automatic failover',
  'counter-continuity': 'without a queue workload',
  'no-duplicates': 'without a queue workload',
  linearizable: 'without a queue workload',
  'jobs-processed': 'with `--workload queue` or `bullmq`',
  'consumers-resume': 'with `--workload queue` or `bullmq`',
  'auth-enforced': 'set-ups with a password or TLS',
  'upgrade-accepted': 'with the fault `upgrade`',
  'app-consumers-resume': 'your own set-up, if it has any',
  'subscribers-resume': 'with `--workload pubsub`',
  metrics: 'servers with an exporter sidecar',
  'client-survives': 'with `--client`',
  'expected-failure': 'with `--must-fail`',
};

/** Every check of this version. */
export function checkRows(): string {
  const canFail = new Set<CheckId>([...checksThatFail, 'expected-failure']);
  return table(
    ['check', 'passes when', 'applies to', 'can fail'],
    checkIds.map((id) => [
      `[\`${id}\`](#${id})`,
      passesWhen[id],
      scopes[id] ?? topologyScope(id),
      canFail.has(id) ? 'yes' : 'no, only inconclusive',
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
