// biome-ignore-all lint/suspicious/noTemplateCurlyInString: these are Flux's variables
import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { parseArguments } from '../../../../src/cli/arguments.ts';
import { lint } from '../../../../src/lint/lint.ts';
import { valueAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { releaseRemarks } from '../../../../src/source/render/chart.ts';
import {
  checkoutOf,
  dataObject,
  encrypted,
  type Files,
  fluxKustomization,
  fluxSource,
  helmRelease,
} from './repository-files.ts';

/** Goal: a release's file decides what is deployed. Method: helm itself, on a chart of the checkout. */
const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;
if (!hasHelm) console.log('skipped: helm is not on PATH');

const template = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: {{ .Release.Name }}}
spec:
  serviceName: redis
  selector: {matchLabels: {app: redis}}
  template:
    metadata: {labels: {app: redis}}
    spec:
      containers:
        - name: redis
          image: redis:8
          args: [--maxmemory, {{ .Values.memory | quote }}]
          ports: [{containerPort: 6379}]
---
apiVersion: v1
kind: Service
metadata: {name: redis}
spec: {clusterIP: None, selector: {app: redis}, ports: [{port: 6379}]}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: web}
data: {host: {{ .Values.host | quote }}}
`;
const chart = { spec: { chart: 'cache', sourceRef: { kind: 'GitRepository', name: 'charts' } } };
const release = (spec: object, name?: string) => helmRelease({ chart, ...spec }, name);

/** @returns the path of `app/release.yaml` */
async function fileOf(releases: object, more: Files = {}): Promise<string> {
  const root = await checkoutOf({
    'cache/Chart.yaml': 'apiVersion: v2\nname: cache\nversion: 1.0.0\n',
    'cache/values.yaml': 'memory: 1mb\nhost: none\n',
    'cache/templates/all.yaml': template,
    'source.yaml': fluxSource('GitRepository', { url: 'https://git.invalid/team/infra' }),
    'secret.yaml': dataObject('Secret', 'hidden', { HIDDEN: encrypted }),
    'apply.yaml': fluxKustomization({ substituteFrom: [{ kind: 'Secret', name: 'hidden' }] }),
    'app/release.yaml': releases,
    ...more,
  });
  return join(root, 'app/release.yaml');
}

function flagsOf(args: readonly string[]) {
  const invocation = parseArguments(['plan', ...args]);
  if (invocation.command !== 'plan') throw new Error('not a plan');
  return invocation.flags;
}

async function prepared(file: string, ...args: readonly string[]) {
  const plan = await planFrom(null, flagsOf(['--chart', file, ...args]), 'auto');
  return prepareSetup(plan, 'r0', { namespace: 'default', clusterScoped: 'allow' });
}

/** The server as `NAMESPACE/NAME MAXMEMORY`. */
function serverIn(objects: readonly KubeObject[] = []): string {
  const server = objects.find(({ kind }) => kind === 'StatefulSet');
  const [container] = valueAt(server, ['spec', 'template', 'spec', 'containers']) as [
    { readonly args: readonly string[] },
  ];
  return `${server?.metadata.namespace}/${server?.metadata.name} ${container.args[1]}`;
}

describe.skipIf(!hasHelm)('--chart with the file of a release', { timeout: 60_000 }, () => {
  const small = release({ values: { memory: '2mb' } });

  test("skips the chart's schema only if the release does", async () => {
    const schema = { 'cache/values.schema.json': '{"properties": {"memory": {"type": "string"}}}' };
    const read = async (disableSchemaValidation: boolean) =>
      prepared(
        await fileOf(
          release({ values: { memory: 9 }, install: { disableSchemaValidation } }),
          schema,
        ),
      );
    expect(serverIn((await read(true)).applied)).toBe('data/store 9');
    await expect(read(false)).rejects.toThrow('schema');
  });

  test('gives Helm the timeout and the wait of the release', async () => {
    const { chart } = await prepared(await fileOf(release({ timeout: '10m' })));
    expect(chart?.release.actions?.install).toMatchObject({ timeoutMs: 600_000, waits: true });
  });

  test('takes the last of two keys that the chart prints, and ignores a report below it', async () => {
    const file = await fileOf(small, {
      'cache/templates/all.yaml': template.replace('image:', 'args: [first]\n          image:'),
      'cache/out/report/events.ndjson': ' '.repeat(6 * 2 ** 20),
    });
    expect(serverIn((await prepared(file)).applied)).toBe('data/store 2mb');
  });

  test("assumes an API that the chart asks for only with --only-redis, and never Redis's", async () => {
    const asking = (api: string) =>
      fileOf(small, {
        'cache/templates/check.yaml': `{{ if not (.Capabilities.APIVersions.Has "${api}") }}{{ fail "Install ${api}." }}{{ end }}`,
      });
    const file = await asking('depot.example/v1/Depot');
    expect(releaseRemarks(await prepared(file, '--only-redis'))[0]).toContain(
      'as if the cluster served',
    );
    await expect(prepared(file)).rejects.toThrow('Install depot');
    await expect(prepared(await asking('redis.example/v1'), '--only-redis')).rejects.toThrow(
      'Install redis',
    );
  });

  test('deploys its values under its name and in its namespace, unless flags override them', async () => {
    const file = await fileOf(small);
    const setup = await prepared(file);
    expect(serverIn(setup.applied)).toBe('data/store 2mb');
    expect(releaseRemarks(setup)).toEqual([`${file}:1: read as HelmRelease store`]);
    const flags = ['--set', 'memory=3mb', '--release-name', 'own', '--namespace', 'mine'];
    expect(serverIn((await prepared(file, ...flags)).applied)).toBe('mine/own 3mb');
  });

  test('takes --release-name to choose among several', async () => {
    const file = await fileOf([small, release({ releaseName: 'jobs' }, 'queue')]);
    await expect(prepared(file)).rejects.toThrow(/--release-name: store \(line 1\), queue \(line/);
    const { applied } = await prepared(file, '--release-name', 'queue');
    expect(serverIn(applied)).toBe('data/jobs 1mb');
  });

  test('upgrades to the same file of another checkout, in which only an input differs', async () => {
    const declared = release({
      targetNamespace: 'shop',
      valuesFrom: [{ kind: 'ConfigMap', name: 'sizes' }],
    });
    const sized = (memory: string) =>
      fileOf([declared, release({}, 'other')], {
        'sizes.yaml': dataObject('ConfigMap', 'sizes', { 'values.yaml': `memory: ${memory}` }),
      });
    const flags = ['--release-name', 'store', '--fault', 'upgrade', '--to-chart'];
    const { applied, upgrade } = await prepared(await sized('2mb'), ...flags, await sized('4mb'));
    expect(serverIn(applied)).toBe('shop/shop-store 2mb');
    expect(serverIn(upgrade?.objects)).toBe('shop/shop-store 4mb');
  });

  test('names the line and the flag of an unknown value, also with --only-redis', async () => {
    const file = await fileOf(release({ values: { memory: '${HIDDEN}' } }));
    const message = /release.yaml:14:\d+: the value of memory is not known.*--set 'memory=VALUE'/;
    await expect(prepared(file)).rejects.toThrow(message);
    await expect(prepared(file, '--only-redis')).rejects.toThrow(message);
    expect(serverIn((await prepared(file, '--set', 'memory=5mb')).applied)).toBe('data/store 5mb');
  });

  test('needs no unknown value that only reaches what --only-redis leaves out', async () => {
    const file = await fileOf(release({ values: { host: '${HIDDEN}' } }));
    await expect(prepared(file)).rejects.toThrow('the value of host is not known');
    const setup = await prepared(file, '--only-redis');
    expect(serverIn(setup.applied)).toBe('data/store 1mb');
    expect(releaseRemarks(setup).join()).toContain('placeholders fill host');
  });

  test("gives the server's unknown time zone a placeholder", async () => {
    const env = 'env: [{name: TZ, value: {{ quote .Values.zone }}}]\n          image:';
    const file = await fileOf(release({ values: { zone: '${HIDDEN}' } }), {
      'cache/templates/all.yaml': template.replace('image:', env),
    });
    expect(releaseRemarks(await prepared(file, '--only-redis')).join()).toContain(
      'placeholders fill zone',
    );
  });

  test('refuses a chart with a link out of the repository', async () => {
    const file = await fileOf(small, { 'cache/files/link': '->../../../outside.yaml' });
    await expect(prepared(file)).rejects.toThrow('cache/files/link leads outside the repository');
  });

  test('says how to supply a chart that cannot be fetched', async () => {
    await using server = createServer((_, response) => response.writeHead(404).end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    const source = fluxSource('HelmRepository', { url });
    const file = await fileOf(helmRelease(), { 'source.yaml': source });
    await expect(prepared(file)).rejects.toThrow(
      /release.yaml:1: the release needs chart cache 1.2.3; .*--repo file:\/\/FOLDER/,
    );
    const { applied } = await prepared(file, '--repo', `file://${join(file, '../..')}`);
    expect(serverIn(applied)).toBe('data/store 1mb');
  });

  test('is what lint reads, and what it suggests for --manifests', async () => {
    const file = await fileOf(small);
    const { notes } = await lint(null, flagsOf(['--chart', file]));
    expect(notes).toEqual([`${file}:1: read as HelmRelease store`]);
    await expect(lint(null, flagsOf(['--manifests', file]))).rejects.toThrow(
      `in place of --manifests give --chart ${file}`,
    );
  });
});
