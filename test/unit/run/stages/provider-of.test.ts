import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, describe, expect, test } from 'vitest';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import type { ProviderName } from '../../../../src/model/plan.ts';
import type { Report } from '../../../../src/model/report.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { runPlan } from '../../../../src/run/run.ts';
import { providerOf } from '../../../../src/run/stages/provider-of.ts';

/** A report names the provider that was meant, also where that one never came up. */
const dir = mkdtempSync(join(tmpdir(), 'rkc-provider-'));
afterEach(() => rmSync(dir, { recursive: true, force: true }));

const silent = { phase() {}, say() {}, status() {}, end() {} };

test.each<[string, ProviderName, RegExp]>([
  ['auto that chose kind', 'kind', /cluster on kind/],
  ['auto that chose embedded', 'embedded', /cluster on embedded/],
])('names provider %s when it fails to start', async (_, name, words) => {
  const flags = { values: { reportDir: join(dir, 'report') }, origins: {} };
  const plan = resolvePlan(null, flags, { seed: 1, provider: 'auto', traits: {} });
  const { report } = await runPlan({
    plan,
    runId: 'r1',
    journalDir: join(dir, 'journal'),
    clock: systemClock,
    progress: silent,
    signal: AbortSignal.timeout(30_000),
    where: { namespace: 'default', clusterScoped: 'allow' },
    openProvider: async (context) => {
      context.chose(name);
      throw new InfrastructureError('its program is not there');
    },
  });
  expect(report.verdict).toBe('error');
  expect(report.environment.provider).toBe(name);
  const stored = JSON.parse(readFileSync(join(dir, 'report', 'report.json'), 'utf8')) as Report;
  expect(stored.environment.provider).toBe(name);
  expect(readFileSync(join(dir, 'report', 'report.html'), 'utf8')).toMatch(words);
});

describe('providerOf', () => {
  test('prefers the provider that ran, then the chosen one, then the planned one', () => {
    expect(providerOf('kind', 'embedded', 'auto')).toBe('kind');
    expect(providerOf(null, 'kind', 'auto')).toBe('kind');
    expect(providerOf(null, null, 'kubeconfig')).toBe('kubeconfig');
  });
  test('names embedded when auto could not choose', () => {
    expect(providerOf(null, null, 'auto')).toBe('embedded');
  });
});
