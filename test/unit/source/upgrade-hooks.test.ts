import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Release } from '../../../src/kube/helm/release.ts';
import { runsAtSync } from '../../../src/kube/sync-annotations.ts';
import { remarksOfKind, remarkTexts } from '../../../src/model/remark.ts';
import type { Report } from '../../../src/model/report.ts';
import { beyondTheRun } from '../../../src/report/text/projection-text.ts';
import { renderedChart } from '../../../src/source/render/chart.ts';
import { objectsOf } from '../../../src/source/source.ts';
import { rolloutBetween } from '../../../src/source/upgrade/rollout.ts';
import { plan } from '../checker/script-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'rkc-hooks-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['manifests', 'post-upgrade', 'PostSync', true, false],
  ['manifests', 'post-install', 'PostSync', true, false],
  ['manifests', 'post-upgrade', 'Skip', false, false],
  ['manifests', 'post-upgrade', 'Misspelt', false, true],
  ['manifests', 'post-install,post-upgrade', '', false, true],
  ['manifests', 'test', '', false, false],
  ['helm template', 'post-upgrade', 'PostSync', true, false],
  ['helm template', 'pre-install', 'PreSync', true, false],
  ['helm template', 'pre-upgrade', '', false, true],
  ['helm upgrade', 'post-upgrade', 'PostSync', false, false],
  ['helm upgrade', 'post-install', 'PostSync', false, true],
])(
  'with %s, a hook for %s and "%s" is synced: %s, untested: %s',
  async (by, helm, argo, isSynced, isUntested) => {
    const text = `
apiVersion: v1
kind: ConfigMap
metadata: {name: settings}
---
apiVersion: v1
kind: Pod
metadata: {name: migrate, annotations: {helm.sh/hook: "${helm}", argocd.argoproj.io/hook: "${argo}"}}
spec: {containers: [{name: m, image: busybox}]}`;
    const manifests = join(folder, 'all.yaml');
    writeFileSync(manifests, text);
    const release = { name: 'r', given: 'c', chart: { name: 'c', appVersion: null } } as Release;
    const chart = renderedChart(
      release,
      text,
      by === 'helm upgrade' ? { version: '4' } : undefined,
    );
    const source = by === 'manifests' ? { manifests } : { manifests: null, chart: 'c' };
    const given = { ...plan, setup: { ...plan.setup, ...source } };
    const where = { namespace: 'ns', clusterScoped: 'allow', chart } as const;
    const previous = await objectsOf(given, where, {});
    const next = await objectsOf(given, { ...where, previous }, {});
    const shown = (fidelity: readonly string[]) =>
      beyondTheRun({ environment: { fidelity } } as Report);

    expect(rolloutBetween(previous.objects, next.objects).objects.some(runsAtSync)).toBe(isSynced);
    expect(shown(remarkTexts(previous.remarks))).toEqual([]);
    expect(shown(remarksOfKind(next.remarks, 'untested-hook'))).toEqual(
      isUntested ? [{ title: 'Not tested', lines: [expect.stringMatching(/^Pod migrate /)] }] : [],
    );
  },
);
