import { traitsOf } from '../../../fault/catalogue.ts';
import { formatMs } from '../../../model/duration.ts';
import type { WritesRefusedEvent } from '../../../model/event/counter.ts';
import { redisConf, shell } from '../../../model/verdict/fix.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { isLastingExit } from '../../diagnostics/pods.ts';
import { atSetting, inConfig, inWorkload } from '../../fixes/advice.ts';
import { patientProbes } from '../../fixes/shared-advice.ts';
import {
  anySymptom,
  type Cause,
  checksOfService,
  has,
  type Matcher,
  relatedSymptoms,
  symptomsOfKind,
} from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { findWhatStops, lacks, ofServers, whoStopped, without } from '../declared.ts';
import { proxyErrors } from '../service/network.ts';
import { refusedWith } from '../service/server-errors.ts';
import { crashCauses } from './crashes.ts';

const checks = ['topology-formed'] as const;

/** These errors hit every writing client, so one check's symptom explains other checks too. */
function writesRefused(error: WritesRefusedEvent['error']): Matcher {
  return (symptoms, context) =>
    symptomsOfKind(symptoms, 'writes-refused')[0]?.error === error ||
    refusedWith(error)([...symptoms, ...relatedSymptoms(context)], context);
}

/** Servers that do not start, do not keep running, or reject every write. */
export const startCauses = [
  {
    id: 'crlf-script',
    checks,
    shownBy: 'A container did not start, and its script has CRLF line endings',
    explanation:
      "A script has CRLF line endings, and the kernel and the shell read the CR as part of each line's last word",
    matches: (symptoms) => {
      const [symptom] = symptomsOfKind(symptoms, 'crlf-script');
      return symptom !== undefined && `The script is ${symptom.script}`;
    },
    fix: {
      summary: 'Save the script with LF (dos2unix, or eol=lf in .gitattributes)',
      snippet: shell('dos2unix start.sh', "echo '*.sh text eol=lf' >> .gitattributes"),
      at: ['crlf-script'],
    },
  },
  {
    id: 'other-workload-does-not-start',
    checks,
    shownBy: 'The run ended on the pods of a workload that Redis does not need',
    explanation: 'A workload beside Redis does not start, so no fault was injected',
    matches: (_, { blocking }) => blocking?.isNeeded === false && `It is ${blocking.name}`,
    fix: {
      summary:
        'Leave it out with --only-redis (in a plan, setup.onlyRedis), or give it what it needs to start',
      ifGiven: {
        flag: '--only-redis',
        summary: 'Give it what it needs to start, or take it out of the set-up',
      },
      // The event that ended the run has the workload's place.
      at: [],
    },
  },
  {
    id: 'maxmemory-reached',
    checks: [...checks, ...checksOfService],
    shownBy: 'Writes keep failing with OOM',
    explanation: 'Redis is at its maxmemory and may evict nothing, so it rejects every write',
    // A limit that the fault sets, or that only the promoted replica has, is another cause.
    matches: (symptoms, context) =>
      !(context.fault && traitsOf(context.fault).refusesWrites) &&
      !context.promotedDifferences.some(({ rejected }) => rejected) &&
      writesRefused('OOM')(symptoms, context),
    fix: {
      summary:
        'Raise maxmemory (replication buffers count too), or choose a maxmemory-policy that evicts',
      remedy: remedies.moreMemory,
      at: ['setting maxmemory', ...inConfig],
    },
  },
  {
    id: 'cannot-save',
    checks: [...checks, ...checksOfService],
    shownBy: 'Writes keep failing with MISCONF',
    explanation: 'Redis cannot save to its data directory, so it rejects every write',
    matches: writesRefused('MISCONF'),
    fix: {
      summary: "Make sure that the volume has free space and is writable by the server's user",
      remedy: remedies.ownVolume,
      rest: "Make sure that the volume has free space, and that the server's user owns its files",
      at: inWorkload,
    },
  },
  {
    id: 'service-leads-nowhere',
    checks,
    shownBy:
      'A Service of the clients refuses every connection before the fault, and the servers do not',
    explanation:
      'The Service leads to no port on which a server listens, or to a proxy that reaches none',
    matches: (symptoms, { diagnosis }) =>
      has(symptoms, 'service-refuses') &&
      // A server that keeps exiting leaves any Service without an endpoint.
      !diagnosis.exits.some((one) => one.part === 'redis' && isLastingExit(one)),
    narrow: (context, _, symptoms) => {
      const place = exitingProxy(context, symptoms)?.place;
      return place
        ? {
            summary: 'The proxy keeps exiting; correct what its last log lines name',
            at: [],
            place,
          }
        : null;
    },
    seen: (context, symptoms) =>
      exitingProxy(context, symptoms)
        ? []
        : symptomsOfKind(symptoms, 'service-refuses').flatMap(({ service }) => [
            ...(service === context.declared?.proxy?.service ? proxyErrors(context) : []),
            {
              kind: 'blocked',
              summary: `Service ${service} accepts no connection; its endpoints: ${context.world.endpoints.get(service)?.join(', ') || 'none'}`,
              lines: [],
            },
          ]),
    fix: {
      summary:
        "Make the Service's selector fit the pods' labels, and its targetPort the port that they listen on; for a proxy, also check the hosts and the password of its backends",
      precondition: 'shown',
      at: [],
    },
  },
  {
    id: 'min-replicas-unmet',
    checks,
    shownBy: 'Writes fail with NOREPLICAS before the fault',
    explanation:
      'The master has fewer replicas in sync than min-replicas-to-write requires, so it rejects every write',
    matches: writesRefused('NOREPLICAS'),
    fix: {
      summary: 'Lower min-replicas-to-write, or add replicas',
      remedy: remedies.lowerFence,
      at: atSetting('min-replicas-to-write'),
    },
  },
  {
    id: 'cluster-bus-protected',
    checks,
    shownBy: "The server's log names cluster-bus-port-protected-mode",
    explanation:
      'Redis refuses to start a cluster node whose bus has no TLS (cluster-bus-port-protected-mode, on by default in newer Redis 8)',
    matches: anySymptom('bus-protected'),
    fix: {
      summary:
        'Set tls-cluster yes, or set cluster-bus-port-protected-mode no where only trusted pods reach the bus port',
      precondition: 'shown',
      snippet: redisConf(
        '# older Redis and Valkey reject this option',
        'cluster-bus-port-protected-mode no',
      ),
      at: atSetting('cluster-bus-port-protected-mode'),
    },
  },
  {
    id: 'probe-kills-loading-server',
    checks: ['topology-converged', 'outage-within-budget'],
    shownBy:
      'A server was stopped while it answered LOADING, and its liveness or startup probe requires PONG',
    explanation:
      'A probe kills the server while it loads its data, so the load starts over at each restart',
    matches: (_, { check, killedLoading, promoted }) => {
      // After a promotion, writes do not wait for the server that loads.
      if (!killedLoading || (check === 'outage-within-budget' && promoted)) return false;
      const limits = killedLoading.probes.map(
        ({ name, failingMs }) => `its ${name} probe may fail for ${formatMs(failingMs)}`,
      );
      return `${killedLoading.pod} was stopped while loading; ${limits.join(', and ')}`;
    },
    fix: patientProbes,
    narrow: (context, fix) =>
      lacks(context, 'livenessProbe', ofServers(context))
        ? { ...fix, summary: 'Let the startup probe allow for the longest load' }
        : null,
  },
  {
    id: 'slow-server-killed',
    checks: ['topology-converged'],
    shownBy:
      'A stalled server was stopped, and its liveness probe gives up within half the failure timeout',
    explanation:
      'The liveness probe takes a short stall for a dead server, so one slow command or disk write restarts it',
    matches: (symptoms) => has(symptoms, 'slow-server-killed'),
    fix: {
      summary: 'Raise the timeoutSeconds and failureThreshold of the liveness probe',
      remedy: remedies.patientLiveness,
      at: ['server-liveness-probe', ...inWorkload],
      inVictim: true,
    },
  },
  {
    id: 'healthy-servers-stopped',
    checks: ['topology-converged', 'promotion'],
    shownBy: 'During the fault, servers that it did not target exited with code 0, 137 or 143',
    explanation: 'Healthy servers that the fault did not target were stopped from outside',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'others-killed') &&
      (!context.hasPassword ||
        lacks(context, 'livenessProbe', ofServers(context)) ||
        'They require a password, so check that their probes have it too'),
    doubt: whoStopped,
    fix: {
      summary:
        'Check their liveness probe: it must pass during a failover, so it must not depend on cluster_state or on the link to the master',
      remedy: remedies.tolerantLiveness,
      at: ['server-liveness-probe', ...inWorkload],
    },
    narrow: without('livenessProbe', ofServers, findWhatStops),
  },
  ...crashCauses,
  {
    id: 'operator-did-not-form',
    checks,
    shownBy: 'An operator owns the pods, and no node met another',
    explanation: 'An operator owns the pods and did not join them into a cluster',
    matches: (symptoms) => {
      const [symptom] = symptomsOfKind(symptoms, 'operator-did-not-form');
      return symptom !== undefined && `See its log and the status of ${symptom.owner}`;
    },
    fix: {
      summary: "If forming the cluster is not the operator's job, --form tool does it",
      at: inWorkload,
    },
  },
] as const satisfies readonly Cause[];

/** The proxy behind a refusing Service, if its own last words explain that. */
function exitingProxy({ declared, diagnosis }: CauseContext, symptoms: readonly Symptom[]) {
  const proxy = declared?.proxy;
  const isBehind = symptomsOfKind(symptoms, 'service-refuses').some(
    ({ service }) => service === proxy?.service,
  );
  return isBehind &&
    diagnosis.exits.some((one) => one.workload === proxy?.workload && isLastingExit(one))
    ? proxy
    : undefined;
}
