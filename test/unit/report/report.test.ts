import Ajv2020 from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { reasonsOf } from '../../../src/checker/compose.ts';
import { evaluate } from '../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import type { FaultTarget } from '../../../src/model/fault.ts';
import type { Report } from '../../../src/model/report.ts';
import { firstViolation } from '../../../src/model/schema/nodes.ts';
import { comparedParts, reportJsonSchema } from '../../../src/model/schema/report.ts';
import { answers } from '../../../src/report/answers/answers.ts';
import { headline } from '../../../src/report/answers/headline.ts';
import { buildReport, timeShares } from '../../../src/report/build.ts';
import { causesOf } from '../../../src/report/causes.ts';
import { compareWithPrevious } from '../../../src/report/compare/previous-run.ts';
import { checkList } from '../../../src/report/html/check-list.ts';
import { junitXml } from '../../../src/report/junit-xml.ts';
import { summaryMarkdown } from '../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../src/report/summary-text.ts';
import { doneText } from '../../../src/report/text/fault-text.ts';
import { type ScriptOptions, scriptRun } from '../checker/script.ts';
import { idOf, ranges, victim } from '../checker/script-plan.ts';
import { checked, storedRun } from '../checker/stored/stored-run.ts';

function reportOf(options: ScriptOptions = {}): Report {
  const evidence = scriptRun(options);
  return buildReport({
    toolVersion: '0.1.0',
    run: { id: 'r1', seed: 1, startedAt: '2026-01-01T00:00:00.000Z', wallMs: 101_000 },
    environment: {
      provider: 'embedded',
      kubernetes: 'embedded',
      redis: '7.0.15',
      topology: 'cluster',
      fidelity: [],
      host: { platform: 'linux', cpus: 2, node: 'v24.0.0' },
      clockErrorMs: 0.3,
    },
    plan: evidence.plan,
    events: evidence.events,
    evaluation: evaluate(evidence),
    evidence: [{ file: 'history.ndjson', sha256: '0'.repeat(64) }],
  });
}

const noPromotion: ScriptOptions = {
  promotedMs: null,
  releasedMs: 52_000,
  backMs: 56_000,
  endMs: 130_000,
};

describe('report.json', () => {
  const validate = new Ajv2020.default({ strict: true, allErrors: true }).compile(
    reportJsonSchema(),
  );

  test.each([
    ['a healthy run', {}],
    ['a run with reds', noPromotion],
    [
      'a run that ended early',
      {
        events: (events: ScriptOptions['events'] extends undefined ? never : readonly never[]) =>
          events.slice(0, 3),
      },
    ],
  ])('of %s fits its schema, also after a round trip', (_, options) => {
    const report: unknown = JSON.parse(JSON.stringify(reportOf(options as ScriptOptions)));
    expect(validate(report), JSON.stringify(validate.errors)).toBe(true);
  });

  test.each(['cluster', 'sentinel', 'standalone', 'two-masters'] as const)(
    'of a real run of %s does, and compares with itself',
    (name) => {
      const report = checked(storedRun(name));
      expect(validate(JSON.parse(JSON.stringify(report))), JSON.stringify(validate.errors)).toBe(
        true,
      );
      expect(compareWithPrevious([report], report)?.regressed).toBe(false);
    },
  );

  test('the schema refuses invalid reports', () => {
    const report = reportOf();
    const without = { ...report, operations: { ...report.operations, lost: undefined } };
    for (const wrong of [
      { ...report, verdict: 'maybe' },
      JSON.parse(JSON.stringify(without)),
      { ...report, checks: [{ ...report.checks[0], verdict: 'maybe' }] },
    ]) {
      expect(validate(wrong)).toBe(false);
    }
  });

  test('every property of the schema says what it is', () => {
    const undescribed: string[] = [];
    const walk = (node: unknown, path: string) => {
      if (typeof node !== 'object' || node === null) return;
      const { properties, items, anyOf } = node as Record<string, unknown>;
      for (const [name, child] of Object.entries(
        (properties ?? {}) as Record<string, { description?: string }>,
      )) {
        if (!child.description) undescribed.push(`${path}.${name}`);
        if (/(Ms|Us)$/.test(name) && !['latencyUs', 'predictedMs'].includes(name)) {
          expect(child.description, `${path}.${name}`).toMatch(/ms|µs/);
        }
        walk(child, `${path}.${name}`);
      }
      walk(items, `${path}[]`);
      for (const child of (anyOf ?? []) as unknown[]) walk(child, path);
    };
    walk(reportJsonSchema(), '');
    expect(undescribed).toEqual([]);
  });

  test('time is divided once, however the phases overlap', () => {
    const phases = [
      { name: 'load-before', beginMs: 0, endMs: 10_000 },
      { name: 'settle', beginMs: 4000, endMs: 6000 },
      { name: 'drain', beginMs: 10_000, endMs: 11_000 },
    ];
    expect(timeShares(phases, 12_000)).toEqual({
      windowsMs: 8000,
      redisMs: 2000,
      clusterMs: 0,
      toolMs: 2000,
    });
  });
});

test('a refused upgrade is not reported as carried out', () => {
  const upgraded = (refusal: string | null, more: { hookFailed?: true } = {}) =>
    reportOf({
      name: 'upgrade',
      events: (events) =>
        events.flatMap((event): RunEvent[] => {
          if (event.kind !== 'fault') return [event];
          if (event.stage !== 'inject') return refusal === null ? [event] : [];
          const resize = { addedServers: [], addedSentinels: [], removed: [] };
          const change = { changes: [], restarted: [], resize, newPassword: false, refusal };
          return [event, { kind: 'rollout', atUs: event.atUs, faultId: 'f1', ...change, ...more }];
        }),
    });
  expect(headline(upgraded(null))).toBe('Master redis-0 upgraded (sample set-up)');
  const refused = upgraded('spec: Forbidden');
  expect(headline(refused)).toBe('The API server refused the upgrade (sample set-up)');
  expect(answers(refused, null).slice(0, 3)).toMatchObject([
    { topic: 'verdict', answer: 'Failed' },
    { topic: 'target', answer: 'None' },
    { topic: 'outage', answer: 'Not measured' },
  ]);
  const stopped = upgraded('pre-upgrade hooks failed', { hookFailed: true });
  expect(headline(stopped)).toBe('A hook failed and stopped the upgrade (sample set-up)');
  expect(answers(stopped, null)[1]).toMatchObject({ topic: 'target', answer: 'None' });
  expect(JSON.stringify(stopped.checks.filter(({ verdict }) => verdict === 'fail'))).not.toMatch(
    /API server|immutable/,
  );
});

describe('a fault with several targets', () => {
  const second = { ...victim, pod: 'redis-1', uid: 'uid-1', nodeId: idOf(1), slots: [ranges[1]] };
  const third = { ...second, pod: 'redis-4', uid: 'uid-4', role: 'slave' as const, slots: [] };
  const hitting = (targets: readonly FaultTarget[]) =>
    reportOf({
      name: 'node-stop',
      events: (events) => events.map((e) => (e.kind === 'fault' ? { ...e, targets } : e)),
    });
  const report = hitting([victim, second, third]);

  test('is one fault in the headline and in junit.xml, with all its targets', () => {
    expect(doneText(report)).toBe('3 pods lost with a whole node');
    expect(doneText(hitting([victim, second]))).toBe('redis-0 and redis-1 lost with a whole node');
    expect(junitXml(report)).toContain(
      '<testsuite name="f1: node-stop of redis-0, redis-1 and redis-4"',
    );
  });
  test('names each target in the summary, the terminal and the page', () => {
    for (const { target } of report.faults) {
      expect(summaryMarkdown(report)).toContain(`### f1: node-stop of ${target.pod} (`);
      expect(summaryText(report, 'report')).toContain(`node-stop of ${target.pod}, `);
    }
  });
  test('reports a target without slots that did not come back', () => {
    const [, , gone] = report.faults;
    const lost = { ...report, faults: gone ? [{ ...gone, mode: 'unrecovered' as const }] : [] };
    expect(summaryMarkdown(lost)).toContain('; it did not come back');
  });
  test('has a finding of the same check for each, apart in the page', () => {
    const ids = checkList(report.checks).markup.match(/id="check-promotion[^"]*"/g);
    expect(ids).toEqual(['id="check-promotion"', 'id="check-promotion-2"']);
  });
});

describe('the terminal', () => {
  const report = reportOf();
  test('shows the events that happened, and a predicted promotion that did not', () => {
    const [fault] = report.faults;
    if (!fault) throw new Error('no fault');
    const never = { ...fault.timeline, suspectedMs: null, promotedMs: null };
    const told = (change: object) =>
      summaryText({ ...report, faults: [{ ...fault, ...change }] }, 'report');
    expect(told({})).toMatch(/ {2}suspected/);
    const late = told({ timeline: never });
    expect(late).not.toMatch(/ {2}suspected/);
    expect(late).toMatch(/ {2}promoted {4}no \(predicted/);
    expect(told({ timeline: never, predictedMs: null, newIp: fault.oldIp })).not.toMatch(
      /^ {2}(promoted|address) /m,
    );
  });
  test('does not compare a handover with the prediction for a lost master', () => {
    const [fault] = report.faults;
    if (!fault) throw new Error('no fault');
    const timeline = { ...fault.timeline, promotedMs: 8000, stoppedMs: 10_000 };
    const text = summaryText({ ...report, faults: [{ ...fault, timeline }] }, 'report');
    expect(text).toMatch(/^ {2}promoted {4}-2\.0s$/m);
  });
  test('ends with the verdict, the first five causes and every reason that comes from no check', () => {
    const checks = report.checks.map((check) => ({
      ...check,
      verdict: 'inconclusive' as const,
      observed: `nobody looked at ${check.id}`,
    }));
    const reasons = [...reasonsOf(checks), 'cannot clean up'];
    const told = summaryText({ ...report, checks, reasons }, 'report');
    const [why = '', ...rest] = told.split('\n\n').slice(-3);
    expect(why).toMatch(/^PASS {2}Master redis-0 deleted \(sample set-up\)\n/);
    expect(why.match(/nobody looked at/g)).toHaveLength(5);
    expect(why).toMatch(/ {2}cannot clean up\n {2}and \d+ more, above$/);
    expect(rest.join('\n')).toMatch(
      /Acknowledged writes lost \(RPO\) .*\n {2}Return at a new address .*\nreport: report\/report\.html/,
    );
  });
  test('shows the last note of each check in a passed run, and no notes in a failed one', () => {
    const [first, second, ...rest] = report.checks;
    if (!first || !second) throw new Error('the script has checks');
    const notes = ['one ghost', 'two ghosts'].map((note) => ({ ...first, note }));
    const noted = (checks: Report['checks'], verdict: Report['verdict']) =>
      causesOf({ ...report, checks, verdict, reasons: reasonsOf(checks) }).map(({ text }) => text);
    expect(noted([...notes, second, ...rest], 'pass')).toEqual(['two ghosts']);
    const red = { ...second, verdict: 'fail' as const, why: 'It never starts' };
    expect(noted([...notes, red, ...rest], 'fail')).toEqual(['It never starts']);
  });
  test('names what was done to whom, also when it was not the same each time', () => {
    const [fault] = report.faults;
    if (!fault) throw new Error('no fault');
    const of = (...names: (typeof fault.name)[]) =>
      headline({
        ...report,
        faults: names.map((name, index) => ({ ...fault, name, id: `f${index}` })),
      });
    expect(of('master-delete', 'master-delete')).toBe('Master deleted twice (sample set-up)');
    expect(of('process-pause', 'process-kill', 'process-pause')).toBe(
      'Master frozen twice and killed (sample set-up)',
    );
    expect(of('process-pause', 'process-kill')).toBe(
      'Master redis-0 frozen; Master redis-0 killed (sample set-up)',
    );
    expect(of('process-pause', 'process-kill', 'partition')).toBe(
      '3 faults injected (sample set-up)',
    );
  });
  test('says once that the machine was too busy, with all checks that it left inconclusive', () => {
    const checks = report.checks.map((check, index) => ({
      ...check,
      ...(index < 4
        ? { verdict: 'inconclusive' as const, observed: `not green for ${index} s`, starved: true }
        : {}),
    }));
    const busy = { ...report, checks, reasons: reasonsOf(checks) };
    expect(causesOf(busy)).toEqual([
      {
        text: expect.stringMatching(/^The host was overloaded/),
        checks: checks.slice(0, 4),
      },
    ]);
  });
  test('compares with the previous run only when there is one', () => {
    expect(summaryText(report, 'report')).not.toContain('previous run');
    const slow = { ...report.operations, longestOutageMs: 60_000 };
    const lastTime = compareWithPrevious([report], { ...report, operations: slow });
    expect(summaryText(report, 'report', lastTime)).toMatch(
      /Slower than the previous run +Yes: write outage 1m0s, previously 7\.5s/,
    );
  });
});

describe('the terminal summary', () => {
  const report = reportOf();
  test('groups the checks by fault', () => {
    const faults = report.faults.flatMap((fault) => [fault, { ...fault, id: 'f2' }]);
    const checks = report.checks.flatMap((check): Report['checks'] =>
      check.id === 'promotion' ? [check, { ...check, faultId: 'f2', verdict: 'fail' }] : [check],
    );
    const [f1, f2, wholeRun] = summaryText({ ...report, faults, checks }, 'r')
      .trim()
      .split('\n\n');
    expect(f1).toMatch(/^f1: master-delete .*\n {2}ok {4}promotion /s);
    expect(f2).toMatch(/^f2: master-delete .*\n {2}FAIL {2}promotion /s);
    expect(wholeRun).toMatch(/^Whole run\n.* counter-continuity /s);
    expect(wholeRun).not.toContain('  promotion ');
  });
  test('leaves out what is unknown about the environment', () => {
    const unknown = { topology: 'unknown', redis: 'unknown', kubernetes: 'unknown' } as const;
    const environment = { ...report.environment, ...unknown, provider: 'kind' as const };
    expect(summaryText({ ...report, environment }, 'r')).toMatch(/^kind, seed /m);
  });
});

describe('summary.md', () => {
  test('names the limitations of the run, such as load by port-forward', () => {
    const report = reportOf();
    const environment = { ...report.environment, fidelity: ['load goes by port-forward'] };
    expect(summaryMarkdown({ ...report, environment })).toContain(
      '### Limitations of this run\n\n- load goes by port-forward',
    );
  });

  test('keeps an acronym in the list of several faults', () => {
    const report = reportOf();
    const second = report.faults.map((fault) => ({ ...fault, id: 'f2', name: 'dns' as const }));
    expect(summaryMarkdown({ ...report, faults: [...report.faults, ...second] })).toContain(
      'master redis-0 deleted; master redis-0 left without DNS',
    );
  });

  test('answers first what a reader asks first', () => {
    const text = summaryMarkdown(reportOf());
    const head = text.split('\n').slice(0, 7).join('\n');
    expect(head).toContain('## ✅ Pass: Master redis-0 deleted');
    expect(head).toContain('**Result** Passed: 15 of 15 checks passed');
    expect(head).toContain('**Fault target** redis-0: master of slots 0-5460, deleted');
    expect(head).toContain(
      '**Write outage (RTO)** 7.5s: budget 13.0s (10.0s predicted + 3.0s margin)\n',
    );
    expect(text).toMatch(/The figures in full.*a replica was promoted after 7\.4s/s);
    expect(head).toMatch(
      /\*\*Acknowledged writes lost \(RPO\)\*\* None: all [\d,]+ acknowledged writes were kept/,
    );
    expect(head).not.toContain('previous run');
  });

  test('says what broke, and why, in a run that failed', () => {
    const text = summaryMarkdown(reportOf(noPromotion));
    expect(text).toContain('## ❌ Fail: ');
    expect(text).toContain('**Result** Failed: 2 of 15 checks failed');
    expect(text).toMatch(/### Why\n\n- nothing was promoted.*The cause is unknown \(promotion/);
    expect(text).toContain('| ❌ fail | promotion |');
  });

  test('lists an expected failure once, as expected', () => {
    const report = reportOf();
    const checks = report.checks.map((check) =>
      ['data-kept', 'no-duplicates'].includes(check.id)
        ? { ...check, verdict: 'fail' as const, expectedRed: true, why: 'No volume' }
        : check,
    );
    const text = summaryMarkdown({ ...report, checks, reasons: reasonsOf(checks) });
    expect(text).toContain('### Notes\n\n- As expected: No volume (no-duplicates, data-kept)\n\n');
  });

  test('shows the worst fault of a campaign, and each passed check once', () => {
    const report = reportOf();
    const [fault] = report.faults;
    if (!fault) throw new Error('no fault');
    const ids = ['f1', 'f2', 'f3'];
    const faults = ids.map((id) => ({
      ...fault,
      id,
      verdict: id === 'f2' ? ('fail' as const) : ('pass' as const),
    }));
    const checks = report.checks.flatMap((check) =>
      check.faultId === undefined ? [check] : ids.map((faultId) => ({ ...check, faultId })),
    );
    const text = summaryMarkdown({ ...report, faults, checks });
    expect(text).toContain('## ✅ Pass: Master deleted 3 times');
    const [seen = '', folded = ''] = text.split('<details><summary>Charts of the other faults');
    expect(seen.match(/title f\d/g)).toEqual(['title f2']);
    expect(folded.match(/title f\d/g)).toEqual(['title f1', 'title f3']);
    expect(text.match(/^\| ✅ pass \| promotion \| passed 3 times/gm)).toHaveLength(1);
  });

  test('text of others cannot break out of the table, nor make it too long for GitHub', () => {
    const report = reportOf();
    const [first] = report.checks;
    if (!first) throw new Error('no check');
    const nasty = {
      ...first,
      verdict: 'fail' as const,
      observed: '</details>|`x`\n# [a](http://b) @octocat',
      evidence: Array.from({ length: 50 }, () => 'é'.repeat(5000)),
    };
    const text = summaryMarkdown({
      ...report,
      checks: [...report.checks, ...Array.from({ length: 500 }, () => nasty)],
    });
    expect(new TextEncoder().encode(text).length).toBeLessThan(900_000);
    expect(text).toContain('&lt;/details&gt;\\|\\`x\\` # \\[a\\](http://b) @<!-- -->octocat');
    expect(text).not.toMatch(/^# /m);
    expect(text).toContain('Cut here');
  });

  test('of 10,000 failed findings it is below 900 KiB, says where the rest is, and leaves nothing open', () => {
    const report = reportOf(noPromotion);
    const red = report.checks.find(({ verdict }) => verdict === 'fail');
    if (!red) throw new Error('the script has a red check');
    const evidence = ['what was said', 'and when'];
    const checks = Array.from({ length: 10_000 }, (_, index) => ({
      ...red,
      evidence,
      faultId: `f${index}`,
    }));
    const text = summaryMarkdown({ ...report, checks });
    expect(new TextEncoder().encode(text).length).toBeLessThan(900 * 1024);
    expect(text).toMatch(/Cut here: report\.json has the rest, \d+ KiB more\.\n$/);
    expect(text.split('<details>').length).toBe(text.split('</details>').length);
    expect(text.split('```').length % 2).toBe(1);
  });
});

describe('junit.xml', () => {
  test('a failing check is a failure of its fault’s suite, and the counts agree', () => {
    const xml = junitXml(reportOf(noPromotion));
    expect(xml).toContain(
      '<testsuite name="f1: master-delete of redis-0" tests="9" failures="2" errors="0" skipped="0"',
    );
    expect(xml).toContain('<failure message="nothing was promoted');
    expect(xml).toMatch(
      /<testsuites name="redis-k8s-chaos" tests="15" failures="2" errors="0" skipped="0" time="101.000">/,
    );
  });

  test('what could not be decided is skipped, infrastructure trouble is an error', () => {
    const early = reportOf({ events: (events) => events.filter(({ atUs }) => atUs < 19e6) });
    expect(junitXml(early)).toContain('<skipped message="inconclusive: ');
    const error = { ...reportOf(), verdict: 'error' as const, reasons: ['disk full'] };
    expect(junitXml(error)).toContain('<error message="disk full">');
  });

  test('every character that XML has no place for is escaped or replaced', () => {
    const report = reportOf();
    const [first] = report.checks;
    if (!first) throw new Error('no check');
    const nasty = {
      ...first,
      verdict: 'fail' as const,
      observed: 'a<b>&"c"\u0000\u001b[31m\ud800',
    };
    const xml = junitXml({ ...report, checks: [nasty] });
    expect(xml).toContain('a&lt;b&gt;&amp;&quot;c&quot;\uFFFD\uFFFD[31m\uFFFD');
  });
});

describe('validation of a stored report', () => {
  const report = reportOf();
  const violation = (changes: object) => firstViolation(comparedParts, { ...report, ...changes });

  test('accepts fields and names that a later version adds', () => {
    const checks = [{ ...report.checks[0], id: 'a-later-check', later: 1 }];
    expect(violation({ checks, later: true })).toBeNull();
  });

  test.each([
    [{ operations: undefined }, '/operations is missing'],
    [{ reasons: ['fine', 7] }, '/reasons/1 must be of type string'],
    [{ verdict: 'maybe' }, '/verdict must be one of pass, fail, inconclusive, error'],
    [{ operations: { ...report.operations, ok: -1 } }, '/operations/ok must be at least 0'],
  ])('names the place and the problem (%#)', (changes, message) => {
    expect(violation(changes)).toBe(message);
  });
});
