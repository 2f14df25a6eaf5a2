import { chmodSync, existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { upgradeFinding } from '../../../../../src/checker/structure/upgrade.ts';
import type { Injection } from '../../../../../src/fault/fault.ts';
import { upgrade } from '../../../../../src/fault/pods/upgrade.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { readPlanOptions } from '../../../../../src/plan/plan-source.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  awaitUpgradeEnd,
  injectAndRecordUpgrade,
} from '../../../../../src/run/fault/rollout/upgrade.ts';
import { installChart } from '../../../../../src/run/setup/chart/install-chart.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../../src/source/plan-from.ts';
import { folderOf } from '../../../kube/manifest-files.ts';

/**
 * Goal: the fault `upgrade` begins with the rollout, however long Helm's hooks take before and after
 * it. Method: a script in Helm's place, whose upgrade waits for a file before and after it applies.
 */
const labels = { app: 'redis' };
const workload = JSON.stringify({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'redis' },
  spec: {
    serviceName: 'redis',
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [{ name: 'r', image: 'redis:8.0' }] } },
  },
});
const service = JSON.stringify({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'redis' },
  spec: { selector: labels, ports: [{ port: 6379 }] },
});
const plain = `${workload}\n---\n${service}`;
const helm = `#!/bin/sh
cd "$(dirname "$0")"
await() { until [ -e "$1" ]; do sleep 0.02; done; }
case "$*" in
  version*) echo v3.19.0 ;;
  template*) cat manifest ;;
  *--dry-run*) cat release ;;
  install*) cat > input; mv input applied ;;
  upgrade*)
    cat > input; await before; [ -s before ] && { cat before >&2; exit 1; }
    mv input applied; await after; [ ! -s after ] || { cat after >&2; exit 1; } ;;
esac
`;

/** The hooks before and after the rollout fail with these messages; an empty one succeeds. */
async function upgraded(before: string, after: string, manifest = plain) {
  const release = JSON.stringify({ manifest });
  const dir = await folderOf({ helm, manifest, release, before, 'c/Chart.yaml': '' });
  chmodSync(join(dir, 'helm'), 0o755);
  vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
  const file = { setup: { chart: join(dir, 'c') }, faults: { name: 'upgrade', toSet: ['a=b'] } };
  writeFileSync(join(dir, 'plan.yaml'), JSON.stringify(file));
  const plan = await planFrom(join(dir, 'plan.yaml'), readPlanOptions([]), 'kind');
  const where = { namespace: 'default', clusterScoped: 'allow' } as const;
  const target = { kubeconfig: null, context: 'unused' };
  const applied = join(dir, 'applied');
  const provider = {
    releases: { target, missingRights: async () => [], admit: async () => {} },
    apply: async () => {},
    list: async (kind: string) =>
      kind === 'StatefulSet' && existsSync(applied)
        ? [JSON.parse(JSON.parse(readFileSync(applied, 'utf8')).objects[0])]
        : [],
  };
  const events: RunEvent[] = [];
  const { signal } = new AbortController();
  const given = {
    plan,
    provider,
    signal,
    runId: 'r0',
    clock: systemClock,
    redact: String,
    setup: await prepareSetup(plan, 'r0', where),
    recorder: { events, record: (event: RunEvent) => events.push(event), nowUs: () => 0 },
    progress: { status() {}, say() {} },
  } as unknown as TopologyContext;
  const context = { ...given, ...(await installChart(given, where)) };
  await using _installation = context.installation;
  const injection = { provider, workloads: [], faultId: 'f1', signal } as unknown as Injection;
  const isInjected = await injectAndRecordUpgrade(context, upgrade, injection).then(
    () => true,
    () => false,
  );
  const hasRolled = readFileSync(applied, 'utf8').includes('redis-k8s-chaos/restarted');
  writeFileSync(join(dir, 'next'), after);
  renameSync(join(dir, 'next'), join(dir, 'after')); // never seen half-written
  await awaitUpgradeEnd(context, 'f1');
  return { isInjected, hasRolled, ...upgradeFinding({ events }, { id: 'f1' }) };
}

test('an upgrade is injected once its workloads roll, before Helm has ended', async () => {
  expect(await upgraded('', '')).toMatchObject({
    isInjected: true,
    hasRolled: true,
    verdict: 'pass',
  });
});

test('a workload that Argo CD would recreate and Helm only rolls is inconclusive', async () => {
  const annotations =
    '"annotations":{"argocd.argoproj.io/sync-options":"Force=true,Replace=true"},';
  const result = await upgraded('', '', plain.replace('"metadata":{', `$&${annotations}`));
  expect(result.verdict).toBe('inconclusive');
  expect(result.observed).toContain('Argo CD deletes StatefulSet redis at every sync');
});

test('a hook that fails before the rollout stops the upgrade', async () => {
  expect(await upgraded('pre-upgrade hooks failed', '')).toMatchObject({
    isInjected: false,
    hasRolled: false,
    verdict: 'fail',
    symptoms: [{ kind: 'upgrade-hook-failed' }],
  });
});

test('an object that the API server refuses is no failed hook', async () => {
  expect(await upgraded('cannot patch "redis": spec: Forbidden', '')).toMatchObject({
    symptoms: [{ kind: 'change-refused' }],
  });
});

test('a hook that fails after the rollout fails the upgrade, which still counts as a fault', async () => {
  const result = await upgraded('', 'post-upgrade hooks failed');
  expect(result).toMatchObject({ isInjected: true, hasRolled: true, verdict: 'fail' });
  expect(result.observed).toContain('post-upgrade hooks failed');
  expect(result.symptoms).toEqual([{ kind: 'upgrade-hook-failed' }]);
});
