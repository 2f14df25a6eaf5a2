import { describe, expect, test } from 'vitest';
import { blame } from '../../../src/change/compare/blame.ts';
import { seededRandom } from '../../../src/platform/random.ts';

/** Goal: a failure blocks only if the change has it twice and the base never, with the fewest runs. */

const steps = { install: 0, deletion: 1, crash: 2, rollout: 1 };

/** Each failure is `CHECK STEP [SUBJECT]`, and one that ends with `?` is an open race. */
function run(...failures) {
  return {
    isDecided: true,
    open: [],
    failures: failures.map((text) => {
      const [check, step = 'deletion', subject = null] = text.replace('?', '').split(' ');
      const finding = { id: check, observed: text, ...(text.endsWith('?') && { isRace: true }) };
      return { check, step, subject, rank: steps[step], finding };
    }),
  };
}
const undecided = { ...run(), isDecided: false };

/** Makes the runs that the rule asks for. A side's last outcome repeats. */
function play(change, base) {
  const made = { change: [], base: [] };
  const order = [];
  for (let side = 'change'; ;) {
    const script = { change, base }[side];
    const next = typeof script === 'function' ? script() : script[made[side].length];
    made[side].push(next ?? script.at(-1));
    order.push(side[0]);
    const decision = blame(made.change, base && made.base);
    if (decision.next.length === 0) {
      const states = decision.compared.map(({ check, state }) => `${check} ${state}`);
      return { verdict: decision.verdict, order: order.join(''), states };
    }
    [side] = decision.next;
  }
}

const [ghosts, late] = [run('no-ghosts'), run('outage-within-budget')];
const stalled = { ...run('promotion'), isDecided: false, open: ['no-ghosts'] };
const race = ['counter-continuity?', 'linearizable?', 'single-master?'];

// biome-ignore format: one case in each line
test.each([
  ['a change that passes', [run()], [ghosts], 'pass', 'c'],
  ['a failure that the base has', [ghosts], [ghosts], 'pass', 'cb'],
  ['a failure that only the third run of the base has', [ghosts], [run(), run(), ghosts], 'pass', 'cbcbb'],
  ['a new failure', [ghosts], [run()], 'fail', 'cbcbb'],
  ['a failure that does not repeat', [ghosts, run()], [run()], 'pass', 'cbc'],
  ['a new failure beside an old one', [run('no-ghosts', 'promotion')], [ghosts], 'fail', 'cbcbb'],
  ['a further subject', [run('routes-kept deletion web')], [run('routes-kept deletion worker')], 'fail', 'cbcbb'],
  ['two failures of a step that the base passes', [ghosts, late], [run()], 'fail', 'cbcbb'],
  ['two failures of a step that the base fails', [ghosts, late], [run('promotion')], 'pass', 'cbc'],
  ['lost writes', [run('counter-continuity'), run()], [run()], 'fail', 'cbbb'],
  ["a loss in a deletion, beside the base's in the crash", [run('data-kept')], [run('no-ghosts', 'data-kept crash')], 'fail', 'cbbb'],
  ["lost writes behind the base's open race", [run('counter-continuity')], [run(...race)], 'pass', 'cb'],
  ["lost keys behind the base's open race", [run('data-kept')], [run(...race)], 'fail', 'cbbb'],
  ['a new open race', [run(...race)], [run()], 'fail', 'cbcbb'],
  ['a race that is open once', [run(...race), run()], [run()], 'pass', 'cbc'],
  ['a step that the base never reaches', [run('data-kept crash')], [ghosts], 'pass', 'cbbb'],
  ['a step that the base passes after its failure', [run('data-kept crash')], [ghosts, { ...ghosts, reached: 2 }], 'fail', 'cbbb'],
  ['a step that the base reaches once', [run('data-kept crash')], [ghosts, run(), ghosts], 'fail', 'cbbb'],
  ['a check that the failure of the base leaves open', [run('ip-rewrite')], [{ ...ghosts, open: ['ip-rewrite'] }], 'pass', 'cbbb'],
  ['two sides that never form', [run('topology-formed install')], [run('topology-formed install')], 'pass', 'cb'],
  ['a change that never forms', [run('topology-formed install')], [ghosts], 'fail', 'cbcbb'],
  ['a refused upgrade, which no restart could share', [run('upgrade-accepted rollout')], [run()], 'fail', 'cc'],
  ['an undecided change', [undecided], [run()], 'inconclusive', 'cc'],
  ['a change that is undecided once', [undecided, run()], [run()], 'pass', 'cc'],
  ['an undecided run that is a repeat already', [{ ...undecided, isRepeat: true }], [run()], 'inconclusive', 'c'],
  ['an undecided base', [ghosts], [undecided], 'inconclusive', 'cbb'],
  ['a base that is undecided once', [ghosts], [undecided, run()], 'fail', 'cbbcbb'],
  ['an old failure beside a stall', [{ ...ghosts, isDecided: false }], [ghosts], 'inconclusive', 'cbc'],
  ['a new failure that a stall hid once beside an old one', [stalled, run('promotion', 'no-ghosts')], [run('promotion')], 'fail', 'cbccbb'],
  ['a new failure that stalls keep from recurring', [stalled, run('promotion', 'no-ghosts'), stalled], [run('promotion')], 'inconclusive', 'cbccc'],
  ['an old failure beside a new gap', [{ ...ghosts, open: ['data-kept'] }], [ghosts], 'inconclusive', 'cbc'],
  ["an old failure beside the base's gap", [{ ...ghosts, open: ['data-kept'] }], [{ ...ghosts, open: ['data-kept'] }], 'pass', 'cb'],
  ['any failure without a control', [ghosts, run()], null, 'fail', 'c'],
  ['an open race without a control', [run(...race)], null, 'pass', 'c'],
])('%s', (_, change, base, verdict, order) => {
  expect(play(change, base)).toMatchObject({ verdict, order });
});

test("a failure of the base's whole run excuses no step", () => {
  const open = run('auth-enforced install');
  open.failures[0].rank = 1;
  expect(play([run('data-kept crash')], [open]).verdict).toBe('fail');
});

test('a repair gets credit, but not in a rollout, which stops the same pods on both sides', () => {
  const both = (step) => [`no-ghosts ${step}`, `promotion ${step}`];
  const statesIn = (step) => play([run(both(step)[0])], [run(...both(step))]).states;
  expect(statesIn('deletion')).toEqual(['no-ghosts old', 'promotion cured']);
  expect(statesIn('rollout')).toEqual(['no-ghosts old', 'promotion old']);
});

describe('a race that both sides have blocks its step', () => {
  const checks = 20_000;
  test.each([
    ['in under 4 % of checks', ['outage-within-budget'], [], 0.04],
    ['in under 4 % if it is open only at times', race, [], 0.04],
    ['never if it is always open', ['counter-continuity', ...race.slice(1)], race, 1 / checks],
    ['in under 11 % if it loses writes unseen', ['counter-continuity'], [], 0.11],
  ])('%s', (_, lost, won, limit) => {
    const random = seededRandom(155);
    const outcomes = [run(...lost), run(...won)];
    const shares = [0.05, 0.15, 0.25, 0.33, 0.4, 0.5, 0.7, 0.95].map((probability) => {
      const draw = () => outcomes[Number(random.next() >= probability)];
      const verdicts = Array.from({ length: checks }, () => play(draw, draw).verdict);
      return verdicts.filter((one) => one !== 'pass').length / checks;
    });
    expect(Math.max(...shares)).toBeLessThan(limit);
    // The race does strike, so the bound is no accident of the script.
    expect(Math.max(...shares)).toBeGreaterThanOrEqual(won.length > 0 ? 0 : limit * 0.75);
  });
});
