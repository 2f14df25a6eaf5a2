import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parseArguments } from '../../../../src/cli/arguments.ts';
import { helmObjects } from '../../../../src/run/setup/chart/release-steps.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { renderedChart } from '../../../../src/source/render/chart.ts';
import type { Setup } from '../../../../src/source/setup.ts';
import type { Where } from '../../../../src/source/source.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/** Goal: on the user's cluster a chart's crds/ never become objects of the run, which it would delete. */
const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;

const definition = `apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: backups.example.com}
spec:
  group: example.com
  scope: Namespaced
  names: {kind: Backup, plural: backups}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
`;
const redis = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: redis}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec: {containers: [{name: redis, image: "redis:8.0"}]}
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {selector: {app: redis}, ports: [{port: 6379}]}
`;

const serving = (...apiVersions: string[]): Where => ({
  namespace: 'ns',
  clusterScoped: 'refuse',
  capabilities: { kubeVersion: null, apiVersions },
});

async function prepare(where: Where, folder = 'crds'): Promise<Setup> {
  const chart = await folderOf({
    'Chart.yaml': 'apiVersion: v2\nname: c\nversion: 1.0.0\n',
    'templates/redis.yaml': redis,
    [`${folder}/backup.yaml`]: definition,
  });
  const flags = ['--provider', 'kubeconfig', '--allow-context', 'staging'];
  const invocation = parseArguments(['plan', '--chart', chart, ...flags]);
  if (invocation.command !== 'plan') throw new Error('not a plan');
  return prepareSetup(await planFrom(null, invocation.flags, 'auto'), 'r0', where);
}

const kindsOf = ({ applied, chart }: Setup) =>
  [...applied, ...(chart ? helmObjects(chart) : [])].map(({ kind }) => kind);

describe.skipIf(!hasHelm)("a definition in a chart's crds/", () => {
  test('that the cluster has in any version is skipped, also after Helm renders again', async () => {
    const where = serving('example.com/v2/Backup');
    const offline = await prepare(where);
    if (!offline.chart) throw new Error('no chart');
    const { release, definitions } = offline.chart;
    const chart = renderedChart(release, `${redis}\n---\n${definitions}`, { version: '3.19' });
    for (const setup of [offline, await prepare({ ...where, chart })]) {
      expect(kindsOf(setup)).toContain('StatefulSet');
      expect(kindsOf(setup)).not.toContain('CustomResourceDefinition');
      expect(setup.remarks).toContain(
        "CustomResourceDefinition backups.example.com of the chart's crds/ exists already: not applied",
      );
    }
  });

  test('that the cluster lacks is refused with the command that creates it', async () => {
    await expect(prepare(serving('example.com/v1/Restore', 'other.io/v1/Backup'))).rejects.toThrow(
      /backups\.example\.com: .* run: kubectl --context staging create -f \S+\/crds\/backup\.yaml$/,
    );
  });

  test('is not said to exist when the cluster did not answer', async () => {
    const { remarks } = await prepare({ ...serving(), capabilities: { kubeVersion: null } });
    expect(remarks.join()).toContain('must exist already');
  });

  test("is created on a cluster of the run's own", async () => {
    const setup = await prepare({ ...serving(), clusterScoped: 'allow' });
    expect(kindsOf(setup)).toContain('CustomResourceDefinition');
  });

  test('differs from one among the templates, which Helm would own', async () => {
    await expect(prepare(serving('example.com/v1/Backup'), 'templates')).rejects.toThrow(
      /belongs to the whole cluster.* turn it off with the chart's values/,
    );
  });
});
