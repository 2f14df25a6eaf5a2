import { execFileSync } from 'node:child_process';
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { describe, expect, test } from 'vitest';
import { waiverLines } from '../../../../src/change/steps/waiver-line.ts';
import { ignoreEntries } from '../../../../src/kube/ignore-annotation.ts';
import { placeOf } from '../../../../src/kube/place.ts';
import { lint } from '../../../../src/lint/lint.ts';
import { sarifOf } from '../../../../src/lint/sarif.ts';
import type { Place } from '../../../../src/model/verdict/fix.ts';
import type { YamlPath } from '../../../../src/model/yaml/document.ts';
import { findOnPath } from '../../../../src/platform/find-on-path.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { drafted } from '../../patch/drafted.ts';

const program =
  (await findOnPath('kustomize', process.env)) ?? (await findOnPath('kubectl', process.env));

const files = {
  'base/kustomization.yaml': `namePrefix: shop-
resources: [redis.yaml]
configMapGenerator:
  - name: conf
    files: [redis.conf=server.conf]
  - name: env
    envs: [app.env]
    literals:
      - MODE="slow"
      - |
        start.sh=#!/bin/sh
        exec app
`,
  'base/server.conf': 'dir /data\nappendonly yes\nappendfsync no\n',
  'base/app.env': '# the app\nREDIS_PORT=6380\nPOOL=5\n',
  'base/redis.yaml': `apiVersion: v1
kind: ConfigMap
metadata: { name: scripts }
data:
  run.sh: |
    set -e
    echo ready
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: redis
spec:
  replicas: 3
  serviceName: redis
  selector: { matchLabels: { app: redis } }
  template:
    metadata: { labels: { app: redis } }
    spec:
      terminationGracePeriodSeconds: 30
      containers:
        - name: redis
          image: redis:7.2
          args:
            - /conf/redis.conf
          env:
            - { name: FIRST, value: base }
            - { name: SECOND, value: base }
          volumeMounts: [{ name: conf, mountPath: /conf }]
      volumes: [{ name: conf, configMap: { name: conf } }]
`,
  'tuned/kustomization.yaml': `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
  - target: { kind: StatefulSet, name: red.* }
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: --maxclients
      - op: add
        path: /spec/template/spec/containers/0/args/-
        value: "99"
`,
  'prod/kustomization.yaml': `namespace: prod
nameSuffix: -eu
resources: [../base]
components: [../tuned]
replicas:
  - { name: redis, count: 1 }
images:
  - { name: redis, newTag: "7.4" }
configMapGenerator:
  - name: env
    behavior: merge
    literals: [POOL=50]
patches:
  - path: own.yaml
  - target: { labelSelector: app=other }
    patch: '[{ "op": "replace", "path": "/spec/serviceName", "value": "other" }]'
`,
  'prod/own.yaml': `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: redis }
spec:
  template:
    spec:
      terminationGracePeriodSeconds: 5
      containers:
        - name: redis
          env: [{ name: SECOND, value: prod }]
`,
};
const pod = ['spec', 'template', 'spec'];
const container = [...pod, 'containers', 0];

/** The file and the text of the line that a place names. */
function lineAt(root: string, { file = '', line = 0 }: Place): string {
  const text = readFileSync(file, 'utf8').split('\n')[line - 1];
  return `${relative(root, file)}: ${text?.trim()}`;
}

describe.skipIf(program === null)('what kustomize built', () => {
  test('has the line that the user wrote for each field', async () => {
    const { root } = drafted(files, 'prod');
    const objects = await loadManifests(join(root, 'prod'));
    const at = (name: string, path: YamlPath, textLine?: number) => {
      const object = objects.find(({ metadata }) => metadata.name.startsWith(`shop-${name}-eu`));
      return object && lineAt(root, placeOf(object, path, textLine));
    };
    expect({
      object: at('redis', []),
      absent: at('redis', [...container, 'livenessProbe']),
      argument: at('redis', [...container, 'args', 0]),
      appended: at('redis', [...container, 'args', 2]),
      patched: at('redis', [...pod, 'terminationGracePeriodSeconds']),
      patchedItem: at('redis', [...container, 'env', 0, 'value']),
      movedItem: at('redis', [...container, 'env', 1, 'value']),
      unselected: at('redis', ['spec', 'serviceName']),
      replicas: at('redis', ['spec', 'replicas']),
      image: at('redis', [...container, 'image']),
      script: at('scripts', ['data', 'run.sh'], 1),
      file: at('conf', ['data', 'redis.conf'], 2),
      envFile: at('env', ['data', 'REDIS_PORT']),
      literal: at('env', ['data', 'MODE']),
      literalScript: at('env', ['data', 'start.sh'], 1),
      merged: at('env', ['data', 'POOL']),
      generated: at('env', []),
    }).toEqual({
      object: 'base/redis.yaml: apiVersion: apps/v1',
      absent: 'base/redis.yaml: - name: redis',
      argument: 'base/redis.yaml: - /conf/redis.conf',
      appended: 'tuned/kustomization.yaml: value: "99"',
      patched: 'prod/own.yaml: terminationGracePeriodSeconds: 5',
      patchedItem: 'prod/own.yaml: env: [{ name: SECOND, value: prod }]',
      movedItem: 'base/redis.yaml: - { name: FIRST, value: base }',
      unselected: 'base/redis.yaml: serviceName: redis',
      replicas: 'prod/kustomization.yaml: - { name: redis, count: 1 }',
      image: 'prod/kustomization.yaml: - { name: redis, newTag: "7.4" }',
      script: 'base/redis.yaml: echo ready',
      file: 'base/server.conf: appendfsync no',
      envFile: 'base/app.env: REDIS_PORT=6380',
      literal: 'base/kustomization.yaml: - MODE="slow"',
      literalScript: 'base/kustomization.yaml: exec app',
      merged: 'prod/kustomization.yaml: literals: [POOL=50]',
      generated: 'base/kustomization.yaml: - name: env',
    });
  });

  test('tells two uses of one base apart', async () => {
    const site = (name: string) =>
      `namespace: ${name}\nresources: [../base]\nreplicas: [{ name: redis, count: 1 }]\n`;
    const { root } = drafted(
      {
        ...files,
        'a/kustomization.yaml': site('a'),
        'b/kustomization.yaml': site('b'),
        'all/kustomization.yaml': 'resources: [../a, ../b]\n',
      },
      'all',
    );
    const servers = (await loadManifests(join(root, 'all'))).filter(
      ({ kind }) => kind === 'StatefulSet',
    );
    expect(servers.map((object) => placeOf(object, ['spec', 'replicas']).file)).toEqual(
      ['a', 'b'].map((name) => join(root, name, 'kustomization.yaml')),
    );
  });

  test("has only the overlay's patch or kustomization if the base is remote", async () => {
    const { root: remote } = drafted(files, 'base');
    const git = (...args: string[]) => execFileSync('git', args, { cwd: remote, stdio: 'pipe' });
    git('add', '.');
    git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '-m', 'base');
    const { root } = drafted(
      {
        'prod/kustomization.yaml': `resources: ['file://${remote}//base']\npatches: [{ path: own.yaml }]\n`,
        'prod/own.yaml': files['prod/own.yaml'].replace('name: redis }', 'name: shop-redis }'),
      },
      'prod',
    );
    const objects = await loadManifests(join(root, 'prod'));
    const places = (kind: string, path: YamlPath) =>
      objects.filter((object) => object.kind === kind).map((object) => placeOf(object, path));
    const file = join(root, 'prod/kustomization.yaml');
    expect(places('StatefulSet', [...pod, 'terminationGracePeriodSeconds'])).toMatchObject([
      { file: join(root, 'prod/own.yaml'), line: 7 },
    ]);
    expect(places('StatefulSet', [...container, 'args'])).toEqual([
      { object: 'StatefulSet shop-redis', file },
    ]);
    expect(places('ConfigMap', ['data'])[0]).toEqual({ object: expect.any(String), file });
  });

  test('has no line once its files are gone', async () => {
    const { root } = drafted(files, 'prod');
    const [object] = await loadManifests(join(root, 'prod'));
    rmSync(root, { recursive: true });
    expect(object && Object.keys(placeOf(object))).toEqual(['object']);
  });

  test("gives lint and SARIF a generator's line, and a waiver a place that works", async () => {
    const { root } = drafted(files, 'prod');
    const manifests = join(root, 'prod');
    const linted = () => lint(null, { values: { manifests }, origins: {} });
    const result = await linted();
    const id = 'aof-never-synced';
    const findings = result.findings.filter((finding) => finding.id === id);
    expect(findings.map(({ fix }) => lineAt(root, fix.place))).toEqual([
      'base/server.conf: appendfsync no',
    ]);
    expect(JSON.stringify(sarifOf({ ...result, findings }, root))).toContain(
      '{"uri":"base/server.conf"},"region":{"startLine":3}',
    );

    const head = { source: { objects: await loadManifests(manifests) } };
    const [way] = await waiverLines([{ id, reason: null }], head, result, true);
    expect(way?.text).toContain('base/kustomization.yaml:4 (the generator of ConfigMap conf)');
    const lines = files['base/kustomization.yaml'].split('\n');
    const pasted = way?.snippet?.text.replaceAll(/^/gm, '    ') ?? '';
    writeFileSync(way?.place?.file ?? '', lines.toSpliced(4, 0, pasted).join('\n'));
    expect((await loadManifests(manifests)).flatMap(ignoreEntries)).toEqual([{ id, reason: null }]);
    expect((await linted()).suppressed.map((finding) => finding.id)).toEqual([id]);
  });
});
