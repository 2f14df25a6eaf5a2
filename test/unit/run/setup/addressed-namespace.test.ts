import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { singleServer } from '../../../support/migration-setups.ts';

const own = 'kv-0.kv.shop.svc.cluster.local';

test.each([
  { when: 'its host names have one', host: own, expected: 'shop' },
  { when: 'the host is no Service of the source', host: 'other.shop.svc', expected: 'default' },
  { when: 'a flag names another', host: own, flags: { namespace: 'test' }, expected: 'test' },
  { when: "the cluster is the user's", host: own, clusterScoped: 'refuse', expected: 'default' },
])(
  'a set-up runs in namespace $expected when $when',
  async ({ host, flags, clusterScoped = 'allow', expected }) => {
    const dir = mkdtempSync(join(tmpdir(), 'rkc-namespace-'));
    onTestFinished(() => rmSync(dir, { recursive: true }));
    const manifests = join(dir, 'redis.yaml');
    writeFileSync(manifests, singleServer({ config: [`replica-announce-ip ${host}`] }));
    const plan = await planFrom(null, { values: { manifests, ...flags }, origins: {} }, 'kind');
    const setup = await prepareSetup(plan, 'r1', { namespace: 'default', clusterScoped });
    expect(setup.namespace).toBe(expected);
    expect(JSON.stringify(setup.remarks).includes('call each other in namespace shop')).toBe(
      host === own,
    );
  },
);
