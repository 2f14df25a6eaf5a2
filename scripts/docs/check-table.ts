import { type CheckId, checkIds } from '../../src/model/finding.ts';
import { checksThatFail } from '../../src/plan/codec/steps.ts';
import { topologyOf } from '../../src/topology/catalogue.ts';
import { table } from './table.ts';

/** What each says when it is green, in a line. */
const words: Readonly<Record<CheckId, string>> = {
  'topology-formed': 'before anything is broken it starts, forms and replicates',
  'fault-landed': 'the fault hit what it claimed, by the word of the target itself',
  'load-sufficient': 'enough requests, and somebody watching, before, during and after',
  promotion: 'a replica took over while the master was held down',
  'ip-rewrite': 'every pod and client is led to the address that a pod has now',
  'identity-kept': 'the same nodes as before, by their ids',
  'topology-converged': 'every server agrees with every other, and goes on to',
  'slots-covered': 'all 16384 slots are served, each by one master',
  'replication-restored': 'as many replicas in sync as before',
  'one-owner': 'a key has one owner and one value, whomever one asks',
  'counter-continuity': 'no acknowledged write is missing outside the window of its fault',
  'no-duplicates': 'nothing was applied twice',
  linearizable: 'each key behaves like one counter',
  'outage-within-budget': 'no longer silence than promised',
  'data-kept': 'what nobody touched is still there',
  'auth-enforced': 'nobody gets in without the password',
  'single-master': 'as many masters as before, one as a rule',
  'sentinels-agree': 'every Sentinel names the same master',
  'no-ghosts': 'no Sentinel remembers anybody who is gone',
  'endpoint-follows-master': "the master's Service leads only to the current master",
  'upgrade-accepted': 'the API server accepts the new set-up, and every server its password',
  metrics: 'the exporter tells what the server tells',
  'expected-failure': 'what must be red is red',
};

const structural = {
  'Redis Cluster': topologyOf('cluster').checks,
  Sentinels: topologyOf('sentinel').checks,
  'a single master': topologyOf('standalone').checks,
};

/** Where a check is asked; checks of the counters, the load and the fault are asked everywhere. */
const elsewhere: Readonly<Partial<Record<CheckId, string>>> = {
  promotion: 'where somebody can take over',
  'auth-enforced': 'where there is a password or TLS',
  'upgrade-accepted': 'with the fault `upgrade`',
  metrics: 'where a server has an exporter beside it',
  'expected-failure': 'with `--must-fail`',
};

/** Every check of this version. */
export function checkRows(): string {
  const canBeRed = new Set<CheckId>([...checksThatFail, 'expected-failure']);
  return table(
    ['check', 'green says', 'asked of', 'can be red'],
    checkIds.map((id) => [
      `[\`${id}\`](#${id})`,
      words[id],
      elsewhere[id] ?? askedOf(id),
      canBeRed.has(id) ? 'yes' : 'no: inconclusive',
    ]),
  );
}

function askedOf(id: CheckId): string {
  const has = Object.entries(structural).filter(([, checks]) =>
    checks.some((one) => one.id === id),
  );
  return has.length === 0 || has.length === Object.keys(structural).length
    ? 'every set-up'
    : has.map(([name]) => name).join(', ');
}
