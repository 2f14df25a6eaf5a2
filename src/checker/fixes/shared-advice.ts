/** Advice that entries in several files share. */
import { redisConf } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import {
  type Advice,
  atSentinelSetting,
  inApp,
  inConfig,
  inScript,
  inWorkload,
  sentinelWorkload,
} from './advice.ts';
import * as snippets from './snippets.ts';

export const rewriteAddress: Advice = {
  summary: "Pass the pod's address as cluster-announce-ip at each start",
  remedy: remedies.announcePodIp,
  at: ['address-rewrite', ...inScript],
  inVictim: true,
};

export const addReplica: Advice = {
  summary: 'Give the master replicas, and wait until they are in sync',
  precondition: 'shown',
  snippet: redisConf('# on each replica', 'replicaof redis-0.redis 6379'),
  at: inWorkload,
  inCluster: {
    summary: 'Give every master a replica, and wait until it is in sync',
    remedy: remedies.podsForReplicas,
    at: ['server-replicas', ...inWorkload],
  },
};

export const spreadSentinels: Advice = {
  summary: 'Spread the Sentinels over at least three nodes and zones',
  remedy: remedies.spreadOverNodesAndZones,
  at: sentinelWorkload,
};

export const useHostNames: Advice = {
  summary: 'Let the Sentinels know the servers by host names, which survive a restart',
  remedy: remedies.sentinelHostNames,
  at: atSentinelSetting('announce-hostnames'),
};

/** A proxy, a sidecar or an operator may do the routing, and the evidence does not say which. */
export const routeBySentinels: Advice = {
  summary: 'Route by what the Sentinels say, not by what each server says about itself',
  snippet: snippets.askForMaster,
  at: [],
};

/** A change in the app's code, which depends on its language and client library. */
export function inAppCode(summary: string): Advice {
  return { summary, at: inApp };
}

export const persist: Advice = {
  summary:
    'Mount a volume that outlives the pod at the data directory, turn on appendonly or let the server save when it stops (no save "" or SHUTDOWN NOSAVE), and keep the files at the start',
  remedy: remedies.appendOnly,
  rest: 'Look for what deletes or replaces the data files at the start, or changes dir',
  at: ['ephemeral-data-volume', 'appendonly-off', ...inWorkload],
  inVictim: true,
};

export const raiseMemoryLimit: Advice = {
  summary: 'Raise the memory limit until it has room for a fork, or lower maxmemory',
  remedy: remedies.memoryForFork,
  at: ['server-memory-limit', ...inWorkload],
};

export const raiseMaxmemory: Advice = {
  summary: 'Raise maxmemory and the memory limit with it, or spread the data over more shards',
  remedy: remedies.moreMemory,
  at: ['setting maxmemory', ...inConfig],
};

export const patientProbes: Advice = {
  summary:
    'Let the liveness probe accept LOADING, or add a startup probe that allows for the longest load',
  remedy: remedies.patientStartup,
  at: ['server-startup-probe', 'server-liveness-probe', ...inWorkload],
  inVictim: true,
};

export const waitForDns: Advice = {
  summary:
    'Let the start script wait until DNS answers before it takes silent peers for a first start; look up kubernetes.default.svc, because /etc/hosts has the name of the pod itself',
  at: inScript,
  inVictim: true,
};

export const askAtStart: Advice = {
  summary:
    "Let the server's own container ask the Sentinels at each start, and wait for the failover while they name this pod; an init container does not run again after a crash",
  remedy: remedies.askSentinelsAtStart,
  at: inScript,
  inVictim: true,
};
