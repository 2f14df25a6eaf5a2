import { spawnSync } from 'node:child_process';
import {
  cpSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { writeScaledReport } from '../../../bench/scaled-report.ts';
import { benchmarks } from '../../../scripts/bench.cjs';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { planFrom } from '../../../src/source/plan-from.ts';

/**
 * Goal: no command of README and docs/ is one that does not work. Method: each is taken out of the text. A cheap
 * one is run; of a `run` its arguments are read and planned, and the test that really does such a run is named
 * below. A command that is neither is a failure: add it here.
 */
const root = join(import.meta.dirname, '../../..');
const read = (file: string) => readFileSync(join(root, file), 'utf8');
const pages = globSync(['README.md', 'docs/*.md', 'docs/reference/*.md'], { cwd: root });
const program = /^(?:redis-k8s-chaos|npm|npx|node|act|docker|git) /;

/** The commands of a page: lines of fences without a language, and code in the text. */
function commandsOf(text: string): string[] {
  const fences = [...text.matchAll(/^```(\w*)\n([\s\S]*?)^```/gm)].flatMap(
    ([, language = '', body = '']) => (/^(sh)?$/.test(language) ? body.split('\n') : []),
  );
  const inline = [...text.replaceAll(/^```[\s\S]*?^```/gm, '').matchAll(/`([^`\n]+)`/g)];
  return [...fences, ...inline.map(([, code = '']) => code)]
    .map((line) => line.trim())
    .filter((line) => program.test(line) && !/\b(COMMAND|FLAGS)\b/.test(line));
}

/** What a run of such arguments, or the npm script, is tested by: the file, and the words in it. */
const tested: Readonly<Record<string, readonly [string, string]>> = {
  'npm start': ['test/integration/fresh-clone.test.ts', "'npm', 'start'"],
  'npm test': ['test/unit/scripts/test-tiers.test.ts', 'tier'],
  'git clone https://github.com/org/redis-k8s-chaos': [
    'test/integration/fresh-clone.test.ts',
    'clone',
  ],
  'run --topology standalone --fault disk-full': [
    'test/integration/faults/disk.test.ts',
    "'--fault', 'disk-full'",
  ],
  'run --topology standalone --fault power-loss --nodes 2': [
    'test/integration/faults/disk.test.ts',
    "'--fault', 'power-loss', '--nodes', '2'",
  ],
  'run --manifests k8s/ --fault power-loss --nodes 2': [
    'test/integration/faults/disk.test.ts',
    "'--fault', 'power-loss', '--nodes', '2'",
  ],
  'git apply report/fix.patch': ['test/unit/run/patch/repository.ts', "'apply'"],
  'npm install --global .': ['test/bundle/pack.test.ts', "'--global'"],
  'npm start -- --manifests k8s/': ['test/integration/start/never-formed.test.ts', "'--manifests'"],
  'npx redis-k8s-chaos': ['test/bundle/pack.test.ts', "'npx', ['--offline', 'redis-k8s-chaos'"],
  'npm run measure -- NAME': ['test/unit/scripts/measure.test.ts', 'can be planned'],
  'npm run measure -- clients': ['test/unit/scripts/measure.test.ts', 'clientRuns('],
  'npm run measure -- examples': ['test/unit/scripts/examples.test.ts', 'exampleFlags('],
  // These three need a registry, so the example's plan is only planned.
  'docker build -t example-celery:1 .': ['examples/celery/app.yaml', 'image: example-celery:1'],
  'run plan.yaml --provider kind --load-image example-celery:1': [
    'test/unit/scripts/examples.test.ts',
    '`plan` accepts',
  ],
  'run plan.yaml --image example-celery=/tmp/celery/python': [
    'test/unit/scripts/examples.test.ts',
    '`plan` accepts',
  ],
  init: ['test/unit/init/init.test.ts', "'init'"],
  'lint --manifests k8s/': ['test/unit/lint/command.test.ts', "'--manifests'"],
  'lint --chart charts/redis --values prod.yaml --fail-on error --sarif lint.sarif': [
    'test/unit/lint/command.test.ts',
    "'--chart'",
  ],
  'lint --manifests old/ --to-manifests new/': [
    'test/unit/lint/next-release.test.ts',
    "'--to-manifests'",
  ],
  'npm run test:known-bad -- --jobs 4': [
    'test/integration/faults/known-bad.test.ts',
    'testKnownBad',
  ],
  'act push -P ubuntu-latest=-self-hosted': ['test/e2e/action-copy.ts', "'push'"],
  'act push -P ubuntu-latest=catthehacker/ubuntu:act-latest': ['test/e2e/action-copy.ts', "'push'"],
  run: ['test/integration/default-run.test.ts', "'run'"],
  'run --manifests manifests/known-bad/no-rewrite.yaml': [
    'test/integration/faults/known-bad.test.ts',
    'testKnownBad',
  ],
  'run --generators 4': ['test/integration/generators.test.ts', "'--generators'"],
  'run --provider kind': ['test/e2e/run-kind.test.ts', "'kind'"],
  'run --manifests k8s/': ['test/integration/start/never-formed.test.ts', "'--manifests'"],
  'run --provider kind --chart ./redis --values prod.yaml --set replicas=3': [
    'test/integration/sources/chart.test.ts',
    "'--chart'",
  ],
  // Public charts need their registries, so each form of address is tested against one on loopback.
  ...Object.fromEntries(
    [
      'oci://registry-1.docker.io/bitnamicharts/redis',
      'oci://registry-1.docker.io/cloudpirates/redis',
      'oci://registry-1.docker.io/cloudpirates/valkey',
      'redis-ha --repo https://dandydeveloper.github.io/charts',
      'redis --repo https://groundhog2k.github.io/helm-charts',
      'valkey --repo https://valkey.io/valkey-helm',
    ].map((chart) => [
      `run --provider kind --chart ${chart} -f values.yaml`,
      [
        'test/unit/kube/helm/chart-source.test.ts',
        chart.startsWith('oci:') ? 'comes from an OCI registry' : 'comes from a repository',
      ] as const,
    ]),
  ),
  'run --image redis:8.0=valkey/valkey:8.1': [
    'test/integration/topologies/valkey.test.ts',
    "'--image'",
  ],
  'run --manifests redis.yaml --data 100Mi --project-to 20Gi': [
    'test/integration/projection.test.ts',
    "'--project-to'",
  ],
  'run --manifests k8s/ --data 1Gi --data-churn 2000': [
    'test/integration/projection.test.ts',
    "'--data-churn'",
  ],
  'run --fault upgrade --only-redis --manifests base/deploy --manifests old-secret.yaml --to-manifests deploy --to-manifests new-secret.yaml':
    ['test/unit/source/stand-ins/stand-ins.test.ts', 'undecided'],
  'run --fault upgrade --manifests base/deploy --to-manifests deploy': [
    'test/integration/sources/upgrade.test.ts',
    "'--to-manifests'",
  ],
  // Rendered and validated, but not rolled out.
  'run --fault upgrade --chart charts/redis --values prod.yaml --to-set image.tag=8.2': [
    'test/unit/run/setup/upgrade/prepare-upgrade.test.ts',
    'to-set',
  ],
  'run --client ioredis --client ioredis:tuned': [
    'test/integration/applications/clients.test.ts',
    "'ioredis:tuned'",
  ],
  // Needs Go and Java, so it is only planned and prepared.
  'run --topology sentinel --client all': [
    'test/unit/run/clients/prepare-clients.test.ts',
    'all says which it left out',
  ],
  'run --topology sentinel': ['test/integration/topologies/replication.test.ts', 'sentinel'],
  'run --topology sentinel-handover --fault rolling-restart --loss strict': [
    'test/integration/topologies/replication.test.ts',
    'sentinel-handover',
  ],
  'run --topology sentinel-claims --fault all-delete': [
    'test/integration/topologies/replication.test.ts',
    'sentinel-claims',
  ],
  'run --manifests k8s/ --service web': [
    'test/integration/sources/tutorials.test.ts',
    "'--service'",
  ],
  'run --fault process-kill --target replica-of:hits': [
    'test/integration/faults/faults.test.ts',
    "'process-kill', hold: 'none', target: 'replica-of:hits'",
  ],
  'run --failovers 10': ['test/integration/faults/campaign.test.ts', 'failovers: 10'],
  'run --hold none --beside process-kill': [
    'test/integration/faults/campaign.test.ts',
    "'--beside'",
  ],
  'run --must-fail topology-converged': [
    'test/integration/sources/tutorials.test.ts',
    "'--must-fail'",
  ],
  'run --topology cluster-dns --fault all-delete': [
    'test/integration/faults/known-bad.test.ts',
    'all pods of cluster-dns are deleted',
  ],
  // For a single server it is only planned.
  'run --topology standalone --fault node-stop --nodes 2': [
    'test/integration/faults/faults.test.ts',
    "'node-stop'",
  ],
  'run --workload queue': [
    'test/integration/topologies/cluster-tls.test.ts',
    "'--workload', 'queue'",
  ],
  'run --fault node-stop --nodes 7': ['test/integration/faults/faults.test.ts', "'--nodes', '7'"],
  'run --provider kubeconfig --allow-context prod --namespace shop --assert-only': [
    'test/e2e/run-kind.test.ts',
    "'--assert-only'",
  ],
  'suite --manifests k8s/ --nodes 7 --zones 3': [
    'test/integration/faults/suite.test.ts',
    "'--manifests'",
  ],
  'suite --manifests k8s/ --budget 10m': ['test/unit/run/suite/suite.test.ts', "budget: '10m'"],
  'git init': ['test/support/tutorial.ts', "'git init'"],
  'plan .github/redis-chaos.yaml': ['test/unit/scripts/tutorial.test.ts', "outputOf('plan')"],
  'lint .github/redis-chaos.yaml': ['test/unit/scripts/tutorial.test.ts', "outputOf('lint')"],
  'run .github/redis-chaos.yaml': [
    'test/integration/applications/shop.test.ts',
    'redis-k8s-chaos run',
  ],
  // Only its arguments are read.
  'suite .github/redis-chaos.yaml': ['test/unit/scripts/tutorial.test.ts', 'redis-k8s-chaos suite'],
  'run plan.yaml': ['test/integration/default-run.test.ts', 'plan.yaml'],
};

const cheap = new Set([
  '--help',
  '--version',
  'help',
  'explain',
  'schema',
  'manifests',
  'doctor',
  'clean',
]);
const ofReports = new Set(['check', 'compare', 'merge', 'trend']);
const commands = [...new Set(pages.flatMap((page) => commandsOf(read(page))))];
const words = (command: string) => command.split(' ').slice(1);
const own = commands.filter((command) => command.startsWith('redis-k8s-chaos '));
const planned = own.filter((command) => words(command)[0] === 'run');

let dir: string;
beforeAll(() => {
  dir = mkdtempSync(join(tmpdir(), 'rkc-docs-'));
  writeScaledReport(join(dir, 'report'), 4000);
  // A run's report.json has all that the schema asks for; `check` makes it anew from the evidence.
  const whole = cli('check', 'report', '--json').stdout;
  writeFileSync(join(dir, 'report/report.json'), whole);
  for (const folder of ['baseline', 'reports/a', 'reports/b']) {
    mkdirSync(join(dir, folder), { recursive: true });
    cpSync(join(dir, 'report'), join(dir, folder), { recursive: true });
  }
  expect(whole).toContain('"verdict": "pass"');
}, 120_000);
afterAll(() => rmSync(dir, { recursive: true, force: true }));

// The bundle starts much faster than the source, and test/bundle shows that the two match.
const cli = (...args: string[]) =>
  spawnSync(process.execPath, [join(root, 'dist/cli.cjs'), ...args], {
    cwd: dir,
    encoding: 'utf8',
    env: {
      ...process.env,
      XDG_STATE_HOME: join(dir, 'state'),
      // `doctor` must not reach this machine's container daemons.
      DOCKER_HOST: `unix://${join(dir, 'none.sock')}`,
      CONTAINER_HOST: `unix://${join(dir, 'none.sock')}`,
    },
  });

describe('every command of README and docs/', () => {
  test('is run here, or has a test that runs it', () => {
    const known = (command: string) => {
      const [first = ''] = words(command);
      // A benchmark takes minutes, so only its name is checked.
      const benchmark = /^npm run bench -- (\S+)/.exec(command)?.[1];
      if (benchmark !== undefined) return Object.hasOwn(benchmarks, benchmark);
      if (!command.startsWith('redis-k8s-chaos ')) return command in tested;
      return cheap.has(first) || ofReports.has(first) || words(command).join(' ') in tested;
    };
    expect(commands.filter((command) => !known(command))).toEqual([]);
    const used = new Set([...commands, ...own.map((command) => words(command).join(' '))]);
    expect(Object.keys(tested).filter((command) => !used.has(command))).toEqual([]);
  });

  test.each(Object.entries(tested))('%s is tested where it is said to be', (_, [file, needle]) => {
    expect(read(file)).toContain(needle);
  });

  test.each(planned)('%s can be planned', async (command) => {
    const invocation = parseArguments(words(command));
    if (invocation.command !== 'run') throw new Error(`${command} is no run`);
    const path =
      invocation.planPath === null ? null : join(root, 'docs/reference/plans/campaign.yaml');
    await expect(planFrom(path, invocation.flags, 'auto')).resolves.toHaveProperty('seed');
  });

  test.each(own.filter((command) => cheap.has(words(command)[0] ?? '')))('%s', (command) => {
    const { status, stdout, stderr } = cli(...words(command));
    expect(stdout).not.toBe('');
    // `doctor` says with 3 that this machine can run nothing
    expect(command.includes('doctor') ? [0, 3] : [0], stderr).toContain(status);
  });

  test.each(own.filter((command) => ofReports.has(words(command)[0] ?? '')))('%s', (command) => {
    const args = words(command).flatMap((word) =>
      word === 'reports/*' ? ['reports/a', 'reports/b'] : [word],
    );
    const { status, stderr } = cli(...args);
    expect(status, stderr).toBe(0);
  });
});

test('an unknown command is detected', () => {
  const text = 'See `redis-k8s-chaos nonsense` and\n\n```\nnpm run nothing\n  out\n```\n';
  expect(commandsOf(text)).toEqual(['npm run nothing', 'redis-k8s-chaos nonsense']);
});
