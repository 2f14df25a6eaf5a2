import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fix } from '../../../src/api.ts';
import { writeIfAllowed } from '../../../src/fix/fix.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { loadManifests } from '../../../src/source/render/manifests.ts';
import { cluster, drafted, serverWithClaim } from '../patch/drafted.ts';

const program =
  (await findOnPath('kustomize', process.env)) ?? (await findOnPath('kubectl', process.env));

const withArguments = (words: string) =>
  serverWithClaim
    .replace(/args: .*/, words)
    .replace('Mounts: [', '$&{ name: conf, mountPath: /conf }, ')
    .replace('volumes: [', '$&{ name: conf, configMap: { name: conf, defaultMode: 0755 } }, ');
const generating = (sources: string) =>
  `resources: [store.yaml]\nconfigMapGenerator:\n- name: conf\n  ${sources}\n`;
const overlays = {
  'prod/kustomization.yaml': 'namespace: prod\nresources: [../base]\n',
  'dev/kustomization.yaml': 'resources: [../base]\n',
};
const id = 'aof-never-synced';
/** No flag of the container reaches the server. */
const start = 'exec redis-server --maxclients 99 --dir /data --appendonly yes --appendfsync no';
const inline = {
  'base/kustomization.yaml': generating('literals: [A=b]'),
  'base/store.yaml': withArguments(`command: [sh, -c, "${start}"]`),
};
const scripted = { 'base/store.yaml': withArguments('command: [sh, /conf/start.sh]') };

const fixed = (root: string, only = id) =>
  fix({
    manifests: join(root, 'prod'),
    lintOnly: true,
    only: [only],
    reportDir: join(root, 'report'),
  });
const built = async (root: string, overlay: string) =>
  JSON.stringify(await loadManifests(join(root, overlay)));

describe.skipIf(program === null)('with a base that another overlay shares', () => {
  test.each([
    [
      'a generated file',
      'base/redis.conf',
      {
        'base/kustomization.yaml': generating('files: [redis.conf]'),
        'base/redis.conf': 'maxclients 99\ndir /data\nappendonly yes\nappendfsync no\n',
        'base/store.yaml': withArguments('args: [/conf/redis.conf]'),
      },
    ],
    [
      'a list of arguments',
      'base/store.yaml',
      {
        ...inline,
        'base/store.yaml': withArguments(
          'args: [--maxclients, "99", --appendonly, "yes", --appendfsync, "no"]',
        ),
      },
    ],
  ])("the overlay's patch leaves %s in force", async (_, file, files) => {
    const { root, patch } = drafted({ ...overlays, ...files }, 'prod');
    const dev = await built(root, 'dev');
    const result = await patch();
    expect(result.files.filter((path) => !path.startsWith('prod/'))).toEqual([]);
    expect(await built(root, 'dev')).toBe(dev);
    writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8').replace('99', '7777'));
    expect(await built(root, 'prod')).toMatch(/7777.*everysec/);
  });

  test.each([
    ['an inline script', 'base/store.yaml', inline],
    [
      "a generator's file",
      'base/start.sh',
      {
        ...scripted,
        'base/kustomization.yaml': generating('files: [start.sh]'),
        'base/start.sh': `set -e\n${start}\n`,
      },
    ],
    [
      "a generator's literal",
      'base/kustomization.yaml',
      { ...scripted, 'base/kustomization.yaml': generating(`literals: [start.sh=${start}]`) },
    ],
    [
      "a generator's env file",
      'base/start.env',
      {
        ...scripted,
        'base/kustomization.yaml': generating('envs: [start.env]'),
        'base/start.env': `A=b\nstart.sh=${start}\n`,
      },
    ],
    [
      "a component's inline patch",
      'part/kustomization.yaml',
      {
        'base/kustomization.yaml': `${generating('literals: [A=b]')}components: [../part]\n`,
        'base/store.yaml': withArguments('args: []'),
        'part/kustomization.yaml': `apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
patches:
- target: { name: store }
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/command
      value: [sh, -c, "${start}"]
`,
      },
    ],
  ])('%s is edited in the base, and the other overlay is named', async (_, file, files) => {
    const { root, findings } = drafted({ ...overlays, ...files }, 'prod');
    const finding = (await findings()).find((other) => other.id === id);
    expect(finding?.fix.place.file).toBe(join(root, file));
    expect(finding?.fix.summary).toContain('untested overlays: dev');
    expect(finding?.fix.snippet?.text).not.toMatch(/prod\/|rkc-draft-|conf-\w{10}/);
    const { patch, changes } = await fixed(root);
    expect(patch?.files).toEqual([file]);
    expect(patch?.diff).toContain('--appendfsync everysec');
    expect(changes.map(({ untestedOverlays }) => untestedOverlays)).toEqual([['dev']]);
    expect(changes[0]?.sideEffects.join()).toContain('untested overlays: dev');
  });

  test.each([
    ['live', ['base']],
    ['prod', undefined],
  ])('a lower layer with the namespace %s counts as untested: %s', async (namespace, untested) => {
    const files = {
      ...inline,
      'base/kustomization.yaml': `namespace: ${namespace}\n${inline['base/kustomization.yaml']}`,
      'prod/kustomization.yaml': overlays['prod/kustomization.yaml'],
    };
    const { changes } = await fixed(drafted(files, 'prod').root);
    expect(changes.map(({ untestedOverlays }) => untestedOverlays)).toEqual([untested]);
  });

  test('so does a lower layer whose objects name another namespace', async () => {
    const files = {
      ...inline,
      'base/store.yaml': inline['base/store.yaml'].replace(
        '  name: store',
        '$&\n  namespace: live',
      ),
      'prod/kustomization.yaml': overlays['prod/kustomization.yaml'],
    };
    expect((await fixed(drafted(files, 'prod').root)).changes).toMatchObject([
      { untestedOverlays: ['base'] },
    ]);
  });

  test('a migration names the overlays that its steps do not cover', async () => {
    const store = withArguments(
      `command: [sh, -c, "exec redis-server --dir /data --save '' --appendonly no"]`,
    );
    const { root } = drafted({ ...overlays, ...inline, 'base/store.yaml': store }, 'prod');
    const { procedure } = await fix({
      manifests: join(root, 'prod'),
      lintOnly: true,
      reportDir: join(root, 'report'),
    });
    expect(readFileSync(procedure?.path ?? '', 'utf8').split('## Steps')[0]).toContain(
      'edits a base of dev',
    );
  });

  const probed = cluster.replace(
    '  replicas:',
    "          readinessProbe: { exec: { command: [sh, -c, 'redis-cli ping | grep PONG'] } }\n$&",
  );
  const ofCluster = { ...overlays, 'base/kustomization.yaml': 'resources: [store.yaml]\n' };

  test('a correction that needs the base goes there whole', async () => {
    const { root } = drafted({ ...ofCluster, 'base/store.yaml': probed }, 'prod');
    const { patch } = await fixed(root, 'ready-before-sync');
    expect(patch?.files).toEqual(['base/store.yaml']);
    expect(patch?.diff).toMatch(/master_link_status.*timeoutSeconds/s);
  });

  test("an edit of the base says that it has one overlay's name", async () => {
    const { root } = drafted(
      {
        ...ofCluster,
        'prod/kustomization.yaml': 'namePrefix: prod-\nresources: [../base]\n',
        'base/store.yaml': `${cluster.replace(
          /args: .*/,
          'command: [sh, -c, "exec redis-server --dir /data --cluster-enabled yes"]\n          volumeMounts: [{ name: data, mountPath: /data }]',
        )}  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: v1
kind: Service
metadata: { name: store }
spec: { clusterIP: None, publishNotReadyAddresses: true, selector: { app: store }, ports: [{ port: 6379 }] }
`,
      },
      'prod',
    );
    const { changes } = await fixed(root, 'cluster-cannot-regroup');
    expect(changes[0]?.sideEffects).toContain(
      'writes "prod-store" into base/store.yaml, which holds only for the tested overlay',
    );
  });

  test('--write edits the base only if --only names the finding', async () => {
    const { root } = drafted({ ...overlays, ...inline }, 'prod');
    const result = await fixed(root);
    const written = (only: readonly string[] | null) =>
      writeIfAllowed(
        { ...result, only, patch: result.patch && { ...result.patch, isVerified: true } },
        { root, changes: () => [{ path: 'new', before: null, after: '' }] },
      ).patch;
    expect(written(null)?.whyNotWritten).toMatch(
      /untested overlays: dev.*--only aof-never-synced$/,
    );
    expect(written(['cure'])?.whyNotWritten).toMatch(/--only cure,aof-never-synced$/);
    expect(written([id])?.isWritten).toBe(true);
  });

  test.each([
    ['remote', (folder: string) => `file://${folder}//base`, /store comes from a remote base/],
    [
      'outside',
      (folder: string) => `../../${folder.split('/').at(-1)}/base`,
      /store\.yaml is outside the repository/,
    ],
  ])('a base that is %s gets a refusal with its reason', async (_, address, reason) => {
    const { root: other } = drafted(inline, 'base');
    const git = (...args: string[]) => execFileSync('git', args, { cwd: other, stdio: 'pipe' });
    git('add', '.');
    git('-c', 'user.name=a', '-c', 'user.email=a@example.com', 'commit', '-m', 'base');
    const { root } = drafted(
      { 'prod/kustomization.yaml': `resources: ['${address(other)}']\n` },
      'prod',
    );
    const { patch, left } = await fixed(root);
    const finding = left.find((candidate) => candidate.id === id);
    expect(patch).toBeNull();
    expect(finding?.whyLeft).toMatch(reason);
    expect(finding?.whyLeft).toContain("would hide the base's later changes");
    expect(finding?.fix?.summary).toMatch(reason);
  });
});
