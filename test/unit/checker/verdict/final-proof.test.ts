import { expect, test } from 'vitest';
import { hasEnded, unprovenFindings } from '../../../../src/checker/verdict/final-proof.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import type { FinalState } from '../../../../src/model/verdict/subject.ts';

const cart = { kind: 'probe', name: 'cart' } as const;
const faults = [{ id: 'f1' }, { id: 'f2' }];
const ending = (state: FinalState['state']) => [{ subject: cart, state, text: 'was seen so' }];
const found = (faultId: string, verdict: Finding['verdict'], more = {}): Finding => ({
  id: 'probe-recovers',
  verdict,
  expected: '',
  observed: '',
  evidence: [],
  faultId,
  subjects: [cart],
  ...more,
});
const excused = found('f1', 'fail', { expectedRed: true });

test.each<[string, FinalState['state'], Finding[], string[]]>([
  ['a pass', 'works', [found('f2', 'pass')], []],
  ['a pass', 'fails', [found('f2', 'pass')], ['fail']],
  ['a pass', 'unknown', [found('f2', 'pass')], ['inconclusive']],
  ['no finding', 'unknown', [], ['inconclusive']],
  ['its failure', 'fails', [found('f1', 'fail')], []],
  ['its doubt', 'unknown', [found('f1', 'inconclusive')], []],
  ['its doubt', 'fails', [found('f1', 'inconclusive')], ['fail']],
  [
    'a superseded doubt',
    'unknown',
    [found('f1', 'inconclusive', { decidedBy: 'f1.2' })],
    ['inconclusive'],
  ],
  [
    "another probe's failure",
    'fails',
    [found('f1', 'fail', { subjects: [{ ...cart, name: 'login' }] })],
    ['fail'],
  ],
  ['an excused failure', 'fails', [excused], []],
  ['an excused failure and a pass', 'fails', [excused, found('f2', 'pass')], ['fail']],
])('after %s, a subject whose final state is "%s"', (_, state, judged, verdicts) => {
  expect(unprovenFindings(ending(state), judged, faults)).toMatchObject(
    verdicts.map((verdict) => ({ verdict, faultId: 'f2', observed: 'probe cart was seen so' })),
  );
});

test('trouble has ended only for a subject that is shown to work', () => {
  const doubt = found('f1.2', 'inconclusive');
  expect(hasEnded(ending('works'), doubt)).toBe(true);
  for (const states of [ending('unknown'), ending('fails'), []]) {
    expect(hasEnded(states, doubt)).toBe(false);
  }
});

test('a final failure that a stall puts in doubt is not told beside an earlier doubt', () => {
  const stalled = (one: Finding): Finding => ({ ...one, verdict: 'inconclusive' });
  const after = (verdict: Finding['verdict']) =>
    unprovenFindings(ending('fails'), [found('f1', verdict)], faults, stalled);
  expect(after('inconclusive')).toEqual([]);
  expect(after('pass')).toHaveLength(1);
});

// biome-ignore format: one case in each line
test.each([
  ['an excused failure of its whole check', 0, [{ ...excused, subjects: undefined }]],
  ['an excused failure of another check', 1, [{ ...excused, id: 'promotion', subjects: undefined }]],
  ['a pass and then an excused failure', 0, [found('f1', 'pass'), { ...excused, faultId: 'f2' }]],
  ['an excused failure and then a doubt', 0, [excused, found('f2', 'inconclusive')]],
])('after %s, a broken subject gets %i more findings', (_, count, judged) => {
  expect(unprovenFindings(ending('fails'), judged, faults)).toHaveLength(count);
});

test('a run without a fault needs no proof', () => {
  expect(unprovenFindings(ending('fails'), [], [])).toEqual([]);
});

test('only the finding of a probe names a probe', () => {
  const states = [
    ...ending('fails'),
    { subject: { kind: 'worker', name: 'mail' }, state: 'fails' },
  ];
  expect(unprovenFindings(states, [], faults).map(({ probe }) => probe)).toEqual([
    'cart',
    undefined,
  ]);
});

test.each([
  ['another probe', true, {}],
  ['all probes', false, { subjects: undefined }],
  ['the servers', true, { id: 'promotion' }],
])('with one broken probe, the trouble of %s has ended: %s', (_, ended, change) => {
  const states = [...ending('works'), { subject: { ...cart, name: 'login' }, state: 'fails' }];
  expect(hasEnded(states, found('f1', 'inconclusive', change))).toBe(ended);
});
