import { afterAll, expect, test } from 'vitest';
import { lintSource, readSource } from '../../../src/lint/lint.ts';
import { declareWorkloads } from '../../../src/run/applications/workloads/declare.ts';
import { prepareSetup } from '../../../src/run/setup/prepare.ts';
import { candidatesOf } from '../../../src/source/login/candidates.ts';
import { serversIn } from '../../../src/source/parts/redis-service.ts';
import { openWorkspace } from '../../support/run-tool.ts';
import { canFailOver, type Design, plainDesign } from '../../support/variations/bases.ts';
import { describeVariation, designOf, drawVariation } from '../../support/variations/draw.ts';
import { writeSource } from '../../support/variations/folder.ts';
import { runnableHere } from '../../support/variations/run.ts';
import { addressOf, namesOf, password, sentinelPort } from '../../support/variations/servers.ts';

const { signal } = new AbortController();
const missing = new Set<string>();
/** Starting helm or kustomize takes most of the time, so the later seeds are read as manifests. */
const renderedSeeds = 20;
const variations = Array.from({ length: 200 }, (_, at) => {
  const drawn = runnableHere(drawVariation(at + 1), null, missing);
  const changes = drawn.changes.filter(({ name }) => name !== 'source' || at < renderedSeeds);
  return { ...drawn, changes };
});
afterAll(() => {
  for (const lack of missing) console.log(`not drawn: ${lack}`);
});

async function planAndLint(design: Design) {
  using workspace = openWorkspace();
  const { dir } = workspace;
  writeSource(design, dir);
  const from = design.release ? { chart: dir, releaseName: design.release } : { manifests: dir };
  const values = { ...from, onlyRedis: design.isOnlyRedis ?? false };
  const source = await readSource(null, { values, origins: {} }, signal, 'kind');
  const setup = await prepareSetup(source.plan, 'r0', source.where);
  return { setup, ...(await lintSource(source, null, signal)) };
}

const ofBases = new Map<string, ReturnType<typeof planAndLint>>();

test.each(variations.map((one) => [one.seed, describeVariation(one), one] as const))(
  'plan and lint see through variation %i: %s',
  async (_seed, _text, variation) => {
    const design = designOf(variation);
    const { name } = namesOf(design);
    const { setup, servers, findings } = await planAndLint(design);

    const sentinels = design.hasSidecarSentinels ? name : `${name}-sentinel`;
    const ports = {
      [`${name}/redis`]: design.port,
      ...(design.hasReplicaWorkload && { [`${name}-replica/redis`]: design.port }),
      ...(design.topology === 'sentinel' && { [`${sentinels}/sentinel`]: sentinelPort }),
    };
    const planned = [...setup.redisPorts, ...setup.sentinelPorts].filter(([id]) =>
      id.includes('/'),
    );
    expect(Object.fromEntries(planned)).toEqual(ports);
    const linted = servers.map(
      ({ workload, container }) => `${workload.split(' ')[1]}/${container}`,
    );
    expect(linted.sort()).toEqual(Object.keys(ports).sort());
    const { passwords } = candidatesOf(setup.objects, serversIn(setup.objects));
    if (design.passwordIn) expect(passwords[0]?.value).toBe(password);
    else expect(passwords).toEqual([]);
    if (design.hasWrongTargetPort) {
      expect(findings.map(({ id }) => id)).toContain('client-port-wrong');
    } else if (!canFailOver(design) || design.proxyPort) {
      const { host, port } = addressOf(design);
      expect(setup.redisService).toMatchObject({ name: host, port });
    }

    if (!design.isOnlyRedis) {
      const clients = declareWorkloads({ ...setup, ports: [design.port] }).flatMap(
        ({ object, workload }) =>
          workload.names && !workload.supportsRedis ? object.metadata.name : [],
      );
      expect(clients.sort()).toEqual(
        [design.web && 'web', design.hasWorker && 'worker'].filter(Boolean),
      );
    }

    if (!variation.base.failingCheck) {
      expect(findings.filter(({ severity }) => severity === 'error')).toEqual([]);
    }
    const key = `${variation.base.name} ${variation.row}`;
    const ofBase = ofBases.get(key) ?? planAndLint(designOf({ ...variation, changes: [] }));
    ofBases.set(key, ofBase);
    // These rules are about the pods of one workload, and this change leaves each with one pod.
    const moot = design.hasReplicaWorkload ? ['no-disruption-budget', 'pods-not-spread'] : [];
    // This one is about the kind of probe.
    if (design.readiness !== 'synced') moot.push('rollout-deletes-unready-replicas');
    const kept = [...moot, ...findings.map(({ id }) => id)];
    const lost = (await ofBase).findings.map(({ id }) => id).filter((id) => !kept.includes(id));
    if (!servers.some(({ settingsHidden }) => settingsHidden)) expect(lost).toEqual([]);
  },
);

test("the load takes a Service that selects the master by its pod's name alone", async () => {
  const { setup } = await planAndLint({ ...plainDesign, topology: 'replicated', readSuffix: 'a' });
  expect(setup.redisService).toMatchObject({
    name: 'redis-master',
    others: ['redis-a', 'redis-nodes'],
  });
});

test('an exporter in the pod hides no finding', async () => {
  const { findings } = await planAndLint({
    ...plainDesign,
    topology: 'cluster',
    hasExporter: true,
  });
  expect(findings.map(({ id }) => id)).toContain('cluster-cannot-regroup');
});
