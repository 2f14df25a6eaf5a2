/** Remedies that set directives. */

import { fittingTimeoutMs, hasSpareReplica } from '../model/server-facts.ts';
import { redisConf, type Snippet, sentinelConf } from '../model/verdict/fix.ts';
import { directiveName, directives, missingLines, ownValue } from './directives.ts';
import { inSpecOf, into, podsOf } from './forms.ts';
import { nothingToPaste, type OwnSetup, type Template, template } from './remedy.ts';

const fenceLine = 'min-replicas-to-write 1';

export const fence = template(
  redisConf('# needs two replicas for each master', fenceLine),
  (setup) => {
    const { server } = setup;
    const pods = podsOf(setup, 'data');
    if (Number.isNaN(pods)) return null;
    // A cluster has at least three shards.
    if (hasSpareReplica(server.nodesConf ? pods / 3 : pods)) {
      const isFenced = Number(ownValue(server, 'min-replicas-to-write')) > 0;
      return isFenced ? nothingToPaste : directives(server, fenceLine);
    }
    // More pods of a workload that has only the master would be further masters.
    const isOneWorkload = pods === 2 && server.replicas === pods && server.nodesConf === null;
    return {
      snippet: isOneWorkload
        ? into(server, 'workload', inSpecOf(server.workload.kind, 'replicas: 3'))
        : null,
      caveat:
        'first give each master two replicas: with fewer, min-replicas-to-write stops all writes after each failover',
    };
  },
);

/** The policy is never proposed on its own: it decides whether a cache evicts or refuses writes. */
export const sameMaxmemory = template(
  redisConf(
    "# on every server: the master's own size, and its maxmemory-policy too",
    'maxmemory 1gb',
  ),
  ({ servers, victimWorkloads }) => {
    const data = servers.filter(({ kind }) => kind === 'data');
    const master = data.find(({ workload }) => victimWorkloads.includes(workload.name));
    if (!master) return null;
    const names = ['maxmemory', 'maxmemory-policy'];
    const values = names.map((name) => ownValue(master, name));
    if (values.includes(null)) return null;
    const lines = names.map((name, index) => `${name} ${values[index]}`);
    const [other, another] = data.filter((one) => missingLines(one, lines).length > 0);
    if (!other) {
      const caveat = 'the manifests give them the same, so look for CONFIG SET in jobs and scripts';
      return { snippet: null, caveat };
    }
    const note = `# for ${another ? 'every other server' : `${other.workload.kind} ${other.workload.name}`}: what ${master.workload.name} has`;
    return another ? { snippet: redisConf(note, ...lines) } : directives(other, note, ...lines);
  },
);

/** A fork may double the memory. */
export const limitPerMaxmemory = 2;

export const maxmemoryForLimit = template(
  redisConf('# for a limit of 2Gi', 'maxmemory 1gb'),
  ({ server }) => {
    const mib = Math.floor((server.memoryLimitBytes ?? 0) / limitPerMaxmemory / 2 ** 20);
    const note = '# at this size writes are refused, unless maxmemory-policy evicts';
    return mib > 0 ? directives(server, note, `maxmemory ${mib}mb`) : null;
  },
);

function detectSooner(example: Snippet, directive: (setup: OwnSetup) => string | null): Template {
  return template(example, (setup) => {
    const [start, timeoutMs] = [directive(setup), fittingTimeoutMs(setup.outageBudgetMs)];
    if (start === null) return null;
    const ownMs = Number(ownValue(setup.server, directiveName(start))?.split(' ').at(-1));
    if (timeoutMs === null || ownMs <= timeoutMs) return nothingToPaste;
    return directives(setup.server, `${start} ${timeoutMs}`);
  });
}

export const lowerNodeTimeout = detectSooner(
  redisConf('cluster-node-timeout 5000'),
  () => 'cluster-node-timeout',
);

export const lowerDownAfter = detectSooner(
  sentinelConf('sentinel down-after-milliseconds mymaster 5000'),
  ({ server: { masterName } }) => masterName && `sentinel down-after-milliseconds ${masterName}`,
);

export const samePassword = redisConf('requirepass PASSWORD', 'masterauth PASSWORD');
