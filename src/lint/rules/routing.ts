/** What stands between the clients and the servers. */

import { containersIn } from '../../kube/resolved/containers.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asMap } from '../../model/json-value.ts';
import { lineAt } from '../../patch/edits.ts';
import { type LineGoal, refTo } from '../../remedy/goal.ts';
import { oneServer } from '../../remedy/workload.ts';
import {
  durationMsOf,
  isProxyProgram,
  type ProxyLine,
  type Section,
  sectionsOf,
} from '../../source/routes/proxy-program.ts';
import { likelyNumber } from '../../source/server/likely.ts';
import { settingValue } from '../../source/server/server.ts';
import { isDefault, type LintRule } from '../rule.ts';
import { hasSeveralPods, type Namespace } from '../subject.ts';
import { servicesOf } from './access.ts';

/** A longer limit is taken for a deliberate one. */
const minIdleMs = 3_600_000;

function timeoutOf({ lines }: Section, name: string) {
  const line = lines.findLast(({ words }) => words[0] === 'timeout' && words[1] === name);
  // Zero is no limit, and what a variable gives is not known.
  return line && { line, name, ms: durationMsOf(line.words[2] ?? '') || Infinity };
}

/** The backends that close an idle connection too soon. A tunnel's timeout replaces the others. */
function impatientBackends(sections: readonly Section[]) {
  return sections.flatMap((section) => {
    const [keyword, name] = section.head.words;
    const leadsHere = ({ words }: ProxyLine) =>
      /^(default|use)_backend$/.test(words[0] ?? '') && words[1] === name;
    const fronts =
      keyword === 'listen' ? [section] : sections.filter(({ lines }) => lines.some(leadsHere));
    const others = [...fronts.map((one) => timeoutOf(one, 'client')), timeoutOf(section, 'server')];
    const limit =
      timeoutOf(section, 'tunnel') ??
      others.flatMap((one) => one ?? []).toSorted((a, b) => a.ms - b.ms)[0];
    const ports = section.lines.flatMap(
      ({ words }) => /^server(?:-template)? .*?:(\d+)\b/.exec(words.join(' '))?.[1] ?? [],
    );
    return fronts.length > 0 && limit && limit.ms < minIdleMs
      ? {
          head: section.head,
          limit,
          ports,
          endsSessions: section.lines.some(({ words }) => words.includes('shutdown-sessions')),
        }
      : [];
  });
}

type Backend = ReturnType<typeof impatientBackends>[number];

const backendsIn = cachedByObject((namespace: Namespace): readonly Backend[] => {
  const found = namespace.objects
    .filter((one) => containersIn(one).some(isProxyProgram))
    .flatMap((one) => containersOf(namespace.objects, one))
    .flatMap((container) => impatientBackends(sectionsOf(container)))
    .filter(({ head }) => head.origin.object.kind === 'ConfigMap');
  // Several containers may mount one file.
  const byPlace = found.map((one) => {
    const { object, path, line } = one.head.origin;
    return [[object.metadata.name, path, line].join(), one] as const;
  });
  return [...new Map(byPlace).values()];
});

/** In the backend itself, because the defaults may serve other backends too. */
function longTunnel({ head, limit }: Backend): LineGoal {
  const isOwn =
    limit.name === 'tunnel' && Number(limit.line.origin.line) > Number(head.origin.line);
  const { origin } = isOwn ? limit.line : head;
  const from = lineAt(origin) ?? '';
  const indent = /^\s*/.exec(lineAt(limit.line.origin) ?? '')?.[0];
  const added = `${indent}timeout tunnel 24h # for idle subscribers of ${head.words[1]}`;
  return {
    kind: 'line',
    object: refTo(origin.object),
    path: origin.path,
    from,
    to: isOwn ? [added] : [from, added],
  };
}

const connectsServers = /replicaof|slaveof|sentinel/i;

export const routingRules: readonly LintRule[] = [
  {
    id: 'proxy-cuts-idle',
    severity: 'warning',
    description: 'HAProxy closes a connection to Redis that is idle for less than an hour',
    fix: { summary: "Set timeout tunnel 24h in HAProxy's backend for Redis" },
    confirm: '--fault noop',
    of: 'data',
    check(server) {
      const backends = backendsIn(server.namespace).filter(({ ports }) =>
        ports.includes(String(likelyNumber(server, 'port') ?? 6379)),
      );
      const limit = backends[0]?.limit;
      if (!limit) return null;
      return {
        origin: limit.line.origin,
        message: `HAProxy's timeout ${limit.name} closes an idle connection after ${limit.ms / 1000} s: a quiet subscriber or a blocked worker is cut off, and misses messages until it reconnects`,
        correction: {
          goals: backends.map(longTunnel),
          caveat:
            'its servers need on-marked-down shutdown-sessions, so that clients leave a dead master',
          ...(backends.some(({ endsSessions }) => !endsSessions) && {
            question: 'What else moves an idle client off a dead master?',
          }),
        },
      };
    },
  },
  {
    id: 'independent-servers',
    severity: 'warning',
    description: 'one Service leads to several servers that do not replicate',
    fix: {
      summary: 'Run one pod, or connect the servers and let the Service lead only to the master',
      remedy: oneServer,
    },
    confirm: '--fault noop',
    of: 'data',
    check(server) {
      const { workload, namespace, inPod } = server;
      const isAlone =
        isDefault(server, 'replicaof') && settingValue(server, 'cluster-enabled') === false;
      if (!hasSeveralPods(server) || !isAlone || !inPod.isComplete) return null;
      if (workload.metadata.ownerReferences?.length || namespace.mentions(connectsServers))
        return null;
      // Behind a headless Service, the clients may shard the keys themselves.
      const service = servicesOf(server).find(({ spec }) => asMap(spec).clusterIP !== 'None');
      if (!service) return null;
      return {
        origin: { object: workload, path: ['spec', 'replicas'] },
        message: `Service ${service.metadata.name} leads to ${server.replicas} servers that each have their own data, so a client may not find what it wrote`,
      };
    },
  },
];
