import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { lintSource, readSource } from '../../../src/lint/lint.ts';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { prepareSetup } from '../../../src/run/setup/prepare.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { manifestsOf, objectsOf } from '../../../src/source/source.ts';

const { signal } = new AbortController();
const unordered = (items: Iterable<unknown> = []): string[] =>
  [...items].map((one) => JSON.stringify(one)).sort();
const nameOf = ({ kind, metadata }: KubeObject): string => `${kind}/${metadata.name}`;

/** The objects of some manifests, and what `plan` and `lint` make of them in a given order. */
async function inAnyOrder(manifests: string, onlyRedis: boolean) {
  const flags = { values: { manifests, onlyRedis }, origins: {} };
  const source = await readSource(null, flags, signal, 'kind');
  const files = await manifestsOf(manifests, {}, onlyRedis);
  const outcomeOf = async (objects: readonly KubeObject[]) => {
    const where = { ...source.where, read: new Map([[manifests, { ...files, objects }]]) };
    const read = await objectsOf(source.plan, where, {});
    const { findings } = await lintSource({ ...source, where, read }, null, signal);
    const setup = await prepareSetup(source.plan, 'r0', where);
    const { namespace, app, redisService, password, user, tls } = setup;
    return {
      findings: unordered(findings),
      chosen: { namespace, app, redisService, password, user, tls },
      ports: unordered(
        [...setup.redisPorts, ...setup.sentinelPorts].filter(([name]) => name.includes('/')),
      ),
      applied: unordered(setup.applied.map(nameOf)),
      standIns: unordered(setup.standIns),
      servers: unordered(factsOfServers(setup)),
    };
  };
  return { objects: files.objects, outcomeOf };
}

test.each<[string, boolean]>([
  ['test/fixtures/cases/load-takes-read-service', false],
  ['test/fixtures/cases/operator-keeps-connections', true],
  ['test/fixtures/cases/host-names-preferred', false],
  ['test/fixtures/field/replication', true],
  ['test/fixtures/field/two-masters', false],
  ['test/fixtures/field/deployments', false],
  ['examples/rq', true],
])(
  'no order of the objects in %s changes what plan chooses or lint finds',
  async (path, onlyRedis) => {
    const { objects, outcomeOf } = await inAnyOrder(
      join(import.meta.dirname, '../../..', path),
      onlyRedis,
    );
    const expected = await outcomeOf(objects);
    expect(expected.servers).not.toEqual([]);
    // An order of the files is one of these orders.
    const orders = fc.shuffledSubarray([...objects], { minLength: objects.length });
    await fc.assert(
      fc.property(orders, async (order) => {
        expect(await outcomeOf(order)).toEqual(expected);
      }),
      { seed: 1, numRuns: 6, examples: [[objects.toReversed()]], endOnFailure: true },
    );
  },
);
