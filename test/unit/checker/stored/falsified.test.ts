import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { evidenceOf, type RunName, storedRun } from './stored-run.ts';

/**
 * Goal: no pass survives a statement that contradicts it, whoever made it; nor a line that is missing. Method:
 * all statements of a passing run that a check rests on, found by kind and field; one of them, drawn by seed, says
 * something else in the last line that says it.
 */
type Path = readonly (string | number)[];
interface Statement {
  readonly place: number;
  readonly path: Path;
  readonly value: string | number | boolean;
}

/** By kind of line, the fields that may not be otherwise without anybody noticing. Places in lists are `*`. */
const decisive: Readonly<Record<string, readonly string[]>> = {
  pod: ['pod.uid', 'pod.phase', 'pod.ready', 'pod.terminating', 'turn'],
  view: [
    'view.status',
    'turn',
    'view.server.myId',
    'view.server.clusterState',
    'view.server.nodes.*.id',
    'view.server.nodes.*.ip',
    'view.server.nodes.*.port',
    'view.server.nodes.*.flags.*',
    'view.server.slots.*.from',
    'view.server.slots.*.nodes.*.id',
    'view.server.slots.*.nodes.*.ip',
    'view.server.slots.*.nodes.*.port',
    'view.server.replication.role',
    'view.server.replication.masterLink',
    'view.sentinel.masters.*.name',
    'view.sentinel.masters.*.ip',
    'view.sentinel.masters.*.flags.*',
    'view.sentinel.masters.*.replicas.*.ip',
    'view.sentinel.masters.*.sentinels.*.runId',
  ],
  'canary after': ['stage', 'seed', 'key', 'value'],
  'counter-read after': ['stage', 'key', 'value', 'owner'],
  ledger: ['key', 'owner', 'last', 'entries.*'],
  initial: ['key', 'value'],
  'fault injected': ['stage', 'faultId'],
  'fault landed': ['stage', 'targets.*.uid'],
  'refusal after': ['refused', 'uid'],
};

/** Whose last word counts: each server, pod, key and reader for itself. */
function speakerOf(event: RunEvent): string {
  switch (event.kind) {
    case 'pod':
      return event.part === 'redis' ? event.pod.uid : '';
    case 'view':
      return event.view.uid;
    case 'canary':
      return `${event.seed} ${event.key}`;
    case 'refusal':
      return event.pod;
    default:
      return 'key' in event ? event.key : '';
  }
}

function leaves(value: unknown, path: Path = []): Omit<Statement, 'place'>[] {
  if (value === null || value === undefined) return [];
  if (typeof value !== 'object') return [{ path, value: value as Statement['value'] }];
  const inList = Array.isArray(value);
  return Object.entries(value).flatMap(([name, part]) =>
    leaves(part, [...path, inList ? Number(name) : name]),
  );
}

function statements(events: readonly RunEvent[]): readonly Statement[] {
  const gone = new Set(events.flatMap((event) => (event.kind === 'pod-gone' ? [event.uid] : [])));
  const last = new Map<string, number>();
  for (const [place, event] of events.entries()) {
    const stage = 'stage' in event ? ` ${event.stage}` : '';
    const kind = `${event.kind}${stage}`;
    const speaker = speakerOf(event);
    const left = gone.has(speaker.split('/')[0] ?? '');
    if (decisive[kind] && !left && !(event.kind === 'pod' && speaker === '')) {
      last.set(`${kind}|${speaker}`, place);
    }
  }
  return [...last].flatMap(([of, place]) => {
    const fields = decisive[of.split('|')[0] ?? ''] ?? [];
    return leaves(events[place]).flatMap(({ path, value }) => {
      const field = path.map((part) => (typeof part === 'number' ? '*' : part)).join('.');
      return fields.includes(field) ? [{ place, path, value }] : [];
    });
  });
}

function otherwise<T>(node: T, [first, ...rest]: Path, value: Statement['value']): T {
  if (first === undefined) {
    const other =
      typeof value === 'boolean' ? !value : typeof value === 'number' ? value + 1 : `not ${value}`;
    return other as T;
  }
  const copy = (Array.isArray(node) ? [...node] : { ...node }) as Record<string | number, unknown>;
  copy[first] = otherwise(copy[first], rest, value);
  return copy as T;
}

/** Mutation testing runs this file hundreds of times. */
const numRuns = process.env.MUTATION ? 2 : 12;

describe.each<RunName>(['cluster', 'sentinel', 'standalone'])('%s', (name) => {
  const run = storedRun(name);
  const numbered = run.events.map((event, index): RunEvent => ({ ...event, seq: index + 1 }));
  const judged = (events: readonly RunEvent[]) => evaluate({ ...evidenceOf(run), events });

  test('changing any one recorded field prevents a pass', async () => {
    const all = statements(numbered);
    const byField = Map.groupBy(all, ({ path }) =>
      path.filter((p) => typeof p === 'string').join(),
    );
    // each field as often as any other, however many lines have it
    const any = fc.constantFrom(...byField.values()).chain((some) => fc.constantFrom(...some));
    await fc.assert(
      fc.property(any, ({ place, path, value }) => {
        const events = numbered.with(place, otherwise(numbered[place] as RunEvent, path, value));
        expect(judged(events).verdict).not.toBe('pass');
      }),
      { numRuns, seed: 31 },
    );
  });

  test('neither passes nor fails when lines are missing', async () => {
    const closing = numbered.findIndex(
      (event) => event.kind === 'phase' && event.name === 'report',
    );
    await fc.assert(
      fc.property(fc.nat(closing - 1), fc.constantFrom(1, 3, 30), (from, count) => {
        const { verdict, findings } = judged(numbered.toSpliced(from, count));
        expect(findings.filter((finding) => finding.verdict === 'fail')).toEqual([]);
        expect(verdict).toBe('inconclusive');
      }),
      { numRuns: Math.ceil(numRuns / 2), seed: 32 },
    );
  });
});
