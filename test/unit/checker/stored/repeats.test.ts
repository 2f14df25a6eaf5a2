import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { buildHistory, historyOf } from '../../../../src/checker/history.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import { mayBeUndecided, undecidedFaults } from '../../../../src/checker/undecided.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import { stepsOf } from '../../../../src/model/fault-step.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { checkIds, checkTraits } from '../../../../src/model/verdict/checks.ts';
import type { ServerView } from '../../../../src/model/view.ts';
import { figuresOf } from '../../../../src/report/compare/figures.ts';
import { junitXml } from '../../../../src/report/junit-xml.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { trendRunOf } from '../../../../src/report/trend/trend-run.ts';
import { isSelf, nodes } from '../judging.ts';
import { scriptRun } from '../script.ts';
import { ranges } from '../script-plan.ts';
import { checked, evidenceOf, type StoredRun, storedRun } from './stored-run.ts';

const run = storedRun('repeated');
const whole = evidenceOf(run);
const repeatUs = run.events.find(({ kind }) => kind === 'repeat')?.atUs ?? 0;

/** The evidence that a run had at a moment. */
function until({ events, operations, ...rest }: StoredRun, atUs: number): Evidence {
  return evidenceOf({
    ...rest,
    events: events.filter((event) => event.atUs < atUs),
    operations: operations.filter(({ endUs }) => endUs < atUs),
  });
}

function beforeDrain(stored: StoredRun): Evidence {
  const drain = stored.events.find((event) => event.kind === 'phase' && event.name === 'drain');
  return until(stored, drain?.atUs ?? 0);
}

function edited(evidence: Evidence, change: (event: RunEvent) => RunEvent): Evidence {
  return { ...evidence, events: evidence.events.map(change) };
}

const named = (evidence: Evidence, name: FaultName) =>
  edited(evidence, (event) => (event.kind === 'fault' ? { ...event, name } : event));

function asserting(evidence: Evidence, assert: Partial<Plan['assert']>): Evidence {
  const { plan } = evidence;
  return { ...evidence, plan: { ...plan, assert: { ...plan.assert, ...assert } } };
}

describe('which faults a run repeats', () => {
  const stalled = until(run, repeatUs);

  test('one whose outage a stall explains, until a repeat has decided it', () => {
    expect(undecidedFaults(stalled)).toMatchObject([
      { number: 1, checks: expect.arrayContaining(['outage-within-budget']) },
    ]);
    expect(undecidedFaults(beforeDrain(run))).toEqual([]);
  });

  test.each(['cluster', 'sentinel', 'standalone', 'two-masters'] as const)(
    'none in the calm run %s',
    (name) => expect(undecidedFaults(beforeDrain(storedRun(name)))).toEqual([]),
  );

  test.each(['upgrade', 'image-upgrade', 'delete-with-claim'] as const)('never %s', (name) => {
    expect(undecidedFaults(named(stalled, name))).toEqual([]);
  });

  test('a calm run and an upgrade are not even judged under load', () => {
    expect(mayBeUndecided(stalled)).toBe(true);
    expect(mayBeUndecided(named(stalled, 'upgrade'))).toBe(false);
    expect(mayBeUndecided(scriptRun())).toBe(false);
  });

  test('none once a check has failed', () => {
    expect(undecidedFaults(asserting(beforeDrain(run), { outageBudgetMs: 3000 }))).toEqual([]);
  });

  /** The pods were not listed for 7 s shortly before the first fault. */
  const withUnlistedStart = (evidence: Evidence): Evidence => {
    const beginUs = evidence.events.find(({ kind }) => kind === 'fault')?.atUs ?? 0;
    const isDropped = ({ kind, atUs }: RunEvent) =>
      kind === 'listed' && atUs > beginUs - 9e6 && atUs < beginUs - 2e6;
    return { ...evidence, events: evidence.events.filter((event) => !isDropped(event)) };
  };

  test('none if the start is undecided, unless an expected failure may excuse that', () => {
    const unlisted = withUnlistedStart(stalled);
    expect(undecidedFaults(unlisted)).toEqual([]);
    expect(undecidedFaults(asserting(unlisted, { mustFail: ['data-kept'] }))).toHaveLength(1);
  });

  test('none if an earlier fault is not known to have landed, which the last may yet be', () => {
    const renamed: Evidence = {
      ...beforeDrain(run),
      events: JSON.parse(JSON.stringify(beforeDrain(run).events).replaceAll('"f1.2"', '"f2"')),
    };
    const unlanded = (id: string) =>
      undecidedFaults({
        ...renamed,
        events: renamed.events.filter(
          (event) =>
            event.kind !== 'repeat' &&
            !(event.kind === 'fault' && event.faultId === id && event.stage === 'landed'),
        ),
      });
    expect(unlanded('f2')).toContainEqual(expect.objectContaining({ number: 1 }));
    expect(unlanded('f1')).toEqual([]);
  });

  test('none whose set-up has not come back', () => {
    const release = run.events.find(
      (event) => event.kind === 'fault' && event.stage === 'released',
    );
    expect(undecidedFaults(until(run, (release?.atUs ?? 0) + 1))).toEqual([]);
  });

  test('a brief second owner is not left to a repeat, unlike a brief lack of one', () => {
    const relapsing = (change: (server: ServerView) => ServerView) =>
      scriptRun({
        view: (pod, ms, server) =>
          pod === 'redis-1' && ms > 60_000 && ms < 63_000 ? change(server) : server,
        events: (events) =>
          events.map((event) =>
            event.kind === 'host' && event.atUs === 61e6 ? { ...event, loopLagMs: 900 } : event,
          ),
      });
    const owning = (count: number) =>
      relapsing((server) =>
        nodes(server, (node) => (isSelf(node) ? { ...node, slots: ranges.slice(0, count) } : node)),
      );
    const repeated = (evidence: Evidence) => undecidedFaults(evidence).flatMap((one) => one.checks);
    for (const count of [0, 2]) {
      const slots = evaluate(owning(count)).findings.find(({ id }) => id === 'slots-covered');
      expect(slots?.verdict).toBe('inconclusive');
    }
    expect(repeated(owning(0))).toContain('slots-covered');
    expect(repeated(owning(2))).not.toContain('slots-covered');
  });

  test('a look at the history so far leaves it whole', () => {
    const builder = buildHistory(16);
    for (const operation of run.operations) builder.add(operation);
    const expected = historyOf(run.operations);
    expect(builder.soFar().endUs).toEqual(expected.endUs);
    expect(builder.finish().endUs).toEqual(expected.endUs);
  });
});

describe('what a repeat decides', () => {
  test('a clean one decides a stalled outage, and both attempts are in the report', () => {
    const report = checked(run);
    expect(report.verdict).toBe('pass');
    expect(report.superseded).toContainEqual(
      expect.objectContaining({ id: 'outage-within-budget', faultId: 'f1', decidedBy: 'f1.2' }),
    );
    expect(report.faults).toMatchObject([
      { id: 'f1', verdict: 'inconclusive', untimed: true },
      { id: 'f1.2', verdict: 'pass', repeats: 'f1' },
    ]);
    for (const text of [summaryText(report, 'report'), summaryMarkdown(report)]) {
      expect(text).toContain('f1.2 repeats f1');
      expect(text).toContain('a stall of the host may have lengthened it');
    }
  });

  test('a superseded finding has its doubt and its adjustment, and is in JUnit', () => {
    const report = checked(run);
    const outage = report.superseded?.find(({ id }) => id === 'outage-within-budget');
    expect(outage?.doubt).toBe('stall');
    expect(outage?.adjustments?.at(-1)).toEqual({
      step: 'repeat',
      from: 'inconclusive',
      to: 'superseded',
    });
    expect(junitXml(report)).toContain('<skipped message="inconclusive, and passed in f1.2: ');
  });

  test.each([
    [
      'stays undecided when the stall does not explain it',
      undefined,
      ['orders', 'news'],
      'inconclusive',
    ],
    ['stays undecided when the repeat does not judge it', ['*'], ['news'], 'inconclusive'],
    [
      'is decided when a stall explains it and the repeat judges it',
      ['*'],
      ['orders', 'news'],
      'pass',
    ],
  ])('a missing subscriber %s', (_, subscribers, inRepeat, verdict) => {
    const pods = run.report.faults.map(({ target }) => target.pod);
    const stallEndUs = 20e6;
    const polls = (faultId: string, stage: 'before' | 'after', names: string[]): RunEvent => ({
      kind: 'app-consumers',
      atUs: stallEndUs,
      faultId,
      stage,
      timeoutMs: 4000,
      samples: [5, 4, 3, 2, 1].map((agoS) => ({
        atUs: stallEndUs - agoS * 1e6,
        groups: [],
        subscriptions: names.map((name) => ({ name: `channel ${name}`, subscribers: 1, pods })),
        allListed: true,
      })),
    });
    const events = [
      ...whole.events,
      polls('f1', 'before', ['orders', 'news']),
      polls('f1', 'after', ['news']),
      polls('f1.2', 'before', inRepeat),
      polls('f1.2', 'after', inRepeat),
    ]
      .toSorted((a, b) => a.atUs - b.atUs)
      .map((event, seq) => ({ ...event, seq }));
    expect(evaluate(asserting({ ...whole, events }, { subscribers })).verdict).toBe(verdict);
  });

  test('the figures count both failovers, and have the times of the decided one', () => {
    const report = checked(run);
    const { failovers, outagesMs } = report.trials;
    expect([failovers, outagesMs]).toEqual([2, [report.operations.longestOutageMs]]);
    const figures = Object.fromEntries(figuresOf(report).map(({ id, value }) => [id, value]));
    expect(figures).toMatchObject({ outage: outagesMs[0], latency: null });
    expect(figures.promotion).toBeLessThan(4000);
    const outages = trendRunOf(report).samples.filter(({ id }) => id === 'outage');
    expect(outages.map(({ value }) => value)).toEqual(outagesMs);
  });

  test('a failure in the repeat stands', () => {
    const { verdict, findings } = evaluate(asserting(whole, { outageBudgetMs: 3000 }));
    expect(verdict).toBe('fail');
    expect(findings.find((one) => one.verdict === 'fail')?.faultId).toBe('f1.2');
  });

  test('a failure in the first attempt stands, although the repeat passes', () => {
    const calm = edited(whole, (event) => {
      if (event.kind === 'host') return { ...event, loopLagMs: 0, cpuPressure: 0, steal: 0 };
      if (event.kind === 'generator') return { ...event, maxLagUs: 0 };
      return event.kind === 'blind' ? { ...event, toUs: event.fromUs } : event;
    });
    const judged = evaluate(asserting(calm, { outageBudgetMs: 4500 }));
    expect(judged.faults.map((fault) => fault.verdict)).toEqual(['fail', 'pass']);
    expect(judged.verdict).toBe('fail');
  });

  test.each<[string, (event: RunEvent & { kind: 'fault' }) => RunEvent]>([
    ['missed', (event) => (event.stage === 'landed' ? { ...event, stage: 'missed' } : event)],
    ['was not held', (event) => (event.stage === 'injected' ? { ...event, held: false } : event)],
  ])('one that %s decides nothing', (_, change) => {
    const { verdict, superseded } = evaluate(
      edited(whole, (event) =>
        event.kind === 'fault' && event.faultId === 'f1.2' ? change(event) : event,
      ),
    );
    expect([verdict, superseded]).toEqual(['inconclusive', undefined]);
  });

  test('it does not count as a fault of the plan', () => {
    const plan = { ...whole.plan, faults: { ...whole.plan.faults, failovers: 2 } };
    expect(evaluate({ ...whole, plan }).reasons[0]).toBe('the run ended after 1 of 2 faults');
  });

  test("a step's expected failure is met or refuted by its repeat", () => {
    const [step] = stepsOf(whole.plan.faults);
    const steps = [{ ...step, mustFail: ['outage-within-budget' as const] }];
    const expecting = {
      ...whole,
      plan: { ...whole.plan, faults: { ...whole.plan.faults, steps } },
    };
    expect(evaluate(expecting).verdict).toBe('fail');
    expect(evaluate(asserting(expecting, { outageBudgetMs: 3000 })).verdict).toBe('pass');
  });

  test('never a check of the data', () => {
    const ofData = checkIds.filter((id) => checkTraits[id].breaks === 'data' || id === 'one-owner');
    expect(ofData.filter((id) => checkTraits[id].decidedByRepeat)).toEqual([]);
  });
});
