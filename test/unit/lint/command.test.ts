import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { Ajv } from 'ajv';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { mainStep } from '../../../src/action/main-step.ts';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { lintCommand } from '../../../src/cli/lint-command.ts';
import type { LintResult } from '../../../src/lint/result.ts';
import { sarifOf } from '../../../src/lint/sarif.ts';
import { lintText } from '../../../src/lint/text.ts';
import { UsageError } from '../../../src/model/errors.ts';
import { type FakeRunner, openRunner } from '../action/runner.ts';
import { requestingText } from './build.ts';

/** Goal: every source of `run` can be linted, and each output says where to change what. */

const { signal } = new AbortController();
const wrong = requestingText({ conf: ['port 6379', 'appendonly no', 'save ""'] });
const line = wrong.split('\n').indexOf('    appendonly no') + 1;

let runner: FakeRunner;
let file: string;
beforeEach(() => {
  runner = openRunner();
  file = write('my redis.yaml', wrong);
});
afterEach(() => runner[Symbol.dispose]());

function write(name: string, text: string): string {
  const path = join(runner.dir, name);
  mkdirSync(join(path, '..'), { recursive: true });
  writeFileSync(path, text, { mode: 0o755 });
  return path;
}

async function lint(...args: string[]): Promise<number> {
  const invocation = parseArguments(['lint', ...args]);
  if (invocation.command !== 'lint') throw new Error('not lint');
  return lintCommand(invocation, signal);
}

async function findings(...args: string[]): Promise<LintResult['findings']> {
  await lint('--json', ...args);
  return (JSON.parse(runner.log()) as LintResult).findings;
}

/** Puts a script in a program's place that prints `wrong`. */
function standIn(program: string, head = ''): void {
  const rendered = write('rendered', `${head}${wrong}`);
  write(`bin/${program}`, `#!/bin/sh\n[ "$1" = show ] || /bin/cat ${rendered}\n`);
  vi.stubEnv('PATH', join(runner.dir, 'bin'));
}

test('the text has the place, the rule, the fix and the run that confirms it', async () => {
  expect(await lint('--manifests', file)).toBe(1);
  expect(runner.log().split('\n')).toEqual([
    '1 error and 0 warnings in 1 Redis workload',
    '',
    `${file}:${line} (ConfigMap redis): persistence-off (error)`,
    expect.stringContaining('writes are not saved to /data'),
    '  fix: Turn on the append-only file',
    expect.stringContaining('# needs a migration'),
    expect.stringContaining('# on running servers'),
    expect.stringContaining('# in redis.conf of ConfigMap redis'),
    '         appendonly yes',
    `  confirm: redis-k8s-chaos run --manifests '${file}' --fault master-delete --hold none`,
    '',
  ]);
});

test('a warning has three lines, and its snippet only with --verbose', async () => {
  const [found] = await findings('--manifests', file);
  const fix = { ...found.fix, snippet: { text: Array(36).fill('echo').join('\n') } };
  const result = {
    servers: [],
    suppressed: [],
    findings: [{ ...found, severity: 'warning', fix }],
  };
  expect(lintText(result, 'verbose').match(/echo/g)).toHaveLength(36);
  expect(lintText(result)).toMatch(/ \(warning\)\n.*\n {2}fix: .*\n\n--verbose adds .*\n$/);
});

test('--fail-on warning exits with 1 only for a finding that is not suppressed', async () => {
  const annotations = { 'redis-k8s-chaos/lint-ignore': 'persistence-off' };
  const ignored = write('ignored.yaml', requestingText({ conf: ['save ""'], annotations }));
  expect(await lint('--manifests', file, '--fail-on', 'warning')).toBe(1);
  expect(await lint('--manifests', ignored, '--fail-on', 'warning')).toBe(0);
  expect(runner.log()).toContain('0 warnings in 1 Redis workload, 1 suppressed');
});

test('a note names a server whose settings are hidden', async () => {
  await lint(
    '--manifests',
    write('hidden.yaml', requestingText({ conf: ['include /etc/other.conf'] })),
  );
  expect(runner.log()).toMatch(
    /^0 warnings.*\nnote: StatefulSet redis, container redis: .* hides its settings/,
  );
});

test('--annotations prints workflow commands, with paths in the workspace', async () => {
  await lint('--manifests', file, '--annotations');
  expect(runner.log()).toContain(
    `::error title=persistence-off,file=my redis.yaml,line=${line}::ConfigMap redis: writes`,
  );
});

describe('the source', () => {
  test.each([
    (path: string) => ({ setup: { manifests: path } }),
    (path: string) => ({
      setup: {
        steps: [{ command: 'exit 1' }, { manifests: path }],
        manifests: write(
          'empty.yaml',
          '{apiVersion: v1, kind: ConfigMap, metadata: {name: empty}}',
        ),
      },
    }),
  ])('may be a plan file, whose commands are not run', async (planOf) => {
    const plan = write('plan.yaml', JSON.stringify(planOf(file)));
    const [finding] = await findings(plan);
    expect(finding?.fix.place).toEqual({ object: 'ConfigMap redis', file, line });
    expect(finding?.confirm).toContain(`run ${plan} --fault`);
  });

  test('may be a shipped topology', async () => {
    const [finding] = await findings('--topology', 'cluster-dns');
    expect(finding).toMatchObject({
      id: 'ready-before-sync',
      fix: { place: { file: 'manifests/cluster-dns.yaml' } },
    });
    expect(finding?.confirm).toContain('run --topology cluster-dns --fault');
  });

  test('is the shipped one only when it is named', async () => {
    await lint('--topology', 'cluster');
    expect(runner.log()).not.toContain("the tool's own manifests");
    await expect(lint()).rejects.toThrow(/no set-up is named; .* redis-k8s-chaos init/);
  });

  test('is refused as a folder in the place of the plan, with the flags that take one', async () => {
    const linted = lint(runner.dir);
    await expect(linted).rejects.toThrow(UsageError);
    await expect(linted).rejects.toThrow('it is a folder; use --manifests');
  });

  test('may be a chart: the place is its template, and no password is repeated', async () => {
    standIn('helm', '---\n# Source: cache/templates/config.yaml\n');
    write('cache/Chart.yaml', 'apiVersion: v2\nname: cache\nversion: 1.0.0\n');
    const template = write('cache/templates/config.yaml', '');
    const [finding] = await findings(
      '--chart',
      join(runner.dir, 'cache'),
      '--set',
      'auth.password=hunter22,replicas=3',
    );
    expect(finding?.fix.place).toEqual({ object: 'ConfigMap redis', file: template });
    expect(finding?.confirm).toContain('replicas=3');
    expect(runner.log()).not.toContain('hunter22');
  });

  test('may be a kustomization, which is then the place', async () => {
    standIn('kustomize');
    const kustomization = write('base/kustomization.yaml', 'resources: []\n');
    const [finding] = await findings('--manifests', join(runner.dir, 'base'));
    expect(finding?.fix.place).toEqual({ object: 'ConfigMap redis', file: kustomization });
  });
});

test.each<[string, () => string[], RegExp]>([
  [
    'invalid YAML',
    () => ['--manifests', write('bad.yaml', 'a: [')],
    /bad\.yaml:1:\d+: not valid YAML/,
  ],
  [
    'no server',
    () => ['--manifests', write('none.yaml', wrong.split('---')[0] ?? '')],
    /no workload runs a Redis server/,
  ],
  [
    'an existing set-up',
    () => [
      write('plan.yaml', 'provider: {name: kubeconfig, namespace: shop}\nsetup: {existing: true}'),
    ],
    /asks no cluster/,
  ],
  ['two formats', () => ['--json', '--annotations'], /give one of them/],
  [
    'a SARIF file that cannot be written',
    () => ['--manifests', file, '--sarif', runner.dir],
    /cannot write the SARIF file/,
  ],
])('%s is a usage error', async (_, args, message) => {
  const error = await lint(...args()).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(String(error)).toMatch(message);
});

describe('SARIF', () => {
  // The schema is draft-04, of which ajv lacks only the name `id`.
  const {
    $schema: _,
    id: __,
    ...schema
  } = createRequire(import.meta.url)('@microsoft/jest-sarif/lib/schemas/sarif-2.1.0-rtm.5.json');
  const formats = {
    uri: URL.canParse,
    'uri-reference': /^[\w\-.~:/?#@!$&'()*+,;=%]*$/,
    'date-time': true,
  } as const;
  const validate = new Ajv({ strict: false, unicodeRegExp: false, formats }).compile(schema);

  test('passes the published schema, with or without a file', async () => {
    const path = join(runner.dir, 'out/lint.sarif');
    const [finding] = await findings('--manifests', file, '--sarif', path);
    if (!finding) throw new Error('no finding');
    const unplaced = { ...finding, fix: { ...finding.fix, place: { object: 'ConfigMap redis' } } };
    const logs = [
      JSON.parse(readFileSync(path, 'utf8')),
      ...[[], [finding, unplaced]].map((all) =>
        sarifOf({ findings: all, servers: [], suppressed: [] }, runner.dir),
      ),
    ];
    for (const log of logs) expect(validate(log), JSON.stringify(validate.errors)).toBe(true);
    expect(logs[2].runs[0].results[0]).toMatchObject({
      ruleId: 'persistence-off',
      locations: [
        {
          physicalLocation: {
            artifactLocation: { uri: 'my%20redis.yaml' },
            region: { startLine: line },
          },
        },
      ],
    });
    // As for standard input. GitHub refuses a result without a physical location.
    expect(logs[2].runs[0].results[1].locations[0].physicalLocation).toEqual({
      artifactLocation: { uri: 'no-file/ConfigMap/redis' },
      region: { startLine: 1 },
    });
    logs[2].runs[0].results[0].level = 'severe';
    expect(validate(logs[2])).toBe(false);
  });
});

describe('the Action', () => {
  test('lints alone: annotations, summary and SARIF, and no run', async () => {
    const sarif = join(runner.dir, 'lint.sarif');
    runner.with({ lint: 'true', manifests: file, sarif });
    expect(await mainStep(signal)).toBe('failure');
    expect(runner.log()).toContain(
      `::error title=persistence-off,file=my redis.yaml,line=${line}::`,
    );
    expect(runner.summary()).toMatch(
      /- \[`persistence-off`\]\(\S+\/lint\.md#persistence-off\) \(\*\*error\*\*\): writes are not saved/,
    );
    expect(readFileSync(sarif, 'utf8')).toContain('"uri": "my%20redis.yaml"');
    expect(runner.values('GITHUB_OUTPUT').verdict).toBe('fail');
    expect(runner.values('GITHUB_STATE')).toEqual({});
  });

  test('fails on a finding with fail-on: warning', async () => {
    runner.with({ lint: 'true', manifests: file, 'fail-on': 'warning' });
    expect(await mainStep(signal)).toBe('failure');
    expect(runner.values('GITHUB_OUTPUT').verdict).toBe('fail');
    expect(runner.comment()).toMatch(/^## ❌ Fail: fail-on is warning.*persistence-off.*Fix:/s);
  });

  test('refuses sarif without lint', async () => {
    runner.with({ sarif: 'lint.sarif' });
    expect(await mainStep(signal)).toBe('failure');
    expect(runner.log()).toContain('input sarif needs lint: true');
  });
});
