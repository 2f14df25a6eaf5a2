import { describe, expect, test } from 'vitest';
import { joinEvidence, judge } from '../../../../src/checker/evaluate.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import { buildReport } from '../../../../src/report/build.ts';
import { compareWithPrevious } from '../../../../src/report/compare/previous-run.ts';
import { html } from '../../../../src/report/html/markup.ts';
import { htmlPage, type PageInput } from '../../../../src/report/html/page.ts';
import { cardTable } from '../../../../src/report/html/table.ts';
import { type ScriptOptions, scriptRun } from '../../checker/script.ts';
import { recordedInput } from './recorded-pages.ts';

/**
 * Goal: report.html is one file that answers by itself, whatever the servers said and however long the
 * run was. Method: pages of scripted runs, read as text.
 */
function pageOf(...of: Parameters<typeof inputOf>): string {
  return htmlPage(inputOf(...of));
}

function inputOf(
  options: ScriptOptions = {},
  change: (operations: readonly Operation[]) => readonly Operation[] = (operations) => operations,
  slowerMs: number | null = null,
): PageInput {
  const scripted = scriptRun(options);
  const evidence = { ...scripted, operations: change(scripted.operations) };
  const joined = joinEvidence(evidence);
  const report = buildReport({
    toolVersion: '0.1.0',
    run: { id: 'r1', seed: 7, startedAt: '2026-01-01T00:00:00.000Z', wallMs: 101_000 },
    environment: {
      provider: 'embedded',
      kubernetes: 'embedded',
      redis: '7.0.15',
      topology: 'cluster',
      fidelity: ['<script>alert(1)</script>'],
      host: { platform: 'linux', cpus: 2, node: 'v24.0.0' },
      clockErrorMs: 0.3,
    },
    plan: evidence.plan,
    events: evidence.events,
    evaluation: judge(joined),
    evidence: [],
  });
  const lastTime =
    slowerMs === null
      ? null
      : compareWithPrevious(
          [{ ...report, operations: { ...report.operations, longestOutageMs: slowerMs } }],
          report,
        );
  const files = [
    {
      pod: 'redis-0',
      faultId: 'f1',
      before: `${'a'.repeat(40)} 10.0.0.1:6379@16379 myself,master - 0 1 1 connected 0-5460\n`,
      after: `${'a'.repeat(40)} 10.0.1.1:6379@16379 myself,slave - 9 9 9 connected 0-5460\n`,
    },
  ];
  return { report, evidence: joined, files, lastTime };
}

describe('report.html', () => {
  test('answers on its first screen: verdict, target, outage and loss', () => {
    const [first = ''] = pageOf().split('<section');
    for (const part of [
      'PASS',
      'Master redis-0 deleted',
      'Result</dt><dd><b>Passed</b>',
      'Fault target</dt><dd><b>redis-0</b> master of slots 0-5460, deleted',
      'Write outage (RTO)</dt><dd><b>7.',
      'Acknowledged writes lost (RPO)</dt><dd><b>None</b> all',
    ]) {
      expect(first).toContain(part);
    }
  });

  test('has the timeline next, and then the recovery beside its prediction', () => {
    const [, timeline, notes] = pageOf().split('<section');
    expect(timeline).toContain('id="fault-f1-redis-0"');
    expect(notes).toMatch(/id="notes".*predicted/s);
  });

  test('says in its badge that a pass needed a repeat', () => {
    const { report, ...input } = inputOf();
    const superseded = [{ ...report.checks[0], verdict: 'inconclusive', faultId: 'f1' }];
    const badge = (more) =>
      /class="verdict \w+">([^<]*)/.exec(htmlPage({ ...input, report: { ...report, ...more } }))[1];
    expect([{}, { superseded }, { superseded, verdict: 'fail' }].map(badge)).toEqual([
      'PASS',
      'PASS after a repeat',
      'FAIL',
    ]);
  });

  test('links to each log, whatever its name', () => {
    expect(htmlPage({ ...inputOf(), logs: ['logs/a#"b.log'] })).toContain(
      'href="logs/a%23%22b.log"',
    );
    expect(pageOf()).not.toContain('id="logs"');
  });

  test('says whether it is slower than last time, with both figures', () => {
    expect(pageOf({}, undefined, 100)).toMatch(
      /Slower than the previous run<\/dt><dd><b>Yes<\/b>[^<]*previously 100ms/,
    );
    // A pass that is no slower has the comparison only further down.
    expect(pageOf({}, undefined, 7000)).not.toContain('Slower than the previous run</dt>');
    expect(pageOf({}, undefined, 7000)).toContain('Compared with the previous run');
  });

  test('says in colour and in words what is bad, what is good and what is open', () => {
    const wiped = pageOf({
      history: (history) => {
        for (const entries of history.ledgers.values()) entries.splice(3, 2);
      },
    });
    expect(wiped).toMatch(/class="why fail"><h2>Why/);
    expect(wiped).toMatch(/class="bad"><dt>Acknowledged writes lost \(RPO\)<\/dt><dd><b>\d+ lost/);
    expect(pageOf()).toMatch(/class="good"><dt>Acknowledged writes lost \(RPO\)<\/dt><dd><b>No/);
  });

  test('puts the failed checks after the timeline, and only in a run that has some', () => {
    const page = pageOf({ promotedMs: null, releasedMs: 52_000, endMs: 130_000 });
    const [, , first = '', ...others] = page.split('<section');
    expect(first).toMatch(/^><details open>.* id="failed-checks".*id="check-promotion"/s);
    expect(first).not.toContain('<td class="pass">');
    expect(others.join()).not.toContain('id="check-promotion"');
    expect(pageOf()).not.toContain('failed-checks');
  });

  test('each cause leads to the rows of its checks', () => {
    const { report, ...input } = inputOf({ promotedMs: null, releasedMs: 52_000, endMs: 130_000 });
    const again = report.checks.flatMap((check) =>
      check.faultId === undefined ? [check] : [check, { ...check, faultId: 'f2' }],
    );
    for (const checks of [report.checks, again]) {
      const page = htmlPage({ ...input, report: { ...report, checks } });
      const [, why = ''] = /<div class="why fail">(.*?)<\/div>/s.exec(page) ?? [];
      const links = [...why.matchAll(/<a href="#([^"]+)">([^<]+)</g)];
      expect(links.length).toBeGreaterThan(0);
      for (const [, anchor = '', id = ''] of links) {
        expect(page).toMatch(new RegExp(`<tr id="${anchor}" [^>]*><td class="fail">.*?>${id}<`));
      }
    }
  });

  test('does not grow with a campaign: the worst faults are drawn, a check that always passed is one row', () => {
    const { report, ...input } = inputOf();
    const [fault] = report.faults;
    if (!fault) throw new Error('the script has a fault');
    const ids = Array.from({ length: 400 }, (_, index) => `f${index + 1}`);
    const faults = ids.map((id) => ({
      ...fault,
      id,
      verdict: id === 'f333' ? ('fail' as const) : ('pass' as const),
    }));
    const checks = report.checks.flatMap((check) =>
      check.faultId === undefined ? [check] : ids.map((faultId) => ({ ...check, faultId })),
    );
    const page = htmlPage({ ...input, report: { ...report, faults, checks } });
    expect(page.length).toBeLessThan(2_000_000);
    expect(page.match(/<div id="fault-/g)).toHaveLength(12);
    expect(page).toMatch(/<details open><summary><h2>[^<]+<span class="dim">[^<]+\(f333\)/);
    expect(page).toContain('the other 392 faults');
    expect(page.match(/passed 400 times/g)?.length).toBeGreaterThan(5);
    const missing = [...page.matchAll(/href="#([^"]+)"/g)].filter(
      ([, anchor]) => !page.includes(` id="${anchor}"`),
    );
    expect(missing).toEqual([]);
  });

  test('makes no requests and runs no script', () => {
    const page = pageOf();
    expect(page.match(/(?:src|href)="(?!#|data:,")[^"]*"/g)).toBeNull();
    expect(page).not.toMatch(/@import|url\((?!#)|<script|\son\w+=/);
    expect(page).toContain("default-src 'none'");
  });

  test('what a server or a manifest says is text, never markup', () => {
    const page = pageOf();
    expect(page).toContain('&lt;script&gt;alert(1)&lt;/script&gt;');
    const { report, ...input } = inputOf();
    const setup = { ...report.plan.setup, manifests: '<script>.yaml' };
    const named = htmlPage({ ...input, report: { ...report, plan: { ...report.plan, setup } } });
    expect(named).toContain('Run of <b>&lt;script&gt;.yaml</b>');
    expect(cardTable(null, ['"$&>'], [html`<tr><td>${'<td>'}</td></tr>`]).markup).toContain(
      '<td data-label="&quot;$&amp;&gt;">&lt;td&gt;</td>',
    );
  });

  test('control and bidi characters are shown as escapes, and line breaks stay', () => {
    expect(html`${'a\u202eb\u001b[2J\r\n\tc'}`.markup).toBe('a\\u202eb\\u001b[2J\n\tc');
  });

  test('draws the fault: bands, each server with its address, the three outcomes', () => {
    const page = pageOf();
    const [, svg = ''] = page.split('<svg');
    for (const part of ['down', 'redis-0', 'redis-5', 'master 10.0.0.2:6379', 'acknowledged']) {
      expect(svg).toContain(part);
    }
  });

  test('a partitioned or frozen server is not shown as down, and its times count from the fault', () => {
    const { report, ...input } = inputOf();
    const faults = report.faults.map((fault) => ({
      ...fault,
      timeline: { ...fault.timeline, stoppedMs: null },
    }));
    const [killed, frozen] = [report, { ...report, faults }].map((told) =>
      htmlPage({ ...input, report: told }),
    );
    expect(killed).toContain('>after the exit<');
    expect(killed).toMatch(/<text[^>]*>down</);
    expect(frozen).toContain('>after the fault<');
    expect(frozen).toMatch(/<text[^>]*>hit</);
    expect(frozen).not.toMatch(/<text[^>]*>down</);
  });

  test('passed checks are folded, and inconclusive ones are not', () => {
    expect(pageOf()).toMatch(/<details><summary><h2>Checks <span class="dim">\d+ passed/);
    const early = pageOf({ events: (events) => events.slice(0, 3) }, () => []);
    expect(early).toContain('<details open><summary><h2>Checks');
  });

  test('the chart draws a violation that never ended, in the server’s words as text', () => {
    const input = recordedInput('known-bad/no-rewrite');
    const { run } = input.evidence;
    const events = JSON.parse(JSON.stringify(run.events).replaceAll('"10.244.0.5"', '"<script>"'));
    const page = htmlPage({ ...input, evidence: { ...input.evidence, run: { ...run, events } } });
    expect(page).toContain('>ip-rewrite still fails</text>');
    expect(page).toMatch(/<text[^>]*>redis-cluster-0 announces &lt;script&gt;/);
    expect(page).not.toContain('<script');
  });

  test('the chart draws a workload that stayed unready', () => {
    const page = htmlPage(recordedInput('applications/readiness-fails-slowly'));
    expect(page).toContain('>not ready</text>');
    expect(page).toMatch(/>\w+\/\S+ still fails<\/text>/);
  });

  test('a failure without a duration is named in the chart, and not drawn as lasting', () => {
    const page = pageOf({
      history: (history) => {
        for (const entries of history.ledgers.values()) entries.splice(3, 2);
      },
    });
    const greenBand = 'rgb(59,143,90)';
    expect(page).toMatch(/the run failed [^<]*counter-continuity[^<]*<\/text>/);
    expect(page).not.toContain('still fails');
    expect(page).not.toContain(greenBand);
    expect(pageOf()).toContain(greenBand);
  });

  test('lists every lost request with the server that acknowledged it', () => {
    const page = pageOf({
      history: (history) => {
        for (const entries of history.ledgers.values()) entries.splice(3, 2);
      },
    });
    const [, table = ''] = page.split('id="requests"');
    expect(table).toMatch(/<b>\d+<\/b> of \S+ acknowledged, and missing/);
    expect(table).toMatch(/<td>got \d+<\/td><td>redis-\d<\/td>/);
  });

  test('draws the requests that contradict, the wrong ones marked; none where nothing does', () => {
    const page = pageOf({
      history: (history) => {
        for (const entries of history.ledgers.values()) entries.splice(3, 2);
      },
    });
    const [, drawn = ''] = page.split('<svg class="requests"');
    expect(drawn).toMatch(/<g class="wrong"><text[^>]*>[^<]+, redis-\d<\/text>.*?got \d+/);
    expect(drawn).toContain('<g class="good">');
    expect(pageOf()).not.toContain('class="requests"');
  });

  test('marks the address that was rewritten on disk', () => {
    const page = pageOf();
    expect(page).toContain('<details open><summary>redis-0, before and after f1');
    expect(page).toMatch(
      /a{40} <mark>10\.0\.1\.1:6379@16379<\/mark> <mark>myself,slave<\/mark> - 9/,
    );
    expect(page).toMatch(
      /a{40} <mark>10\.0\.0\.1:6379@16379<\/mark> <mark>myself,master<\/mark> - 0/,
    );
  });

  test('marks the outage that the first screen shows, and not that of the observer’s probe', () => {
    const page = pageOf();
    const [, told = ''] = /Write outage \(RTO\)<\/dt><dd><b>([^<]+)/.exec(page) ?? [];
    expect(told).toMatch(/^7\.\ds$/);
    expect(page).toMatch(new RegExp(`no write to [^<]+ for ${told}<`));
  });

  test('shows the outage timeline, with the prediction next to the promotion', () => {
    const [, table = ''] = pageOf().split('Outage timeline</summary>');
    const cells = (row: string) =>
      [...row.matchAll(/<t[hd][^>]*>([^<]*)/g)].map(([, text]) => text);
    const [promoted = ''] = /<tr><th scope="row">replica promoted<.*?<\/tr>/.exec(table) ?? [];
    expect(cells(promoted)).toEqual([
      'replica promoted',
      expect.stringMatching(/s$/),
      '+7.4s',
      '6.0s to 10.0s',
      expect.stringMatching(/^\+/),
    ]);
  });

  test('has rate and latency before the fault, during the outage and after it', () => {
    const [, load = ''] = /<div id="load"(.*?)<\/section>/s.exec(pageOf()) ?? [];
    const rows = [...load.matchAll(/<th scope="row">([^<]+)<\/th><td>([^<]+)<\/td><td>([^<]+)/g)];
    expect(rows.map(([, what]) => what)).toEqual([
      'before the fault',
      'until all replicas were in sync again',
      'after it',
      'the whole run',
    ]);
    for (const [, what, rate, half] of rows) {
      expect(half, what).toMatch(/^\d+\.\d ms$/);
      if (what !== 'the whole run') expect(Number(rate), what).toBeGreaterThan(0);
    }
  });

  test('says how to run it again, and has the verdict as text to paste', () => {
    const [, settings = ''] = pageOf().split('<div id="settings"');
    expect(settings).toContain('run report/plan.yaml --seed 7 --report-dir report-replay');
    expect(settings).toContain('topology: cluster');
    const red = pageOf({ promotedMs: null, releasedMs: 52_000, backMs: 56_000, endMs: 130_000 });
    const [, pasted = ''] = /<pre class="whole">([\s\S]*?)<\/pre>/.exec(red) ?? [];
    expect(pasted).toMatch(/^FAIL {2}No replica took over in .*\n {2}nothing was promoted/);
    expect(pasted).toMatch(/^ {2}FAIL {2}promotion /m);
    expect(pasted).not.toMatch(/^ {2}ok/m);
    expect(pasted).toMatch(
      /was started:\n {2}redis-k8s-chaos run report\/plan\.yaml --seed 7 --report-dir report-replay$/,
    );
  });

  test('is below 2 MB, and no larger with twice as many requests', () => {
    const many = (copies: number) => (operations: readonly Operation[]) =>
      Array.from({ length: copies }, (_, copy) =>
        operations.map((operation, index) => ({
          ...operation,
          id: `${operation.id}.${copy}`,
          endUs: operation.endUs + ((index * 7919 + copy * 104_729) % 900_000),
        })),
      ).flat();
    const large = pageOf({}, many(20));
    expect(large.length).toBeLessThan(2_000_000);
    expect(large.length).toBeLessThan(1.1 * pageOf({}, many(10)).length);
    expect(large).toMatch(/\d+ of \d+ requests are drawn/);
  });

  test('a run that ended before its load has a page, too', () => {
    const page = pageOf({ events: (events) => events.slice(0, 3) }, () => []);
    expect(page).toContain('INCONCLUSIVE');
    expect(page).not.toContain('<svg');
  });
});
