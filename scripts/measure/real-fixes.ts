/**
 * `npm run measure -- fixes [COMMIT…] --clones DIR [--keep DIR] [--jobs N] [--again] [-- FLAGS]` puts
 * the commits of bench/real-fixes.yaml to the required check, and prints the table of all results in
 * the `--keep` folder. A fix is the base, and its parent is the change. `--clones` has a clone of each
 * publisher's repository. `--again` makes no run, and judges the kept reports with this checkout.
 * `--held-out` takes the held-out harmless commits in place of the others, and counts their outcomes.
 * `--forwards` takes each fix as the change, in a check that is spread over N jobs at a time.
 */
import { execFile, execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse, parseDocument, stringify } from 'yaml';
import { ownCli } from '../../bench/beside-release.ts';
import { checkAgainstRef } from '../../src/change/against-ref.ts';
import type { ChangeResult } from '../../src/change/result.ts';
import { badgeOf } from '../../src/change/result-text.ts';
import { isFailure } from '../../src/model/verdict/finding.ts';
import { judgeAgain } from '../../src/stored/judge-stored.ts';
import type { Runner } from '../../src/trials/jobs/runner.ts';
import { checkInJobs } from './spread-check.ts';

interface Commit {
  readonly commit: string;
  /** A key of `charts`. */
  readonly chart?: string;
  readonly values?: object;
  /** A key of `manifests`, in place of a chart and its values. */
  readonly manifests?: string;
  /** An object that the chart needs, which both sides get as a template. */
  readonly template?: object;
  readonly crash?: false;
  /** For a fix. */
  readonly defect?: string;
  readonly signs?: readonly string[];
  readonly guided?: true;
  /** For a harmless commit. */
  readonly change?: string;
  readonly baseDefect?: string;
}

interface Source {
  readonly clone: string;
  readonly path: string;
}

export const pinned: {
  readonly charts: Readonly<Record<string, Source>>;
  readonly manifests: Readonly<Record<string, Source>>;
  readonly fixes: readonly Commit[];
  readonly harmless: readonly Commit[];
  readonly heldOut: readonly Commit[];
} = parse(readFileSync(join(import.meta.dirname, '../../bench/real-fixes.yaml'), 'utf8'));

const planPath = '.github/redis-chaos.yaml';
const checkDeadlineMs = 2 * 3_600_000;

export function sourceOf({ commit, chart = '', manifests = '' }: Commit): Source {
  const source = pinned.charts[chart] ?? pinned.manifests[manifests];
  if (!source) throw new Error(`${commit} names no pinned chart or manifests`);
  return source;
}

/**
 * Writes the manifests of one revision, or its chart with the library chart of the same repository
 * and the values.
 */
function checkOut(clones: string, one: Commit, revision: string, dir: string): void {
  const { clone, path } = sourceOf(one);
  const unpack = (from: string, to: string): void => {
    mkdirSync(to, { recursive: true });
    const archive = ['-C', join(clones, clone), 'archive', `${revision}:${from}`];
    execFileSync('tar', ['-xC', to], { input: execFileSync('git', archive, { maxBuffer: 1e8 }) });
  };
  if (one.manifests) {
    // An overlay reads folders beside its own.
    const [top = ''] = path.split('/');
    unpack(top, join(dir, top));
    return;
  }
  const chartDir = join(dir, basename(path));
  unpack(path, chartDir);
  const { dependencies = [] } = parse(readFileSync(join(chartDir, 'Chart.yaml'), 'utf8'));
  for (const { name } of dependencies)
    unpack(join(dirname(path), name), join(chartDir, 'charts', name));
  if (one.template) writeFileSync(join(chartDir, 'templates/added.yaml'), stringify(one.template));
  writeFileSync(join(dir, 'values.yaml'), stringify(one.values));
}

function prepare(clones: string, one: Commit, dir: string, cli: string, isReverted: boolean): void {
  const [base, change] = [join(dir, 'base'), join(dir, 'change')];
  const parent = `${one.commit}^`;
  rmSync(dir, { recursive: true, force: true });
  checkOut(clones, one, isReverted ? one.commit : parent, base);
  checkOut(clones, one, isReverted ? parent : one.commit, change);
  const { path } = sourceOf(one);
  const setup = one.manifests
    ? ['--manifests', path]
    : ['--chart', `./${basename(path)}`, '--values', 'values.yaml'];
  execFileSync('git', ['init', '--quiet'], { cwd: base });
  const init = [cli, 'init', ...setup];
  execFileSync(process.execPath, init, { cwd: base, stdio: 'pipe' });
  const plan = parseDocument(readFileSync(join(base, planPath), 'utf8'));
  if (one.crash === false) plan.setIn(['faults', 'crash'], false);
  writeFileSync(join(base, planPath), String(plan));
  cpSync(join(base, '.github'), join(change, '.github'), { recursive: true });
}

/** A check that blocks exits with 1. One that ends without a result leaves only its log. */
function check(dir: string, cli: string, flags: readonly string[]): Promise<void> {
  const words = [cli, 'run', planPath, '--base', '../base', '--json', ...flags];
  const options = { cwd: join(dir, 'change'), timeout: checkDeadlineMs, maxBuffer: 1e9 };
  return new Promise((done) => {
    execFile(process.execPath, words, options, (_, stdout, stderr) => {
      writeFileSync(join(dir, 'log.txt'), stderr);
      if (stdout && !('error' in JSON.parse(stdout)))
        writeFileSync(join(dir, 'result.json'), stdout);
      done();
    });
  });
}

/** A block of lint for another reason would hide what the runs find, so it is waived once. */
async function checkPastLint(
  one: Commit,
  dir: string,
  cli: string,
  flags: readonly string[],
): Promise<void> {
  const startMs = performance.now();
  await check(dir, cli, flags);
  const result = keptResult(dirname(dir), one);
  const ids = result?.lint?.findings.flatMap(({ id, blocks }) => (blocks ? id : [])) ?? [];
  const waived =
    result?.runs.length === 0 && one.signs && outcomeOf(one, result) !== 'caught'
      ? [...new Set(ids)]
      : [];
  if (waived.length > 0) {
    const file = join(dir, 'change', planPath);
    const plan = parseDocument(readFileSync(file, 'utf8'));
    plan.setIn(['assert', 'acceptRegression'], waived.join(', '));
    writeFileSync(file, String(plan));
    await check(dir, cli, flags);
  }
  const minutes = (performance.now() - startMs) / 60_000;
  writeFileSync(join(dir, 'measured.json'), JSON.stringify({ minutes, waived }));
}

/** Answers each run with the kept report of its name. A run that was set aside came first. */
function keptRuns(reportDir: string): Runner {
  const served = new Set<string>();
  return {
    jobs: 1,
    close: async () => [],
    inTurn: (_, work) =>
      work(async ({ name, plan }) => {
        const names =
          name === 'fresh-install'
            ? ['']
            : [`${name}-after-failover`, `${name}-with-restart`, name];
        const kept = names
          .map((one) => join(reportDir, one))
          .find((dir) => !served.has(dir) && existsSync(join(dir, 'report.json')));
        if (kept === undefined) throw new Error(`${reportDir} has no run ${name}`);
        served.add(kept);
        cpSync(kept, plan.reportDir, { recursive: true });
        const report = judgeAgain(
          kept,
          JSON.parse(readFileSync(join(kept, 'report.json'), 'utf8')),
        );
        return { report, failure: null, reported: [], oneOffMs: 0, wasBesideOthers: false };
      }),
  };
}

async function checkAgain(dir: string): Promise<void> {
  const reportDir = join(dir, 'again');
  rmSync(reportDir, { recursive: true, force: true });
  process.chdir(join(dir, 'change'));
  const { plan } = JSON.parse(readFileSync('report/report.json', 'utf8'));
  const source = { values: { provider: plan.provider.name, reportDir }, origins: {} };
  const signal = AbortSignal.timeout(checkDeadlineMs);
  const progress = { phase() {}, say() {}, status() {}, end() {} };
  const result = await checkAgainstRef(
    { base: '../base', planPath, source, failOn: 'error', jobs: 1 },
    { runner: keptRuns(resolve('report')), stateDir: reportDir, progress, signal },
    signal,
  );
  writeFileSync(join(dir, 'result.json'), JSON.stringify(result));
}

/** The ids of everything that blocks. */
export function blocksOf({ failover, runs, lint }: ChangeResult): readonly string[] {
  const ids = [
    ...(failover?.regressions ?? []).flatMap((one) => (one.blocks ? (one.rule ?? one.kind) : [])),
    ...(lint?.findings ?? []).flatMap(({ id, blocks }) => (blocks ? id : [])),
    ...runs.flatMap(({ stage, report }) =>
      (report.verdict === 'fail' ? report.checks.filter(isFailure) : [])
        .flatMap(({ id, cause }) => [id, cause?.id ?? []].flat())
        // The rollout stops the base's pods, so its failure is no sign of the change's defect.
        .map((id) => (stage === 'upgrade' ? `upgrade: ${id}` : id)),
    ),
  ];
  return [...new Set(ids)];
}

export function outcomeOf({ signs }: Pick<Commit, 'signs'>, result: ChangeResult): string {
  if (!result.blocks) return signs ? 'missed' : 'passed';
  if (result.verdict !== 'fail') return 'no verdict';
  if (!signs) return 'blocked';
  return blocksOf(result).some((id) => signs.includes(id))
    ? 'caught'
    : 'blocked for another reason';
}

function keptResult(keep: string, { commit }: Commit): ChangeResult | null {
  const file = join(keep, commit, 'result.json');
  return existsSync(file) ? JSON.parse(readFileSync(file, 'utf8')) : null;
}

/** Such as "3 held-out commits: 2 passed, 1 not run". */
function countOf(label: string, commits: readonly Commit[], keep: string): string {
  const counts = new Map<string, number>();
  for (const one of commits) {
    const result = keptResult(keep, one);
    const outcome = result ? outcomeOf(one, result) : 'not run';
    counts.set(outcome, (counts.get(outcome) ?? 0) + 1);
  }
  const outcomes = [...counts].map(([outcome, count]) => `${count} ${outcome}`);
  return `${commits.length} ${label}: ${outcomes.join(', ')}`;
}

function rowOf(one: Commit, keep: string): string {
  const result = keptResult(keep, one);
  const file = join(keep, one.commit, 'measured.json');
  const { minutes, waived = [] }: { minutes?: number; waived?: string[] } = existsSync(file)
    ? JSON.parse(readFileSync(file, 'utf8'))
    : {};
  const why = result && (blocksOf(result).join(', ') || badgeOf(result));
  const cells = [
    `${one.chart ?? one.manifests} ${one.commit}${one.guided ? ' †' : ''}`,
    one.defect ?? one.change,
    result ? outcomeOf(one, result) : 'not run',
    [why ?? '', ...waived.map((id) => `waived: ${id}`)].join('; '),
    minutes?.toFixed(0) ?? '',
  ];
  return `| ${cells.join(' | ')} |`;
}

export async function measureRealFixes(args: string[]): Promise<number> {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const { values, positionals } = parseArgs({
    args: args.slice(0, end),
    allowPositionals: true,
    options: {
      clones: { type: 'string' },
      keep: { type: 'string', default: 'reports/real-fixes' },
      jobs: { type: 'string', default: '1' },
      again: { type: 'boolean', default: false },
      'held-out': { type: 'boolean', default: false },
      forwards: { type: 'boolean', default: false },
      cli: { type: 'string', default: ownCli },
    },
  });
  const all = values['held-out'] ? pinned.heldOut : [...pinned.fixes, ...pinned.harmless];
  const unknown = positionals.find((name) => !all.some(({ commit }) => commit === name));
  if (unknown || (!values.clones && !values.again)) {
    console.error(
      `measure: ${unknown ? `no commit ${unknown} is pinned in this set` : 'name --clones DIR'}`,
    );
    return 64;
  }
  const [keep, cli] = [resolve(values.keep), resolve(values.cli)];
  const given = args.slice(end + 1);
  // Checks that share the machine cannot each have all of it.
  const flags = values.jobs === '1' || given.includes('--jobs') ? given : ['--jobs', '1', ...given];
  const queue = all.filter(
    ({ commit }) => positionals.length === 0 || positionals.includes(commit),
  );
  if (values.forwards) {
    for (const one of queue) {
      const dir = join(keep, `${one.commit}-forwards`);
      prepare(resolve(values.clones ?? ''), one, dir, cli, false);
      const words = [cli, 'run', planPath, '--base', '../base', ...given];
      console.log(`${one.commit}: ${await checkInJobs(dir, words, Number(values.jobs))}`);
    }
    return 0;
  }
  const work = async (): Promise<void> => {
    for (let one = queue.shift(); one; one = queue.shift()) {
      const dir = join(keep, one.commit);
      if (!values.again) {
        prepare(resolve(values.clones ?? ''), one, dir, cli, one.defect !== undefined);
        await checkPastLint(one, dir, cli, flags);
      } else if (existsSync(join(dir, 'change/report/report.json'))) await checkAgain(dir);
    }
  };
  await Promise.all(Array.from({ length: values.again ? 1 : Number(values.jobs) }, work));
  console.log(
    '| commit | defect or change | outcome | what blocks | minutes |\n|---|---|---|---|---|',
  );
  for (const one of all) console.log(rowOf(one, keep));
  if (values['held-out']) {
    const defective = all.filter(({ baseDefect }) => baseDefect);
    console.log(`\n${countOf('held-out commits', all, keep)}`);
    console.log(countOf('of them on a base with a known defect', defective, keep));
  }
  return 0;
}
