import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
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

const noClaim = { container: { volumeMounts: mounts.slice(0, 1) } };

async function check(base, head, options = {}) {
  for (const [side, parts] of Object.entries({ base, head }))
    writeFileSync(`../${side}/redis.yaml`, manifestText(parts));
  const usual = { manifests: 'redis.yaml', base: '../base', lintOnly: true, failOn: 'failure' };
  const { blocks, lint, notes } = await checkChange({ ...usual, ...options });
  return { blocks, lint, finding: lint.findings.find((one) => one.id === id), notes };
}

test.each([
  ['the append-only file', conf(aof), conf('appendonly no')],
  ['the persistence', conf(), conf('save ""')],
  ['the claim for the data', conf(), noClaim],
  ['the write fence', conf(fence), conf()],
  ['the write fence', conf(fence), conf(fence, 'min-replicas-max-lag 0')],
])('blocks a change that removes %s', async (what, base, head) => {
  expect((await check(base, head)).finding).toMatchObject({
    severity: 'error',
    blocks: true,
    message: expect.stringContaining(`removes ${what} of StatefulSet redis`),
  });
});

test.each([
  ['snapshots end beside an append-only file', conf(aof, 'save 60 1'), conf(aof, 'save ""'), {}],
  ['the default save points return', conf('save 60 1'), conf(), {}],
  ['the new settings are hidden', conf(aof, fence), conf('include /etc/other.conf'), {}],
  ['the plan allows any loss', conf(aof), conf(), { loss: 'any' }],
  ['the base never saves to its claim', conf('save ""'), { ...conf('save ""'), ...noClaim }, {}],
])('is silent where %s', async (_, base, head, options) => {
  expect((await check(base, head, options)).finding).toBeUndefined();
});

test.each([
  ['base', false],
  ['head', true],
])('with loss: any only in the plan of the %s, the removal blocks: %s', async (side, blocks) => {
  for (const one of ['base', 'head'])
    writeFileSync(`../${one}/plan.yaml`, `assert: {loss: ${one === side ? 'any' : 'window'}}`);
  expect((await check(conf(aof), conf(), { plan: 'plan.yaml' })).blocks).toBe(blocks);
});

test.each([
  ['a claim', conf('save ""')],
  ['an append-only file', { ...conf(aof), ...noClaim }],
])('half a repair, which adds only %s, has no new error', async (_, half) => {
  const base = { ...conf('save ""'), ...noClaim };
  const { blocks, lint } = await check(base, half, { failOn: 'error' });
  expect(lint.findings.filter(({ severity }) => severity === 'error')).toHaveLength(1);
  expect(blocks).toBe(false);
});

test('an error that the base suppresses is not new without the suppression', async () => {
  const parts = conf(aof, 'daemonize yes');
  const annotations = { 'redis-k8s-chaos/lint-ignore': 'server-daemonizes' };
  const head = conf(...parts.conf, 'hz 20');
  const options = { failOn: 'error' };
  expect((await check({ ...parts, annotations }, head, options)).blocks).toBe(false);
  expect((await check(conf(aof), head, options)).blocks).toBe(true);
});

test.each([
  ['nothing else', 'a.yaml', false],
  ['the file that deploys them', 'b.yaml', true],
])('a plan names other manifests, and %s changes', async (_, deployed, blocks) => {
  for (const [side, named, used] of [
    ['base', 'a.yaml', 'a.yaml'],
    ['head', 'b.yaml', deployed],
  ]) {
    writeFileSync(`../${side}/a.yaml`, manifestText(conf(aof)));
    writeFileSync(`../${side}/b.yaml`, manifestText(conf()));
    writeFileSync(`../${side}/plan.yaml`, `setup: {manifests: ${named}}`);
    writeFileSync(`../${side}/.deploy`, `kubectl apply -f ${used}`);
  }
  const result = await checkChange({ plan: 'plan.yaml', base: '../base', lintOnly: true });
  expect([result.changed, result.blocks]).toEqual([true, blocks]);
});

describe('a rename of the StatefulSet whose pods have the only copy', () => {
  const sentinel = readFileSync(
    join(import.meta.dirname, '../../../manifests/sentinel.yaml'),
    'utf8',
  );
  const renamed = (more = '') =>
    sentinel.replace(/(kind: StatefulSet\nmetadata:\n {2}name: )redis/, `$1store${more}`);
  async function rename(head, options = {}) {
    writeFileSync('../base/redis.yaml', sentinel);
    writeFileSync('redis.yaml', head);
    const usual = { manifests: 'redis.yaml', base: '../base', lintOnly: true };
    return checkChange({ ...usual, ...options });
  }

  test('blocks, until its printed waiver is pasted', async () => {
    const { blocks, comparison, waysThrough } = await rename(renamed());
    expect([blocks, comparison]).toEqual([true, 'worse']);
    const annotations = waysThrough[0].snippet.text.replace('metadata:', '');
    expect(annotations).toContain('last-copy-removed');
    expect((await rename(renamed(annotations))).blocks).toBe(false);
  });

  test('does not block a cache, and no other edit counts', async () => {
    expect((await rename(renamed(), { loss: 'any' })).blocks).toBe(false);
    expect((await rename(sentinel.replace('repl-timeout 10', 'repl-timeout 11'))).blocks).toBe(
      false,
    );
  });
});

test('a waiver lets the removal through', async () => {
  const annotations = { 'redis-k8s-chaos/lint-ignore': id };
  const { blocks, notes } = await check(conf(aof), { annotations });
  expect(blocks).toBe(false);
  expect(notes).toContainEqual(expect.objectContaining({ isWaiver: true }));
});
