/** Lists the warnings, with their fixes. */
import { warnsOfGaps } from '../../model/provider-traits.ts';
import { shell } from '../../model/verdict/fix.ts';
import type { Risk } from '../../model/verdict/warning.ts';
import * as remedies from '../../remedy/remedies.ts';
import { howToShareLogin, uncomparedPasswords } from '../applications/assumed-logins.ts';
import { connectionsAfterRelease, missingConnections } from '../applications/connections/rows.ts';
import { evictionBeforeFault } from '../data/data-set.ts';
import { inConfig, inWorkload } from '../fixes/advice.ts';
import {
  persist,
  raiseMaxmemory,
  raiseMemoryLimit,
  rewriteAddress,
  routeBySentinels,
  spreadSentinels,
  useHostNames,
} from '../fixes/shared-advice.ts';
import * as snippets from '../fixes/snippets.ts';
import { exceededMemoryLimit } from '../profile/embedded-gaps.ts';
import { unfitReplicas } from '../profile/replica-differences.ts';
import { ofKind } from '../run-index.ts';
import { capacityWarnings } from './capacity.ts';
import {
  appRestarts,
  lossOfBase,
  persistenceWithAnyLoss,
  staleSentinelReplicas,
} from './detectors.ts';
import { emptyMasterServices, unpromotableReplicas } from './failover.ts';
import { generatorLosses } from './generators.ts';
import { replacementBeforeSave } from './last-save.ts';
import { restartedByLiveness } from './liveness-restarts.ts';
import { lostElection } from './lost-election.ts';
import { oldValueWarnings } from './old-values.ts';
import { notSpread } from './placement.ts';
import { projectionWarnings } from './projection.ts';
import { brokenRoutes, fallenRoutes, needlessPasswords, singleSeeds } from './routes.ts';
import { secondMaster } from './second-master.ts';
import { serverWarnings } from './servers.ts';
import {
  clientsOfAllRoles,
  clientsOfEmptyServices,
  emptyServices,
  readinessDelays,
  readySooner,
  servicesWithoutListener,
} from './services.ts';
import {
  failedHooks,
  hooksOverGrace,
  hooksWithoutHandover,
  signalsWithoutEffect,
} from './stop-hooks.ts';
import { tiltWithoutDns } from './tilt.ts';
import { unpersistedMasters } from './unpersisted.ts';
import type { WarningEntry } from './warning.ts';

const entries = {
  'not-confined': {
    summary: 'Pods that were to be confined could reach addresses outside the test cluster',
    detect: ({ events, plan }) =>
      ((warnsOfGaps(plan.provider) && ofKind(events, 'confinement').at(-1)?.gaps) || []).map(
        (gap) => ({
          message: `The run was not confined: ${gap}`,
          evidence: [gap],
        }),
      ),
    fix: {
      summary:
        'Close that gap, or set `confine: false` if the set-up names no address of production',
      at: [],
    },
  },
  'master-without-persistence': {
    summary:
      'a master may restart without its data, and no fault of the run could have shown that loss',
    detect: unpersistedMasters,
    fix: {
      ...persist,
      summary:
        'Turn on appendonly on a volume that outlives the pod, unless the start script makes an empty master wait for the failover',
    },
  },
  'replacement-before-save': replacementBeforeSave,
  'any-loss-with-persistence': {
    summary: 'the plan allows any loss, although a server persists its data to a claim',
    detect: persistenceWithAnyLoss,
    fix: {
      summary: "If the data matters, remove --loss any, or the plan's loss: any",
      at: [],
    },
  },
  'base-loses-data': {
    summary:
      "a pull request's upgrade lost the data of a single server whose data already ends with its pod in the base",
    detect: lossOfBase,
    fix: {
      summary: 'If the present data matters, copy it out before the rollout and restore it after',
      at: [],
    },
  },
  'password-assumed-equal': {
    summary:
      "a stand-in gave a client the servers' password, and the source does not show that the real ones are equal",
    detect: uncomparedPasswords,
    fix: { summary: `Let the client ${howToShareLogin}`, at: [] },
  },
  'no-automatic-failover': {
    summary: 'the master has replicas, but no Sentinel watches it and nothing else promoted one',
    detect: unpromotableReplicas,
    fix: {
      summary: 'Run three Sentinels beside the servers, or use cluster mode',
      remedy: remedies.sentinelHostNames,
      at: inWorkload,
    },
  },
  'app-may-reach-replica': {
    summary:
      'a workload, deployed or not, asks no Sentinel and reaches the master only through a Service that also selects replicas',
    detect: clientsOfAllRoles,
    fix: {
      summary:
        "If the workload writes, give it a Service that selects only the master, or the host name of the master's pod",
      at: [],
      withSentinels: {
        ...routeBySentinels,
        summary:
          'If the workload writes, let it ask the Sentinels for the master, or give it a Service that selects only the master',
      },
    },
  },
  'app-service-without-endpoint': {
    summary: 'a workload, deployed or not, names a Service for Redis that has no endpoint',
    detect: clientsOfEmptyServices,
    fix: {
      summary: "Make the Service's selector match the labels of the servers' pods",
      at: [],
    },
  },
  'service-without-endpoint': {
    summary: "a Service on Redis's or the Sentinels' port has no endpoint, and no known client",
    detect: emptyServices,
    fix: {
      summary:
        "Make the Service's selector match the labels of the servers' pods, or remove the Service",
      at: [],
    },
  },
  'service-without-listener': {
    summary:
      "a Service with a cluster IP selects the Redis pods, and refuses connections on every port, or on Redis's or the Sentinels'",
    detect: servicesWithoutListener,
    fix: {
      summary:
        "Make the Service's targetPort, or the containerPort that it names, the port on which the server listens",
      precondition: 'shown',
      at: [],
    },
  },
  'route-broken': {
    summary: "a client's own address and login did not work before any fault",
    detect: brokenRoutes,
    fix: { summary: 'Correct the setting, or remove it if the client does not use it', at: [] },
  },
  'route-late': {
    summary: 'a route could not write for longer than the budget, and its client did not fail',
    fix: {
      summary: 'If the client writes there, give it an address that follows the master sooner',
      at: [],
    },
  },
  'route-single-seed': {
    summary: 'a client knows only one Sentinel, or only one node of a cluster',
    detect: singleSeeds,
    fix: {
      summary:
        'Give the client the addresses of all Sentinels or nodes, or a Service that leads to all',
      at: [],
    },
  },
  'route-degraded': {
    summary:
      'a route could no longer write or connect after a recovery, and its client did not fail',
    detect: fallenRoutes,
    fix: {
      summary: 'If the client writes there, give it an address that follows the master',
      at: [],
    },
  },
  'client-password-unused': {
    summary: 'a client has a password for a server that asks for none',
    detect: needlessPasswords,
    fix: {
      summary:
        'Start the server with --requirepass, because the official image reads no password from a variable, or take the password out of the client',
      at: inWorkload,
    },
  },
  'readiness-delays-clients': {
    summary:
      'a restarted server took writes but was not ready, for over 5 s and most of the outage that the run did not hold',
    detect: readinessDelays,
    fix: readySooner,
  },
  'prestop-hook-failed': {
    summary:
      "a target's preStop hook failed; with the end of its output on embedded, and of its stderr on kind",
    detect: failedHooks,
    fix: {
      summary:
        "Correct the command that failed; if it needs the Sentinel in its own pod, which stops meanwhile, ask another pod's Sentinel, or give that container a preStop hook that waits for the handover",
      precondition: 'shown',
      // The hook may belong to any container of the pod.
      at: inWorkload,
    },
  },
  'prestop-hook-over-grace': {
    summary: "a server's or Sentinel's preStop hook still ran when its grace period ended",
    detect: hooksOverGrace,
    fix: {
      summary:
        'Give every wait in the hook a deadline, and a grace period that is longer than their sum',
      remedy: remedies.graceForHook,
      at: ['server-grace-period', ...inWorkload],
    },
  },
  'sigterm-without-effect': {
    summary: 'a server or Sentinel answered until its grace period ended, although no hook ran',
    detect: signalsWithoutEffect,
    fix: {
      summary:
        "If a shell starts the server, put exec before that command, because a shell does not pass SIGTERM on; otherwise read in the server's log why it did not shut down",
      at: inWorkload,
    },
  },
  'prestop-hook-without-handover': {
    summary:
      'a master with a replica in sync ran a preStop hook that has a failover command, and no failover began',
    detect: hooksWithoutHandover,
    fix: {
      summary:
        "If a server denied the hook's command, allow it in the ACL of that user; otherwise run the hook with tracing (set -x) on a test master: it may exit early, as over a variable that is not set, or ignore an error reply; if the hook is from another party's chart, try a newer version",
      at: ['server-pre-stop-hook', ...inWorkload],
    },
  },
  'shard-not-spread': {
    summary: 'a master and all its replicas share one node or zone, although there are several',
    detect: notSpread('shard'),
    fix: {
      summary:
        'Spread the pods over nodes and zones, and pair each replica with a master in another of them',
      remedy: remedies.spreadOverNodesAndZones,
      at: inWorkload,
    },
  },
  'masters-not-spread': {
    summary: "one node or zone holds so many of a cluster's masters that the rest are no majority",
    detect: notSpread('masters'),
    fix: {
      summary:
        'Spread the pods over at least three nodes and zones, and move a master by running CLUSTER FAILOVER on its replica',
      remedy: remedies.spreadOverNodesAndZones,
      at: inWorkload,
    },
  },
  'sentinels-not-spread': {
    summary: 'one node or zone holds so many Sentinels that the rest cannot start a failover',
    detect: notSpread('sentinels'),
    fix: spreadSentinels,
  },
  'joint-group-outage': {
    summary:
      'a joint group of faults stopped writes until it ended, or for longer than a single fault may; the message has the cause',
    fix: {
      summary:
        'If production can lose these pods together, remove the cause, and set --outage-budget so that such an outage fails',
      at: [],
    },
  },
  'second-master': secondMaster,
  'replica-left-behind': {
    summary:
      'a known cause kept a running replica from the new master for over 10 s, although no check failed; the message has the cause',
    fix: {
      summary: 'Remove the cause, because a second failure in that time may find no replica',
      at: [],
    },
  },
  'evicting-before-fault': {
    summary: 'keys of the data set are missing, and their master was evicting before the fault',
    detect: evictionBeforeFault,
    fix: raiseMaxmemory,
  },
  'app-restarted': {
    summary:
      "the app's own container restarted during a fault, although the outage stayed within its budget",
    detect: appRestarts,
    fix: {
      summary:
        "Let an error from Redis fail one request, and neither the app's process nor its liveness probe",
      precondition: 'shown',
      snippet: snippets.appProbe('liveness'),
      at: ['app-workload'],
    },
  },
  'workload-restarted': {
    summary: 'a container of one of your workloads exited after a fault, and then ran again',
    fix: {
      summary:
        'If its log shows an error from Redis, reconnect and retry in the process; keep Redis out of its liveness probe',
      at: [],
    },
  },
  'restarted-by-liveness': restartedByLiveness,
  'sentinel-tilt-without-dns': tiltWithoutDns,
  'sentinel-election-lost': lostElection,
  'liveness-probe-failing': {
    summary:
      "a server's liveness probe was still failing at the end of a fault, without a restart so far",
    fix: {
      summary: 'Let the liveness probe pass on a replica, during a failover and while data loads',
      remedy: remedies.tolerantLiveness,
      at: ['server-liveness-probe', ...inWorkload],
    },
  },
  'unrelated-disruption': {
    summary:
      'a sidecar or Sentinel restarted, or a master failed over, that the fault did not target',
    fix: {
      summary:
        "Find the reason in that pod's log (logs/ in the report folder), and check its probes, its limits and the failure timeout",
      at: [],
    },
  },
  'stale-announced-address': {
    summary: 'clients get correct host names, but CLUSTER NODES has a stale IP address',
    fix: rewriteAddress,
  },
  'stale-sentinel-replicas': {
    summary: 'the Sentinels still list a replica at an address that no pod of the set-up has',
    detect: staleSentinelReplicas,
    fix: useHostNames,
  },
  'sentinel-reset': {
    summary: 'a Sentinel forgot its replicas or peers for a while, as after SENTINEL RESET',
    fix: {
      summary:
        'Send SENTINEL RESET to one Sentinel at a time, 30 s apart and never during a failover, or make it needless with stable ids and host names',
      snippet: shell(
        'for host in $SENTINELS; do redis-cli -h "$host" -p 26379 sentinel reset mymaster; sleep 30; done',
      ),
      at: ['sentinel-workload'],
    },
  },
  'stale-reads': {
    summary: "new connections to the master's address reached the old master after the failover",
    fix: routeBySentinels,
  },
  'slow-endpoint-switch': {
    summary: "the master's address led to the new master more than 5 s after its promotion",
    fix: {
      summary:
        'Let whatever moves the label or the proxy ask the Sentinels every second, or listen to their +switch-master',
      snippet: shell('redis-cli -h sentinel -p 26379 subscribe +switch-master'),
      at: [],
    },
  },
  'master-service-empty': {
    summary: "the master's Service had no endpoint for more than 5 s after a promotion",
    detect: emptyMasterServices,
    fix: {
      summary:
        'Label the new master as soon as the Sentinels name it, and let its readiness probe pass while the old one is down',
      // The Service may be right, and whatever sets the label late.
      at: inWorkload,
    },
  },
  'hanging-connection': {
    summary:
      'a client that kept its connection was served much later than new connections, or never',
    fix: {
      summary:
        'Give clients a command timeout and let them reconnect, and let a proxy close its connections to a replaced master',
      at: [],
    },
  },
  'worker-pod-idle': {
    summary: 'a pod of a worker did no job for longer than the budget, while other pods did',
    fix: {
      summary:
        "Give the worker's blocking read a client-side timeout, and let it reconnect to the current master",
      at: [],
    },
  },
  'replica-differs': {
    summary:
      'a replica differs from its master in maxmemory or its policy, persistence, keyspace events, ACL users, modules or functions',
    detect: unfitReplicas,
    fix: {
      summary:
        'Start every server of a shard from the same configuration, because CONFIG SET, ACL SETUSER and MODULE LOAD are not replicated',
      snippet: shell(
        'for host in "$MASTER" "$REPLICA"; do redis-cli -h "$host" config get \'maxmemory*\'; done',
      ),
      at: inConfig,
    },
  },
  'memory-limit-exceeded': {
    summary:
      "on the embedded provider, a server's resident size and copy-on-write exceeded its memory limit",
    detect: exceededMemoryLimit,
    fix: raiseMemoryLimit,
  },
  ...oldValueWarnings,
  ...projectionWarnings,
  ...capacityWarnings,
  ...serverWarnings,
  'generator-lost': {
    summary: 'a generator pod stopped reporting, so its remaining requests are indeterminate',
    detect: generatorLosses,
    fix: {
      summary: 'Run again where nothing evicts the pod or cuts it off, or without --generators',
      at: [],
    },
  },
  'connection-missing': {
    summary: "a workload's pods were connected to the old master, and not seen at the new one",
    detect: missingConnections,
    fix: {
      summary:
        "Use --probe or event lines to see whether it works; if not, give its client its library's tuned options (docs/clients.md) and let it discover the master",
      ifGiven: {
        flag: '--probe',
        summary:
          "If no probe or event line shows that it works, give its client its library's tuned options (docs/clients.md) and let it discover the master",
      },
      at: [],
    },
  },
  'connection-after-release': {
    summary: "a workload's pods reached the new master only after the silent one came back",
    detect: connectionsAfterRelease,
    fix: {
      summary:
        "Give its client its library's tuned options (docs/clients.md), so that it leaves a silent server; a longer --away shows whether it is only slow",
      at: [],
    },
  },
} satisfies Record<string, WarningEntry>;

export type WarningId = keyof typeof entries;

/**
 * Every warning by its id, in the order of the report. Users' scripts match the ids, so they never
 * change. The type requires an entry for each `Risk` that a check can report.
 */
export const warningCatalogue: Readonly<Record<WarningId | Risk['id'], WarningEntry>> = entries;
