import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, test } from 'vitest';
import { checkChange } from '../../../src/api.ts';
import { manifestText, mounts } from '../lint/build.ts';

/** Goal: a change that removes a safeguard of the data never passes in silence. */

beforeEach(() => {
  const [root, cwd] = [mkdtempSync(join(tmpdir(), 'safeguards-')), process.cwd()];
  for (const side of ['base', 'head']) mkdirSync(join(root, side));
  process.chdir(join(root, 'head'));
  return () => {
    process.chdir(cwd);
    rmSync(root, { recursive: true });
  };
});

const id = 'data-safeguard-removed';
const conf = (...lines) => ({ conf: lines });
const [aof, fence] = ['appendonly yes', 'min-replicas-to-write 1'];

async function check(base, head, options = {}) {
  for (const [side, parts] of Object.entries({ base, head }))
    writeFileSync(`../${side}/redis.yaml`, manifestText(parts));
  const usual = { manifests: 'redis.yaml', base: '../base', lintOnly: true, failOn: 'warning' };
  const { blocks, lint, notes } = await checkChange({ ...usual, crash: true, ...options });
  return { blocks, finding: lint.findings.find((one) => one.id === id), notes };
}

test.each([
  ['the append-only file', conf(aof), conf('appendonly no')],
  ['the persistence', conf(), conf('save ""')],
  ['the claim for the data', conf(), { container: { volumeMounts: mounts.slice(0, 1) } }],
  ['the write fence', conf(fence), conf()],
  ['the write fence', conf(fence), conf(fence, 'min-replicas-max-lag 0')],
])('warns of a change that removes %s', async (what, base, head) => {
  expect((await check(base, head)).finding).toMatchObject({
    severity: 'warning',
    blocks: true,
    message: expect.stringContaining(`removes ${what} of StatefulSet redis`),
  });
});

test.each([
  ['snapshots end beside an append-only file', conf(aof, 'save 60 1'), conf(aof, 'save ""'), {}],
  ['the default save points return', conf('save 60 1'), conf(), {}],
  ['the new settings are hidden', conf(aof, fence), conf('include /etc/other.conf'), {}],
  ['the plan allows any loss', conf(aof), conf(), { loss: 'any' }],
])('is silent where %s', async (_, base, head, options) => {
  expect((await check(base, head, options)).finding).toBeUndefined();
});

test.each([undefined, false])(
  'the removal is a warning with faults.crash %s too',
  async (crash) => {
    const { blocks, finding } = await check(conf(aof), conf(), { crash });
    expect([blocks, finding.severity]).toEqual([true, 'warning']);
  },
);

test('a waiver lets the removal through', async () => {
  const annotations = { 'redis-k8s-chaos/lint-ignore': id };
  const { blocks, notes } = await check(conf(aof), { annotations });
  expect(blocks).toBe(false);
  expect(notes).toContainEqual(expect.objectContaining({ isWaiver: true }));
});
