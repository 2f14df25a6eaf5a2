import type { Finding } from '../../model/finding.ts';
import type { Risk } from '../../model/warning.ts';
import { evictionBeforeFault } from '../data/data-set.ts';
import type { WarningId } from '../fixes/warnings.ts';
import { exceededMemoryLimit } from '../profile/embedded-gaps.ts';
import {
  dataAgainstMaxmemory,
  loadAgainstProbes,
  memoryAgainstLimit,
  nothingProjected,
  projected,
  restartAgainstBacklog,
  saveAgainstGrace,
  syncAgainstOutputBuffer,
} from '../profile/projected-limits.ts';
import { unfitReplicas } from '../profile/replica-differences.ts';
import type { RunIndex } from '../run-index.ts';
import { appRestarts, staleSentinelReplicas, unpersistedMasters } from './detectors.ts';
import { emptyMasterServices, unpromotableReplicas } from './failover.ts';
import { generatorLosses } from './generators.ts';
import { notSpread } from './placement.ts';
import { failedHooks, hooksOverGrace } from './stop-hooks.ts';

/** One time that the run saw a risk. */
export interface Occurrence {
  readonly message: string;
  readonly evidence: readonly string[];
}

interface WarningEntry {
  /** What was seen, for the table in docs/warnings.md. */
  readonly summary: string;
  /** Finds the risk in the evidence, oldest first. Left out where a check reports it as a `Risk`, and for a retired id. */
  readonly detect?: (run: RunIndex, findings: readonly Finding[]) => readonly Occurrence[];
}

/**
 * Every warning by its id, in the order of the report. Users' scripts match the ids, so they never
 * change. A new warning is one entry here and its fix in ../fixes/; `npm run docs` adds it to the docs.
 */
export const warningCatalogue: Readonly<Record<WarningId | Risk['id'], WarningEntry>> = {
  'master-without-persistence': {
    summary:
      'a master may restart without its data, and no fault of the run let it return before a failover',
    detect: unpersistedMasters,
  },
  'no-automatic-failover': {
    summary: 'the master has replicas, but no Sentinel watches it and nothing else promoted one',
    detect: unpromotableReplicas,
  },
  'prestop-hook-failed': {
    summary:
      "a target's preStop hook failed; with the end of its output on embedded, and of its stderr on kind",
    detect: failedHooks,
  },
  'prestop-hook-over-grace': {
    summary: 'a server or Sentinel with a preStop hook still ran when its grace period ended',
    detect: hooksOverGrace,
  },
  'shard-not-spread': {
    summary: 'a master and all its replicas share one node or zone, although there are several',
    detect: notSpread('shard'),
  },
  'masters-not-spread': {
    summary: "one node or zone holds so many of a cluster's masters that the rest are no majority",
    detect: notSpread('masters'),
  },
  'sentinels-not-spread': {
    summary: 'one node or zone holds so many Sentinels that the rest cannot start a failover',
    detect: notSpread('sentinels'),
  },
  'evicting-before-fault': {
    summary: 'keys of the data set are missing, and their master was evicting before the fault',
    detect: evictionBeforeFault,
  },
  'app-restarted': {
    summary:
      "the app's own container restarted during a fault, although the outage stayed within its budget",
    detect: appRestarts,
  },
  'liveness-probe-failing': {
    summary:
      "a server's liveness probe was still failing at the end of a fault, without a restart so far",
  },
  'unrelated-disruption': {
    summary:
      'a sidecar or Sentinel restarted, or a master failed over, that the fault did not target',
  },
  'stale-announced-address': {
    summary: 'clients get correct host names, but CLUSTER NODES has a stale IP address',
  },
  'stale-sentinel-replicas': {
    summary: 'the Sentinels still list a replica at an address that no pod of the set-up has',
    detect: staleSentinelReplicas,
  },
  'sentinel-reset': {
    summary: 'a Sentinel forgot its replicas or peers for a while, as after SENTINEL RESET',
  },
  'stale-reads': {
    summary: "new connections to the master's address reached the old master after the failover",
  },
  'slow-endpoint-switch': {
    summary: "the master's address led to the new master more than 5 s after its promotion",
  },
  'master-service-empty': {
    summary: "the master's Service had no endpoint for more than 5 s after a promotion",
    detect: emptyMasterServices,
  },
  'hanging-connection': {
    summary: 'a client that kept its connection was not served again after the recovery',
  },
  'replica-differs': {
    summary:
      'a replica differs from its master in maxmemory or its policy, persistence, keyspace events, ACL users, modules or functions',
    detect: unfitReplicas,
  },
  'memory-limit-exceeded': {
    summary:
      "on the embedded provider, a server's resident size and copy-on-write exceeded its memory limit",
    detect: exceededMemoryLimit,
  },
  'nothing-projected': {
    summary: 'the run had too little data for --project-to',
    detect: nothingProjected,
  },
  'projected-load-time': {
    summary: 'projection: loading takes longer than the startup or liveness probe allows',
    detect: projected(loadAgainstProbes),
  },
  'projected-save-time': {
    summary: 'projection: the save at shutdown takes longer than the grace period',
    detect: projected(saveAgainstGrace),
  },
  'projected-sync-time': {
    summary:
      'only in reports of earlier releases, and a false alarm: repl-timeout limits silence, not the length of a full sync',
  },
  'projected-backlog': {
    summary: 'projection: a restarting replica misses more than repl-backlog-size holds',
    detect: projected(restartAgainstBacklog),
  },
  'projected-output-buffer': {
    summary: "projection: the writes during a full sync exceed the replica's output buffer limit",
    detect: projected(syncAgainstOutputBuffer),
  },
  'projected-memory': {
    summary: "projection: resident size and copy-on-write exceed the container's memory limit",
    detect: projected(memoryAgainstLimit),
  },
  'projected-maxmemory': {
    summary: "projection: a shard's data exceeds maxmemory",
    detect: projected(dataAgainstMaxmemory),
  },
  'generator-lost': {
    summary: 'a generator pod stopped reporting, so its remaining requests are indeterminate',
    detect: generatorLosses,
  },
};
