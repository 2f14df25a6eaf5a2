import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { asMap } from '../../../../src/model/json-value.ts';
import { readPlanOptions } from '../../../../src/plan/plan-source.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { prepareSteps } from '../../../../src/source/prepare-steps.ts';
import { releasesOf } from '../../../../src/source/setup.ts';
import { objectsOf } from '../../../../src/source/source.ts';
import { whereOf } from '../../../../src/source/target/where.ts';
import { folderOf } from '../../kube/manifest-files.ts';

const { signal } = new AbortController();
const helm = String.raw`#!/bin/sh
printf 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: x}\ndata: {args: "%s"}\n' "$*"
`;

/** The arguments that helm gets for the plan's chart, and the remarks of the run. */
async function rendered(provider: object, setup: object = {}) {
  const folder = await folderOf({ helm, 'chart/Chart.yaml': '' });
  chmodSync(join(folder, 'helm'), 0o755);
  const file = JSON.stringify({ provider, setup: { chart: join(folder, 'chart'), ...setup } });
  const path = join(await folderOf({ 'plan.yaml': file }), 'plan.yaml');
  const plan = await planFrom(path, readPlanOptions([]), 'auto');
  const where = await whereOf(plan, 'r0', signal);
  const search = { env: { PATH: folder } };
  const ofSteps = plan.setup.steps && (await prepareSteps(plan, 'r0', where, search)).setup;
  const { objects, remarks } = ofSteps ?? (await objectsOf(plan, where, search));
  return { args: String(asMap(objects.at(-1)?.data).args), remarks, ofSteps };
}

test.each([
  [{ name: 'embedded' }, 'v1.37.0'],
  [{ name: 'kind', nodeImage: 'localhost:5000/node:v1.36.1@sha256:00' }, 'v1.36.1'],
])('a chart for %j is rendered for %s', async (provider, version) => {
  const { args, remarks } = await rendered(provider);
  expect(args).toContain(`--kube-version ${version}`);
  expect(remarks).toEqual([expect.stringContaining('as release chart')]);
});

test('an unknown version is not guessed, and the run says so', async () => {
  const { args, remarks } = await rendered({ name: 'kind', nodeImage: 'node:mine' });
  expect(args).not.toContain('--kube-version');
  expect(remarks.slice(1)).toEqual([expect.stringContaining('--node-image')]);
});

test('the release has the name that the plan gives, or else that of the chart', async () => {
  const provider = { name: 'embedded' };
  expect((await rendered(provider)).args).toMatch(/^template chart /);
  expect((await rendered(provider, { releaseName: 'cache' })).args).toMatch(/^template cache /);
});

test('with steps, the report and the redaction know every chart and its passwords', async () => {
  const chart = await folderOf({ 'Chart.yaml': '' });
  const steps = [{ chart, releaseName: 'first', set: ['auth.password=of-a-step'] }];
  const { ofSteps } = await rendered({ name: 'embedded' }, { steps });
  expect(ofSteps && releasesOf(ofSteps)).toMatchObject([
    { name: 'first', passwords: ['of-a-step'] },
    { name: 'chart', passwords: [] },
  ]);
});

test('a chart sees the custom resources that an earlier step defines', async () => {
  const definition = {
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: 'caches.example.com' },
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { kind: 'Cache', plural: 'caches' },
      versions: [{ name: 'v1', served: true, storage: true }],
    },
  };
  const manifests = await folderOf({ 'crd.yaml': JSON.stringify(definition) });
  const setup = { releaseName: 'cache', steps: [{ manifests }] };
  expect((await rendered({ name: 'embedded' }, setup)).args).toMatch(
    /^template cache .*--api-versions example.com\/v1 --api-versions example.com\/v1\/Cache$/,
  );
});

test('a kubeconfig cluster is asked, but only if its context is allowed', async () => {
  const groups = ['example.com/v1', 'down.io/v1'].map((groupVersion) => ({
    versions: [{ groupVersion }],
  }));
  const answers: Readonly<Record<string, object>> = {
    '/version': { gitVersion: 'v1.35.2-cloud' },
    '/api/v1': { resources: [{ kind: 'Pod' }] },
    '/apis': { groups },
    '/apis/example.com/v1': { resources: [{ kind: 'Cache' }] },
  };
  let requests = 0;
  const api = createServer(({ url = '' }, response) => {
    requests += 1;
    response.writeHead(url in answers ? 200 : 503).end(JSON.stringify(answers[url] ?? {}));
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void api.close());
  await once(api, 'listening');
  const server = `http://127.0.0.1:${(api.address() as AddressInfo).port}`;
  const config = JSON.stringify({
    apiVersion: 'v1',
    kind: 'Config',
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server, 'insecure-skip-tls-verify': true } }],
    users: [{ name: 'u', user: {} }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
  });
  const provider = { name: 'kubeconfig', kubeconfig: join(await folderOf({ config }), 'config') };

  const refused = await rendered({ ...provider, allowContext: 'other' });
  expect([requests, refused.remarks.slice(1)]).toEqual([
    0,
    [expect.stringContaining('is not allowed')],
  ]);

  const { args } = await rendered({ ...provider, allowContext: 'c' });
  expect(args.split(' --api-versions ')).toEqual([
    expect.stringMatching(/--kube-version v1\.35\.2-cloud$/),
    ...['v1', 'v1/Pod', 'example.com/v1', 'example.com/v1/Cache', 'down.io/v1'],
  ]);
});
