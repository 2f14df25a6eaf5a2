import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Document, parseDocument, type Scalar, type YAMLMap, type YAMLSeq } from 'yaml';
import { projectFolder } from '../kube/shipped-files.ts';
import { UsageError } from '../model/errors.ts';
import { toolRepository } from '../model/repository.ts';
import type { NightlyInputs } from './nightly-inputs.ts';

export const workflowPath = '.github/workflows/redis-chaos.yml';
export const nightlyPath = '.github/workflows/redis-chaos-nightly.yml';

/** The job to require in the branch's rules, for one plan and for several. */
export const requiredCheck = 'redis-chaos';

/** A plan file that the workflow runs. The Action finds the files that it reads. */
export interface WorkflowPlan {
  readonly name: string;
  /** From the root of the repository. */
  readonly path: string;
  readonly nightly?: NightlyInputs | undefined;
  /** Whether only the helmfile program can read its set-up. */
  readonly needsHelmfile?: boolean;
  readonly needsSubmodules?: boolean;
  /** Whether a command of its own prints its manifests. */
  readonly renders?: boolean;
  /** The suite has no row for a restore drill, so the nightly also runs the plan itself. */
  readonly isDrill?: boolean;
  readonly reportDir?: string | undefined;
  /** Whether all its runs must be on one runner. */
  readonly needsOneRunner?: boolean;
}

const matrixJob = 'plan';
const decidingJob = 'decide';
/** Each has five jobs in the file, and more plans than this fill a free account's runners anyway. */
const maxSpreadPlans = 20;
/** GitHub refuses a larger matrix. */
const maxPlans = 256;

/** GitHub's runners do not have helmfile. The checksum is that of the archive for linux_amd64. */
const installHelmfile = {
  name: 'Install helmfile',
  env: {
    VERSION: '1.6.0',
    SHA256: '44c617bc12b5f7f1ca1da5333ccbd3865b314c132168b4ce1127f47e756008dc',
  },
  run: `if [ "$RUNNER_ARCH" != X64 ]; then
  echo "::error::This step has no checksum of helmfile for $RUNNER_ARCH. Use an X64 runner, or put the archive for $RUNNER_ARCH and its published checksum into this step and remove this check."
  exit 1
fi
mkdir -p "$RUNNER_TEMP/helmfile"
cd "$RUNNER_TEMP/helmfile"
curl -fsSL --retry 3 --max-time 120 -o helmfile.tar.gz \\
  "https://github.com/helmfile/helmfile/releases/download/v$VERSION/helmfile_\${VERSION}_linux_amd64.tar.gz"
echo "$SHA256  helmfile.tar.gz" | sha256sum --check
tar -xzf helmfile.tar.gz helmfile
echo "$PWD" >> "$GITHUB_PATH"
`,
};

/** Whether the check gives each run a job of its own. */
export function isSpread(plans: readonly WorkflowPlan[], singleJob = false): boolean {
  return !singleJob && plans.length <= maxSpreadPlans && !plans.some((one) => one.needsOneRunner);
}

/**
 * The shipped example workflow for these plans.
 * @throws UsageError for plans that a workflow cannot name
 */
export function workflowText(
  action: string,
  plans: readonly WorkflowPlan[],
  singleJob = false,
): string {
  requireUsable(plans);
  const document = (isSpread(plans, singleJob) ? spreadWorkflow : singleJobWorkflow)(action, plans);
  document.commentBefore = [
    ' A pull request that changes Redis is linted, and has to survive the loss of a master and the',
    ` upgrade from the base branch. Any other passes without a run. Require the check ${requiredCheck}.`,
  ].join('\n');
  return document.toString({ lineWidth: 0, nullStr: '' });
}

function singleJobWorkflow(action: string, plans: readonly WorkflowPlan[]): Document {
  const document = readExample('single-job.yml', action);
  const job = document.getIn(['jobs', requiredCheck]) as YAMLMap;
  const isSeveral = plans.length > 1;
  adaptJob(document, job, isSeveral ? expression('matrix.plan') : (plans[0]?.path ?? ''), plans);
  if (isSeveral) makeMatrix(document, job, action, plans);
  return document;
}

/** A matrix job has one set of outputs, so each plan gets jobs of its own. */
function spreadWorkflow(action: string, plans: readonly WorkflowPlan[]): Document {
  const document = readExample('pull-request.yml', action);
  const gate = document.getIn(['jobs', requiredCheck]) as YAMLMap;
  const suffixes = plans.map((_, at) => (plans.length > 1 ? `-${at + 1}` : ''));
  const jobs = plans.flatMap((plan, at) => {
    const own = readExample('pull-request.yml', action, (text) =>
      text
        .replace(
          /(?<=^ {2}|needs\.|needs: .*)\b(plan|deploy|decide)(-more)?\b/gm,
          `$&${suffixes[at]}`,
        )
        .replace(/(?<=: redis-chaos)(?=-part-)/g, suffixes[at] ?? '')
        .replace(/redis-chaos-report/, plans.length > 1 ? `$&-${plan.name}` : '$&'),
    ).get('jobs') as YAMLMap<Scalar, YAMLMap>;
    const pairs = own.items.slice(0, -1);
    for (const { key, value: job } of pairs) {
      if (!job) continue;
      adaptJob(document, job, plan.path, [plan]);
      const name = `${plan.name}: ${String(key.value).replace(/-\d+$/, '')}`;
      if (plans.length > 1) job.items.unshift(document.createPair('name', name));
    }
    return pairs;
  });
  (document.get('jobs') as YAMLMap).items.splice(0, jobs.length / plans.length, ...jobs);
  if (plans.length > 1)
    requireJobs(
      gate,
      suffixes.map((suffix) => decidingJob + suffix),
    );
  return document;
}

function requireJobs(gate: YAMLMap, ids: readonly string[]): void {
  gate.set('needs', ids.length > 1 ? ids : ids[0]);
  gate.setIn(
    ['steps', 0, 'env', 'RESULT'],
    ids.map((id) => expression(`needs.${id}.result`)).join(' '),
  );
  const passed = ids.map(() => 'success').join(' ');
  if (ids.length > 1) gate.setIn(['steps', 0, 'run'], `test "$RESULT" = '${passed}'`);
}

/** Gives a job of an example its plan, and the steps that these plans need before the Action. */
function adaptJob(
  document: Document,
  job: YAMLMap,
  path: string,
  plans: readonly WorkflowPlan[],
): void {
  const steps = job.get('steps') as YAMLSeq<YAMLMap>;
  const at = steps.items.findIndex((step) => step.get('id') === 'chaos');
  const chaos = steps.items[at] as YAMLMap;
  (chaos.get('with') as YAMLMap).items[0] = document.createPair('plan', path);
  if (plans.some(({ renders }) => renders)) markInstallation(steps, at);
  if (plans.some(({ needsHelmfile }) => needsHelmfile))
    steps.items.splice(at, 0, document.createNode(installHelmfile));
  if (plans.some(({ needsSubmodules }) => needsSubmodules)) fetchSubmodules(document, steps, chaos);
}

/**
 * The shipped nightly workflow, with a suite for each plan.
 * @throws UsageError for plans that a workflow cannot name
 */
export function nightlyText(action: string, plans: readonly WorkflowPlan[]): string {
  requireUsable(plans);
  const document = readExample('nightly.yml', action);
  const steps = document.getIn(['jobs', 'suite', 'steps']) as YAMLSeq;
  const { include } = matrixOf(plans);
  const drills = include
    .filter((_, index) => plans[index]?.isDrill)
    .map(({ name, plan }) => ({ name: `${name}-drill`, plan, drill: true }));
  document.setIn(['jobs', 'suite', 'strategy', 'matrix'], { include: [...include, ...drills] });
  if (drills.length > 0) steps.setIn([1, 'with', 'suite'], expression('!matrix.drill'));
  if (plans.some(({ needsSubmodules }) => needsSubmodules)) {
    steps.setIn([0, 'with', 'submodules'], 'recursive');
  }
  passSuiteInputs(steps.getIn([1, 'with']) as YAMLMap, plans);
  if (plans.some(({ renders }) => renders)) markInstallation(steps, 1);
  if (plans.some(({ needsHelmfile }) => needsHelmfile)) {
    steps.items.splice(1, 0, document.createNode(installHelmfile));
  }
  if (action.startsWith('./')) {
    // A local Action exists only after a checkout.
    document.setIn(['jobs', 'trend', 'permissions', 'contents'], 'read');
    (document.getIn(['jobs', 'trend', 'steps']) as YAMLSeq).items.unshift(steps.items[0]);
  }
  document.commentBefore =
    ' Runs the standard faults on each plan every night, keeps the reports and shows their trend.';
  return document.toString({ lineWidth: 0, nullStr: '' });
}

/** An entry of the matrix that lacks a value gives a blank input, which leaves its plan as it is. */
function passSuiteInputs(inputs: YAMLMap, plans: readonly WorkflowPlan[]): void {
  for (const name of plans.flatMap(({ nightly = {} }) => Object.keys(nightly)))
    inputs.set(name, expression(`matrix.${name}`));
  // The Action refuses a budget without a suite.
  if (plans.some(({ isDrill }) => isDrill))
    inputs.set('budget', expression(`!matrix.drill && '${inputs.get('budget')}' || ''`));
}

/** Only the script's author knows its programs. */
function markInstallation(steps: YAMLSeq, index: number): void {
  (steps.items[index] as YAMLMap).commentBefore =
    ' Install the programs that setup.render needs here, with pinned versions, and add its chart repositories.';
}

/** A shipped workflow that uses this Action, without its opening comment. */
function readExample(file: string, action: string, edit = (text: string) => text): Document {
  const text = edit(readFileSync(join(projectFolder(), 'workflows', file), 'utf8'));
  const placeholder = new RegExp(`${toolRepository}@.*`, 'g');
  return parseDocument(text.replace(/^(#.*\n)+/, '').replace(placeholder, action));
}

/** The name of a single plan is not checked, so it is not used. */
function matrixOf(plans: readonly WorkflowPlan[]) {
  const isSeveral = plans.length > 1;
  return {
    include: plans.map(({ name, path, nightly }) => ({
      name: isSeveral ? name : 'redis',
      plan: path,
      ...nightly,
    })),
  };
}

/** A worktree has no submodules and no token to fetch them, so actions/checkout makes every base. */
function fetchSubmodules(document: Document, steps: YAMLSeq<YAMLMap>, chaos: YAMLMap): void {
  const [head, base] = steps.items as [YAMLMap, YAMLMap];
  const [uses, ofPullRequest] = [chaos.get('uses'), "github.event_name == 'pull_request'"];
  const parent = { id: 'parent', if: ofPullRequest, uses, with: { 'find-base': true } };
  steps.items.splice(1, 0, document.createNode(parent));
  base.delete('if');
  const ref = String(base.getIn(['with', 'ref']));
  base.setIn(['with', 'ref'], ref.replace('{{', '{{ steps.parent.outputs.base-commit ||'));
  for (const checkout of [head, base]) checkout.setIn(['with', 'submodules'], 'recursive');
  chaos.setIn(['with', 'base'], base.getIn(['with', 'path']));
}

function makeMatrix(
  document: Document,
  job: YAMLMap,
  action: string,
  plans: readonly WorkflowPlan[],
): void {
  const upload = (job.get('steps') as YAMLSeq<YAMLMap>).items.at(-1);
  upload?.setIn(['with', 'name'], `redis-chaos-report-${expression('matrix.name')}`);
  const matrix = matrixOf(plans.map(({ name, path }) => ({ name, path })));
  job.items.unshift(
    document.createPair('name', `${matrixJob} ${expression('matrix.name')}`),
    document.createPair('strategy', { 'fail-fast': false, matrix }),
  );
  const gate = (readExample('pull-request.yml', action).get('jobs') as YAMLMap).items.at(-1);
  requireJobs(gate?.value as YAMLMap, [matrixJob]);
  const jobs = document.createNode({ [matrixJob]: job }) as YAMLMap;
  if (gate) jobs.items.push(gate);
  document.set('jobs', jobs);
}

/** GitHub evaluates `${{ }}` in inputs and in a matrix, and restricts the names of artifacts. */
function requireUsable(plans: readonly WorkflowPlan[]): void {
  if (plans.length > maxPlans) {
    throw new UsageError(
      `init: a workflow can run ${maxPlans} plans, not ${plans.length}; choose one set-up with its flag`,
    );
  }
  for (const { name, path } of plans) {
    const isPlain = /^[\p{L}\p{N}_.-]+$/u;
    const parts = [...path.split('/'), ...(plans.length > 1 ? [name] : [])];
    if (parts.every((part) => isPlain.test(part))) continue;
    throw new UsageError(
      `init: a workflow cannot name the plan ${JSON.stringify(name)} at ${JSON.stringify(path)}; it may have only letters, digits and _.-`,
    );
  }
}

function expression(text: string): string {
  return `\${{ ${text} }}`;
}
