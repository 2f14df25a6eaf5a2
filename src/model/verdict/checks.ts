/** For each check, what its pass needs and what may excuse its failure. */
import type { faultClasses } from '../schema/names.ts';

/** What a pass depends on. checker/guards/require-coverage.ts looks for each in the evidence. */
export type Observation =
  | 'nothing' // the pass itself proves the observation
  | 'fault-targets'
  | 'servers-before'
  | 'addresses'
  | 'load'
  | 'load-on-each-shard'
  | 'reads-through-each-pod'
  | 'counter-values'
  | 'canaries'
  | 'refusals'
  | 'scrapes'
  | 'subjects'; // the parts of the user's application that were shown to work

/** How the verdict treats a check. No trait is optional, so that a new check has to decide each. */
export interface CheckTraits {
  /** Completes "Passes when …". */
  readonly passesWhen: string;
  /** The headline of a failure that has no more exact words; true of every way to fail. */
  readonly failure: string;
  /**
   * What the check's failure says is broken. A headline names one failure of the set-up, a
   * `precondition` of recovery before its `structure`, and one that users notice, `data` before
   * `service`.
   */
  readonly breaks: 'precondition' | 'structure' | 'data' | 'service';
  /**
   * For the manual; null when the check applies to every set-up, or to the topologies that list it.
   */
  readonly appliesTo: string | null;
  /** Without this observation, a pass becomes inconclusive. */
  readonly passNeeds: Observation;
  /** False for a guard, which is inconclusive at worst. */
  readonly canFail: boolean;
  /**
   * For a check of the whole run's data, whose failure is attributed to the fault that rolled data
   * back: whether it fails for data that is missing, or for data that is wrong.
   */
  readonly aboutData: 'missing' | 'wrong' | null;
  /**
   * Whether the check fails for clients that are not served; Redis's error counts are then shown.
   */
  readonly aboutService: boolean;
  /**
   * The classes of fault after which its deadline is not asked for, whatever the plan claims: no
   * replica can be promoted, so the outage lasts as long as the hold. The check asks `applies`.
   */
  readonly suspendedBy: readonly (typeof faultClasses)[number][];
  /** Whether the check fails in a set-up that an earlier fault left broken, whatever is broken. */
  readonly followsDamage: boolean;
  /** Whether a failure is excused after a fault that the plan does not require Redis to survive. */
  readonly excusedByClaims: boolean;
  /** Whether a failure is excused once the checks of `--must-fail` have failed; never one of data. */
  readonly excusedByPlan: boolean;
  /**
   * Whether the check times a single fault, so that repeating the fault may decide it. Never true
   * for a data check.
   */
  readonly decidedByRepeat: boolean;
}

const entries = {
  'topology-formed': {
    passesWhen: 'the set-up starts, forms and replicates before any fault',
    failure: 'The set-up was unhealthy before any fault',
    breaks: 'precondition',
    appliesTo: null,
    passNeeds: 'nothing', // judged over every live pod and every slot
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'fault-landed': {
    passesWhen: 'the fault hit its intended target',
    failure: 'The fault missed its target',
    breaks: 'precondition',
    appliesTo: null,
    passNeeds: 'fault-targets',
    canFail: false,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'load-sufficient': {
    passesWhen: 'there was enough load and observation to judge',
    failure: 'There was too little load',
    breaks: 'precondition',
    appliesTo: null,
    passNeeds: 'load-on-each-shard',
    canFail: false,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  promotion: {
    passesWhen: 'a replica took over while the master was held down',
    failure: 'No replica took over',
    breaks: 'precondition',
    appliesTo: 'set-ups with automatic failover',
    passNeeds: 'nothing', // a server reported it
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: ['majority', 'shard', 'all'],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'ip-rewrite': {
    passesWhen: 'servers and clients get current pod addresses',
    failure: 'A server kept a wrong address',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'addresses',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'identity-kept': {
    passesWhen: 'the node ids are unchanged',
    failure: 'A server came back as a new node',
    breaks: 'precondition',
    appliesTo: null,
    passNeeds: 'servers-before',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'topology-converged': {
    passesWhen: 'all servers agree and stay stable',
    failure: 'The servers did not return to a stable state',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'servers-before',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'slots-covered': {
    passesWhen: 'each of the 16,384 slots has one master',
    failure: 'Some slots had no single master',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'servers-before',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'replication-restored': {
    passesWhen: 'as many replicas are in sync as before',
    failure: 'A replica did not get back in sync',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'servers-before',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'one-owner': {
    passesWhen: 'each key has one owner and one value',
    failure: 'A key was not read correctly through every pod',
    breaks: 'service',
    appliesTo: null,
    passNeeds: 'reads-through-each-pod',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'counter-continuity': {
    passesWhen: 'no acknowledged write is lost outside a loss window',
    failure: 'The counter did not match the acknowledged writes',
    breaks: 'data',
    appliesTo: 'without a queue workload',
    passNeeds: 'counter-values',
    canFail: true,
    aboutData: 'missing',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'no-duplicates': {
    passesWhen: 'no write was applied twice',
    failure: 'At least one write was applied twice',
    breaks: 'data',
    appliesTo: 'without a queue workload',
    passNeeds: 'counter-values',
    canFail: true,
    aboutData: 'wrong',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  linearizable: {
    passesWhen: 'each key behaves like one counter',
    failure: 'The values returned did not fit one counter',
    breaks: 'data',
    appliesTo: 'without a queue workload',
    passNeeds: 'counter-values',
    canFail: true,
    aboutData: 'wrong',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'outage-within-budget': {
    passesWhen: 'the write outage fits its budget',
    failure: 'Writes resumed too late',
    breaks: 'service',
    appliesTo: null,
    passNeeds: 'load', // load-sufficient counts the load of each shard
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: ['majority', 'all'],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'data-kept': {
    passesWhen: 'untouched keys survive',
    failure: 'Keys written before the fault were lost or changed',
    breaks: 'data',
    appliesTo: null,
    passNeeds: 'canaries',
    canFail: true,
    aboutData: 'missing',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'auth-enforced': {
    passesWhen: 'unauthenticated clients are refused',
    failure: 'A server answered an unauthenticated client',
    breaks: 'structure',
    appliesTo: 'set-ups with a password or TLS',
    passNeeds: 'refusals',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'replica-eligible': {
    passesWhen: 'each master with replicas has one that its settings allow to be promoted',
    failure: 'The settings allow no replica of a master to be promoted',
    breaks: 'precondition',
    appliesTo: 'with the default faults or `--assert-only`, under Sentinels or in a cluster',
    passNeeds: 'nothing', // a pass names an eligible replica of each master
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'single-master': {
    passesWhen: 'there are as many masters as before',
    failure: 'The number of masters changed',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'nothing',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'sentinels-agree': {
    passesWhen: 'every Sentinel names the same master',
    failure: 'The Sentinels did not agree on a master',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'nothing',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'no-ghosts': {
    passesWhen: 'no Sentinel has stale or duplicate entries',
    failure: 'A Sentinel kept stale entries',
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'nothing',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'endpoint-follows-master': {
    passesWhen: "the master's Service leads only to the current master",
    failure: "The master's Service did not follow the master",
    breaks: 'structure',
    appliesTo: null,
    passNeeds: 'nothing',
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'app-consumers-resume': {
    passesWhen: "the app's consumer groups and subscribers work again",
    failure: "The app's consumers did not resume",
    breaks: 'service',
    appliesTo: 'your own set-up, if it has any',
    passNeeds: 'load', // a server showed each one at work
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: [],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'subscribers-resume': {
    passesWhen: 'subscribers hear again within the budget',
    failure: 'A subscriber stopped receiving messages',
    breaks: 'service',
    appliesTo: 'with `--workload pubsub`',
    passNeeds: 'load', // judged by the load, like the outage
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: [],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'jobs-processed': {
    passesWhen: 'every acknowledged job is kept and processed, or lost within a loss window',
    failure: 'Acknowledged jobs were not processed',
    breaks: 'data',
    appliesTo: 'with `--workload queue` or `bullmq`',
    passNeeds: 'load', // each job was seen to be processed
    canFail: true,
    aboutData: 'missing',
    aboutService: true,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'consumers-resume': {
    passesWhen: 'jobs are processed again within the budget',
    failure: 'Jobs were processed again too late',
    breaks: 'service',
    appliesTo: 'with `--workload queue` or `bullmq`',
    passNeeds: 'load', // an unobserved delivery only makes a pause longer
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: ['majority', 'all'],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  metrics: {
    passesWhen: 'the exporter agrees with its server',
    failure: 'An exporter contradicted its server',
    breaks: 'structure',
    appliesTo: 'servers with an exporter sidecar',
    passNeeds: 'scrapes',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'upgrade-accepted': {
    passesWhen:
      'the API server accepts the new set-up, every server its password, and its Services still reach Redis',
    failure: 'The upgrade failed',
    breaks: 'precondition',
    appliesTo: 'with the fault `upgrade`',
    passNeeds: 'nothing', // the API server answered
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'client-survives': {
    passesWhen: 'a client library resumes in time and applies each write once',
    failure: 'A client library did not survive the fault',
    breaks: 'service',
    appliesTo: 'with `--client`',
    passNeeds: 'nothing', // each of its parts was asked
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false, // it applies the claims itself, to each fault
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'app-survives': {
    passesWhen: 'your Jobs complete, and your other workloads are ready again and stay so',
    failure: 'A workload did not survive the fault',
    breaks: 'service',
    appliesTo: 'your workloads that use this Redis',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: [],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false, // a Job that failed, or a workload that is down, takes no part in it
  },
  'routes-kept': {
    passesWhen:
      'each client that could write or read with its own settings still can, and can write again within the budget',
    failure: 'A client lost its route to Redis',
    breaks: 'service',
    appliesTo: 'workloads, deployed or not, whose manifests show an address of Redis',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'probe-recovers': {
    passesWhen: 'each probe succeeds again within its budget',
    failure: 'A probe did not recover in time',
    breaks: 'service',
    appliesTo: 'with `--probe`',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: ['majority', 'all'],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'work-resumes': {
    passesWhen: 'your workers work again within the budget',
    failure: 'Work resumed too late',
    breaks: 'service',
    appliesTo: 'pods that print event lines',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: null,
    aboutService: true,
    suspendedBy: ['majority', 'all'],
    followsDamage: true,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: true,
  },
  'jobs-done': {
    passesWhen: 'every acknowledged job of yours is done',
    failure: 'Acknowledged jobs were not done',
    breaks: 'data',
    appliesTo: 'pods that print event lines',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: 'missing',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'locks-exclusive': {
    passesWhen: 'no two holders of a lock overlap',
    failure: 'A lock had two holders at once',
    breaks: 'data',
    appliesTo: 'pods that print event lines',
    passNeeds: 'subjects',
    canFail: true,
    aboutData: 'wrong',
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'expected-failure': {
    passesWhen: 'the named checks failed',
    failure: 'A check that the plan expects to fail did not',
    breaks: 'precondition',
    appliesTo: 'with `--must-fail`',
    passNeeds: 'nothing', // judged by the other findings
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: true,
    excusedByPlan: true,
    decidedByRepeat: false,
  },
  'settings-applied': {
    passesWhen:
      "no upgraded server or Sentinel keeps a base's setting that a fresh install changes",
    failure: 'A changed setting did not reach the running servers',
    breaks: 'structure',
    appliesTo: "in the required check's upgrade",
    passNeeds: 'nothing', // the servers told their settings
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'service-keeps-master': {
    passesWhen:
      "a plain client's only Service leads to no replica, if it led only to the master in the base",
    failure: "The change put replicas behind a client's only Service",
    breaks: 'structure',
    appliesTo: "in the required check's upgrade",
    passNeeds: 'nothing', // the Service listed the master
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
  'backup-restored': {
    passesWhen: 'the backup and its restore complete, and their loss fits `assert.restoreLoss`',
    failure: 'The backup was not restored',
    breaks: 'precondition',
    appliesTo: 'in a restore drill',
    passNeeds: 'nothing', // a pass names the newest restored write
    canFail: true,
    aboutData: null,
    aboutService: false,
    suspendedBy: [],
    followsDamage: false,
    excusedByClaims: false,
    excusedByPlan: false,
    decidedByRepeat: false,
  },
} satisfies Record<string, CheckTraits>;

export type CheckId = keyof typeof entries;

export const checkTraits: Readonly<Record<CheckId, CheckTraits>> = entries;

/** The checks of docs/reference/checks.md, in the order of the report. */
export const checkIds = Object.keys(entries) as readonly CheckId[];
