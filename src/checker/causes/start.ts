import { formatMs } from '../../model/duration.ts';
import type { WritesRefusedEvent } from '../../model/event/counter.ts';
import { redisConf, shell } from '../../model/fix.ts';
import type { StartSymptom } from '../../model/symptom.ts';
import { livePods } from '../../topology/state.ts';
import { atSetting, inConfig, inWorkload } from '../fixes/advice.ts';
import { patientProbes } from '../fixes/shared-advice.ts';
import * as snippets from '../fixes/snippets.ts';
import { crashed } from '../structure/pod-trouble.ts';
import { crashSymptom } from '../structure/start-symptoms.ts';
import { anySymptom, type Cause, has, relatedSymptoms, symptomsOfKind } from './cause.ts';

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
export const startCauses = [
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
    fix: {
      summary: 'Save the script with LF (dos2unix, or eol=lf in .gitattributes)',
      snippet: shell('dos2unix start.sh', "echo '*.sh text eol=lf' >> .gitattributes"),
      at: ['crlf-script'],
    },
  },
  {
    id: 'other-workload-does-not-start',
    checks,
    evidence: 'The run ended on the pods of a workload that Redis does not need',
    explanation: 'A workload beside Redis does not start, so no fault was injected',
    matches: (_, { blocking }) => blocking?.isNeeded === false && `It is ${blocking.name}`,
    fix: {
      summary:
        'Leave it out with --only-redis (in a plan, setup.onlyRedis), or give it what it needs to start',
      snippet: null,
      // The event that ended the run has the workload's place.
      at: [],
    },
  },
  {
    id: 'maxmemory-reached',
    checks,
    evidence: 'Writes fail with OOM before the fault',
    explanation: 'Redis is at its maxmemory and may evict nothing, so it rejects every write',
    matches: writesRefused('OOM'),
    fix: {
      summary:
        'Raise maxmemory (replication buffers count too), or choose a maxmemory-policy that evicts',
      snippet: redisConf('maxmemory 1gb', '# only for a cache:', 'maxmemory-policy allkeys-lru'),
      at: ['setting maxmemory', ...inConfig],
    },
  },
  {
    id: 'cannot-save',
    checks,
    evidence: 'Writes fail with MISCONF before the fault',
    explanation: 'Redis cannot save to its data directory, so it rejects every write',
    matches: writesRefused('MISCONF'),
    fix: {
      summary: "Make sure that the volume has free space and is writable by the server's user",
      snippet: snippets.ownVolume,
      at: inWorkload,
    },
  },
  {
    id: 'min-replicas-unmet',
    checks,
    evidence: 'Writes fail with NOREPLICAS before the fault',
    explanation:
      'The master has fewer replicas in sync than min-replicas-to-write requires, so it rejects every write',
    matches: writesRefused('NOREPLICAS'),
    fix: {
      summary: 'Lower min-replicas-to-write, or add replicas',
      snippet: redisConf('# for a master with two replicas', 'min-replicas-to-write 1'),
      at: atSetting('min-replicas-to-write'),
    },
  },
  {
    id: 'cluster-bus-protected',
    checks,
    evidence: "The server's log names cluster-bus-port-protected-mode",
    explanation:
      'Redis refuses to start a cluster node whose bus has no TLS (cluster-bus-port-protected-mode, on by default in newer Redis 8)',
    matches: anySymptom('bus-protected'),
    fix: {
      summary:
        'Set tls-cluster yes, or set cluster-bus-port-protected-mode no where only trusted pods reach the bus port',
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
    fix: patientProbes,
  },
  {
    id: 'healthy-servers-stopped',
    checks: ['topology-converged', 'promotion'],
    evidence: 'During the fault, servers that it did not target exited with code 0, 137 or 143',
    explanation: 'Healthy servers that the fault did not target were stopped from outside',
    matches: (symptoms, context) =>
      has([...symptoms, ...relatedSymptoms(context)], 'others-killed') &&
      (!context.hasPassword || 'They require a password, which their probes need too'),
    fix: {
      summary:
        'Check their liveness probe: it must pass during a failover, so it must not depend on cluster_state',
      snippet: snippets.tolerantLiveness,
      at: ['server-liveness-probe', ...inWorkload],
    },
  },
  {
    id: 'container-exits-cleanly',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with exit code 0',
    explanation: 'A container keeps exiting without an error',
    matches: crashLoop('ended'),
    fix: {
      summary:
        "Check the pod's events for a failing liveness probe or postStart hook, and make sure that the start script ends with exec of the server",
      snippet: shell('exec redis-server /conf/redis.conf --daemonize no'),
      at: inWorkload,
    },
  },
  {
    id: 'container-oom-killed',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with the reason OOMKilled',
    explanation: 'A container needs more memory than its limit, so the kernel kills it',
    matches: crashLoop('memory'),
    fix: {
      summary: 'Raise the memory limit, or set maxmemory well below it',
      snippet: snippets.memoryForFork,
      // It may be any container of the pod.
      at: inWorkload,
    },
  },
  {
    id: 'container-killed',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container is in a restart loop with exit code 137 or 143',
    explanation:
      'A container keeps being stopped by a signal (exit code 137 is SIGKILL, 143 is SIGTERM)',
    matches: crashLoop('stopped'),
    fix: {
      summary:
        "Check the pod's events for a failing liveness probe or postStart hook; both must allow for the time that the server needs to start",
      snippet: snippets.patientStartup,
      at: inWorkload,
    },
  },
  {
    id: 'container-crashes',
    checks: [...checks, 'topology-converged'],
    evidence: 'A container keeps exiting with an error, or cannot be created',
    explanation: 'A container keeps failing to start',
    matches: crashLoop('failed'),
    fix: {
      summary:
        'Correct what its exit reason and log lines name; logs/ in the report folder has the whole log',
      snippet: null,
      at: inWorkload,
    },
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
    fix: {
      summary: "If forming the cluster is not the operator's job, --form tool does it",
      snippet: shell('redis-k8s-chaos run plan.yaml --form tool'),
      at: inWorkload,
    },
  },
] as const satisfies readonly Cause[];
