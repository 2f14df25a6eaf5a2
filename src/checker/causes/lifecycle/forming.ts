import { redisConf, shell } from '../../../model/verdict/fix.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { hasProbeOutput } from '../../diagnostics/describe.ts';
import { isLastingExit } from '../../diagnostics/pods.ts';
import { atSetting, inWorkload } from '../../fixes/advice.ts';
import * as snippets from '../../fixes/snippets.ts';
import { anySymptom, type Cause, has, symptomsOfKind } from '../cause.ts';
import { type CauseContext, foreignAddresses } from '../context.ts';
import { lacks, ofServers, without } from '../declared.ts';

const checks = ['topology-formed'] as const;

/** The exit of a forming Job, while every node is still alone. */
function failedFormingJob({ declared, diagnosis, world }: CauseContext) {
  const known = [...world.views.values()].flatMap(({ server }) => server?.nodes.length ?? []);
  if (Math.max(...known) !== 1) return undefined;
  return diagnosis.exits.find(
    (exit) =>
      declared?.formingJobs?.includes(exit.workload) && exit.exitCode !== 0 && isLastingExit(exit),
  );
}

/** Servers that run and do not form a topology. These come after the more specific causes. */
export const formingCauses = [
  {
    id: 'command-missing',
    checks,
    shownBy: 'CLUSTER, INFO, PING or ROLE is an unknown command',
    explanation: 'A command that every client needs was renamed or removed',
    matches: anySymptom('command-missing'),
    fix: {
      summary: "Remove that command's rename-command, and restrict commands by ACL user instead",
      precondition: 'shown',
      snippet: redisConf('user default on >PASSWORD ~* &* +@all -flushall -flushdb'),
      at: atSetting('rename-command'),
    },
  },
  {
    id: 'too-few-servers',
    checks,
    shownBy: 'There are too few pods for three masters',
    explanation: 'There are fewer Redis pods than a cluster needs',
    matches: anySymptom('too-few-servers'),
    fix: {
      summary: 'Run three masters, each with a replica that can take over',
      remedy: remedies.podsForReplicas,
      at: ['server-replicas', ...inWorkload],
    },
  },
  {
    id: 'space-in-announced-address',
    checks,
    shownBy: 'An address in CLUSTER NODES contains a space',
    explanation:
      'The address that the servers announce (cluster-announce-ip) contains a space, so nothing can connect to it',
    matches: anySymptom('space-in-address'),
    fix: {
      summary:
        'Announce status.podIP, or only the first word of hostname -I, which lists every address and ends with a space',
      remedy: remedies.announcePodIp,
      at: atSetting('cluster-announce-ip'),
    },
  },
  {
    id: 'no-slots-assigned',
    checks,
    shownBy: 'The nodes know each other, and no slot is served',
    explanation: 'The nodes know each other, and none was assigned slots',
    matches: anySymptom('no-slots-assigned'),
    fix: {
      summary:
        'redis-cli --cluster create rejects nodes that know others already: run CLUSTER MEET only after it, or assign the slots yourself (CLUSTER ADDSLOTSRANGE)',
      snippet: shell(
        '# needs Redis 7',
        'redis-cli -h redis-0.redis cluster addslotsrange 0 5460',
        'redis-cli -h redis-1.redis cluster addslotsrange 5461 10922',
        'redis-cli -h redis-2.redis cluster addslotsrange 10923 16383',
      ),
      at: inWorkload,
    },
  },
  {
    id: 'peers-cannot-reach-announced-address',
    checks,
    shownBy: 'The cluster did not form, and a node announces an address that no Redis pod has',
    explanation: 'The nodes could not join: they announce an address that is not that of their pod',
    matches: (symptoms, { world }) => {
      const [address] = foreignAddresses(world);
      return has(symptoms, 'unformed') && address !== undefined && `One announces ${address}`;
    },
    fix: {
      summary:
        'Set cluster-announce-ip to status.podIP, as an argument, because Kubernetes expands no variable in a file',
      remedy: remedies.announcePodIp,
      at: atSetting('cluster-announce-ip'),
    },
  },
  {
    id: 'protected-mode',
    checks,
    shownBy: 'A server answers DENIED',
    explanation:
      'A server rejects every client outside its own pod: protected-mode is yes and there is no password',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'no-answer').some(({ error }) => error?.startsWith('DENIED')),
    fix: {
      summary: 'Give the servers a password (requirepass), or set protected-mode no',
      remedy: remedies.samePassword,
      rest: 'Let requirepass reach every server, or set protected-mode no',
      at: atSetting('protected-mode'),
    },
  },
  {
    id: 'server-not-listening',
    checks,
    shownBy: 'The pod refuses connections on the Redis port',
    explanation: 'The container runs, and no Redis server listens in it',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'unreachable').some(({ error }) => error === 'ECONNREFUSED'),
    fix: {
      summary:
        'Its last log lines may say what the start script waits for; if that is a DNS name, set publishNotReadyAddresses on the headless Service',
      precondition: ({ podDomain }) =>
        podDomain?.publishesUnready
          ? `Service ${podDomain.name} publishes unready pods already`
          : null,
      rest: 'Read in its last log lines what the start script waits for',
      snippet: snippets.inSpecOf('Service', 'clusterIP: None', 'publishNotReadyAddresses: true'),
      at: inWorkload,
    },
  },
  {
    id: 'forming-job-fails',
    checks,
    shownBy: 'The Job that forms the cluster exits with an error, and no node knows another',
    explanation: 'The Job that forms the cluster fails, so the servers stay apart',
    matches: (_, context) => {
      const exit = failedFormingJob(context);
      return exit !== undefined && `It is Job ${exit.workload}`;
    },
    fix: { summary: "Correct what the Job's last log lines name", at: [] },
    narrow: (context, fix) => {
      const exit = failedFormingJob(context);
      return exit ? { ...fix, at: ['other-workload'], workload: exit.workload } : null;
    },
  },
  {
    id: 'pod-never-ready',
    checks,
    shownBy: 'A pod is running and not ready, and none of its containers is waiting',
    explanation: 'A pod runs and never becomes ready',
    matches: (symptoms, context) =>
      symptomsOfKind(symptoms, 'pod-not-ready').some(
        ({ phase, reason }) => phase === 'Running' && !reason,
      ) &&
      (!context.hasPassword ||
        // The probe's own output is shown, and needs no guess.
        context.diagnosis.blocked.some(({ reasons }) => reasons.some(hasProbeOutput)) ||
        lacks(context, 'readinessProbe', ofServers(context)) ||
        'The servers require a password, which their probes need too'),
    fix: {
      summary: 'Check the readiness probe of each of its containers',
      precondition: 'asks-to-look',
      snippet: snippets.inContainer(
        'readinessProbe:',
        '  exec: # with a password, set REDISCLI_AUTH in env',
        "    command: [sh, -c, 'redis-cli -p 6379 ping | grep -q PONG']",
      ),
      at: inWorkload,
    },
    narrow: without(
      'readinessProbe',
      ofServers,
      "See the pod's conditions and Events for what keeps it from being ready",
    ),
  },
] as const satisfies readonly Cause[];
