/** Remedies whose values are only examples. Each has a question, so that no patch makes it. */

import { configBytes } from '../model/directives.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import { redisConf } from '../model/verdict/fix.ts';
import { directives, ownValue } from './directives.ts';
import { exampleLines, type Field, fields } from './fields.ts';
import { inPodSpec } from './forms.ts';
import { type Correction, nothingToChange, type Remedy, remedy } from './remedy.ts';
import { sixPods } from './workload.ts';

function asking(question: string, correction: Correction | null): Correction | null {
  return correction?.goals ? { ...correction, question } : correction;
}

/** Limits that a fix only ever raises. */
const raisedLimits = ['maxmemory', 'maxclients', 'repl-backlog-size'];

/** The line, with twice the server's own value where the example would not raise that. */
function aboveOwn(server: ServerFacts, line: string): string {
  const [name = '', value = ''] = line.split(' ');
  const own = raisedLimits.includes(name) ? (ownValue(server, name) ?? '') : '';
  if ((configBytes(own) ?? -1) < (configBytes(value) ?? 0)) return line;
  const number = Number.parseInt(own, 10);
  return `${name} ${2 * number}${own.slice(String(number).length)}`;
}

function suggested(id: string, question: string, ...lines: readonly string[]): Remedy {
  const title = `Set ${lines.map((line) => line.split(' ')[0]).join(' and ')}`;
  return remedy({ id, title }, redisConf(...lines), ({ server }) =>
    asking(question, directives(server, ...lines.map((line) => aboveOwn(server, line)))),
  );
}

export const moreMemory = suggested(
  'more-memory',
  'How much memory does the data need, and does the limit allow twice that?',
  'maxmemory 4gb',
);
export const moreClients = suggested(
  'more-clients',
  'How many connections do the clients need?',
  'maxclients 10000',
);
export const largerBacklog = suggested(
  'larger-backlog',
  "How much is written during a replica's restart?",
  'repl-backlog-size 256mb',
);
export const evictAnyKey = suggested(
  'evict-any-key',
  'Does Redis hold nothing but a cache?',
  'maxmemory-policy allkeys-lru',
);
export const syncAlways = suggested(
  'sync-always',
  'May every write wait for the disk?',
  'appendfsync always',
);
const fenceOfOne = suggested(
  'lower-fence',
  'Does each master have two replicas?',
  'min-replicas-to-write 1',
);
/** Most fences are at 1 already, so one that the manifests hide gets no line. */
export const lowerFence: Remedy = {
  ...fenceOfOne,
  write: (setup) =>
    Number(ownValue(setup.server, 'min-replicas-to-write')) > 1
      ? fenceOfOne.write(setup)
      : nothingToChange,
};
export const loadTruncated = suggested(
  'load-truncated',
  'May the server drop an incomplete last command?',
  'aof-load-truncated yes',
);
export const exactReplicas = suggested(
  'exact-replicas',
  'Can all clients do without writes to a replica?',
  'replica-read-only yes',
  'replica-ignore-maxmemory yes',
);

function longerGrace(id: string, question: string, seconds: number): Remedy {
  const field = (value: number): Field => ({ path: ['terminationGracePeriodSeconds'], value });
  const example = inPodSpec(...exampleLines(field(seconds)));
  return remedy({ id, title: 'Raise the grace period' }, example, ({ server }) => {
    const own = server.gracePeriodSeconds;
    return asking(
      question,
      fields(server, { of: 'pod' }, field(own < seconds ? seconds : 2 * own)),
    );
  });
}

export const graceForHook = longerGrace('grace-for-hook', 'How long may the hook take?', 60);
export const graceForSave = longerGrace('grace-for-save', 'How long may a save take?', 300);

const ndots: Field = {
  kind: 'entry',
  path: ['dnsConfig', 'options'],
  value: { name: 'ndots', value: '2' },
};

export const fewerLookups = remedy(
  { id: 'fewer-lookups', title: 'Let full host names skip the search domains' },
  inPodSpec(...exampleLines(ndots)),
  ({ server }) =>
    server.setsNdots
      ? nothingToChange
      : asking('Are the lookups in the search domains slow?', fields(server, { of: 'pod' }, ndots)),
);

export const podsForReplicas = remedy(
  { id: 'pods-for-replicas', title: sixPods.title },
  sixPods.example,
  (setup) => asking('Is the cluster created with --cluster-replicas 1?', sixPods.write(setup)),
);
