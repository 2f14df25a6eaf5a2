/** Remedies that set directives. */

import {
  fittingTimeoutMs,
  hasSpareReplica,
  type ServerFacts,
  writeFenceCost,
} from '../model/server-facts.ts';
import { redisConf, type Snippet, sentinelConf } from '../model/verdict/fix.ts';
import { directiveName, directives, missingLines, ownValue } from './directives.ts';
import { podsOf } from './forms.ts';
import { nothingToChange, type OwnSetup, type Remedy, type RemedyName, remedy } from './remedy.ts';
import { replicasOf } from './workload.ts';

/** For directives that have one right value. */
export function settingRemedy(name: RemedyName, ...lines: readonly string[]): Remedy {
  return remedy(name, redisConf(...lines), ({ server }) => directives(server, ...lines));
}

const setTo = (id: string, line: string) => settingRemedy({ id, title: `Set ${line}` }, line);

export const inForeground = setTo('in-foreground', 'daemonize no');
export const syncEverySecond = setTo('sync-every-second', 'appendfsync everysec');
export const syncDuringRewrite = setTo('sync-during-rewrite', 'no-appendfsync-on-rewrite no');
export const partialCoverage = setTo('partial-coverage', 'cluster-require-full-coverage no');
export const allowFailover = setTo('allow-failover', 'cluster-replica-no-failover no');
export const readOnlyReplicas = setTo('read-only-replicas', 'replica-read-only yes');

/** Any other priority than 0 is the owner's order of preference. */
export const allowPromotion = remedy(
  { id: 'allow-promotion', title: 'Set replica-priority 100' },
  redisConf('replica-priority 100'),
  ({ server, servers }) => {
    const priorityOf = (one: ServerFacts) => Number(ownValue(one, 'replica-priority'));
    if (priorityOf(server) > 0) return null;
    const hasOtherReplicas = servers.some(
      (one) =>
        one !== server &&
        one.kind === 'data' &&
        (one.replicas !== 1 || 'replicaof' in one.settings),
    );
    const question = `May a pod of ${server.workload.name} become the master, or is it only a backup?`;
    return { ...directives(server, 'replica-priority 100'), ...(hasOtherReplicas && { question }) };
  },
);

const fenceLine = 'min-replicas-to-write 1';

export const fence = remedy(
  { id: 'write-fence', title: `Set ${fenceLine}; ${writeFenceCost}` },
  redisConf('# needs two replicas for each master', fenceLine),
  (setup) => {
    const { server } = setup;
    const pods = podsOf(setup, 'data');
    if (Number.isNaN(pods)) return null;
    // A cluster has at least three shards.
    if (hasSpareReplica(server.nodesConf ? pods / 3 : pods)) {
      // A 0 in either setting switches the fence off.
      const lines = [
        ...(Number(ownValue(server, 'min-replicas-to-write')) > 0 ? [] : [fenceLine]),
        ...(ownValue(server, 'min-replicas-max-lag') === '0' ? ['min-replicas-max-lag 10'] : []),
      ];
      if (lines.length === 0) return { inForce: 'min-replicas-to-write' };
      const question =
        'Can the probes do without their write? A master without a replica would fail them';
      return {
        // A restarted master refuses writes until its first full sync, which Redis 7 delays by 5 s.
        ...directives(server, ...lines, 'repl-diskless-sync-delay 0'),
        ...(server.probes.writes && { question }),
        otherwise: directives(server, ...lines),
      };
    }
    // More pods of a workload that has only the master would be further masters.
    const isOneWorkload = pods === 2 && server.replicas === pods && server.nodesConf === null;
    return {
      ...(isOneWorkload && replicasOf(server, 3)),
      question: 'Can each master have two replicas? A write fence needs them',
      caveat:
        'first make sure that each master has two replicas: with fewer, min-replicas-to-write stops all writes after each failover',
    };
  },
);

/** The policy is never proposed on its own: it decides whether a cache evicts or refuses writes. */
export const sameMaxmemory = remedy(
  { id: 'same-maxmemory', title: "Give every server the master's maxmemory and its policy" },
  redisConf(
    "# on every server: the master's own size, and its maxmemory-policy too",
    'maxmemory 1gb',
  ),
  ({ server, servers, victimWorkloads }) => {
    const data = servers.filter(({ kind }) => kind === 'data');
    const master = data.find(({ workload }) => victimWorkloads.includes(workload.name));
    if (!master) return null;
    const names = ['maxmemory', 'maxmemory-policy'];
    const values = names.map((name) => ownValue(master, name));
    if (values.includes(null)) return null;
    const lines = names.map((name, index) => `${name} ${values[index]}`);
    if (data.every((one) => missingLines(one, lines).length === 0)) {
      const caveat = 'the manifests give them the same, so look for CONFIG SET in jobs and scripts';
      return { caveat };
    }
    if (missingLines(server, lines).length === 0) return nothingToChange;
    const question = `Does every server have the memory for the maxmemory of ${master.workload.name}?`;
    return { ...directives(server, ...lines), question };
  },
);

/** A fork may double the memory. */
export const limitPerMaxmemory = 2;

export const maxmemoryForLimit = remedy(
  { id: 'maxmemory-for-limit', title: 'Set maxmemory to half of the memory limit' },
  redisConf('# for a limit of 2Gi', 'maxmemory 1gb'),
  ({ server }) => {
    const mib = Math.floor((server.memoryLimitBytes ?? 0) / limitPerMaxmemory / 2 ** 20);
    const question = `Does the data fit into ${mib} MiB, and should a full server evict keys or refuse writes?`;
    return mib > 0 ? { ...directives(server, `maxmemory ${mib}mb`), question } : null;
  },
);

function detectSooner(
  name: string,
  example: Snippet,
  directive: (setup: OwnSetup) => string | null,
): Remedy {
  return remedy({ id: `lower-${name}`, title: `Lower ${name}` }, example, (setup) => {
    const [start, timeoutMs] = [directive(setup), fittingTimeoutMs(setup.outageBudgetMs)];
    if (start === null) return null;
    const ownMs = Number(ownValue(setup.server, directiveName(start))?.split(' ').at(-1));
    if (timeoutMs === null || ownMs <= timeoutMs) return nothingToChange;
    return {
      ...directives(setup.server, `${start} ${timeoutMs}`),
      title: `Lower ${name} to ${timeoutMs}`,
    };
  });
}

export const lowerNodeTimeout = detectSooner(
  'cluster-node-timeout',
  redisConf('cluster-node-timeout 5000'),
  () => 'cluster-node-timeout',
);

export const lowerDownAfter = detectSooner(
  'down-after-milliseconds',
  sentinelConf('sentinel down-after-milliseconds mymaster 5000'),
  ({ server: { masterName } }) => masterName && `sentinel down-after-milliseconds ${masterName}`,
);
