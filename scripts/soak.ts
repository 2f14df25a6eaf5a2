/**
 * `npm run soak -- --runs N [--seed S] [--jobs J] [--provider embedded] [--topology NAME]… [--rate R] [--again A]
 * [--table FILE]`: many runs of healthy set-ups, J at a time, one line each. Each run's node timeout (2 s or 5 s), hold,
 * grace, of several the topology, and with Sentinel one fail-over or three are drawn from its seed, so a line can be
 * repeated. It stops with all evidence at the first surprise: a verdict other than pass, or something left behind.
 * `--again`: on a machine that is shared, an undecided run keeps its line and its evidence, and its seed runs again, up to
 * A times.
 */
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import type { Report } from '../src/model/report.ts';
import { seededRandom } from '../src/platform/random.ts';
import { familyOf, type ProcessEntry, stillAlive } from '../test/support/process-family.ts';
import { startTool } from '../test/support/run-tool.ts';
import { toolProgram } from '../test/support/tool-program.ts';
import { hostTraces } from './host-traces.ts';

const { values } = parseArgs({
  options: {
    runs: { type: 'string', default: '10' },
    seed: { type: 'string', default: '1' },
    jobs: { type: 'string', default: '1' },
    provider: { type: 'string', default: 'embedded' },
    topology: { type: 'string', multiple: true, default: ['cluster'] },
    rate: { type: 'string', default: '200' },
    again: { type: 'string', default: '0' },
    dir: { type: 'string', default: 'reports/soak' },
    table: { type: 'string' },
  },
});
const runs = Number(values.runs);
const firstSeed = Number(values.seed);
const jobs = Number(values.jobs);
if (![runs, jobs].every((n) => Number.isInteger(n) && n >= 1) || !Number.isInteger(firstSeed)) {
  console.error('soak: --runs, --jobs and --seed are whole numbers, --runs and --jobs at least 1');
  process.exit(64);
}

/** What a seed means: the same line again for the same seed. */
function flagsOf(seed: number): string[] {
  const random = seededRandom(seed);
  const nodeTimeout = random.pick(['2s', '5s']);
  const hold = random.pick(['auto', 'none']);
  const grace = random.pick(['', '0', '5']);
  const [first = 'cluster', ...others] = values.topology;
  const topology = random.pick([first, ...others]);
  const failovers = random.pick(['1', '1', '1', '3']);
  return [
    ...['--seed', String(seed), '--topology', topology],
    ...(topology === 'standalone' ? [] : ['--node-timeout', nodeTimeout]),
    ...['--hold', hold],
    ...(grace === '' ? [] : ['--grace', grace]),
    ...(topology.startsWith('sentinel') ? ['--failovers', failovers] : []),
  ];
}

const before = new Set(hostTraces(values.provider));
const lines: string[] = [];
mkdirSync(values.dir, { recursive: true });
const log = join(values.dir, 'soak.log');
writeFileSync(log, '');

function say(line: string): void {
  console.log(line);
  appendFileSync(log, `${line}\n`);
}

let surprises = 0;
let green = 0;
/** Seeds to run, and how often each was undecided. */
const queue = Array.from({ length: runs }, (_, index) => ({
  seed: firstSeed + index,
  undecided: 0,
}));
await Promise.all(Array.from({ length: jobs }, () => work()));

async function work(): Promise<void> {
  while (surprises === 0) {
    const one = queue.shift();
    if (one === undefined) return;
    await soakOnce(one);
  }
}

async function soakOnce({ seed, undecided }: (typeof queue)[number]): Promise<void> {
  const flags = flagsOf(seed);
  const reportDir = join(values.dir, `seed-${seed}${undecided === 0 ? '' : `-again-${undecided}`}`);
  const started = performance.now();
  const home = mkdtempSync(join(tmpdir(), 'rkc-soak-'));
  const result = await runOnce(home, [
    ...['run', '--provider', values.provider, '--rate', values.rate, '--quiet'],
    ...['--report-dir', reportDir],
    ...flags,
  ]);
  const seconds = ((performance.now() - started) / 1000).toFixed(1);
  const left = [
    ...stillAlive(result.family),
    ...hostTraces(values.provider).filter((name) => !before.has(name)),
    ...filesIn(home),
  ];
  rmSync(home, { recursive: true, force: true });
  const line = lineOf(seed, flags, reportDir, seconds, result.exitCode, left);
  lines.push(line);
  say(line);
  if (result.exitCode === 0 && left.length === 0) {
    green++;
    rmSync(reportDir, { recursive: true, force: true });
  } else if (result.exitCode === 2 && left.length === 0 && undecided < Number(values.again)) {
    queue.push({ seed, undecided: undecided + 1 });
  } else {
    surprises++;
    say(`surprise: exit ${result.exitCode}, evidence in ${reportDir}\n${result.output}`);
  }
}
say(`${green} of ${runs} green, ${surprises} surprises`);
if (values.table) writeTable(values.table);
process.exitCode = surprises === 0 ? 0 : 1;

/** What a run left where it keeps its journal and its temporary files. */
function filesIn(home: string): string[] {
  return readdirSync(home, { recursive: true, withFileTypes: true })
    .filter((entry) => !entry.isDirectory())
    .map((entry) => `file ${entry.name}`);
}

/**
 * Runs the tool, its temporary files and its journal in a folder of their own, and follows
 * every process that it ever had below it.
 */
async function runOnce(
  home: string,
  args: readonly string[],
): Promise<{ exitCode: number | null; output: string; family: readonly ProcessEntry[] }> {
  const env = { ...process.env, TMPDIR: home, XDG_STATE_HOME: home };
  const { child, result } = startTool({ program: toolProgram(), dir: process.cwd(), env }, args);
  const family = new Map<string, ProcessEntry>();
  const sampling = setInterval(() => {
    for (const one of familyOf(child.pid ?? -1)) family.set(`${one.pid} ${one.startTicks}`, one);
  }, 1000);
  const { exitCode, stderr, stdout } = await result;
  clearInterval(sampling);
  return { exitCode, output: stderr + stdout, family: [...family.values()] };
}

function lineOf(
  seed: number,
  flags: readonly string[],
  dir: string,
  seconds: string,
  status: number | null,
  left: readonly string[],
): string {
  let told = 'no report';
  try {
    const report = JSON.parse(readFileSync(join(dir, 'report.json'), 'utf8')) as Report;
    const [fault] = report.faults;
    const { stoppedMs, promotedMs } = fault?.timeline ?? {};
    const promotion =
      stoppedMs == null || promotedMs == null
        ? '–'
        : `${((promotedMs - stoppedMs) / 1000).toFixed(1)} s`;
    const outage = report.operations.longestOutageMs;
    told = `${fault?.mode ?? '–'} | ${promotion} | ${outage === null ? '–' : `${(outage / 1000).toFixed(1)} s`} | ${report.operations.lost} | ${report.verdict}`;
  } catch {
    // the exit code and the output say why there is none
  }
  return `| ${seed} | ${flags.slice(2).join(' ')} | ${told} | ${seconds} s | ${status} | ${left.join(', ') || 'nothing'} |`;
}

function writeTable(file: string): void {
  const command = `npm run soak -- --runs ${runs} --seed ${firstSeed} --jobs ${jobs} --provider ${values.provider} --rate ${values.rate} --again ${values.again}${values.topology.map((name) => ` --topology ${name}`).join('')}`;
  writeFileSync(
    file,
    [
      `# Soak: ${green} of ${runs} healthy runs green`,
      '',
      `\`${command}\`, ${new Date().toISOString().slice(0, 10)}, Node ${process.version}.`,
      '',
      '| seed | flags | mode | promotion after the exit | longest outage | lost | verdict | wall | exit | left behind |',
      '|---|---|---|---|---|---|---|---|---|---|',
      ...lines.sort((a, b) => seedOf(a) - seedOf(b)),
      '',
    ].join('\n'),
  );
}

function seedOf(line: string): number {
  return Number(/\d+/.exec(line)?.[0]);
}
