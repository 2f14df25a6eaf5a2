import { expect, test } from 'vitest';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { pullRequest, redis } from './pull-request.ts';
import { reportOf } from './report.ts';

/** Goal: the summary opens with the verdict and the change, repeats nothing, and shows no secret. */

const hasHelm = (await findOnPath('helm', process.env)) !== null;
const files = (text: string) => ({
  'plan.yaml': 'setup: {manifests: all.yaml}\n',
  'all.yaml': text,
});

test.skipIf(!hasHelm)('a blocked change names the changed value and its line', async () => {
  const { summary, comment } = await pullRequest(
    {
      'plan.yaml': 'setup: {chart: store, values: [prod.yaml]}\n',
      'prod.yaml': 'other: 8Gi\nsize: 8Gi\n',
      'store/Chart.yaml': 'apiVersion: v2\nname: store\nversion: 1.0.0\n',
      'store/templates/redis.yaml': redis.replace('1Gi', '{{ .Values.size }} '),
      'store/templates/drawn.yaml':
        'apiVersion: v1\nkind: Secret\nmetadata: {name: drawn}\nstringData:\n  a: x{{ randAlpha 9 }}\n',
    },
    { 'prod.yaml': 'other: 20Gi\nsize: 20Gi\n' },
  );
  expect(summary.match(/^#.*/gm)).toEqual([
    '## ❌ Fail: Blocked, because lint finds that deploying this change would harm the Redis that is running or its clients.',
    '### How to proceed',
    '### What changed',
    '### Why',
  ]);
  expect(summary).toContain('storage: 8Gi → 20Gi, at prod.yaml:2');
  expect(summary).toMatch(/\*\*Fix:.* At prod.yaml:2/);
  expect(summary).not.toContain('drawn');
  expect(comment).toMatch(
    /^## ❌ Fail.*Cause:.*Fix:.*Changed:.*8Gi → 20Gi.*How to proceed.*<details>/s,
  );
});

test('a warning stands once, and in a fold if the base has it', async () => {
  const base = redis.replace('- metadata: {name: data', '$&, labels: {helm.sh/chart: a}');
  const report = reportOf({
    warnings: [
      {
        id: 'stale-reads',
        message: 'A read was stale',
        evidence: [],
        fix: { summary: 'Read from the master' },
      },
    ],
  });
  const head = base.replace('appendonly no', 'hz 20');
  const { summary } = await pullRequest(files(base), files(head), { reports: [report, report] });
  const [top, folds] = summary.split('<summary>Also in the base');
  expect(top?.match(/A read was stale/g)).toHaveLength(1);
  expect(top).not.toContain('immutable');
  expect(folds).toContain('immutable');
  expect(folds).not.toContain('A read was stale');
});

test.each<[string, (value: string) => string]>([
  ['a directive', (value) => redis.replace('appendonly no', `requirepass ${value}`)],
  ['an ACL line', (value) => redis.replace('appendonly no', `user app on >${value} +@all`)],
  [
    'a variable',
    (value) => redis.replace(/( +)image:/, `$1env: [{name: S3_KEY, value: ${value}}]\n$&`),
  ],
  [
    'a Secret',
    (value) =>
      `${redis}---\n{apiVersion: v1, kind: Secret, metadata: {name: x}, stringData: {a: ${value}}}`,
  ],
])('a changed secret in %s is hidden', async (_, write) => {
  const { summary, log } = await pullRequest(files(write('walrus')), files(write('pelican')));
  expect(log).toMatch(/\*{6} → (?:requirepass |user )?\*{6}/);
  expect(summary + log).not.toMatch(/walrus|pelican/);
});

test('the opening of a pass names the writes that its upgrade lost', async () => {
  const lossy = reportOf({ operations: { ...reportOf().operations, lost: 7 } });
  const head = files(redis.replace('appendonly no', 'hz 20'));
  const { summary } = await pullRequest(files(redis), head, { reports: [reportOf(), lossy] });
  expect(summary).toMatch(/^## ⚠️ Pass: .*\n\nDeploying it can lose writes \(7 in the test\)/);
});

test('free text is not quoted, because it may be a secret under any name', async () => {
  const hook = (word: string) =>
    files(redis.replace(/( +)image:/, `$1env: [{name: NOTIFY, value: 'send ${word}'}]\n$&`));
  const { summary } = await pullRequest(hook('walrus'), hook('pelican'));
  expect(summary).toContain('env.NOTIFY.value: (text) → (text)');
});

test("the query of a probe's path is hidden", async () => {
  const probe = (word: string) =>
    files(
      redis.replace(
        /( +)image:/,
        `$1startupProbe: {httpGet: {port: 80, path: '/up?k=${word}'}}\n$&`,
      ),
    );
  const { summary, log } = await pullRequest(probe('walrus'), probe('pelican'));
  expect(log).toContain('/up?k=******');
  expect(summary + log).not.toMatch(/walrus|pelican/);
});

test('a set-up that moves with its plan is not taken for a new one', async () => {
  const { summary } = await pullRequest(
    { 'old.yaml': redis },
    { 'old.yaml': null, ...files(redis) },
  );
  expect(summary).toMatch(
    /^## ⚠️ Pass.*Not tested: anything that needs the base.*removes old.yaml/s,
  );
});
