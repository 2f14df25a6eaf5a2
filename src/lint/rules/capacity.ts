import { largestShareOfEmptyMib } from '../../expectations/capacity.ts';
import { below } from '../../kube/resolved/origin.ts';
import { memoryLimitBytes } from '../../kube/validation/quantity.ts';
import { configBytes } from '../../model/directives.ts';
import { supplyText } from '../../model/event/settings.ts';
import { asList, asMap } from '../../model/json-value.ts';
import { formatBytes, sizeArgument } from '../../model/size.ts';
import * as remedies from '../../remedy/remedies.ts';
import { persistenceOf } from '../../source/server/persistence.ts';
import { settingValue } from '../../source/server/server.ts';
import { isInStart, suppliesOf } from '../../source/server/supplied.ts';
import { type LintRule, originOf } from '../rule.ts';
import { hasSeveralPods, mayBeReplica, redundancyOf, type Subject } from '../subject.ts';

/** The rest of the limit is for copy-on-write, buffers and fragmentation. */
const maxShareOfLimit = 0.8;
/** All copies of the data together. A fork may double them, and a hosted runner has 7 GiB or more. */
const maxRunnerDataMib = 3072;
const sampleMib = 256;
const limitPath = ['resources', 'limits', 'memory'];

function limitBytes({ container }: Subject): number {
  return memoryLimitBytes(container.spec);
}

export function shardsOf({ isCluster, replicas }: Subject): number {
  return isCluster ? Math.max(1, Math.floor(Number(replicas) / 2)) : 1;
}

/** The wanted size, or the largest that a run admits on these servers. */
function admittedMib(wantedMib: number, server: Subject): number {
  const shareMib = largestShareOfEmptyMib(
    settingValue(server, 'maxmemory') ?? 0,
    limitBytes(server),
  );
  return Math.max(1, Math.min(wantedMib, shareMib * shardsOf(server)));
}

/** `--data` with that size. What a hosted runner cannot hold is projected from a sample. */
export function dataFlag(wantedMib: number, server: Subject): string {
  const size = (mib: number) => sizeArgument(mib * 2 ** 20);
  const mib = admittedMib(wantedMib, server);
  const copies = (Number(server.replicas) || 1) / shardsOf(server);
  return mib <= sampleMib || mib * copies <= maxRunnerDataMib
    ? `--data ${size(mib)}`
    : `--data ${size(sampleMib)} --project-to ${size(mib)}`;
}

/** The flags that fill each shard nearly to `bytes`, with Redis's overhead, and keep it changing. */
function filledTo(bytes: number, server: Subject): string {
  const wantedMib = Math.ceil((0.7 * bytes * shardsOf(server)) / 2 ** 20);
  return `${dataFlag(wantedMib, server)} --data-churn 5000`;
}

/** Whether the server's pods stand in for each other, so that losing several at once matters. */
function isRedundant(server: Subject): boolean {
  return hasSeveralPods(server) && (server.kind === 'sentinel' || mayBeReplica(server));
}

export const capacityRules: readonly LintRule[] = [
  {
    id: 'no-room-for-fork',
    severity: 'warning',
    description: 'maxmemory is over the memory limit, or over 80 % of it in a server that forks',
    fix: {
      summary: 'Set the memory limit to twice maxmemory, or lower maxmemory',
      remedy: remedies.memoryForFork,
    },
    confirm: '--data 1Gi --data-churn 5000',
    of: 'data',
    check(server) {
      const [limit, max] = [limitBytes(server), settingValue(server, 'maxmemory') ?? 0];
      if (limit === 0 || max <= limit * maxShareOfLimit) return null;
      const syncs = mayBeReplica(server) || redundancyOf(server).replicas === 'yes';
      const forks = persistenceOf(server).acrossCrash || syncs;
      if (!forks && max <= limit) return null;
      const cause = forks ? 'a snapshot or a full sync under load' : 'its data alone';
      return {
        origin: below(server.container.origin, ...limitPath),
        confirm: filledTo(Math.min(max, limit), server),
        message: `maxmemory is ${formatBytes(max)} and the limit ${formatBytes(limit)}: ${cause} can get the server OOM-killed`,
      };
    },
  },
  {
    id: 'limit-without-maxmemory',
    severity: 'warning',
    description: 'the container has a memory limit, and the server no maxmemory',
    fix: {
      summary: 'Set maxmemory to half of the memory limit',
      remedy: remedies.maxmemoryForLimit,
    },
    confirm: '--data 1Gi --data-churn 5000',
    of: 'data',
    check(server) {
      const limit = limitBytes(server);
      if (limit === 0 || settingValue(server, 'maxmemory') !== 0) return null;
      const confirm = filledTo(limit, server);
      const message = `at its limit of ${formatBytes(limit)} the server is OOM-killed, instead of evicting keys or refusing writes`;
      for (const supply of suppliesOf(server, server.namespace)) {
        const given = supply.settings.findLast(({ name }) => name === 'maxmemory');
        if (!given || !configBytes(given.words[0] ?? '') || isInStart(given, server)) continue;
        const summary = `Make the maxmemory in ${supplyText(supply)} reach the server`;
        return { origin: given.origin, confirm, message, summary, remedy: null };
      }
      return { origin: originOf(server, 'maxmemory'), confirm, message };
    },
  },
  {
    id: 'pods-not-spread',
    severity: 'warning',
    description: 'replicated servers or Sentinels have no anti-affinity and no spread constraint',
    fix: {
      summary: 'Spread the pods over the nodes',
      remedy: remedies.spreadOverNodes,
    },
    confirm: '--nodes 4 --fault node-stop',
    of: 'both',
    check(server) {
      const { pod, podOrigin } = server.container;
      const terms = Object.values(asMap(asMap(pod.affinity).podAntiAffinity)).flatMap(asList);
      // Two pods with the same port of the host cannot share one.
      const ownsPort = asList(server.container.spec.ports).some((port) => asMap(port).hostPort);
      const isSpread = terms.length > 0 || asList(pod.topologySpreadConstraints).length > 0;
      if (!isRedundant(server) || isSpread || ownsPort || pod.hostNetwork) return null;
      return {
        origin: podOrigin,
        message: 'nothing keeps these pods apart, so one node may take several with it',
      };
    },
  },
  {
    id: 'no-disruption-budget',
    severity: 'warning',
    description: 'no PodDisruptionBudget covers replicated servers or Sentinels',
    fix: {
      summary: 'Add a PodDisruptionBudget that lets one pod go at a time',
      remedy: remedies.disruptionBudget,
    },
    confirm: '--nodes 3 --fault node-drain',
    of: 'both',
    check(server) {
      const hasBudget = server.selectedBy.some(({ kind }) => kind === 'PodDisruptionBudget');
      if (!isRedundant(server) || hasBudget) return null;
      return {
        origin: { object: server.workload, path: ['metadata', 'name'] },
        message:
          'without a PodDisruptionBudget, draining nodes may evict several of these pods at once',
      };
    },
  },
];

/** A run cannot show this mistake, because its test data stays far below the memory limit. */
export const limitBelowMaxmemoryRule: LintRule = {
  id: 'limit-below-maxmemory',
  severity: 'error',
  description: "the next release puts a server's memory limit below its maxmemory",
  fix: { summary: 'Raise the memory limit above maxmemory, or lower maxmemory' },
  confirm: '--fault upgrade',
  of: 'data',
  check(server, previous) {
    const [limit, max] = [limitBytes(server), settingValue(server, 'maxmemory') ?? 0];
    if (!previous || limit === 0 || max <= limit) return null;
    // If the old maxmemory is hidden, it is taken to equal the new one.
    const [oldLimit, oldMax] = [limitBytes(previous), settingValue(previous, 'maxmemory') ?? max];
    // A server without maxmemory could outgrow its limit before, too.
    if (oldLimit !== 0 && (oldMax || Infinity) > oldLimit && limit >= oldLimit) return null;
    return {
      origin:
        limit === oldLimit
          ? originOf(server, 'maxmemory')
          : below(server.container.origin, ...limitPath),
      message: `the memory limit of ${formatBytes(limit)} is now below the maxmemory of ${formatBytes(max)}, so the server is OOM-killed before it evicts keys or refuses writes`,
    };
  },
};
