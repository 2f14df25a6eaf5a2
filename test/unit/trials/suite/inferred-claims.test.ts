import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { mainStep } from '../../../../src/action/main-step.ts';
import { InterruptedError } from '../../../../src/model/errors.ts';
import { allowingPrograms } from '../../../../src/model/release-file.ts';
import { formatPlan } from '../../../../src/plan/format.ts';
import { emptySource } from '../../../../src/plan/plan-source.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { chooseRows } from '../../../../src/trials/suite/choice.ts';
import { readFacts } from '../../../../src/trials/suite/facts.ts';
import { openRunner } from '../../action/runner.ts';

const standalone = readFileSync(
  join(import.meta.dirname, '../../../../manifests/standalone.yaml'),
  'utf8',
);
const server = (args: string, mountPath = '/data') => `
apiVersion: v1
kind: Service
metadata: {name: kv}
spec: {clusterIP: None, selector: {app: kv}, ports: [{port: 6379}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kv}
spec:
  serviceName: kv
  selector: {matchLabels: {app: kv}}
  template:
    metadata: {labels: {app: kv}}
    spec:
      containers:
        - name: redis
          image: redis:8.0
          args: [redis-server, --dir, /data, ${args}]
          volumeMounts: [{name: data, mountPath: ${mountPath}}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
`;
const durable = server("--appendonly, 'yes'");

/** The row `all-delete`, and the claims with which its stored plan runs again, alone and as a suite. */
async function fullRestart(manifests: string | null, faults = '{}', values: PlanValues = {}) {
  const runner = openRunner();
  onTestFinished(runner[Symbol.dispose]);
  const [file, path] = [join(runner.dir, 'redis.yaml'), join(runner.dir, 'plan.yaml')];
  writeFileSync(file, manifests ?? '');
  const setup = manifests === null ? '{topology: standalone}' : `{manifests: ${file}}`;
  writeFileSync(path, `setup: ${setup}\nfaults: ${faults}\n`);
  const options = { runId: 'r0', signal: new AbortController().signal } as Parameters<
    typeof readFacts
  >[1];
  const plan = allowingPrograms(await planFrom(path, { values, origins: {} }, 'kind'));
  const facts = await readFacts(plan, options);
  const [row] = chooseRows(facts.plan, facts, ['all-delete']);
  writeFileSync(path, formatPlan(row?.plan ?? plan));
  const stored = await readFacts(await planFrom(path, emptySource, 'kind'), options);
  return { claimed: row?.claimed, stored: stored.plan.faults.claims };
}

test.each([
  ['saves to a claim', durable],
  ['is a copy of a shipped one', standalone],
])('a server that %s must survive a full restart, also in the replay', async (_, manifests) => {
  expect(await fullRestart(manifests)).toEqual({ claimed: true, stored: ['one-pod', 'all'] });
});

test.each<[string, Parameters<typeof fullRestart>]>([
  ['a server that saves nothing', [server("--save, ''")]],
  ['a server that saves beside its claim', [server("--appendonly, 'yes'", '/logs')]],
  ['a plan with claims', [durable, '{claims: [one-pod]}']],
  ['a flag with claims', [durable, '{}', { claims: ['one-pod'] }]],
  ['a shipped topology', [null]],
])('nothing is inferred for %s', async (_, given) => {
  expect(await fullRestart(...given)).toEqual({ claimed: false, stored: ['one-pod'] });
});

test.each([
  [{}, true],
  [{ claims: 'one-pod' }, false],
])("the Action's suite with %j infers a claim and says so: %s", async (inputs, infers) => {
  using runner = openRunner();
  const [manifests, reportDir] = [join(runner.dir, 'redis.yaml'), join(runner.dir, 'report')];
  writeFileSync(manifests, durable);
  runner.with({
    suite: 'true',
    provider: 'embedded',
    manifests,
    'report-dir': reportDir,
    ...inputs,
  });
  // The suite is interrupted when it announces its rows, so none of them runs.
  const abort = new AbortController();
  vi.mocked(process.stdout.write).mockImplementation((text) => {
    if (String(text).includes('suite: expecting')) abort.abort(new InterruptedError('stopped'));
    return true;
  });
  await mainStep(abort.signal);
  const { rows } = JSON.parse(readFileSync(join(reportDir, 'suite.json'), 'utf8'));
  expect(rows).toContainEqual(expect.objectContaining({ id: 'all-delete', claimed: infers }));
  expect(runner.summary().includes('required to survive faults of class all')).toBe(infers);
});
