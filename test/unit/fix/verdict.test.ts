import { describe, expect, test } from 'vitest';
import { conclude } from '../../../src/fix/conclude.ts';
import { reviewRollout } from '../../../src/fix/rollout.ts';
import { runRounds } from '../../../src/fix/rounds.ts';
import { confirmSetting, reviewOtherSettings } from '../../../src/fix/settings.ts';
import { fixResultLines } from '../../../src/fix/text.ts';
import type { ServerSettings } from '../../../src/model/event/settings.ts';
import { crashStep, stepsOf } from '../../../src/model/fault-step.ts';
import type { Report } from '../../../src/model/report.ts';
import type { ServerFacts } from '../../../src/model/server-facts.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import type { MadeChange } from '../../../src/patch/ports.ts';
import { type SettingGoal, variableMark } from '../../../src/remedy/goal.ts';
import { plainText } from '../../../src/report/text/terminal-lines.ts';
import type { RunPlan, Trial } from '../../../src/trials/trial.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';

type Outcome = Partial<Report> & Partial<Pick<Trial, 'servers'>>;
type Outcomes = Readonly<Record<string, Outcome>>;

function server(
  settings: ServerSettings['settings'],
  more: Partial<ServerSettings> = {},
): ServerSettings {
  return { pod: 'redis-0', workload: 'redis', role: 'master', configFile: null, settings, ...more };
}

function goal(name: string, value: string): SettingGoal {
  const kind = name.startsWith('sentinel') ? 'sentinel' : 'data';
  return {
    kind: 'setting',
    name,
    value,
    server: { kind, workload: { name: 'redis' } } as ServerFacts,
  };
}

const correction = { snippet: null, goals: [goal('appendonly', 'yes')] };
const change: MadeChange = {
  proposals: [
    { source: 'cause', id: 'known', reason: '', workload: 'redis', title: '', correction },
    { source: 'lint', id: 'rule', reason: '', workload: 'redis', title: '', correction },
  ],
  correction,
  written: [],
  sideEffects: [],
};
const { plan } = reportOf();
const passing = (more: Partial<Finding> = {}): Outcome => ({
  checks: [findingOf({ id: 'data-kept', ...more })],
});
const failing = (more: Partial<Finding> = {}): Outcome => ({
  verdict: 'fail',
  ...passing({ verdict: 'fail', ...more }),
});
const before = failing({ cause: { id: 'known' } });

/** Expects exactly these runs, in this order. */
async function withRuns<T>(outcomes: Outcomes, work: (run: RunPlan) => Promise<T>): Promise<T> {
  const names: string[] = [];
  const result = await work(async ({ name }) => {
    names.push(name);
    const { servers = [server({ appendonly: 'yes' })], ...report } = outcomes[name] ?? {};
    return {
      name,
      reportDir: name,
      reported: [],
      servers,
      report: reportOf({ faults: [faultOf({})], ...report }),
    };
  });
  expect(names).toEqual(Object.keys(outcomes));
  return result;
}

/** The verdict, whether the patch is verified, and what proved its change. */
async function judged(outcomes: Outcomes, growths = 1): Promise<string> {
  let calls = 0;
  const patching = { changes: [change], extend: async () => calls++ < growths };
  const rounds = await withRuns(outcomes, (run) =>
    runRounds({ original: plan, patched: plan }, patching, run),
  );
  const { verdict, patch, changes } = conclude({
    ...rounds,
    changes: [change],
    left: [],
    trials: [],
    hasPassed: rounds.reviews.every(({ objections }) => !objections?.length),
    patch: { path: '', root: '', files: [], diff: '' },
    linted: { servers: [], findings: [], suppressed: [] },
  });
  if (patch?.isHarmful) return `${verdict} harmful`;
  return `${verdict} ${patch?.isVerified ? 'verified' : 'unverified'} ${changes[0]?.provedBy}`;
}

test('a failure that no change addresses is left with that reason', async () => {
  const last = await withRuns({ before }, (run) => run({ name: 'before' }));
  const linted = { servers: [], findings: [], suppressed: [] };
  const evidence = { last, linted, reviews: [], left: [], trials: [], earlier: [], patch: null };
  const reasons = (changes) =>
    conclude({ ...evidence, changes }).left.map(({ whyLeft }) => whyLeft);
  expect(reasons([])).toEqual(['No mechanical correction was found for it']);
  expect(reasons([change])).toEqual([undefined]);
});

test('a crash that is left has its log lines', async () => {
  const exit = { kind: 'exit', summary: 'a crashed', lines: ['chmod: not permitted'] };
  const crashed = failing({ diagnostics: [exit, { ...exit, kind: 'errors' }] });
  const last = await withRuns({ before: crashed }, (run) => run({ name: 'before' }));
  const linted = { servers: [], findings: [], suppressed: [] };
  const evidence = { last, linted, reviews: [], left: [], trials: [], earlier: [], changes: [] };
  expect(conclude({ ...evidence, patch: null }).left[0].exits).toEqual([exit]);
});

describe('a patch with which the run fails again', () => {
  const alternatives = [{ id: 'next', explanation: '', fix: { summary: '' } }];
  const twoFit = failing({ cause: { id: 'known', alternatives } });

  async function fixed(outcomes: Outcomes) {
    const tried = new Set();
    const patching = {
      changes: [],
      async extend({ causes }) {
        patching.changes = [change];
        return causes.some((id) => !tried.has(id) && tried.add(id));
      },
    };
    const rounds = await withRuns(outcomes, (run) =>
      runRounds({ original: plan, patched: plan }, patching, run),
    );
    const patch = { path: 'fix.patch', root: '.', files: [], diff: 'd' };
    const result = conclude({
      ...rounds,
      ...{ changes: [change], cureCount: 1, patch, cure: patch, only: null, procedure: null },
      ...{ left: [], questions: [], migrations: [], trials: [...rounds.earlier, rounds.last] },
      hasPassed: rounds.last.report.verdict === 'pass',
      linted: { servers: [], findings: [], suppressed: [] },
    });
    return { tried: [...tried], result, text: plainText(fixResultLines(result)) };
  }

  test('is no cure, is not offered, and leads to the brief', async () => {
    const { result, text } = await fixed({ before, 'round-1': before });
    expect(result).toMatchObject({ verdict: 'fail', patch: { refutedBy: ['data-kept'] } });
    expect(text).not.toMatch(/\bcure\b|git apply/i);
    expect(text).toMatch(/not cured.*writes lost: .*round-1\/brief.md.*fix --base/s);
  });

  test.each([
    ['Change it', /^No fix is known: the usual one is in the patch/],
    ['Change more', /^Change more$/],
  ])('never has the failed advice again, when the run says %s', async (summary, printed) => {
    const advised = (own) => failing({ cause: { id: 'known' }, fix: { summary: own } });
    const { result } = await fixed({ before: advised('Change it'), 'round-1': advised(summary) });
    expect(result.left[0].fix.summary).toMatch(printed);
  });

  test.each([
    ['pass', 'run'],
    ['inconclusive', 'lint'],
  ])('credits a change whose own check is now a %s to %s', async (verdict, provedBy) => {
    const checks = [...failing({ id: 'metrics' }).checks, ...passing({ verdict }).checks];
    const { result } = await fixed({ before, 'round-1': { verdict: 'fail', checks } });
    expect(result.changes[0].provedBy).toBe(provedBy);
  });

  test('is still offered if only another check fails', async () => {
    const { result, text } = await fixed({ before, 'round-1': failing({ id: 'metrics' }) });
    expect(result.patch.refutedBy).toBeUndefined();
    expect(text).toContain('git apply');
  });

  test('grows by the remedy of the next cause, which a cure does not need', async () => {
    const second = await fixed({ before: twoFit, 'round-1': twoFit, 'round-2': passing() });
    expect([second.tried, second.result.verdict]).toEqual([['known', 'next'], 'pass']);
    expect((await fixed({ before: twoFit, 'round-1': passing() })).tried).toEqual(['known']);
  });
});

describe('a cure of a deletion', () => {
  const deleted = (aim: string, asMaster: boolean, outcome = passing()): Outcome => ({
    ...outcome,
    faults: [
      {
        ...faultOf({}),
        return: { planned: 'during-election', aim, asMaster, isRaceOpen: asMaster },
      },
    ],
  });
  const lost = deleted('hit', true, before);

  async function objections(outcomes: Outcomes) {
    let calls = 0;
    const patching = { changes: [change], extend: async () => calls++ === 0 };
    const { reviews } = await withRuns({ before: lost, ...outcomes }, (run) =>
      runRounds({ original: plan, patched: plan }, patching, run),
    );
    return reviews.flatMap((review) => review.objections?.map(({ verdict }) => verdict) ?? []);
  }

  test.each(['hit', 'waited', 'handover'])('needs no further run after %s', async (aim) => {
    expect(await objections({ 'round-1': deleted(aim, false) })).toEqual([]);
  });

  test('is tried with an aimed return if its pass had none', async () => {
    const outcomes = {
      'round-1': passing(),
      'faults-of-before': deleted('waited', false),
      'deletion-during-election': lost,
    };
    expect(await objections(outcomes)).toEqual(['fail']);
  });

  test.each([
    ['closes the race', deleted('waited', false), []],
    ['misses again', deleted('missed', false), ['inconclusive']],
    ['passes with a second master', deleted('hit', true), ['inconclusive']],
    ['loses writes', lost, ['fail']],
  ])('is tried again after luck, and that run %s', async (_, again, expected) => {
    for (const lucky of [deleted('missed', false), deleted('hit', true)])
      expect(await objections({ 'round-1': lucky, 'deletion-during-election': again })).toEqual(
        expected,
      );
  });
});

describe('a cure of a crash', () => {
  const killed = (
    stage: string,
    { provider = 'embedded', isRaceOpen = true, crash = true } = {},
  ): Outcome => ({
    ...passing(),
    faultList: { steps: [{ ...crashStep, crash }], repetitions: 1, minutes: null },
    environment: { ...reportOf().environment, provider },
    faults: [
      { ...faultOf({}), name: 'process-kill', return: { when: `${stage}-election`, isRaceOpen } },
    ],
  });
  const cured = (how = {}) => ({
    before: { ...killed('before', how), ...before },
    'round-1': killed('before', how),
  });
  const early = { ...cured(), 'return-before-election': killed('before') };
  const late = { 'return-after-election': killed('after') };
  const patched = { ...plan, faults: { ...plan.faults, crash: true } };

  async function reviewed(outcomes: Outcomes, own = patched) {
    let calls = 0;
    const patching = { changes: [change], extend: async () => calls++ === 0 };
    const { reviews } = await withRuns(outcomes, (run) =>
      runRounds({ original: own, patched: own }, patching, run),
    );
    return reviews.flatMap(({ objections = [], notes = [] }) => [
      ...objections.map(({ verdict }) => verdict),
      ...notes,
    ]);
  }

  test('stands after all three returns', async () => {
    expect(
      await reviewed({ ...early, 'return-during-election': killed('during'), ...late }),
    ).toEqual([]);
  });

  test.each(['fail', 'inconclusive'])('takes the verdict %s of a return', async (verdict) => {
    expect(await reviewed({ ...early, 'return-during-election': { verdict } })).toEqual([verdict]);
  });

  test('needs no further run where the race is not open, or another fault failed', async () => {
    expect(await reviewed(cured({ isRaceOpen: false }))).toEqual([]);
    const other = { ...killed('before'), ...failing({ cause: { id: 'known' }, faultId: 'f9' }) };
    expect(await reviewed({ ...cured(), before: other })).toEqual([]);
  });

  test('keeps its verdict, with a note, where the returns are not arranged', async () => {
    const note = (why: string) => [expect.stringContaining(`was not tested: ${why}`)];
    expect(await reviewed(cured({ provider: 'kind' }))).toEqual(note('kind cannot'));
    expect(await reviewed(cured({ crash: false }), plan)).toEqual(note('add --crash'));
    const missed = {
      'return-during-election': killed('after'),
      'return-during-election-again': killed('after'),
    };
    expect(await reviewed({ ...early, ...missed, ...late })).toEqual(note('in return-during'));
  });

  test('repeats no return for a server that waits for the election', async () => {
    const waiting = {
      'return-before-election': killed('after'),
      'return-during-election': killed('after'),
    };
    expect(await reviewed({ ...cured(), ...waiting, ...late })).toEqual([
      expect.stringContaining('even after the earliest restart'),
    ]);
  });

  test('grows by the correction of a failed return, and then meets all three again', async () => {
    const names: string[] = [];
    const patching = { changes: [change], extend: async ({ causes }) => causes.length > 0 };
    const { last, reviews } = await runRounds(
      { original: patched, patched },
      patching,
      async ({ name }, { faults }) => {
        const stage = faults.steps?.[0]?.return?.split('-')[0];
        const fails = name === 'before' || (stage === 'during' && !names.includes('round-2'));
        names.push(stage ?? name);
        return { name, report: reportOf({ ...killed(stage ?? 'before'), ...(fails && before) }) };
      },
    );
    expect(names.slice(1).join(' ')).toBe('round-1 before during round-2 before during after');
    expect(last?.name).toBe('round-2');
    expect(reviews.flatMap(({ objections = [] }) => objections)).toEqual([]);
  });
});

describe('a fresh install', () => {
  const unread = { answer: 'ERR unknown command', isRefused: true };
  const oneStale = [server({ appendonly: 'yes' }), server({ appendonly: 'no' })];
  test.each<[string, Outcome, string]>([
    ['passes', passing(), 'pass verified run'],
    ['fails', failing(), 'fail unverified lint'],
    ['does not decide', { verdict: 'inconclusive' }, 'inconclusive unverified lint'],
    ['lacks the failed check', {}, 'inconclusive unverified lint'],
    [
      'excuses the failure',
      passing({ verdict: 'fail', expectedRed: true }),
      'fail unverified lint',
    ],
    ['still loses data', passing({ dataLoss: 'allowed' }), 'inconclusive unverified lint'],
    [
      'has a server with the old value',
      { ...passing(), servers: oneStale },
      'fail unverified nothing',
    ],
    [
      'hides its settings',
      { ...passing(), servers: [server({}, { unread })] },
      'pass unverified run',
    ],
  ])('that %s', async (_, outcome, expected) => {
    expect(await judged({ before, 'round-1': outcome })).toBe(expected);
  });

  test('must still show the workloads that worked', async () => {
    const shown = passing({ subjects: [{ kind: 'workload', name: 'Deployment/web' }] });
    expect(await judged({ before: shown, 'round-1': shown })).toBe('pass verified lint');
    expect(await judged({ before: shown, 'round-1': passing() })).toBe(
      'inconclusive unverified lint',
    );
  });

  test('must pass the very fault that failed', async () => {
    const faults = [{ ...faultOf({}), hold: 'none' } as const];
    const withRepeat = (outcome: Outcome) =>
      judged({ before: { ...before, faults }, 'round-1': passing(), 'faults-of-before': outcome });
    expect(await withRepeat({ ...passing(), faults })).toBe('pass verified run');
    expect(await withRepeat({ ...failing(), faults })).toBe('fail unverified lint');
    expect(await withRepeat(passing())).toBe('inconclusive unverified lint');
  });

  test('gets no credit for a failure that goes by itself', async () => {
    const runs = { before: failing(), 'round-1': passing() };
    expect(await judged({ ...runs, 'before-again': passing() })).toBe(
      'inconclusive unverified lint',
    );
    expect(await judged({ ...runs, 'before-again': failing() })).toBe('pass verified lint');
  });

  test('shows harm if only the patched files fail', async () => {
    expect(await judged({ before: passing(), 'round-1': failing() })).toBe('fail harmful');
  });

  test('is tried three times at most', async () => {
    const runs = { before, 'round-1': before, 'round-2': before, 'round-3': before };
    expect(await judged(runs, Infinity)).toBe('fail unverified lint');
  });
});

test.each<[string, Outcomes, string]>([
  ['passes', { upgrade: {} }, ''],
  ['does not decide', { upgrade: { verdict: 'inconclusive' } }, 'inconclusive'],
  ['fails where a restart passes', { upgrade: failing(), 'restart-before': {} }, 'harm,fail'],
  [
    'fails in a new way',
    { upgrade: failing(), 'restart-before': failing({ id: 'promotion' }) },
    'fail',
  ],
  [
    'meets a defect that stays',
    { upgrade: failing(), 'restart-before': failing(), 'restart-after': failing() },
    'fail,fail',
  ],
  [
    'meets the old defect',
    { upgrade: failing(), 'restart-before': failing(), 'restart-after': {} },
    'migration',
  ],
])('an upgrade that %s', async (_, outcomes, expected) => {
  expect((await rollout(outcomes)).result).toBe(expected);
});

async function rollout(outcomes: Outcomes, first: Outcome = {}) {
  const trial = await withRuns({ before: first }, (run) => run({ name: 'before' }));
  const withFault = (name) => ({ ...plan, faults: { ...plan.faults, name, steps: [] } });
  const restart = withFault('rolling-restart');
  const given = {
    upgrade: { plan: withFault('upgrade'), restart, affectsServers: true },
    patched: plan,
    before: trial,
    last: trial,
    extendPatch: async () => false,
  };
  const faults = [];
  const {
    objections = [],
    risks = [],
    notes,
  } = await withRuns(outcomes, (run) =>
    reviewRollout(given, (head, own) => {
      faults.push(
        stepsOf(own.faults)
          .map(({ fault }) => fault)
          .join(),
      );
      return run(head, own);
    }),
  );
  const result = [
    ...objections.map(({ verdict, isHarm }) => (isHarm ? 'harm' : verdict)),
    ...risks.map(() => 'migration'),
  ].join();
  return { result, faults, notes: notes?.join() };
}

describe('the upgrade of a cluster', () => {
  const cluster = { servers: [server({}), server({}, { role: 'replica' })] };
  const both = { faults: [faultOf({}), { ...faultOf({}), id: 'f2', name: 'upgrade' }] };
  const failsIn = (faultId) => ({ ...both, ...failing({ faultId }) });

  test('starts after a failover, as do its controls', async () => {
    const runs = {
      upgrade: failsIn('f2'),
      'restart-before': failsIn('f2'),
      'upgrade-fresh': failing(),
      'restart-after': both,
    };
    expect(await rollout(runs, cluster)).toMatchObject({
      result: 'migration',
      faults: [
        'master-delete,upgrade',
        'master-delete,rolling-restart',
        'upgrade',
        'master-delete,rolling-restart',
      ],
    });
  });

  test('is neither blamed nor excused by what the old files fail in that failover', async () => {
    expect((await rollout({ upgrade: failsIn('f1'), 'upgrade-fresh': {} }, cluster)).result).toBe(
      '',
    );
    const runs = { upgrade: failsIn('f2'), 'restart-before': failsIn('f1') };
    expect((await rollout(runs, cluster)).result).toBe('harm,fail');
  });

  test('does not pass without its rollout', async () => {
    const runs = { upgrade: {}, 'upgrade-fresh': { verdict: 'inconclusive' } };
    expect((await rollout(runs, cluster)).result).toBe('inconclusive');
  });

  test('starts from a fresh install if the old files do not recover, and says so', async () => {
    const broken = failing({ id: 'ip-rewrite', faultId: 'f1' });
    const notes = expect.stringContaining('do not recover from a failover');
    expect(await rollout({ upgrade: {} }, { ...cluster, ...broken })).toEqual({
      result: '',
      faults: ['upgrade'],
      notes,
    });
    expect(await rollout({ upgrade: broken, 'upgrade-fresh': {} }, cluster)).toEqual({
      result: '',
      faults: ['master-delete,upgrade', 'upgrade'],
      notes: expect.stringContaining('does not pass a failover'),
    });
  });
});

test.each([
  ['passes', passing(), ['before', 'round-1', 'upgrade-1']],
  ['fails', failing(), ['before', 'round-1']],
])('a failed rollout extends the patch, whose next rollout %s', async (_, second, answered) => {
  const known = new Set();
  const extend = async ({ causes }) => causes.some((id) => !known.has(id) && known.add(id));
  const runs = {
    before,
    'round-1': passing(),
    'upgrade-1': failing({ cause: { id: 'second' } }),
    'round-2': passing(),
    'upgrade-2': second,
  };
  const { earlier, last } = await withRuns(runs, (run) =>
    runRounds(
      { original: plan, patched: plan },
      { changes: [change], extend },
      run,
      run,
      async (round) => {
        const upgrade = await run({ name: round.last.name.replace('round', 'upgrade') });
        return (await round.extendPatch(upgrade)) ? null : {};
      },
    ),
  );
  expect([...earlier, last].map(({ name }) => name)).toEqual([...answered, 'round-2']);
});

test.each([
  ['none', true],
  [faultOf({}).hold, false],
])('a pass with the hold %s gets a note on unlike faults: %s', async (hold, isUnlike) => {
  let calls = 0;
  const patching = { changes: [change], extend: async () => calls++ < 1 };
  const runs = { before: { faults: [{ ...faultOf({}), hold }] }, 'round-1': {} };
  const { reviews } = await withRuns(runs, (run) =>
    runRounds({ original: plan, patched: plan }, patching, run),
  );
  expect(JSON.stringify(reviews).includes('cannot be compared')).toBe(isUnlike);
});

test.each([
  ['cure', true],
  ['cure and hardening', false],
])('with a verified patch of the %s, the cure is verified: %s', (diff, isVerified) => {
  const linted = { servers: [], findings: [], suppressed: [] };
  const evidence = {
    linted,
    reviews: [],
    left: [],
    earlier: [],
    trials: [],
    changes: [],
    hasPassed: true,
  };
  expect(conclude({ ...evidence, patch: { diff }, cure: { diff: 'cure' } })).toMatchObject({
    patch: { isVerified: true },
    cure: { isVerified },
  });
});

test.each([
  ['maxmemory', '1mb', 'maxmemory', '1048576', '1000000'],
  ['save', '300 100', 'save', '3600 1 300 100', '300 1000'],
  ['replica-announce-ip', variableMark, 'replica-announce-ip', '10.0.0.1', '$(POD_IP)'],
  ['masterauth', variableMark, 'masterauth', '[the password]', ''],
  ['sentinel monitor', 'main redis-0 6379 2', 'sentinel quorum main', '2', '3'],
  ['sentinel failover-timeout', 'main 5000', 'sentinel failover-timeout main', '5000', '50000'],
])('%s is compared in the form that a server reports', (name, value, key, right, wrong) => {
  const role = name.startsWith('sentinel') ? 'sentinel' : 'master';
  const states = [{ [key]: right }, { [key]: wrong }, {}].map(
    (settings) => confirmSetting(goal(name, value), [server(settings, { role })]).state,
  );
  expect(states).toEqual(['confirmed', 'different', 'unconfirmed']);
});

test('a patch may change another setting, but not turn the snapshots off', () => {
  const withSave = (save: string) =>
    reviewOtherSettings(
      [change],
      [server({ appendonly: 'no', save: '60 1' })],
      [server({ appendonly: 'yes', save })],
    );
  expect(withSave('60 1')).toEqual({ objections: [], notes: [] });
  expect(withSave('30 1')).toEqual({ objections: [], notes: [expect.stringContaining('save')] });
  expect(withSave('').objections).toMatchObject([{ verdict: 'fail' }]);
});

test.each([
  ['is tried if it corrects an error of lint', true, { 'round-1': passing() }],
  ['is not tried otherwise', false, {}],
])('after an error of the first run, the patch %s', async (_, isError, later) => {
  let calls = 0;
  const proposals = change.proposals.map((one) => ({ ...one, isError }));
  const patching = { changes: [{ ...change, proposals }], extend: async () => calls++ === 0 };
  const { last } = await withRuns({ before: { verdict: 'error', faults: [] }, ...later }, (run) =>
    runRounds({ original: plan, patched: plan }, patching, run),
  );
  expect(last?.name).toBe(isError ? 'round-1' : undefined);
});
