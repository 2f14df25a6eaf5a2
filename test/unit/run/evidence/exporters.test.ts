import { expect, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { askExporters } from '../../../../src/run/evidence/exporters.ts';
import { advance, emptyWorld } from '../../../../src/topology/state.ts';
import { podState } from '../../checker/script-cluster.ts';

const withExporter = (containerPort: number) => {
  const containers = [{ name: 'metrics', image: 'redis_exporter:1', ports: [{ containerPort }] }];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'redis' },
    spec: { template: { spec: { containers } } },
  };
};

test.each([
  ['before an upgrade', [], 9121],
  ['after an upgrade', [{ kind: 'rollout', refusal: null }], 9200],
])('an exporter is scraped at the port that it has %s', async (_, events, port) => {
  const server = podState(0, '10.0.0.1');
  const containers = server.containers.map((one) => ({ ...one, name: 'metrics' }));
  const pod = { ...server, containers };
  const world = advance(emptyWorld, { kind: 'pod', atUs: 0, part: 'redis', pod });
  const scraped: string[] = [];
  const context = {
    setup: { objects: [withExporter(9121)], upgrade: { objects: [withExporter(9200)] } },
    clock: { nowUs: () => 0 },
    recorder: { events, world, record: () => {} },
    observer: {
      scrape: async (address: string) => {
        scraped.push(address);
        return { up: true, role: null, error: null };
      },
    },
  };
  await askExporters(context as unknown as TopologyContext, 'after', 'f1');
  expect(scraped).toEqual([`10.0.0.1:${port}`]);
});
