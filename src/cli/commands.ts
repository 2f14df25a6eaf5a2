import { topologyNames } from '../model/plan.ts';
import { batteryIds } from '../model/suite.ts';
import { failOnLevels, lintFailOnLevels } from '../model/verdict/warning.ts';
import { planField, planFieldIds } from '../plan/fields.ts';
import type { PlanFieldId } from '../plan/plan-values.ts';
import { sourceFieldIds } from '../plan/source-fields.ts';
import { appliesToSuite } from '../plan/suite-fields.ts';

export const commandNames = [
  'run',
  'suite',
  'lint',
  'fix',
  'check',
  'explain',
  'compare',
  'merge',
  'trend',
  'plan',
  'init',
  'clean',
  'doctor',
  'manifests',
  'schema',
  'completion',
  'help',
] as const;

export type CommandName = (typeof commandNames)[number];

export const shells = ['bash', 'zsh', 'fish'] as const;

export type Shell = (typeof shells)[number];

export interface FlagSpec {
  /** The name without its dashes. */
  readonly name: string;
  /** Another spelling, with its dashes. */
  readonly alias?: string;
  /** The placeholder for the value in the help; null for a switch, which takes no value. */
  readonly placeholder: string | null;
  readonly description: string;
  readonly defaultText: string | null;
  /** The allowed values; null when any is allowed. */
  readonly choices: readonly string[] | null;
  /** The plan field that this flag sets; null for flags of the command line alone. */
  readonly plan: PlanFieldId | null;
}

interface OperandSpec {
  readonly name: string;
  readonly optional: boolean;
  /** Only for the last operand: it may be given several times, and at least once. */
  readonly repeated?: boolean;
  /** The allowed values; null when any is allowed. */
  readonly choices: readonly string[] | null;
}

export interface CommandSpec {
  readonly summary: string;
  readonly operands: readonly OperandSpec[];
  readonly flags: readonly FlagSpec[];
}

/** The flags that mirror the plan, in the order of the help. */
export const planFlags: readonly FlagSpec[] = planFieldIds.flatMap((id) => {
  const { flag, alias, placeholder, description, defaultText, codec } = planField(id);
  if (flag === null) return [];
  return {
    name: flag,
    ...(alias && { alias }),
    placeholder,
    description,
    defaultText,
    choices: codec.names,
    plan: id,
  };
});

/** A value is optional where its whole placeholder stands in brackets. */
export function needsValue({ placeholder }: FlagSpec): boolean {
  return placeholder !== null && !/^\[.*\]$/.test(placeholder);
}

const own = (name: string, description: string): FlagSpec => ({
  name,
  placeholder: null,
  description,
  defaultText: null,
  choices: null,
  plan: null,
});
const json = own('json', 'print the result as JSON on standard output');
const quiet = own('quiet', 'print nothing but the result and errors');
const verbose = own('verbose', 'print every step, check and table before the result');
const markdown = own('markdown', 'print the result as Markdown, for a comment on a pull request');
const sideBySide = own(
  'side-by-side',
  'put two runs, or the suites of any number of set-ups, next to each other, without a regression verdict',
);
const mergedDir: FlagSpec = {
  name: 'report-dir',
  placeholder: 'DIR',
  description: 'folder for the merged report',
  defaultText: 'merged',
  choices: null,
  plan: null,
};
const failOn: FlagSpec = {
  name: 'fail-on',
  placeholder: 'LEVEL',
  description: 'lowest severity that makes the command exit with 1',
  defaultText: 'failure',
  choices: failOnLevels,
  plan: null,
};
const base: FlagSpec = {
  ...own('base', 'check the change since this Git revision or folder, as for a pull request'),
  placeholder: 'REF',
};
const verifyFix = own(
  'verify-fix',
  'if the run fails and writes fix.patch, run again on a patched copy and report whether the fix works',
);
const threshold: FlagSpec = {
  name: 'threshold',
  placeholder: 'PERCENT',
  description: 'how much worse than the base a figure may be',
  defaultText: '20',
  choices: null,
  plan: null,
};
const action: FlagSpec = {
  ...own('action', 'the Action that the workflows use: OWNER/REPO@REF or ./PATH'),
  placeholder: 'REF',
  defaultText: "this release's tag",
};
const snapshot: FlagSpec = {
  ...own(
    'snapshot',
    'write the plan from your own rendering or the export of a namespace (- for standard input), with no workflow',
  ),
  placeholder: 'PATH',
};
const initSourceNames = [
  'manifests',
  'chart',
  'repo',
  'chart-version',
  'values',
  'set',
  'release-name',
  'site',
  'run-helmfile',
  'run-render',
  'helmfile-environment',
  'selector',
];
const initSources = planFlags
  .filter(({ name }) => initSourceNames.includes(name))
  .map((flag) =>
    flag.plan === 'manifests'
      ? {
          ...flag,
          description: 'a file, a folder, a glob or a kustomization (repeatable)',
          defaultText: 'the set-up that init finds',
        }
      : flag.plan === 'set'
        ? { ...flag, description: 'switch Redis on, with a value that init prints (repeatable)' }
        : flag,
  );
const jobs: FlagSpec = {
  ...own('jobs', 'run this many rows side by side'),
  placeholder: 'N',
  defaultText: 'as many as CPU and memory allow',
};
const suiteFlags: readonly FlagSpec[] = [
  {
    ...own('budget', 'leave out the rows that are not expected to fit into this time'),
    placeholder: 'DURATION',
  },
  jobs,
  { ...own('only', 'run only these rows (a list)'), placeholder: 'ROWS', choices: batteryIds },
  {
    ...own('part', 'split the rows into N parts and run part I; `merge` joins the reports'),
    placeholder: 'I/N',
  },
];

const operand = (name: string, choices: readonly string[] | null = null): OperandSpec => ({
  name,
  optional: false,
  choices,
});
const planFile: OperandSpec = { name: 'PLAN.yaml', optional: true, choices: null };

/** The flags that lint and init take only with `--live`. */
const liveFlags: readonly FlagSpec[] = Object.entries({
  kubeconfig: 'the kubeconfig file',
  context: 'the context to read',
  auth: "where the password is, in place of the pods' own: env:VARIABLE or secret:NAME/KEY",
  'auth-user': 'the ACL user to log in as',
  'sentinel-auth': "where the Sentinels' password is, if they have another one",
}).flatMap(([name, text]) =>
  planFlags
    .filter((flag) => flag.name === name)
    .map((flag) => ({ ...flag, description: `with --live: ${text}` })),
);

export const lintLiveFlags: readonly FlagSpec[] = [
  ...liveFlags,
  own('state-only', 'with --live: judge the present state, and only count the advice on design'),
  {
    ...own(
      'serve',
      'with --live: read every minute and serve Prometheus metrics, on loopback without HOST',
    ),
    placeholder: '[HOST:]PORT',
  },
];

export const commands: Readonly<Record<CommandName, CommandSpec>> = {
  run: {
    summary: 'deploy Redis, inject a fault under load, and check the recovery',
    operands: [planFile],
    flags: [
      ...planFlags,
      base,
      {
        ...jobs,
        description: 'with --base: make this many runs side by side',
      },
      {
        ...own('part', 'with --base: only make share I of the wanted runs, for a later job'),
        placeholder: 'I/N',
      },
      {
        ...own('parts', "with --base: take over the runs in this folder of earlier jobs' reports"),
        placeholder: 'DIR',
      },
      own('count-parts', 'with --base: only name the runs that the check wants next'),
      verifyFix,
      failOn,
      json,
      quiet,
      verbose,
    ],
  },
  lint: {
    summary: 'find Redis mistakes in manifests or a chart, or with --live in a running cluster',
    operands: [planFile],
    flags: [
      ...planFlags.filter(({ plan }) => sourceFieldIds.some((id) => id === plan)),
      ...planFlags.filter(({ name }) => name.startsWith('to-')),
      own(
        'live',
        'read every Redis of a cluster, and say whether it can fail over now; changes nothing',
      ),
      ...lintLiveFlags,
      base,
      {
        ...failOn,
        description:
          'lowest severity of a finding that makes lint exit with 1 (failure: no finding does)',
        defaultText: 'error',
        choices: lintFailOnLevels,
      },
      {
        ...own('sarif', 'also write the findings to this file, as SARIF 2.1.0'),
        placeholder: 'FILE',
      },
      own('annotations', 'print the findings as annotations for GitHub Actions'),
      json,
      { ...quiet, description: 'print one line for each finding' },
      {
        ...verbose,
        description: "also print each warning's snippet, and the command that confirms it",
      },
    ],
  },
  fix: {
    summary: 'patch what lint and a run find, and verify the patch by running it',
    operands: [planFile],
    flags: [
      {
        ...own(
          'only',
          'patch only failures and lint errors (cure), or only the findings with these ids (a list)',
        ),
        placeholder: 'cure|IDS',
      },
      own('write', 'edit the files, if the patch is verified and needs no migration'),
      own('lint-only', "write an unverified patch for lint's findings, without a cluster"),
      {
        ...base,
        description: 'write no patch, and judge your edits since this Git revision or folder',
      },
      {
        ...own('accept', 'with --base: accept the objections with these names (a list)'),
        placeholder: 'NAMES',
      },
      ...planFlags.filter(
        ({ name }) => !/^(to-.*|keep|must-fail|assert-only|existing)$/.test(name),
      ),
      ...[json, quiet, verbose],
    ],
  },
  suite: {
    summary: 'run the standard faults, each on a new deployment, and print one table',
    operands: [planFile],
    flags: [
      ...planFlags.filter(({ plan }) => plan !== null && appliesToSuite(plan)),
      ...[...suiteFlags, failOn, json, quiet, verbose],
    ],
  },
  check: {
    summary: 'judge a stored report or suite again, offline; the same verdict and exit code',
    operands: [operand('REPORT_DIR')],
    flags: [failOn, json, quiet, verbose],
  },
  explain: {
    summary: 'describe a fault, suite row, check, cause, warning or lint rule',
    operands: [operand('ID')],
    flags: [],
  },
  compare: {
    summary:
      'compare a report or suite with another one, or with a folder of several; exit with 1 on a regression',
    operands: [operand('BASE'), { name: 'HEAD…', optional: true, choices: null, repeated: true }],
    flags: [
      threshold,
      sideBySide,
      {
        ...mergedDir,
        description: 'folder for the page of suites side by side',
        defaultText: null,
      },
      markdown,
      json,
      quiet,
    ],
  },
  merge: {
    summary:
      'combine the reports of a matrix into one verdict and one set of statistics, or the parts of a suite into one table',
    operands: [{ name: 'REPORT_DIR', optional: false, choices: null, repeated: true }],
    flags: [mergedDir, failOn, json, quiet, verbose],
  },
  trend: {
    summary: 'show promotion, outage, loss and verdict over the nights, and mark the changes',
    operands: [{ name: 'REPORT_DIR', optional: false, choices: null, repeated: true }],
    flags: [
      { ...mergedDir, description: 'folder for the page and the table', defaultText: 'trend' },
      { ...threshold, description: 'how far from its usual value a figure may be' },
      {
        ...own('night-gap', 'maximum gap between the starts of two runs of the same night'),
        placeholder: 'DURATION',
        defaultText: '3h',
      },
      {
        ...failOn,
        description: 'lowest severity in the latest night that makes the command exit with 1',
      },
      { ...markdown, description: 'print the result as Markdown, for a job summary' },
      json,
      { ...quiet, description: 'print only the changes, without the tables' },
    ],
  },
  plan: {
    summary: 'print the settings and objects of a run, without deploying anything',
    operands: [planFile],
    flags: [...planFlags, verifyFix, failOn, json, quiet, verbose],
  },
  init: {
    summary:
      "find this repository's Redis, and write a plan and two workflows; with a plan, only the workflows",
    operands: [planFile],
    flags: [
      ...initSources,
      snapshot,
      own(
        'live',
        'write the plan from a snapshot of a running Redis, which it only reads, with no workflow',
      ),
      ...liveFlags,
      ...planFlags
        .filter(({ plan }) => plan === 'namespace')
        .map((flag) => ({ ...flag, description: "with --live or --snapshot: Redis's namespace" })),
      own('all', 'write a plan for each set-up in the repository, and workflows that run them all'),
      own('single-job', 'write a check that makes all its runs on one runner'),
      action,
      json,
    ],
  },
  clean: {
    summary: 'heal and remove what an interrupted run left behind',
    operands: [],
    flags: [json, quiet],
  },
  doctor: {
    summary: 'say what this machine can run, and how to install what is missing',
    operands: [],
    flags: [json, quiet],
  },
  manifests: {
    summary: 'print the shipped manifests',
    operands: [operand('TOPOLOGY', topologyNames)],
    flags: [],
  },
  schema: {
    summary: 'print the JSON Schema of the plan file or of report.json',
    operands: [operand('plan|report', ['plan', 'report'])],
    flags: [],
  },
  completion: {
    summary: 'print the script that completes commands and flags in a shell',
    operands: [operand('SHELL', shells)],
    flags: [],
  },
  help: {
    summary: 'explain a command',
    operands: [{ name: 'COMMAND', optional: true, choices: commandNames }],
    flags: [own('all', 'list every flag of run, plan, fix or suite')],
  },
};
