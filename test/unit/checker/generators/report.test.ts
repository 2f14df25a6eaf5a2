import { expect, test } from 'vitest';
import { evaluate, joinEvidence } from '../../../../src/checker/evaluate.ts';
import { htmlPage } from '../../../../src/report/html/page.ts';
import { loadRates } from '../../../../src/report/rate-slices.ts';
import { summaryMarkdown } from '../../../../src/report/summary-markdown.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { clientsRun } from '../clients/script-client.ts';
import { type GeneratedOptions, generatedRun } from './generated-run.ts';

function reportOf(options: GeneratedOptions) {
  const generated = generatedRun(options);
  const { findings, ...decided } = evaluate(generated);
  const report = { ...clientsRun([]).report, ...decided, checks: findings };
  const evidence = joinEvidence(generated);
  const page = htmlPage({ report, evidence, files: [], lastTime: null });
  return { report, evidence, texts: [summaryText(report, 'out'), summaryMarkdown(report), page] };
}

test('the terminal, the summary and the page name the generators and their clock error', () => {
  const { report, texts } = reportOf({ count: 4, echoMs: 40 });
  const { generators, lostExact } = report.operations;
  expect(generators).toMatchObject({ count: 4, lost: 0, unreported: 0 });
  expect(generators?.clockErrorMs).toBeCloseTo(39, -0.5);
  expect(lostExact).toBe(true);
  for (const text of texts) expect(text).toMatch(/4 generators \(clock error up to 3\d\.?\d? ms\)/);
  expect(clientsRun([]).report.operations).not.toHaveProperty('generators');
});

test('they say what a lost generator left unreported, which the charts do not show as errors', () => {
  const { report, evidence, texts } = reportOf({
    count: 3,
    deaths: [{ generator: 1, atMs: 15_000 }],
  });
  expect(report.operations).toMatchObject({
    indeterminate: 468,
    lostExact: false,
    generators: { count: 3, lost: 1, unreported: 468 },
  });
  for (const text of texts) {
    expect(text).toContain('1 of 3 load generators was lost, which left 468 requests unreported');
    expect(text).toContain('; 1 lost)');
    expect(text).toContain('acknowledged writes, but a lost generator left 468 requests');
  }
  expect(new Set(loadRates(evidence.run.history, 10)?.unknown)).toEqual(new Set([0]));
});

test('they claim no LoadBalancer, which the generators do not use', () => {
  const { texts } = reportOf({ count: 4 });
  for (const text of texts) {
    expect(text).not.toContain('LoadBalancer');
    expect(text).toContain('the app’s Service');
  }
});

test('they blame a late generator, and not the host', () => {
  const { texts } = reportOf({ count: 4, stall: { generator: 2, atMs: 30_000, forMs: 17_000 } });
  for (const text of texts) {
    expect(text).not.toMatch(/host was overloaded|host itself/);
    expect(text).toContain('generator 2 was behind its schedule');
  }
});
