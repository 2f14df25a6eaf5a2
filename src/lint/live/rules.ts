/** The rules about the present state of a running Redis. Pure. */

import { differences } from '../../checker/profile/replica-differences.ts';
import { driftOf } from '../../live/drift.ts';
import type { DataState, LiveClient, LiveRedis, LiveServer } from '../../live/reading.ts';
import { reportedPersistence } from '../../model/directives.ts';
import { formatBytes } from '../../model/size.ts';
import { firstFew } from '../../model/text/quantity.ts';
import { persistenceFailures } from '../../redis/persistence-failures.ts';
import { concentrations } from '../../topology/concentration.ts';
import type { LiveRule } from '../rule.ts';
import { unresolvableNames } from './addresses.ts';
import { newErrors } from './refusals.ts';
import { outagesIn } from './shards.ts';
import {
  byReason,
  foreignSentinels,
  gapIn,
  hasElections,
  isMaster,
  refusesLogin,
  serversOf,
  topologyIn,
} from './state.ts';
import { violationRules } from './violation-rules.ts';

/** A fork copies the pages that change, and a full resynchronisation adds the replicas' buffers. */
const maxShareOfLimit = { forks: 2 / 3, otherwise: 0.9 };
/** A failover takes about this long, and the replicas then ask for what they missed. */
const minBacklogS = 10;
const defaultBacklogBytes = 2 ** 20;
const refusals = ['READONLY', 'OOM', 'MISCONF', 'NOREPLICAS'];

type AnsweredServer = LiveServer & { readonly state: DataState };

function answeredServers({ servers }: LiveRedis): readonly AnsweredServer[] {
  return servers.filter((server): server is AnsweredServer => server.state !== undefined);
}

/** Each replica that was read, with its master. */
function pairsIn(redis: LiveRedis): readonly { master: AnsweredServer; replica: AnsweredServer }[] {
  const targets = topologyIn(redis).targets(redis.world);
  const shardOf = ({ view }: AnsweredServer) =>
    targets.find(({ uid }) => uid === view.uid)?.shard ?? null;
  const all = answeredServers(redis);
  return all.flatMap((replica) => {
    const shard = isMaster(replica) ? null : shardOf(replica);
    const master = all.find((one) => isMaster(one) && shardOf(one) === shard);
    return master && shard !== null ? { master, replica } : [];
  });
}

export function clientText({ workload }: Pick<LiveClient, 'workload'>): string {
  return workload ? `${workload.kind} ${workload.namespace}/${workload.name}` : 'unknown addresses';
}

function refusedWrites(redis: LiveRedis): readonly string[] {
  return answeredServers(redis).flatMap(({ pod, state }) => {
    const grown = refusals.flatMap((name) => {
      const count = newErrors(state, name);
      return count > 0 ? `${count} with ${name}` : [];
    });
    if (grown.length === 0) return [];
    const clients = redis.clients.filter(({ connectedTo }) => connectedTo.includes(pod.name));
    const who = clients.length > 0 ? ` (its clients: ${firstFew(clients.map(clientText), 5)})` : '';
    return `${pod.name} refused writes within ${Math.round(state.elapsedMs / 1000)} s, ${grown.join(' and ')}${who}`;
  });
}

function refusedLogins(redis: LiveRedis): readonly string[] {
  // After a failover the old master logs in at its replica.
  const swaps = hasElections(redis);
  const links = pairsIn(redis).flatMap(({ master, replica }) => [
    { from: replica, to: master },
    ...(swaps ? [{ from: master, to: replica }] : []),
  ]);
  return links.flatMap(({ from, to }) => {
    if (!refusesLogin(to, from)) return [];
    const what = from.state.sends?.digest === null ? 'no password' : 'a wrong password';
    return `as a replica of ${to.pod.name}, ${from.pod.name} would send ${what}`;
  });
}

function smallBacklogs(redis: LiveRedis): readonly string[] {
  return pairsIn(redis).flatMap(({ master, replica }) => {
    const { first, second, elapsedMs } = master.state;
    const offset = (info: typeof first) => Number(info.get('master_repl_offset'));
    const bytesPerS = (1000 * (offset(second) - offset(first))) / elapsedMs;
    // A promoted replica serves the others from its own backlog.
    return [master, replica].flatMap(({ pod, state }) => {
      const bytes = Number(state.second.get('repl_backlog_size'));
      const start = `the backlog of ${pod.name} has ${formatBytes(bytes)}`;
      if (bytes < minBacklogS * bytesPerS) {
        return `${start}, which holds ${(bytes / bytesPerS).toFixed(1)} s of the present writes`;
      }
      return bytes < defaultBacklogBytes ? `${start}, less than Redis's default` : [];
    });
  });
}

export const unreadRule: Omit<LiveRule, 'of'> = {
  id: 'state-unread',
  severity: 'warning',
  description: 'with --live, a namespace, a server or what decides a failover could not be read',
  fix: { summary: 'Remove the stated obstacle, such as a missing right or login, and ask again' },
  check: (redis, { answer, reason }) =>
    answer === 'unread'
      ? [`it is not known whether it can fail over: ${reason}`]
      : byReason(redis.servers, ({ unread }) => unread),
};

const rules: readonly Omit<LiveRule, 'of'>[] = [
  {
    id: 'redis-down',
    severity: 'error',
    description:
      'with --live, a Redis or one of its shards has no master that takes writes from new clients',
    fix: { summary: "Read the events of its workload and pods, and the servers' logs" },
    check: outagesIn,
  },
  {
    id: 'cannot-fail-over',
    severity: 'error',
    description: 'with --live, no replica would replace a master that is lost now',
    fix: { summary: 'Give each master a replica in sync that may be promoted, and enough voters' },
    check: (redis, { answer, reason }) =>
      answer === 'no' && (hasElections(redis) || outagesIn(redis).length === 0)
        ? [`it cannot fail over: ${reason}`]
        : [],
  },
  unreadRule,
  {
    id: 'sentinels-merged',
    severity: 'error',
    description:
      'with --live, the Sentinels vote with those of another Redis, whose master they may impose',
    fix: {
      summary:
        'Save the data of both first; then give each Redis its own master name and passwords, and reset its Sentinels',
    },
    check: (redis, _, { all }) =>
      foreignSentinels(redis, all)
        .filter(({ of }) => [redis, of].every((one) => serversOf(one, 'data').length > 0))
        .map(({ text }) => text),
  },
  {
    id: 'announced-name-missing',
    severity: 'error',
    description:
      "with --live, a server announces its pod's name in a form that Kubernetes' DNS does not resolve",
    fix: {
      summary:
        "Announce POD.SERVICE.NAMESPACE.svc with the headless Service, or restore that Service's name or selector",
    },
    check: unresolvableNames,
  },
  {
    id: 'service-reaches-no-server',
    severity: 'error',
    description:
      'with --live, a Service for the servers or Sentinels selects no pod, no ready pod, or a closed port',
    fix: {
      summary:
        "Correct the Service's selector or targetPort, or the pods' readiness; delete a Service that nobody uses",
    },
    check: ({ brokenServices }) =>
      brokenServices.flatMap(({ text, isSure }) => (isSure ? text : [])),
  },
  {
    id: 'service-may-reach-no-server',
    severity: 'warning',
    description:
      "with --live, a Service for Redis's port selects no pod but may be unused, or leads to a port that only a sidecar can have",
    fix: {
      summary:
        "Correct the Service, or delete it if nobody uses it; declare a sidecar's port in its container",
    },
    check: ({ brokenServices }) =>
      brokenServices.flatMap(({ text, isSure }) => (isSure ? [] : text)),
  },
  ...violationRules,
  {
    id: 'last-save-failed',
    severity: 'warning',
    description: "with --live, a server's last save, write or rewrite failed",
    fix: { summary: 'Repair or enlarge the volume before the server restarts' },
    check: (redis) =>
      answeredServers(redis).flatMap(({ pod, state }) =>
        persistenceFailures(state.second).map((clause) => `${pod.name} reports that ${clause}`),
      ),
  },
  {
    id: 'memory-near-limit',
    severity: 'warning',
    description:
      'with --live, a server uses over two thirds of its memory limit, or 90 % if it never forks',
    fix: { summary: 'Set the memory limit to twice the data, or hold less data' },
    check: (redis) =>
      answeredServers(redis).flatMap(({ pod, memoryLimitBytes, state: { second, settings } }) => {
        const bytes = Number(second.get('used_memory'));
        const { appendOnly, snapshots } = reportedPersistence(settings);
        const saves = snapshots ?? second.get('total_forks') !== '0';
        const forks = redis.servers.length > 1 || appendOnly !== false || saves;
        const share = maxShareOfLimit[forks ? 'forks' : 'otherwise'];
        return memoryLimitBytes !== null && bytes > share * memoryLimitBytes
          ? `${pod.name} uses ${formatBytes(bytes)} of its memory limit of ${formatBytes(memoryLimitBytes)}`
          : [];
      }),
  },
  {
    id: 'masterauth-refused',
    severity: 'warning',
    description: "with --live, a server's masterauth is no password of the server it would follow",
    fix: { summary: 'Set the present password as masterauth on every server, also on the master' },
    check: refusedLogins,
  },
  {
    id: 'writes-being-refused',
    severity: 'warning',
    description: 'with --live, a server refused writes between the two readings',
    fix: {
      summary:
        'For READONLY, have the client find the master again; otherwise restore memory, disk or replicas',
    },
    check: refusedWrites,
  },
  {
    id: 'servers-placed-together',
    severity: 'warning',
    description: 'with --live, one node or zone holds a whole shard, or too many of the voters',
    fix: { summary: 'Spread the pods, or pair each master with a replica that runs elsewhere' },
    check(redis, { answer }) {
      // With a server missing, the rest of its shard would seem to be all of it.
      if (answer === 'unread' || gapIn(redis) !== null) return [];
      const expectation = topologyIn(redis).expect(redis.world);
      return concentrations(redis.world, expectation).map(({ text }) => text);
    },
  },
  {
    id: 'replica-unlike-master',
    severity: 'warning',
    description: 'with --live, a promotion would change settings, ACL users or modules',
    fix: {
      summary: 'Configure every server of a shard alike, because CONFIG SET is not replicated',
    },
    check(redis) {
      const profileOf = ({ pod, state }: AnsweredServer) => ({ ...state.profile, pod: pod.name });
      return pairsIn(redis).flatMap(({ master, replica }) =>
        differences(profileOf(master), profileOf(replica)).map(({ text }) => text),
      );
    },
  },
  {
    id: 'backlog-too-short',
    severity: 'warning',
    description: `with --live, the replication backlog holds under ${minBacklogS} s of writes, or under 1 MiB`,
    fix: { summary: 'Raise repl-backlog-size, so that a failover needs no full resynchronisation' },
    check: smallBacklogs,
  },
  {
    id: 'restart-undoes-setting',
    severity: 'warning',
    description: 'with --live, a setting in force differs from the one that a restart would give',
    fix: { summary: 'Write the value in force into the manifests' },
    check: (redis, _, { declared }) =>
      // An operator may apply its resource's settings with CONFIG SET after every start.
      (redis.owner ? [] : answeredServers(redis)).flatMap(({ pod, workload, container, state }) => {
        const server = declared.find(
          (one) =>
            one.workload === workload && one.kind === 'data' && one.container.name === container,
        );
        return (server ? driftOf(server, state.settings) : []).map(
          ({ name, inForce, declared: value }) =>
            `${name} is ${inForce || '""'} on ${pod.name}, and a restart would make it ${value || '""'}`,
        );
      }),
  },
];

export const liveRules: readonly LiveRule[] = rules.map((rule) => ({ ...rule, of: 'live' }));
