import { statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { UsageError } from '../../../src/model/errors.ts';
import { patchLines, patchMarkdown } from '../../../src/report/text/fix-text.ts';
import { factsOfServers } from '../../../src/source/server-facts.ts';
import { verifyingFix } from '../../../src/trials/verify-fix.ts';
import { findingOf, reportOf } from '../action/report.ts';
import { manifestText } from '../lint/build.ts';
import { failedFor, patchedRepository } from './repository.ts';

const config = (...lines: readonly string[]) => `apiVersion: v1
kind: ConfigMap
metadata: { name: cache }
data:
  redis.conf: | # the comment stays
${lines.map((line) => `      ${line}\n`).join('')}`;

const workload = (
  container = '      args: [/conf/redis.conf] # so does this\n',
) => `apiVersion: apps/v1
kind: StatefulSet
metadata: { name: cache }
spec:
  replicas: 6
  selector: { matchLabels: { app: cache } }
  volumeClaimTemplates:
  - metadata: { name: data }
    spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
  template:
   metadata: { labels: { app: cache } }
   spec:
    volumes: [{ name: conf, configMap: { name: cache } }]
    containers:
    - name: redis
      image: redis:7.4
      volumeMounts: [{ name: conf, mountPath: /conf }, { name: data, mountPath: /data }]
${container}`;

const service = `apiVersion: v1
kind: Service
metadata: { name: cache }
spec: { selector: { app: cache }, ports: [{ port: 6379 }] }
`;
const joined = (...documents: readonly string[]) => [service, ...documents].join('---\n');
const notPersisted = failedFor('only-copy-not-persisted');
const notAnnounced = failedFor('address-not-rewritten');

const layouts: Readonly<Record<string, (text: string) => string>> = {
  LF: (text) => text,
  CRLF: (text) => text.replaceAll('\n', '\r\n'),
  'no final newline': (text) => text.trimEnd(),
  'CRLF and no final newline': (text) => text.trimEnd().replaceAll('\n', '\r\n'),
  'a byte order mark and empty documents': (text) => `\ufeff---\n# nothing\n---\n${text}---\n`,
};

describe.each(Object.entries(layouts))('with %s', (_, laidOut) => {
  test.each([
    ['changed', ['dir /data', '', 'appendonly no'], ['dir /data', '', 'appendonly yes']],
    ['added', ['# a comment', 'dir /data'], ['# a comment', 'dir /data', 'appendonly yes']],
  ])('a directive is %s at the end of the file', async (_, before, after) => {
    const text = (lines: string[]) => laidOut(joined(workload(), config(...lines)));
    const { applied } = await patchedRepository({ 'a.yaml': text(before) }, notPersisted);
    expect(await applied()).toEqual({ 'a.yaml': text(after) });
  });

  test('two causes change two files, and lists keep their style', async () => {
    const args = "      args:\n      - '/conf/redis.conf' # first\n";
    const more = `      - '--cluster-announce-ip'
      - '$(POD_IP)'
      env:
      - name: POD_IP
        valueFrom:
          fieldRef:
            fieldPath: status.podIP
`;
    const files = (container: string, ...lines: string[]) => ({
      'my k8s/café.yaml': laidOut(config(...lines, 'cluster-enabled yes')),
      'set.yaml': laidOut(joined(workload(container))),
    });
    const { patch, applied } = await patchedRepository(files(args, 'appendonly no'), [
      ...notPersisted,
      ...notAnnounced,
    ]);
    expect(patch?.report.changes).toHaveLength(2);
    expect(await applied()).toEqual(files(`${args}${more}`, 'appendonly yes'));
  });
});

test.each([
  ['args: [--appendonly, "no"]', 'args: [--appendonly, "yes"]'],
  [
    "command: [sh, -c, 'redis-server $(more)']",
    "command: [sh, -c, 'redis-server $(more) --appendonly yes']",
  ],
  ['args: [--appendonly no]', 'args: [--appendonly yes]'],
  ['args: [--save, ""]', 'args: [--save, "", "--appendonly", "yes"]'],
  ['args: [redis-server]', 'args: [redis-server, --appendonly, "yes"]'],
  [
    "command: [sh, -c, 'exec redis-server --appendonly no']",
    "command: [sh, -c, 'exec redis-server --appendonly yes']",
  ],
])('%s becomes %s', async (before, after) => {
  const text = (line: string) => joined(config('port 6379'), workload(`      ${line}\n`));
  const { applied } = await patchedRepository({ 'a.yaml': text(before) }, notPersisted);
  expect(await applied()).toEqual({ 'a.yaml': text(after) });
});

test('a claim replaces the list of volumes if its emptyDir was the only one', async () => {
  const head = `${service}---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: cache }
spec:
  selector: { matchLabels: { app: cache } }
  template:
    metadata: { labels: { app: cache } }
    spec:
`;
  const volumes = '      volumes:\n        - name: state\n          emptyDir: { sizeLimit: 5Gi }\n';
  const containers = `      containers:
        - name: redis
          image: redis:7.4
          args: [--cluster-enabled, 'yes', --cluster-announce-ip, $(IP)]
          env: [{ name: IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }]
          volumeMounts: [{ name: state, mountPath: /data }]
`;
  const { applied } = await patchedRepository(
    { 'a.yaml': `${head}${volumes}${containers}` },
    failedFor('nodes-conf-lost'),
  );
  const [kept, claims = ''] = (await applied())['a.yaml']?.split('  volumeClaimTemplates:\n') ?? [];
  expect(kept).toBe(`${head}${containers}`);
  expect(parse(claims)).toMatchObject([
    { metadata: { name: 'state' }, spec: { resources: { requests: { storage: '5Gi' } } } },
  ]);
});

test('a List in JSON stays JSON', async () => {
  const list = (line: string) => {
    const items = [service, workload(), config(line)].map((text) => parse(text));
    return JSON.stringify({ apiVersion: 'v1', kind: 'List', items }, null, 2);
  };
  const { applied } = await patchedRepository({ 'a.json': list('appendonly no') }, notPersisted);
  expect(await applied()).toEqual({ 'a.json': list('appendonly yes') });
});

describe('there is no patch', () => {
  const cluster = config('cluster-enabled yes', 'appendonly no');
  const shared = `      args: &args [/conf/redis.conf]
    - { name: other, image: busybox, args: *args }\n`;

  test.each([
    ['for a cause without a rule', undefined, failedFor('split-brain')],
    ['for an expected failure', undefined, notPersisted.map((f) => ({ ...f, expectedRed: true }))],
    ['when the mistake is not there', undefined, failedFor('container-crashes', 'nodes-conf-lost')],
    ['when an alias shares the value', shared, notAnnounced],
  ])('%s', async (_, container, checks) => {
    // A run's patch would also correct this error of lint.
    const text = joined(cluster, workload(container)).replaceAll(
      '{ name: cache }\nspec',
      '{ name: cache, annotations: { redis-k8s-chaos/lint-ignore: address-not-announced } }\nspec',
    );
    expect((await patchedRepository({ 'a.yaml': text }, checks)).patch).toBeNull();
  });

  test('for a sed command within the quotes of another', async () => {
    const start = (line: string) =>
      joined(
        cluster,
        workload(`      command:
      - sh
      - -c
      - |
        ${line}
        exec redis-server /conf/redis.conf
`),
      );
    const patchOf = async (line: string) =>
      (await patchedRepository({ 'a.yaml': start(line) }, failedFor('placeholder-address'))).patch;
    const sed = 'sed -i s/old/POD_IP/ /data/nodes.conf';
    expect(await patchOf(sed)).not.toBeNull();
    expect(await patchOf(`sh -c "${sed}"`)).toBeNull();
  });

  test('for a value that was changed during the run', async () => {
    const text = joined(cluster, workload());
    const { patch } = await patchedRepository({ 'a.yaml': text }, notPersisted, [], (root) => {
      const [file, nowMs] = [join(root, 'a.yaml'), Date.now()];
      // The file system's clock is coarser than ours.
      return vi.waitUntil(() => {
        writeFileSync(file, text.replace('enabled yes', 'enabled no'));
        return statSync(file).ctimeMs > nowMs + 1;
      });
    });
    expect(patch).toBeNull();
  });
});

describe('secrets', () => {
  const auth = ['--auth', 'secret:login/password'];
  const secret = `apiVersion: v1
kind: Secret
metadata: { name: login }
stringData: { password: s3cr3t-word }
`;
  const patchOf = (...documents: string[]) =>
    patchedRepository({ 'a.yaml': joined(...documents) }, notPersisted, auth);

  test('the context ends before a password and before a Secret', async () => {
    const lines = ['requirepass s3cr3t-word', 'appendonly no'];
    const { patch, applied } = await patchOf(workload(), config(...lines), secret);
    expect(patch?.diff.split(/^@@.*\n/m)[1]).toBe(
      '-      appendonly no\n+      appendonly yes\n ---\n',
    );
    expect((await applied())['a.yaml']).toContain('appendonly yes');
  });

  test.each([
    ['an option', '      args:\n      - --masterauth\n      - admin\n      - --appendonly no\n'],
    [
      'a variable',
      '      env:\n      - name: API_TOKEN\n        value: admin\n      args: [--appendonly no]\n',
    ],
  ])('a common word is left out as the value of %s', async (_, container) => {
    const { patch, applied } = await patchOf(secret, config('port 6379'), workload(container));
    expect(patch?.diff).not.toContain('admin');
    expect((await applied())['a.yaml']).toContain('--appendonly yes');
  });

  test.each([
    ['in the line after the edit', config('appendonly no', 'requirepass s3cr3t-word'), undefined],
    ['in the edited line', config('port 6379'), '      args: [--requirepass, s3cr3t-word]\n'],
  ])('there is no patch with a password %s', async (_, map, container) => {
    expect((await patchOf(secret, map, workload(container))).patch).toBeNull();
  });
});

describe('a patch that leaves a cause', () => {
  const reportFor = async (text: string, ...causes: string[]) => {
    const { patch } = await patchedRepository({ 'a.yaml': text }, failedFor(...causes));
    if (patch === null) throw new Error('there is no patch');
    return patch.report;
  };
  const text = joined(config('appendonly no'), workload());

  test('is labelled as partial, until a run with it passes', async () => {
    const report = await reportFor(text, 'master-restarted-empty', 'routed-to-old-master');
    expect(patchLines(report, 'report').join('\n')).toMatch(
      /^partial patch: .*does not address data-kept \(routed-to-old-master\)/s,
    );
    expect(patchMarkdown(report)).toMatch(/^### Partial patch\n.*does not address/s);
    const verification = { verdict: 'pass', reasons: [] } as const;
    expect(patchMarkdown({ ...report, verification })).not.toMatch(/Partial|does not address/);
  });

  test.each([
    ['replicated-write-lost', []],
    ['full-coverage-required', [{ check: 'data-kept', cause: 'full-coverage-required' }]],
  ])('leaves the guess %s only if that asks for another remedy', async (id, left) => {
    const [shown, guess] = failedFor('only-copy-not-persisted', id);
    const checks = [shown, { ...guess, cause: { id, confidence: 'guess' } }];
    const { patch } = await patchedRepository({ 'a.yaml': text }, checks);
    expect(patch.report.notAddressed).toEqual(left);
  });

  test('is not one whose single edit corrects two causes', async () => {
    const report = await reportFor(text, 'master-restarted-empty', 'only-copy-not-persisted');
    expect(report.notAddressed).toEqual([]);
    expect(patchLines(report, 'report')[0]).toMatch(/^patch: /);
  });
});

describe('--verify-fix', () => {
  const { signal } = new AbortController();
  const checked = (more = {}) => [findingOf({ id: 'data-kept', ...more })];
  const failed = reportOf({ verdict: 'fail', checks: checked({ verdict: 'fail' }) });
  const verifyPatch = (plan, patch, second) =>
    verifyingFix(
      (own, { verifyPatch: verify, read }) => verify?.(patch, failed) ?? second(own, read),
    )(plan, { signal });
  async function failedRun() {
    const text = joined(config('appendonly no'), workload());
    const { plan, patch } = await patchedRepository({ 'a.yaml': text }, notPersisted);
    if (patch === null) throw new Error('there is no patch');
    return { plan, patch };
  }

  test.each([
    ['pass', 'The fix works'],
    ['fail', 'The fix is not enough: the same run failed with the patch (why)'],
    ['inconclusive', 'The fix is not verified'],
  ] as const)(
    'runs the same plan on the patched objects, and reports %s',
    async (verdict, text) => {
      const { plan, patch } = await failedRun();
      const verification = await verifyPatch(plan, patch, async (second, read) => {
        expect(second).toEqual({ ...plan, reportDir: join(plan.reportDir, 'verify-fix') });
        const objects = read.get(plan.setup.manifests ?? '')?.objects ?? [];
        expect(objects.map(({ data }) => data)).toEqual([
          undefined,
          { 'redis.conf': 'appendonly yes\n' },
          undefined,
        ]);
        return {
          report: reportOf({ verdict, reasons: ['why'], checks: checked() }),
          failure: null,
        };
      });
      expect(verification).toEqual({ verdict, reasons: ['why'], reportDir: 'verify-fix' });
      const report = { ...patch.report, verification };
      expect(patchLines(report, 'report').join('\n')).toContain(text);
      expect(patchMarkdown(report).replaceAll('\\', '')).toContain(text);
    },
  );

  test.each([
    ['lacks the failed check', [], 'inconclusive', 'did not check it'],
    ['excuses it', checked({ verdict: 'fail', expectedRed: true }), 'fail', "the plan's claims"],
    ['still loses data', checked({ dataLoss: 'allowed' }), 'inconclusive', 'still missing'],
  ])('refuses a pass that %s', async (_, checks, verdict, why) => {
    const { plan, patch } = await failedRun();
    const second = async () => ({ report: reportOf({ verdict: 'pass', checks }), failure: null });
    expect(await verifyPatch(plan, patch, second)).toMatchObject({
      verdict,
      reasons: [expect.stringContaining(why)],
    });
  });

  test('a second run that cannot start is an error of the verification alone', async () => {
    const { plan, patch } = await failedRun();
    const refuse = () => Promise.reject(new UsageError('no cluster'));
    expect(await verifyPatch(plan, patch, refuse)).toEqual({
      verdict: 'error',
      reasons: ['no cluster'],
    });
  });

  test('is refused with --keep', async () => {
    const { plan } = await failedRun();
    await expect(verifyPatch({ ...plan, keep: 'on-failure' })).rejects.toThrow('needs keep never');
  });
});

test('a patch that a plain rollout turns into data loss gives its migration first', async () => {
  const text = joined(config('appendonly no'), workload());
  const { patch } = await patchedRepository({ 'a.yaml': text }, notPersisted);
  const verification = { verdict: 'pass', reasons: [] } as const;
  const report = patch ? { ...patch.report, verification } : undefined;
  for (const shown of [patchLines(report, 'r').join('\n'), patchMarkdown(report)])
    expect(shown).toMatch(
      /needs a migration.*migration.md has the steps.*works on a fresh install/,
    );
  expect(patch?.migration).toMatch(/config set appendonly yes.*aof_enabled:1.*Apply the change/s);
  const other = await patchedRepository({ 'a.yaml': text }, notAnnounced);
  expect(other.patch?.report).not.toHaveProperty('migrations');
});

describe("a run's patch is the whole cure", () => {
  test("it has lint's errors without a cause that names them, and no hardening", async () => {
    const files = { 'a.yaml': joined(workload(), config('daemonize yes', 'cluster-enabled yes')) };
    const { patch } = await patchedRepository(files, failedFor('key-overwritten'));
    expect(patch?.report.changes.map(({ cause }) => cause)).toContain('server-daemonizes');
    expect(patch?.diff).not.toContain('full-coverage');
    expect(patch?.report.notAddressed).toEqual([{ check: 'data-kept', cause: 'key-overwritten' }]);
  });

  test.each([
    ['first', [], 'ask_sentinels', 'appendonly'],
    ['second', ['redis-cli -p 26379 sentinel masters'], 'appendonly yes', 'ask_sentinels'],
  ])("it has a cause's %s remedy where that one fits", async (_, lines, made, unmade) => {
    const text = manifestText({
      replicas: 3,
      sentinel: ['sentinel monitor main redis-0.redis 6379 2'],
      script: [...lines, 'exec redis-server /conf/redis.conf'],
      others: [
        parse(
          service.replaceAll('cache', 'redis').replace('{ selector', '{ clusterIP: None, selector'),
        ),
      ],
    });
    const { patch } = await patchedRepository(
      { 'a.yaml': text },
      failedFor('master-restarted-empty'),
    );
    expect(patch?.diff).toContain(made);
    expect(patch?.diff).not.toContain(unmade);
  });
});

test.each([
  ['shown', true],
  ['guess', false],
])('a run with a cause that is %s writes a patch: %s', async (confidence, hasPatch) => {
  const checks = failedFor('unsaved-writes-lost').map((one) => ({
    ...one,
    cause: { ...one.cause, confidence },
  }));
  const text = joined(workload().replace('replicas: 6', 'replicas: 1'), config('dir /data'));
  const { patch } = await patchedRepository({ 'a.yaml': text }, checks);
  expect(patch !== null).toBe(hasPatch);
});

test.each([
  ['its own container', (container) => container, []],
  ['another container', () => 'other', [{ check: 'data-kept', cause: 'container-crashes' }]],
])('a correction answers only the crash of %s', async (_, crashed, notAddressed) => {
  const files = { 'a.yaml': joined(service, config('apendonly yes'), workload()) };
  const [{ workload: own, container }] = factsOfServers((await patchedRepository(files, [])).setup);
  const server = { workload: own.name, container: crashed(container) };
  const checks = failedFor('container-crashes').map((one) => ({
    ...one,
    cause: { ...one.cause, server },
  }));
  expect((await patchedRepository(files, checks)).patch.report.notAddressed).toEqual(notAddressed);
});
