import type { CheckId } from '../model/finding.ts';

/** When each check passes, in one line. */
export const passesWhen: Readonly<Record<CheckId, string>> = {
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
  'jobs-processed': 'every acknowledged job is kept and processed, or lost within a loss window',
  'consumers-resume': 'jobs are processed again within the budget',
  'data-kept': 'untouched keys survive',
  'auth-enforced': 'unauthenticated clients are refused',
  'single-master': 'there are as many masters as before',
  'sentinels-agree': 'every Sentinel names the same master',
  'no-ghosts': 'no Sentinel has stale or duplicate entries',
  'endpoint-follows-master': "the master's Service leads only to the current master",
  'upgrade-accepted':
    'the API server accepts the new set-up, every server its password, and its Services still reach Redis',
  'app-consumers-resume': "the app's consumer groups and subscribers work again",
  'subscribers-resume': 'subscribers hear again within the budget',
  metrics: 'the exporter agrees with its server',
  'client-survives': 'a client library resumes in time and applies each write once',
  'expected-failure': 'the named checks failed',
};
