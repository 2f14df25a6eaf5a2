import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { withConfinedSchemas } from '../kube/helm/schema-references.ts';
import { UsageError } from '../model/errors.ts';
import { usesDefaults } from '../model/release-file.ts';
import { toolRepository } from '../model/repository.ts';
import { checkConsistency } from '../plan/consistency.ts';
import type { PlanSource } from '../plan/plan-source.ts';
import { toolVersion } from '../platform/tool-version.ts';
import {
  type Choice,
  choicesOf,
  copyLines,
  flagsOf,
  listLines,
  obstacleOf,
  splitChoice,
  unreplicatedLine,
  withInstallers,
} from './choice.ts';
import { isSnapshot, requireNoSnapshot, withCheckedPaths } from './given-paths.ts';
import { type InitResult, type LeftOut, skippedLines } from './init-text.ts';
import { initWrittenPlan } from './init-written-plan.ts';
import { requireAbsent, writeNew } from './new-files.ts';
import { agentPrompt, otherWayLines, otherWays } from './other-ways.ts';
import { type Advisers, type CompletedPlan, completePlan } from './plan/complete-plan.ts';
import { namedPlanPath, planPath, planText } from './plan/plan-file.ts';
import { repositoryFiles, requireRepositoryRoot, submodulesOf } from './repository-files.ts';
import { findCandidates, type InvalidFile, isBelow } from './search/candidates.ts';
import { initLive, initSnapshot } from './snapshot/init-snapshot.ts';
import { type WorkflowPlan, workflowPath } from './workflow-file.ts';
import { needsHelmfile, tryStep, workflowSteps, workflowTexts } from './workflows.ts';

export interface InitOptions extends Advisers {
  /** The source as the flags name it; without one, the repository is searched. */
  readonly flags: PlanSource;
  /** What the workflow `uses`; null for this release. */
  readonly action: string | null;
  /** Whether several set-ups get a plan each, instead of being listed. */
  readonly all?: boolean;
  /** Whether the check makes all its runs on one runner. */
  readonly singleJob?: boolean;
  /** The path of a rendering or an export, which is then the whole source. */
  readonly snapshot?: string | null;
  /** Whether the source is a running Redis, which the flags name. */
  readonly live?: boolean;
  /** A plan that someone wrote, which then only gets its workflows. */
  readonly planPath?: string | null;
}

interface Planned {
  readonly choice: Choice;
  readonly plan: CompletedPlan;
}

type PlanFile = Planned & WorkflowPlan;

const actionReference = /^(\.\/[\w./-]*|[\w.-]+\/[\w./-]+@[\w./-]+)$/;

/**
 * Writes a checked plan and its two workflows for the Redis in the repository at `root`. A
 * plan that needs something from the user is written too, and the result says what.
 * @throws UsageError, with nothing written, when one of the files exists or the set-up is not clear
 */
export async function init(
  root: string,
  options: InitOptions,
  signal: AbortSignal,
): Promise<InitResult> {
  const action = options.action ?? `${toolRepository}@v${toolVersion}`;
  if (!actionReference.test(action)) {
    throw new UsageError(
      `--action: expected OWNER/REPO@REF or ./PATH, got ${JSON.stringify(action)}`,
    );
  }
  requireRepositoryRoot(root);
  if (typeof options.planPath === 'string') {
    const { runHelmfile: _helmfile, runRender: _render, ...settings } = options.flags.values;
    if (options.all || options.snapshot || options.live || Object.keys(settings).length > 0) {
      throw new UsageError(
        `init: the workflows run ${options.planPath} as it is; give only --action, --single-job, --run-render or --run-helmfile beside it`,
      );
    }
    const { planPath: path, action: given } = options;
    const written = { ...options, action, isDefaultAction: given === null };
    return withConfinedSchemas(() => initWrittenPlan(root, path, written, signal));
  }
  if (options.flags.values.runRender) {
    throw new UsageError('--run-render: it is for a plan that you wrote: init PLAN --run-render');
  }
  const { snapshot = null, live = false, flags } = options;
  if (live && snapshot !== null) throw new UsageError('give either --live or --snapshot');
  const { context, kubeconfig, auth, authUser, sentinelAuth, namespace } = flags.values;
  if (!live && (context ?? kubeconfig ?? auth ?? authUser ?? sentinelAuth) !== undefined) {
    throw new UsageError('init: a cluster and its login are only for --live; add that flag');
  }
  if (live || snapshot !== null) {
    if (options.all || options.singleJob || options.action !== null) {
      throw new UsageError(
        `${live ? '--live' : '--snapshot'} writes one plan and no workflow; leave out --all, --single-job and --action`,
      );
    }
    return snapshot === null
      ? initLive(root, flags.values, options, signal)
      : initSnapshot(root, snapshot, flags.values, options, signal);
  }
  if (namespace !== undefined) throw new UsageError('--namespace: it is for --live or --snapshot');
  for (const path of [planPath, workflowPath]) requireAbsent(root, path);
  const { planned, hasUnread, ...leftOut } = await withConfinedSchemas(() =>
    planRepository(root, options, signal),
  );
  const names = uniqueNames(planned.map(({ choice }) => choice.name));
  const submodules = await submodulesOf(root);
  const files = planned.map((one, index) => {
    const name = names[index] ?? one.choice.name;
    const path = planned.length === 1 ? planPath : namedPlanPath(name);
    const inputs = [
      ...one.choice.inputs,
      ...(one.plan.stepInputs ?? []),
      ...withCheckedPaths(root, one.plan.values).paths,
    ];
    const needsSubmodules = submodules.some((folder) =>
      inputs.some((input) => input === folder || isBelow(input, folder)),
    );
    return {
      ...one,
      name,
      path,
      needsSubmodules,
      nightly: one.plan.nightly,
      needsHelmfile: needsHelmfile(root, one.plan.values),
    };
  });
  const texts = {
    ...Object.fromEntries(
      files.map(({ path, plan }) => [
        path,
        planText(path, plan.values, plan.comments, plan.clients),
      ]),
    ),
    ...workflowTexts(root, action, files, options.singleJob),
  };
  signal.throwIfAborted();
  writeNew(root, texts);
  const plans = files.map(({ name, path, choice, plan: { status, problem, notes } }) => ({
    name,
    path,
    found: choice.found,
    status,
    problem,
    notes: [...new Set([...choice.notes, ...notes])],
  }));
  const advice = planned.flatMap(({ choice }) => choice.advice);
  const isUnfinished =
    plans.some(({ status }) => status !== 'accepted') ||
    hasUnread ||
    planned.some(({ choice, plan }) => plan.lacksInput || usesDefaults(choice.source));
  return {
    found: plans.map(({ found }) => found).join('; '),
    plans,
    ...leftOut,
    written: Object.keys(texts),
    next: [
      ...new Set(advice),
      ...nextSteps(files),
      ...workflowSteps(
        Object.keys(texts),
        files,
        options.action === null ? action : null,
        options.singleJob,
      ),
    ],
    otherWays: isUnfinished ? otherWays : [],
    ...(isUnfinished && { agentPrompt: agentPrompt() }),
  };
}

/** @throws UsageError without a set-up, and with the list where the user has to choose */
async function planRepository(
  root: string,
  { flags, all = false, ...advisers }: InitOptions,
  signal: AbortSignal,
): Promise<LeftOut & { readonly planned: readonly Planned[]; readonly hasUnread: boolean }> {
  const tooLarge: InvalidFile[] = [];
  const files = await repositoryFiles(root, signal, (file, message) =>
    tooLarge.push({ file, message }),
  );
  const sources = files.filter((file) => !isSnapshot(file));
  const search = await findCandidates(root, sources, signal);
  const isSearched = (flags.values.manifests ?? flags.values.chart) === undefined;
  const named = isSearched ? ['.'] : withCheckedPaths(root, flags.values).paths;
  requireNoSnapshot(named);
  const isNamed = ({ file }: { readonly file: string }) =>
    named.some((path) => file === path || isBelow(file, path));
  const skipped: string[] = [];
  for (const folder of await submodulesOf(root)) {
    if (existsSync(join(root, folder, '.git'))) continue;
    skipped.push(
      `${folder}: this submodule is not checked out, so it was not searched; run: git submodule update --init --recursive`,
    );
  }
  const found = choicesOf(root, flags.values, search, all);
  const skipsArchives = all && found.some(({ isArchived }) => !isArchived);
  const isSkipped = ({ isArchived }: Choice) => skipsArchives && isArchived;
  const unplanned = [
    ...found.flatMap(copyLines),
    ...found.filter(isSkipped).map(({ source }) => `${flagsOf(source)}  # an archive, by its path`),
  ];
  const planned: Planned[] = [];
  const leftOut = () => {
    const used = planned.flatMap(({ plan }) => withCheckedPaths(root, plan.values).paths);
    const isUnused = ({ file }: { readonly file: string }) => !used.includes(file);
    const invalid = [...search.invalid, ...tooLarge].filter(isNamed).filter(isUnused);
    // A plan that uses a file still does not test the other product in that file.
    const refused = search.unsupported
      .filter(isNamed)
      .filter((one) => one.isOtherProduct || isUnused(one));
    return {
      invalid: invalid.map(({ message }) => message),
      skipped: [...refused.map(({ file, description }) => `${file}: ${description}`), ...skipped],
      unplanned,
      hasUnread: invalid.length + skipped.length > 0 || refused.some((one) => !one.isOtherProduct),
    };
  };
  const refusal = (lines: readonly string[], isUnrendered: boolean) => {
    const rest = leftOut();
    const ways = otherWayLines(isUnrendered || rest.hasUnread ? otherWays : []);
    return new UsageError([...lines, ...skippedLines(rest), ...ways].join('\n'));
  };
  const planEach = async (choices: readonly Choice[]): Promise<void> => {
    if (choices.length > 1 && !all) {
      const hasDefaults = choices.some(({ source }) => usesDefaults(source));
      throw refusal(listLines(choices), hasDefaults);
    }
    for (const choice of choices) {
      const obstacle = isSearched ? await obstacleOf(root, choice) : null;
      if (obstacle !== null) {
        skipped.push(obstacle);
        continue;
      }
      const question = `Redis is switched off in ${choice.paths.join(', ')}. Does production switch it on, with ${choice.source.set?.join(' and ')}?`;
      if (choice.isOff && !(await advisers.ask?.(question))) {
        unplanned.push(
          `${flagsOf(choice.source)}  # its Redis is switched off; run init with these flags only if production switches it on`,
        );
        continue;
      }
      const { values } = withCheckedPaths(root, { ...choice.beside, ...choice.source });
      checkConsistency({ ...values, onlyRedis: true }, flags.origins);
      const around = { operators: search.operators, commonValues: choice.commonValues };
      const plan = await completePlan(root, values, around, advisers, signal);
      const parts = splitChoice(choice, plan.setups ?? []);
      const isOffered = choice.isCi && flags.values.values === undefined;
      const unreplicated = isOffered ? unreplicatedLine(choice, plan) : null;
      if (unreplicated !== null) unplanned.push(unreplicated);
      else if (plan.needsOtherSource) skipped.push(`${flagsOf(choice.source)}: ${plan.problem}`);
      else if (parts === null) planned.push({ choice: withInstallers(choice, search), plan });
      else await planEach(parts.map((one) => ({ ...one, isOff: false })));
    }
  };
  await planEach(found.filter((one) => !isSkipped(one)));
  if (planned.length > 0) return { planned, ...leftOut() };
  if (found.length > 0 && found.every(({ isOff }) => isOff) && skipped.length === 0)
    throw refusal(['init: found no Redis that is switched on, and wrote nothing'], true);
  const hasSkipped = leftOut().skipped.length > 0;
  throw refusal(
    [
      hasSkipped
        ? 'init: found no Redis or Valkey server that can be tested; if there is one, name it with --manifests PATH or --chart CHART'
        : 'init: found no manifests, kustomization, chart or release with Redis here; name yours with --manifests PATH or --chart CHART',
    ],
    !hasSkipped,
  );
}

function uniqueNames(names: readonly string[]): string[] {
  const taken = new Set<string>();
  for (const name of names) {
    let unique = name;
    for (let count = 2; taken.has(unique); count++) unique = `${name}-${count}`;
    taken.add(unique);
  }
  return [...taken];
}

function nextSteps(plans: readonly PlanFile[]): string[] {
  const example = plans.find(({ plan }) => plan.status === 'accepted') ?? plans[0];
  if (example === undefined) return [];
  // A run may start helmfile without the flag.
  const toRead = (one: PlanFile) => `${one.path}${one.needsHelmfile ? ' --run-helmfile' : ''}`;
  const open = plans.flatMap((one) => {
    const { status } = one.plan;
    if (status === 'accepted') return [];
    const first =
      status === 'refused' ? 'Supply what is named above, then' : 'Where it can be rendered,';
    return `${first} check the plan: redis-k8s-chaos plan ${toRead(one)}`;
  });
  return [
    ...open,
    `Find known mistakes: redis-k8s-chaos lint ${toRead(example)}`,
    tryStep(example.path, example.plan.needsKind),
    `Get a verified cure for what fails: redis-k8s-chaos fix ${toRead(example)} --only cure${example.plan.needsKind ? ' --provider kind' : ''}`,
  ];
}
