import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { InfrastructureError } from '../../../src/model/errors.ts';
import { providerTraits } from '../../../src/model/provider-traits.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import { systemClock } from '../../../src/platform/clock.ts';
import type { Provider } from '../../../src/provider/provider.ts';
import { InsufficientLoad, SetupBroken } from '../../../src/run/context.ts';
import { runPlan } from '../../../src/run/run.ts';
import { NoCounterFound } from '../../../src/workload/driver.ts';

/** A wait that fails while the API server is down ends the run as an error, not as a finding. */
async function endedBy(error: Error, list: () => Promise<never[]>) {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-early-end-'));
  onTestFinished(() => rmSync(dir, { recursive: true, force: true }));
  const flags = { values: { reportDir: join(dir, 'report') }, origins: {} };
  const provider = {
    name: 'kind',
    traits: providerTraits.kind,
    apply: () => Promise.reject(error),
    list,
    environment: () => null,
    dispose: async () => {},
  };
  const { report } = await runPlan({
    plan: resolvePlan(null, flags, { seed: 1, provider: 'kind', traits: {} }),
    runId: 'r1',
    journalDir: join(dir, 'journal'),
    clock: systemClock,
    progress: { phase() {}, say() {}, status() {}, end() {} },
    signal: AbortSignal.timeout(120_000),
    where: { namespace: 'default', clusterScoped: 'allow' },
    openProvider: async () => provider as unknown as Provider,
  });
  return report;
}

test.each([
  [new InsufficientLoad('too few requests were acknowledged'), 'inconclusive'],
  [new NoCounterFound('no page showed a counter'), 'inconclusive'],
  [new SetupBroken('a pod is not ready'), 'fail'],
])('%s is %s only while the API server answers', async (error, verdict) => {
  expect((await endedBy(error, async () => [])).verdict).toBe(verdict);
  const gone = new InfrastructureError('no answer from the API server');
  expect(await endedBy(error, () => Promise.reject(gone))).toMatchObject({
    verdict: 'error',
    reasons: [gone.message],
  });
});
