import { formatMs } from '../../model/duration.ts';
import type { WritesRefusedEvent } from '../../model/event/counter.ts';
import type { StartSymptom } from '../../model/symptom.ts';
import { livePods } from '../../topology/state.ts';
import { crashed } from '../structure/pod-trouble.ts';
import { crashSymptom } from '../structure/start-symptoms.ts';
import { anySymptom, type Cause, has, relatedSymptoms, symptomsOfKind } from './cause.ts';
import { foreignAddresses } from './context.ts';

const checks = ['topology-formed'] as const;

function writesRefused(error: WritesRefusedEvent['error']): Cause['matches'] {
  return (symptoms) => symptomsOfKind(symptoms, 'writes-refused')[0]?.error === error;
}

/** Matches a container that keeps exiting in this way, at the start or since the fault. */
function crashLoop(how: Extract<StartSymptom, { kind: 'crash-loop' }>['how']): Cause['matches'] {
  return (symptoms, { violations, world }) => {
    const unready = symptomsOfKind(violations, 'pod-not-ready').map(({ pod }) => pod);
    const sinceFault = livePods(world)
      .filter(({ name }) => unready.includes(name))
      .flatMap((pod) => crashed(pod) ?? [])
      .map(crashSymptom);
    return symptomsOfKind([...symptoms, ...sinceFault], 'crash-loop').some(
      (crash) => crash.how === how,
    );
  };
}

/** Servers that do not start, do not keep running, or reject every write. */
export const startCauses: readonly Cause[] = [
  {
    id: 'crlf-script',
    checks,
    evidence: 'A container did not start, and its script has CRLF line endings',
    explanation:
      "A script has CRLF line endings, and the kernel and the shell read the CR as part of each line's last word",
    matches: (symptoms) => {
      const [symptom] = symptomsOfKind(symptoms, 'crlf-script');
      return symptom !== undefined && `The script is ${symptom.script}`;
    },
  },
  {
    id: 'other-workload-does-not-start',
    checks,
    evidence: 'The run ended on the pods of a workload that Redis does not need',
    explanation: 'A workload beside Redis does not start, so no fault was injected',
    matches: (_, { blocking }) => blocking?.isNeeded === false && `It is ${blocking.name}`,
  },
  {
    id: 'maxmemory-reached',
    checks,
    evidence: 'Writes fail with OOM before the fault',
    explanation: 'Redis is at its maxmemory and may evict nothing, so it rejects every write',
    matches: writesRefused('OOM'),
  },
  {
    id: 'cannot-save',
    checks,
    evidence: 'Writes fail with MISCONF before the fault',
    explanation: 'Redis cannot save to its data directory, so it rejects every write',
    matches: writesRefused('MISCONF'),
  },
  {
    id: 'min-replicas-unmet',
    checks,
    evidence: 'Writes fail with NOREPLICAS before the fault',
    explanation:
      'The master has fewer replicas in sync than min-replicas-to-write requires, so it rejects every write',
    matches: writesRefused('NOREPLICAS'),
  },
  {
    id: 'cluster-bus-protected',
    checks,
    evidence: "The server's log names cluster-bus-port-protected-mode",
    explanation:
      'Redis refuses to start a cluster node whose bus has no TLS (cluster-bus-port-protected-mode, on by default in newer Redis 8)',
    matches: anySymptom('bus-protected'),
  },
  {
    id: 'probe-kills-loading-server',
    checks: ['topology-converged', 'outage-within-budget'],
    evidence:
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
  },
  {
    id: 'healthy-servers-stopped',
    checks: ['topology-converged', 'promotion'],
    evidence: 'During the fault, servers that it did not target exited with code 0, 137 or 143',
    explanation: 'Healthy servers that the fault did not target were stopped from outside',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'others-killed') &&
      (!context.hasPassword || 'They require a password, which their probes need too'),
  },
  {
    id: 'container-exits-cleanly',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with exit code 0',
    explanation: 'A container keeps exiting without an error',
    matches: crashLoop('ended'),
  },
  {
    id: 'container-oom-killed',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with the reason OOMKilled',
    explanation: 'A container needs more memory than its limit, so the kernel kills it',
    matches: crashLoop('memory'),
  },
  {
    id: 'container-killed',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with exit code 137 or 143',
    explanation:
      'A container keeps being stopped by a signal (exit code 137 is SIGKILL, 143 is SIGTERM)',
    matches: crashLoop('stopped'),
  },
  {
    id: 'container-crashes',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container keeps exiting with an error, or cannot be created',
    explanation: 'A container keeps failing to start',
    matches: crashLoop('failed'),
  },
  {
    id: 'operator-did-not-form',
    checks,
    evidence: 'An operator owns the pods, and no node met another',
    explanation: 'An operator owns the pods and did not join them into a cluster',
    matches: (symptoms) => {
      const [symptom] = symptomsOfKind(symptoms, 'operator-did-not-form');
      return symptom !== undefined && `See its log and the status of ${symptom.owner}`;
    },
  },
];

/** Servers that run and do not form a topology. These come after the more specific causes. */
export const formingCauses: readonly Cause[] = [
  {
    id: 'command-missing',
    checks,
    evidence: 'CLUSTER, INFO, PING or ROLE is an unknown command',
    explanation: 'A command that every client needs was renamed or removed',
    matches: anySymptom('command-missing'),
  },
  {
    id: 'too-few-servers',
    checks,
    evidence: 'There are too few pods for three masters',
    explanation: 'There are fewer Redis pods than a cluster needs',
    matches: anySymptom('too-few-servers'),
  },
  {
    id: 'space-in-announced-address',
    checks,
    evidence: 'An address in CLUSTER NODES contains a space',
    explanation:
      'The address that the servers announce (cluster-announce-ip) contains a space, so nothing can connect to it',
    matches: anySymptom('space-in-address'),
  },
  {
    id: 'no-slots-assigned',
    checks,
    evidence: 'The nodes know each other, and no slot is served',
    explanation: 'The nodes know each other, and none was assigned slots',
    matches: anySymptom('no-slots-assigned'),
  },
  {
    id: 'peers-cannot-reach-announced-address',
    checks,
    evidence: 'The cluster did not form, and a node announces an address that no Redis pod has',
    explanation: 'The nodes could not join: they announce an address that is not that of their pod',
    matches: (symptoms, { world }) => {
      const [address] = foreignAddresses(world);
      return has(symptoms, 'unformed') && address !== undefined && `One announces ${address}`;
    },
  },
  {
    id: 'protected-mode',
    checks,
    evidence: 'A server answers DENIED',
    explanation:
      'A server rejects every client outside its own pod: protected-mode is yes and there is no password',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'no-answer').some(({ error }) => error?.startsWith('DENIED')),
  },
  {
    id: 'server-not-listening',
    checks,
    evidence: 'The pod refuses connections on the Redis port',
    explanation: 'The container runs, and no Redis server listens in it',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'unreachable').some(({ error }) => error === 'ECONNREFUSED'),
  },
  {
    id: 'pod-never-ready',
    checks,
    evidence: 'A pod is running and not ready, and none of its containers is waiting',
    explanation: 'A pod runs and never becomes ready',
    matches: (symptoms, { hasPassword }) =>
      symptomsOfKind(symptoms, 'pod-not-ready').some(
        ({ phase, reason }) => phase === 'Running' && !reason,
      ) &&
      (!hasPassword || 'The servers require a password, which their probes need too'),
  },
];
