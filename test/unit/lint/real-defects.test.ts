import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { lintObjects } from '../../../src/lint/findings.ts';
import { yaml } from '../../../src/model/verdict/fix.ts';
import { serversOf } from '../../../src/source/server/server.ts';
import { pasted } from '../../support/paste.ts';
import { lintFix } from '../../support/remedied.ts';
import { objectsWith, type Parts } from './build.ts';
import { claimAt, deployment, twoBudgets } from './defect-cases.ts';

/** Goal: these snippets are written from the set-up, and the finding goes with them. */

const findings = (parts: Parts) => lintObjects(objectsWith(parts)).findings;
const found = (parts: Parts, id: string) => findings(parts).find((one) => one.id === id);
const snippet = (parts: Parts, id: string) => lintFix(objectsWith(parts), id)?.snippet?.text ?? '';

test('the lines with a comment are printed without it', () => {
  const id = 'comment-after-directive';
  const conf = snippet({ conf: ['save "" # off', 'port 6379', 'hz 20 #fast'] }, id).split('\n');
  expect(conf.slice(1)).toEqual(['save ""', 'hz 20']);
  expect(found({ conf }, id)).toBeUndefined();
});

test.each([
  'requirepass S3CR3T # ours',
  'requirepas S3CR3T # ours',
  'user app on >S3CR3T # ours',
  'port 6379 # S3CR3T',
])('the finding for "%s" quotes no secret', (line) => {
  const finding = found({ conf: [line] }, 'comment-after-directive');
  expect(finding?.severity).toBe('error');
  expect(
    JSON.stringify([finding, snippet({ conf: [line] }, 'comment-after-directive')]),
  ).not.toContain('S3CR3T');
});

test('a claim beside the data has one fix, which takes the place of an emptyDir', () => {
  const conf = ['appendonly yes'];
  const wrong = { conf, container: claimAt('/mnt/redis', { name: 'run', mountPath: '/data' }) };
  expect(
    findings(wrong)
      .map(({ id }) => id)
      .sort(),
  ).toEqual(['claim-beside-data', 'no-memory-request']);
  const after = pasted(objectsWith(wrong), yaml(snippet(wrong, 'claim-beside-data')));
  expect(serversOf(after)[0]?.container.spec).toMatchObject(claimAt('/data'));
  expect(lintObjects(after).findings).toMatchObject([{ id: 'no-memory-request' }]);
});

test('no snippet takes away a volume that an init container fills', () => {
  const run = { name: 'run', mountPath: '/data' };
  const initContainers = [{ name: 'init', command: ['mkdir', '/data/x'], volumeMounts: [run] }];
  const parts = { container: claimAt('/mnt/redis', run), pod: { initContainers } };
  expect(lintFix(objectsWith(parts), 'claim-beside-data')).not.toHaveProperty('snippet');
});

test('the strategy of the snippet ends the finding about a rollout', () => {
  const spec = parse(snippet(deployment({}), 'rollout-shares-claim'));
  expect(spec.strategy.type).toBe('Recreate');
  expect(found(deployment(spec), 'rollout-shares-claim')).toBeUndefined();
});

test('the one budget that replaces two covers both workloads', () => {
  const budget = parse(snippet(twoBudgets, 'budgets-allow-whole-shard'));
  const ids = findings({ others: [...(twoBudgets.others?.slice(0, -2) ?? []), budget] }).map(
    ({ id }) => id,
  );
  expect(ids.filter((id) => id.includes('budget'))).toEqual([]);
  expect(budget.spec.maxUnavailable).toBe(1);
});
