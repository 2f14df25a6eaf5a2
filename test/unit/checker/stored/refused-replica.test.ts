import { expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { evidenceOf, storedRun } from './stored-run.ts';

const evidence = evidenceOf(storedRun('starved-masterauth'));
const formedWith = (edit: (event: RunEvent) => RunEvent) =>
  evaluate({ ...evidence, events: evidence.events.map(edit) }).findings.find(
    ({ id }) => id === 'topology-formed',
  );

test('a starved host does not excuse a replica whose login is refused', () => {
  expect(formedWith((event) => event)).toMatchObject({ verdict: 'fail' });
});

test('it excuses a replica whose log has another reason', () => {
  const lines = ['# Timeout connecting to the MASTER...'];
  const found = formedWith((event) => (event.kind === 'log-excerpt' ? { ...event, lines } : event));
  expect(found).toMatchObject({ verdict: 'inconclusive' });
});

test.each([
  ['Job', 'inconclusive'],
  ['ReplicaSet', 'fail'],
])('beside a running pod of a %s, the refusal gives: %s', (kind, verdict) => {
  const found = formedWith((event) =>
    event.kind === 'pod' && event.part === 'app' && event.pod.owner
      ? { ...event, part: 'other', pod: { ...event.pod, owner: { ...event.pod.owner, kind } } }
      : event,
  );
  expect(found).toMatchObject({ verdict });
});
