import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { type ChartOrigin, chartOriginOf } from '../../../src/kube/manifest-source.ts';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { placeOf } from '../../../src/kube/place.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { renderChart } from '../../../src/source/render/chart.ts';

const configMap = `apiVersion: v1
kind: ConfigMap
metadata: { name: redis }
data:
  redis.conf: |
    appendonly no
    cluster-node-timeout 30000
    maxmemory 1gb
`;
const conf = ['data', 'redis.conf'];

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'rkc-place-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('a manifest has file and line, and a text that is in no file only the object', () => {
  const file = join(folder, 'redis.yaml');
  writeFileSync(file, configMap);
  const placeIn = (label: string) =>
    parseManifests(configMap, label).map((object) => placeOf(object, conf, 1));
  expect(placeIn(file)).toEqual([{ object: 'ConfigMap redis', file, line: 7 }]);
  expect(placeIn('kustomize build k8s')).toEqual([{ object: 'ConfigMap redis' }]);
});

test("a chart's place is its template, or the user's values file where the template is no file", async () => {
  const path = join(folder, 'chart');
  mkdirSync(join(path, 'templates'), { recursive: true });
  writeFileSync(join(path, 'Chart.yaml'), 'apiVersion: v2\nname: cache\nversion: 1.0.0\n');
  writeFileSync(join(path, 'templates/config.yaml'), '');
  const other = configMap.replace('name: redis', 'name: other');
  writeFileSync(
    join(folder, 'rendered'),
    `---\n# Source: cache/charts/sub/templates/a.yaml\n${other}---\n# Source: cache/templates/config.yaml\n${configMap}`,
  );
  writeFileSync(join(path, 'values.yaml'), 'redis: { clusterNodeTimeout: 5000, extra: "" }\n');
  writeFileSync(join(folder, 'mine.yaml'), 'redis:\n  extra: |\n    appendonly no\n');
  writeFileSync(
    join(folder, 'helm'),
    `#!/bin/sh\ncase $1 in template) /bin/cat ${folder}/rendered;; esac\n`,
    { mode: 0o755 },
  );
  const given = { values: [join(folder, 'mine.yaml')], set: ['redis.clusterNodeTimeout=30000'] };
  const { objects } = await renderChart(
    { path, namespace: 'ns', ...given },
    { env: { PATH: folder } },
  );
  const [inSubchart, own] = objects as [KubeObject, KubeObject];
  const template = { object: 'ConfigMap redis', file: join(path, 'templates/config.yaml') };
  expect(placeOf(own, conf, 0)).toEqual(template);
  expect(placeOf(inSubchart)).toEqual({
    object: 'ConfigMap other',
    file: join(folder, 'mine.yaml'),
    template: 'cache/charts/sub/templates/a.yaml',
  });
  const chart = chartOriginOf(inSubchart) as ChartOrigin;
  expect(chart.valuesFile('redis.extra')).toMatchObject({ line: 2 });
});
