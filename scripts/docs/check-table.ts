import { type CheckId, checkIds } from '../../src/model/finding.ts';
import { checksThatFail } from '../../src/plan/codec/steps.ts';
import { topologyOf } from '../../src/topology/catalogue.ts';
import { table } from './table.ts';

/** When each check passes, in one line. */
const passesWhen: Readonly<Record<CheckId, string>> = {
  'topology-formed': 'the set-up starts, forms and replicates before any fault',
  'fault-landed': 'the fault hit its intended target',
  'load-sufficient': 'there was enough load and observation to judge',
  promotion: 'a replica took over while the master was held down',
  'ip-rewrite': 'servers and clients get current pod addresses',
  'identity-kept': 'the node ids are unchanged',
  'topology-converged': 'all servers agree and stay stable',
  'slots-covered': 'each of the 16,384 slots has one master',
  'replication-restored': 'as many replicas are in sync as before',
  'one-owner': 'each key has one owner and one value',
  'counter-continuity': 'no acknowledged write is lost outside a loss window',
  'no-duplicates': 'no write was applied twice',
  linearizable: 'each key behaves like one counter',
  'outage-within-budget': 'the write outage fits its budget',
  'jobs-processed': 'every acknowledged job is processed, or lost within a loss window',
  'consumers-resume': 'jobs are processed again within the budget',
  'data-kept': 'untouched keys survive',
  'auth-enforced': 'unauthenticated clients are refused',
  'single-master': 'there are as many masters as before',
  'sentinels-agree': 'every Sentinel names the same master',
  'no-ghosts': 'no Sentinel has stale or duplicate entries',
  'endpoint-follows-master': "the master's Service leads only to the current master",
  'upgrade-accepted': 'the API server accepts the new set-up, and every server its password',
  'app-consumers-resume': "the app's consumer groups and subscribers work again",
  'subscribers-resume': 'subscribers hear again within the budget',
  metrics: 'the exporter agrees with its server',
  'client-survives': 'a client library resumes in time and applies each write once',
  'expected-failure': 'the named checks failed',
};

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
