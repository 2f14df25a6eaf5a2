import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Ajv2020 } from 'ajv/dist/2020.js';
import { describe, expect, test } from 'vitest';
import { measuredClients, withMeasuredClients } from '../../../../scripts/measure/client-table.ts';
import { judgeStored } from '../../../../src/cli/check-command.ts';
import { clientFiles } from '../../../../src/model/event/client.ts';
import { reportJsonSchema } from '../../../../src/model/schema/report.ts';
import { compareWithPrevious } from '../../../../src/report/compare/previous-run.ts';
import { applicationSection } from '../../../../src/report/html/application-section.ts';
import { junitXml } from '../../../../src/report/junit-xml.ts';
import { mergeReports } from '../../../../src/report/merge/merge.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { applicationSections } from '../../../../src/report/tables/application-sections.ts';
import { clientTable } from '../../../../src/report/tables/client-table.ts';
import { openWorkspace } from '../../../support/run-tool.ts';
import { clientsRun, says, scriptClient } from '../../checker/clients/script-client.ts';

const slow = scriptClient({
  client: { id: 'lettuce', name: 'lettuce', version: '7.9.0' },
  backMs: 49_000,
  ...says('RedisException', '<script>a | b</script>'),
});
const tuned = scriptClient({
  client: { id: 'ioredis-tuned', preset: 'tuned', options: { connectTimeout: 1000 } },
});
const { report, evidence } = clientsRun([slow, tuned]);
const onPage = applicationSection(clientTable(report.clients ?? [])).markup;

test('the terminal has a row for each client, and compares it with Redis', () => {
  const text = summaryText(report, 'report');
  expect(text).toMatch(/^ {2}lettuce 7\.9\.0 +fail +fail: 29\.0s +0 +0 +0 +ok$/m);
  expect(text).toMatch(/^ {2}ioredis:tuned 6\.2\.0 +pass +7\.8s /m);
  expect(text).toContain('Redis was writable after 7.5s; ioredis took 7.8s');
});

test('a library’s message stays text in the summary and on the page', () => {
  expect(summaryMarkdown(report)).toContain('&lt;script&gt;a \\| b&lt;/script&gt;');
  expect(onPage).toContain('&lt;script&gt;a | b&lt;/script&gt;');
});

test("a failed client's fix is code in its language, in every format", () => {
  const line = '.disconnectedBehavior(ClientOptions.DisconnectedBehavior.REJECT_COMMANDS)';
  for (const text of [summaryText(report, 'report'), summaryMarkdown(report), junitXml(report)]) {
    expect(text).toContain(line);
    expect(text).not.toContain('"disconnectedBehavior"');
  }
  expect(summaryMarkdown(report)).toContain('```java');
});

test('the options that a client ran with are code too', () => {
  expect(summaryMarkdown(report)).toMatch(/```javascript\n.*new Redis.*\n +connectTimeout: 1000,/);
  expect(onPage).toContain('connectTimeout: 1000,');
});

test('a run without clients has no table', () => {
  const plain = clientsRun([]).report;
  expect(plain).not.toHaveProperty('clients');
  expect(`${summaryText(plain, 'report')}${summaryMarkdown(plain)}`).not.toContain('Clients');
  expect(applicationSections(plain)).toEqual([]);
});

test('JUnit fails for a named client and does not list an informational one', () => {
  expect(junitXml(report)).toContain('name="client-survives (lettuce)"><failure');
  const informational = { ...slow, client: { ...slow.client, informational: true } };
  expect(junitXml(clientsRun([informational]).report)).toBe(junitXml(clientsRun([]).report));
});

test('report.json fits its schema', () => {
  const validate = new Ajv2020({ strict: true }).compile(reportJsonSchema());
  expect(validate(report), JSON.stringify(validate.errors)).toBe(true);
});

test('a client that begins to fail is a regression', () => {
  const before = clientsRun([tuned]).report;
  expect(compareWithPrevious([before], report)?.checks).toMatchObject([
    { id: 'client-survives', regressed: true },
  ]);
});

test('a merged report names the client that failed', () => {
  const { verdict, reasons } = mergeReports([report]);
  expect(verdict).toBe('fail');
  expect(reasons.join()).toContain('lettuce 7.9.0 stayed away beyond the budget');
});

describe('check', () => {
  function store(dir: string) {
    const write = (name: string, lines: readonly unknown[]) => {
      mkdirSync(dirname(join(dir, name)), { recursive: true });
      writeFileSync(join(dir, name), lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    };
    write('report.json', [{ ...report, clients: [] }]);
    write('events.ndjson', evidence.events);
    write('history.ndjson', evidence.operations);
    for (const { client, events, operations } of [slow, tuned]) {
      write(clientFiles(client.id).events, events);
      write(clientFiles(client.id).history, operations);
    }
  }

  test('judges the clients again from their files', () => {
    using workspace = openWorkspace('');
    store(workspace.dir);
    expect(judgeStored(workspace.dir)).toMatchObject({ verdict: 'fail', clients: report.clients });
  });

  test('is inconclusive about a client whose files are gone', () => {
    using workspace = openWorkspace('');
    store(workspace.dir);
    rmSync(join(workspace.dir, 'clients/lettuce'), { recursive: true });
    const { verdict, clients } = judgeStored(workspace.dir);
    expect(verdict).toBe('inconclusive');
    expect(clients?.map((client) => client.verdict)).toEqual(['inconclusive', 'pass']);
    expect(clients?.[0]?.reason).toContain('there is no clients/lettuce/events.ndjson');
  });
});

describe('the table of the docs', () => {
  test('has a row for each client, from the last report that has it', () => {
    expect(measuredClients([report])).toContain(
      '| lettuce | 7.9.0 | cluster | defaults | **fail: 29.0s** |',
    );
    const again = clientsRun([{ ...tuned, client: slow.client }]).report;
    const text = measuredClients([report, again]);
    expect(text).toContain('| lettuce | 7.9.0 | cluster | defaults | 7.8s |');
    expect(text).toContain('| ioredis | 6.2.0 | cluster | tuned | 7.8s |');
    expect(text).not.toContain('fail');
  });

  test('replaces only what is between the markers', () => {
    const page = (text: string) =>
      `a\n<!-- measured:clients -->\n\n${text}\n\n<!-- /measured:clients -->\nb`;
    expect(withMeasuredClients(page('old'), 'new')).toBe(page('new'));
    expect(withMeasuredClients('a', 'new')).toBeNull();
  });
});
