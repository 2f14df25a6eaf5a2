import { Ajv2020 } from 'ajv/dist/2020.js';
import { expect, test } from 'vitest';
import { probeLanesOf } from '../../../../src/checker/course/probe-lanes.ts';
import { evaluate, joinEvidence } from '../../../../src/checker/evaluate.ts';
import { reportJsonSchema } from '../../../../src/model/schema/report.ts';
import { headline } from '../../../../src/report/answers/headline.ts';
import { buildReport } from '../../../../src/report/build.ts';
import { runComment } from '../../../../src/report/comment.ts';
import { compareReports } from '../../../../src/report/compare/compare.ts';
import { sideBySide } from '../../../../src/report/compare/side-by-side.ts';
import { htmlPage } from '../../../../src/report/html/page.ts';
import { junitXml } from '../../../../src/report/junit-xml.ts';
import { mergeReports } from '../../../../src/report/merge/merge.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { outFor, probedRun } from '../../checker/applications/probes/probed.ts';
import { clientsRun } from '../../checker/clients/script-client.ts';

const plain = clientsRun([]).report;

function reported(...args: Parameters<typeof probedRun>) {
  const evidence = probedRun(...args);
  const report = buildReport({
    ...evidence,
    toolVersion: plain.tool.version,
    run: plain.run,
    environment: plain.environment,
    evaluation: evaluate(evidence),
    evidence: [],
  });
  return { report, evidence: joinEvidence(evidence) };
}

const stuck = reported(outFor(20, 70), { detail: '<script>a | b</script>' });
const healthy = reported(outFor(20, 28)).report;

test('the headline and the table set a probe beside Redis', () => {
  expect(headline(stuck.report)).toBe(
    'Redis was writable after 7.5s; probe login took 49.0s (sample set-up)',
  );
  expect(summaryText(stuck.report, 'report')).toMatch(
    /^ {2}login +fail +49\.0s to 51\.0s +13\.0s +7\.5s +deployment\/web: check$/m,
  );
  expect(junitXml(stuck.report)).toContain('name="probe-recovers (login)"><failure');
  expect(mergeReports([stuck.report]).reasons[0]).toContain('probe login');
});

test('a pass says that a probe shows no loss, and a run without probes has no table', () => {
  for (const text of [summaryText(healthy, 'report'), summaryMarkdown(healthy)]) {
    expect(text).toContain('says nothing about lost data');
    expect(text).toContain('were kept; what probes wrote is not checked');
  }
  expect(`${summaryText(plain, 'report')}${summaryMarkdown(plain)}`).not.toContain('Probes');
});

test('an undecided probe does not borrow the intact data of the load', () => {
  expect(headline(reported(() => 'failed').report)).toContain('no acknowledged write of the load');
});

test("a probe's output stays text", () => {
  const page = htmlPage({ ...stuck, files: [], lastTime: null });
  for (const text of [
    page,
    summaryMarkdown(stuck.report),
    runComment(stuck.report),
    junitXml(stuck.report),
  ]) {
    expect(text).toContain('&lt;script&gt;a');
    expect(text).not.toContain('<script>a');
  }
  expect(page).toContain('>probe login</text>');
});

test('report.json fits its schema', () => {
  const validate = new Ajv2020({ strict: false }).compile(reportJsonSchema());
  validate(JSON.parse(JSON.stringify(stuck.report)));
  expect(validate.errors).toBeNull();
});

test('a lane shows each outcome until the next try, and a gap as nothing', () => {
  const app = outFor(20, 30);
  const { evidence } = reported((second) => (second > 35 && second < 40 ? null : app(second)));
  const lane = probeLanesOf(evidence.run, { fromUs: 15e6, toUs: 50e6 }).get('probe login');
  expect(lane?.map(({ state, fromUs, toUs }) => [state, fromUs / 1e6, toUs / 1e6])).toEqual([
    ['succeeds', 15, 20.5],
    ['fails', 20.5, 30.5],
    ['succeeds', 30.5, 34.51],
    ['succeeds', 40.5, 50],
  ]);
});

test('only a probe that the base ran too can regress', () => {
  const other = reported(outFor(20, 28), { probe: { name: 'search' } }).report;
  expect(compareReports([healthy], stuck.report, 20).regressed).toBe(true);
  const { regressed, differences } = compareReports([other], stuck.report, 20);
  expect(regressed).toBe(false);
  expect(differences).toEqual([expect.stringMatching(/^probes: search .* there, login .* here$/)]);
  expect(sideBySide([healthy], stuck.report).rows).toContainEqual({
    label: 'probe login: outage',
    cells: ['7.0s to 9.0s', '49.0s to 51.0s'],
  });
});
