/**
 * `npm run measure -- charts [NAME…] [--with-values] [--keep DIR] [--copies DIR] [--cli FILE] [-- FLAGS]`
 * runs the suite of each named plan in bench/charts/, or of all, and prints the table of every suite in
 * the `--keep` folder. `--with-values` adds the plan's NAME.values.yaml, in the row NAME-values.
 * A later call adds repeats. FLAGS go to each suite, and `--only` among them replaces the table's rows.
 * `--copies` has a local chart under each plan's name, which is used in place of the published one.
 */
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { parse } from 'yaml';
import { ownCli } from '../../bench/beside-release.ts';
import { openWorkspace } from '../../test/support/run-tool.ts';

const planDir = join(import.meta.dirname, '../../bench/charts');
const valuesSuffix = '.values.yaml';
const suiteDeadlineMs = 2 * 3_600_000;

interface PinnedChart {
  chart?: string;
  repo?: string;
  chartVersion?: string;
  releaseName?: string;
}

export function chartPlans(): string[] {
  return readdirSync(planDir)
    .filter((file) => file.endsWith('.yaml') && !file.endsWith(valuesSuffix))
    .map((file) => basename(file, '.yaml'));
}

const valuesFileOf = (name: string): string => join(planDir, name + valuesSuffix);
const valuesRowOf = (name: string): string => `${name}-values`;

export function plansWithValues(): string[] {
  return chartPlans().filter((name) => existsSync(valuesFileOf(name)));
}

/** An operator decides how its pods roll, and may refuse a rolling restart. */
function rowsOf(planText: string): string {
  const rollout = parse(planText).setup.steps ? '' : 'rolling-restart,';
  return `plain-delete,process-kill,${rollout}partition,node-stop,all-delete`;
}

/** The plan's text with a local copy as its chart. The copy must have the pinned version. */
export function planWithCopy(planText: string, copyDir: string): string {
  const plan = parse(planText) as { setup: PinnedChart & { steps?: PinnedChart[] } };
  const pinned = plan.setup.steps?.[0] ?? plan.setup;
  const { name, version } = parse(readFileSync(join(copyDir, 'Chart.yaml'), 'utf8'));
  if (version !== pinned.chartVersion)
    throw new Error(`${copyDir} has version ${version}, but the plan pins ${pinned.chartVersion}`);
  pinned.chart = copyDir;
  pinned.releaseName = name;
  delete pinned.repo;
  delete pinned.chartVersion;
  return JSON.stringify(plan);
}

/** @returns 1 if a suite ended without a verdict of pass or fail. A chart that fails is a result. */
export function measureCharts(args: string[]): number {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const flags = args.slice(end + 1);
  const { values, positionals } = parseArgs({
    args: args.slice(0, end),
    allowPositionals: true,
    options: {
      keep: { type: 'string', default: 'reports/charts' },
      'with-values': { type: 'boolean', default: false },
      copies: { type: 'string' },
      cli: { type: 'string', default: ownCli },
    },
  });
  const withValues = values['with-values'];
  const plans = withValues ? plansWithValues() : chartPlans();
  const unknown = positionals.find((name) => !plans.includes(name));
  if (unknown) {
    const missing = withValues ? 'values for' : 'plan';
    console.error(`measure: no ${missing} ${unknown}; name any of: ${plans.join(', ')}`);
    return 64;
  }
  const tool = (...words: string[]): number | null =>
    spawnSync(process.execPath, [values.cli, ...words], {
      stdio: 'inherit',
      timeout: suiteDeadlineMs,
    }).status;

  using workspace = openWorkspace();
  const exitCodes = (positionals.length > 0 ? positionals : plans).map((name) => {
    let plan = join(planDir, `${name}.yaml`);
    if (values.copies) {
      const text = planWithCopy(readFileSync(plan, 'utf8'), resolve(values.copies, name));
      plan = join(workspace.dir, `${name}.json`);
      writeFileSync(plan, text);
    }
    const repeatsDir = join(values.keep, withValues ? valuesRowOf(name) : name);
    mkdirSync(repeatsDir, { recursive: true });
    const reportDir = join(repeatsDir, String(readdirSync(repeatsDir).length + 1));
    // Taken at once, because another call may measure the same plan beside this one.
    mkdirSync(reportDir);
    const only = flags.includes('--only') ? [] : ['--only', rowsOf(readFileSync(plan, 'utf8'))];
    const cure = withValues ? ['--values', valuesFileOf(name)] : [];
    return tool('suite', plan, ...only, ...cure, ...flags, '--report-dir', reportDir);
  });

  const measured = chartPlans()
    .flatMap((name) => [name, valuesRowOf(name)])
    .map((name) => join(values.keep, name))
    .filter((dir) => existsSync(dir));
  const page = ['--report-dir', join(values.keep, 'table')];
  const tableExitCode = tool('compare', ...measured, '--side-by-side', ...page);
  return tableExitCode === 0 && exitCodes.every((code) => code === 0 || code === 1) ? 0 : 1;
}
