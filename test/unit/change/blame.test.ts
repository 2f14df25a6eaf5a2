import { describe, expect, test } from 'vitest';
import { blame } from '../../../src/change/compare/blame.ts';
import { seededRandom } from '../../../src/platform/random.ts';

/** Goal: a failure blocks only if the change has it twice and the base never, with the fewest runs. */

const steps = { install: 0, deletion: 1, crash: 2, rollout: 1 };

/** Each failure is `CHECK STEP [SUBJECT]`, and one that ends with `?` is an open race. */
function run(...failures) {
  return { hasVerdict: true, gaps: [], passes: [], failures: failures.map((text) => seen(text)) };
}
function seen(text, more = {}) {
  const [check, step = 'deletion', subject = null] = text.replace('?', '').split(' ');
  const finding = { id: check, observed: text, faultId: 'f1', ...more };
  const isRace = text.endsWith('?');
  return {
    check,
    step,
    subject,
    rank: steps[step],
    finding: { ...finding, ...(isRace && { isRace }) },
  };
}
const undecided = { ...run(), hasVerdict: false };
const open = (of, ...texts) => ({ ...of, gaps: texts.map((text) => seen(text)) });
const stalledIn = (of, text) => ({ ...of, gaps: [seen(text, { doubt: 'stall' })] });
const shortened = (of) => ({ ...of, lastRank: steps.deletion });
const passing = (of, ...texts) => ({ ...of, passes: texts.map((text) => seen(text)) });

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
const stalled = stalledIn(run('promotion'), 'no-ghosts');
const job = open(run(), 'app-survives crash job');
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
  ['a check that the failure of the base leaves open', [run('ip-rewrite')], [open(ghosts, 'ip-rewrite')], 'pass', 'cbbb'],
  ['two sides that never form', [run('topology-formed install')], [run('topology-formed install')], 'pass', 'cb'],
  ['a change that never forms', [run('topology-formed install')], [ghosts], 'fail', 'cbcbb'],
  ['a refused upgrade, which no restart could share', [run('upgrade-accepted rollout')], [run()], 'fail', 'cc'],
  ['an upgrade that an old failure leaves undecided', [open(run('no-ghosts rollout'), 'upgrade-accepted rollout')], [run('no-ghosts rollout')], 'pass', 'cb'],
  ['an upgrade that is undecided by itself', [open(run(), 'upgrade-accepted rollout')], [run('no-ghosts rollout')], 'inconclusive', 'cbc'],
  ['an undecided change', [undecided], [run()], 'inconclusive', 'cc'],
  ['a change that is undecided once', [undecided, run()], [run()], 'pass', 'cc'],
  ['an undecided run that is a repeat already', [{ ...undecided, isRepeat: true }], [run()], 'inconclusive', 'c'],
  ['an undecided base', [ghosts], [undecided], 'inconclusive', 'cbb'],
  ['a base that is undecided once', [ghosts], [undecided, run()], 'fail', 'cbbcbb'],
  ['an old failure beside a stall', [stalledIn(ghosts, 'data-kept')], [ghosts], 'inconclusive', 'cbc'],
  ['a new failure that a stall hid once beside an old one', [stalled, run('promotion', 'no-ghosts')], [run('promotion')], 'fail', 'cbccbb'],
  ['a new failure that stalls keep from recurring', [stalled, run('promotion', 'no-ghosts'), stalled], [run('promotion')], 'inconclusive', 'cbccc'],
  ['an old failure beside a new gap', [open(ghosts, 'data-kept')], [ghosts], 'inconclusive', 'cbc'],
  ["an old failure beside the base's gap", [open(ghosts, 'data-kept')], [open(ghosts, 'data-kept')], 'pass', 'cb'],
  ["a new failure before the base's stall", [ghosts], [stalledIn(run(), 'promotion crash')], 'fail', 'cbcbb'],
  ["a new failure after the base's stall", [run('no-ghosts crash')], [stalledIn(run(), 'promotion')], 'inconclusive', 'cbb'],
  ['a new failure that the base passes beside a stall', [ghosts], [passing(stalledIn(run(), 'promotion'), 'no-ghosts')], 'fail', 'cbcbb'],
  ['a check that both sides leave undecided', [job], [job], 'pass', 'cb'],
  ['an undecided check that the base fails', [job], [run('app-survives crash job')], 'pass', 'cb'],
  ['a check that only the change leaves undecided', [job], [run()], 'inconclusive', 'cbc'],
  ['another undecided subject', [open(run(), 'app-survives crash web')], [job], 'inconclusive', 'cbc'],
  ['an undecided check behind a base that never forms', [job], [run('topology-formed install')], 'inconclusive', 'cbc'],
  ['a check that a stall leaves undecided in the base', [job], [stalledIn(run(), 'app-survives crash job')], 'inconclusive', 'cbc'],
  ['a stall on both sides', [stalledIn(run(), 'promotion')], [stalledIn(run(), 'promotion')], 'inconclusive', 'cc'],
  ['two runs that each decide what the other leaves', [stalledIn(run(), 'promotion'), passing(stalledIn(run(), 'no-ghosts crash'), 'promotion')], [run()], 'pass', 'cc'],
  ['the same with a run that ended early', [{ ...stalledIn(run(), 'promotion'), isCut: true, reached: 1 }, passing(stalledIn(run(), 'no-ghosts crash'), 'promotion')], [run()], 'inconclusive', 'cc'],
  ['a sure contradiction, which needs no repeat', [{ ...run(), failures: [seen('single-master', { contradiction: 'sure' })] }, run()], [run()], 'fail', 'cbbb'],
  ['a failure that the base has in a stalled run', [ghosts], [stalledIn(ghosts, 'promotion')], 'pass', 'cb'],
  ['a check that the base leaves open without a failure', [ghosts], [open(run(), 'no-ghosts')], 'inconclusive', 'cbb'],
  ['a new failure beside shortened controls', [ghosts], [run(), shortened(run())], 'fail', 'cbcbb'],
  ['a later loss, of which shortened controls say nothing', [ghosts, run('data-kept crash')], [shortened(run()), run(), run(), run('data-kept crash')], 'pass', 'cbcbbb'],
  ['an old failure in a shortened repeat of an undecided run', [undecided, shortened(ghosts)], [ghosts], 'inconclusive', 'ccb'],
  ['any failure without a control', [ghosts, run()], null, 'fail', 'c'],
  ['an open race without a control', [run(...race)], null, 'pass', 'c'],
])('%s', (_, change, base, verdict, order) => {
  expect(play(change, base)).toMatchObject({ verdict, order });
});

test("a failure of the base's whole run excuses no step", () => {
  const whole = run('auth-enforced install');
  whole.failures[0].rank = 1;
  expect(play([run('data-kept crash')], [whole]).verdict).toBe('fail');
});

test('a repair gets credit, but not in a rollout, which stops the same pods on both sides', () => {
  const both = (step) => [`no-ghosts ${step}`, `promotion ${step}`];
  const statesIn = (step) => play([run(both(step)[0])], [run(...both(step))]).states;
  expect(statesIn('deletion')).toEqual(['no-ghosts old', 'promotion cured']);
  expect(statesIn('rollout')).toEqual(['no-ghosts old', 'promotion old']);
});

test('a change gets no credit for a step that it never reached', () => {
  const base = { ...run('no-ghosts', 'data-kept crash'), reached: 2 };
  expect(play([ghosts], [base]).states).toEqual(['no-ghosts old', 'data-kept old']);
  expect(play([{ ...ghosts, reached: 2 }], [base]).states).toContain('data-kept cured');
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
