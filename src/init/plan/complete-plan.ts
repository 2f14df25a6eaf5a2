/** From a source to a plan that `plan` accepts, or to what the user has to supply. */

import { join, resolve } from 'node:path';
import { fetchChart, withDependencies } from '../../kube/helm/chart-source.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { withSurgePod } from '../../kube/surge.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, SetupStep } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { quantity } from '../../model/text/quantity.ts';
import { parsePlan } from '../../plan/parse.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { pathKind } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { notAppliedWarnings } from '../../source/gitops/declared-release.ts';
import { deployersOf } from '../../source/gitops/deployers.ts';
import { cacheReason, lossWarning, singleServer } from '../../source/parts/data-loss.ts';
import { dataServerOf } from '../../source/parts/declared-servers.ts';
import { type DeclaredSetup, separateSetups } from '../../source/parts/declared-setups.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { planFrom } from '../../source/plan-from.ts';
import { renderChart } from '../../source/render/chart.ts';
import { outsideReference } from '../../source/render/outside-references.ts';
import { nodesNeeded } from '../../source/scheduling/unschedulable.ts';
import { selectionRemarks } from '../../source/select/plan-selection.ts';
import { bringsOperator } from '../../source/select/select-redis.ts';
import { hasDataVolume, persistenceOf } from '../../source/server/persistence.ts';
import type { Server } from '../../source/server/server.ts';
import { manifestsOf, objectsOf, type Source, type Where } from '../../source/source.ts';
import { whereOf } from '../../source/target/where.ts';
import { type NightlyInputs, nightlyInputs } from '../nightly-inputs.ts';
import type { OperatorSource } from '../search/operators.ts';
import { isOperatorResource } from '../search/signs.ts';
import { chooseOperator } from './choose-operator.ts';
import {
  acceptedClients,
  drillNotes,
  type LeftOutClient,
  leftOutClients,
  possibleClientNotes,
} from './clients.ts';
import type { RenderStep } from './operator-step.ts';
import { findPlaceholders, placeholder, type Render } from './placeholders.ts';
import { type Comments, planPath, planText } from './plan-file.ts';

export interface CompletedPlan {
  readonly values: PlanValues;
  /** Why a setting is there. */
  readonly comments: Comments;
  /** What `plan` says: `unchecked` where a program or the network is missing. */
  readonly status: 'accepted' | 'refused' | 'unchecked';
  /** What the user must supply, or why the plan could not be checked. */
  readonly problem: string | null;
  /** What was chosen and left out, and warnings; one line each. */
  readonly notes: readonly string[];
  /** Whether it could not be rendered, or only without something that production applies. */
  readonly lacksInput?: boolean;
  /** Whether the source itself cannot run, so that there is nothing to supply. */
  readonly needsOtherSource?: boolean;
  /** Whether the embedded provider is known not to run it. */
  readonly needsKind?: boolean;
  /** Whether it renders several servers, a Sentinel or an operator's resource; unset without a rendering. */
  readonly isReplicated?: boolean;
  readonly nightly?: NightlyInputs;
  /** The files and folders that its step is made from. */
  readonly stepInputs?: readonly string[];
  /** The plan file has these clients as comments. */
  readonly clients?: readonly LeftOutClient[];
  /** Where the source has several set-ups and the plan selects none. */
  readonly setups?: readonly DeclaredSetup[];
}

/** Says what `plan` would: it throws a UsageError for what a run refuses. */
type CheckPlan = (
  plan: Plan,
  signal: AbortSignal,
  rendered?: Pick<Where, 'read' | 'chart'>,
) => Promise<{
  readonly warnings: readonly string[];
  readonly needsKind: string | null;
  readonly setup: Pick<Source, 'objects'>;
}>;

/** Callbacks that validate a plan and prompt the user. */
export interface Advisers {
  readonly checkPlan: CheckPlan;
  /** Asks the user for yes or no, and gives null without an answer. Left out without a terminal. */
  readonly ask?: ((question: string) => Promise<boolean | null>) | undefined;
}

/** What the repository has besides the source. */
interface RepositoryExtras {
  readonly operators: readonly OperatorSource[];
  /** The values files for all sites that the source does not use. */
  readonly commonValues: readonly string[];
  /** What is known of the chart of an operator that the repository does not install. */
  readonly operatorChart?: Partial<SetupStep>;
}

type Draft = Pick<
  CompletedPlan,
  'values' | 'comments' | 'notes' | 'needsKind' | 'isReplicated' | 'stepInputs'
>;

/** Renders the source, adds the settings that its objects call for, and checks the result. */
export async function completePlan(
  root: string,
  source: PlanValues,
  { operators, commonValues, operatorChart }: RepositoryExtras,
  { checkPlan, ask }: Advisers,
  signal: AbortSignal,
): Promise<CompletedPlan> {
  let draft: Draft = {
    values: { ...source, onlyRedis: true },
    comments: {
      onlyRedis: 'Deploys Redis and what it depends on; setup.include brings other objects back.',
    },
    notes: [],
  };
  // The workflow runs the plan on kind.
  const planOf = (values: PlanValues) =>
    planFrom(null, { values: located(root, values), origins: {} }, 'kind', signal);
  let files: Pick<Where, 'read'> = {};
  const read = async (more: PlanValues = {}): Promise<Source | UsageError> => {
    const plan = await planOf({ ...draft.values, ...more });
    const where = await whereOf(plan, 'r0', signal);
    const paths = plan.setup.manifests;
    const search = { signal, kubeVersion: where.capabilities?.kubeVersion };
    try {
      if (paths !== null && !files.read)
        files = { read: new Map([[paths, await manifestsOf(paths, search, true)]]) };
      return await objectsOf(plan, { ...where, ...files }, { signal });
    } catch (error) {
      return usageError(error);
    }
  };
  const renderStep: RenderStep = async (step) => {
    const outside = await outsideReference(root, step);
    if (outside !== null) throw new UsageError(outside);
    const plan = await planOf(step);
    return objectsOf(plan, await whereOf(plan, 'r0', signal), { signal });
  };
  const staysCache = async (): Promise<boolean> => {
    if (commonValues.length === 0) return true;
    const layered = await read({ values: [...commonValues, ...(source.values ?? [])] });
    if (layered instanceof UsageError) return false;
    const { redis } = serverWorkloads(layered.objects, source.selector ?? null);
    return cacheReason(layered.objects, redis) !== null;
  };
  try {
    let rendered = await read();
    if (rendered instanceof UsageError && source.chart !== undefined) {
      const render = renderer(await planOf(draft.values), signal);
      const { keys, problem } = await findPlaceholders(located(root, source), rendered, render);
      draft = withPlaceholders(draft, keys);
      if (problem !== null) return { ...draft, status: 'refused', problem, lacksInput: true };
      rendered = await read();
    }
    if (rendered instanceof UsageError) throw rendered;
    const { objects } = rendered;
    const { redis, sentinels } = serverWorkloads(objects, source.selector ?? null);
    const resource = redis.length === 0 ? objects.find(isOperatorResource) : undefined;
    const isReplicated =
      resource !== undefined ||
      redis.length > 1 ||
      sentinels.length > 0 ||
      redis.some((one) => dataServerOf(objects, one)?.replicas !== 1);
    const deployed = deployersOf(located(root, source), objects).remarks;
    const notApplied = notAppliedWarnings([...rendered.remarks, ...deployed]);
    draft = withNotes({ ...draft, isReplicated }, [
      ...notApplied,
      ...selectionRemarks(rendered.remarks),
    ]);
    if (resource) draft = onKind(draft);
    if (resource && !bringsOperator(objects)) {
      const chosen = await chooseOperator(resource, source, operators, renderStep, operatorChart);
      signal.throwIfAborted();
      if ('problem' in chosen) return { ...draft, ...chosen };
      draft = withNotes(withOperator(draft, chosen.step, chosen.operator), chosen.notes);
    }
    draft = withNodes(draft, objects);
    const reason = cacheReason(objects, redis);
    if (reason !== null) {
      const doubt = `warning: these values keep no data, but with ${commonValues.join(', ')} this is no evident cache. If production uses that too, put it first in the plan's setup.values; otherwise set assert.loss to any`;
      draft = (await staysCache()) ? withLoss(draft, reason) : withNotes(draft, [doubt]);
    }
    draft = await withLoneServer(draft, objects, redis, ask);
    draft = withSnapshotAllowance(draft, singleServer(objects, redis));
    // What is rendered of a GitOps release depends on the included objects.
    const known = {
      ...files,
      chart: isReleaseFile(source.chart ?? '') ? undefined : rendered.chart,
    };
    const check = async (more: PlanValues = {}) =>
      checkPlan(await planOf({ ...draft.values, ...more }), signal, known);
    const checked = await check().catch(usageError);
    if (checked instanceof UsageError) {
      if (checked.kind !== 'several-setups') throw checked;
      return {
        ...draft,
        status: 'refused',
        problem: checked.message,
        setups: separateSetups(objects),
      };
    }
    const warnings = checked.warnings.map((warning) => `warning: ${warning}`);
    const needsKind = draft.needsKind ?? checked.needsKind !== null;
    const found = leftOutClients(rendered, source.selector ?? null);
    const { clients, notes } = await acceptedClients(found, async (some) => {
      await check(
        parsePlan(planText(planPath, { onlyRedis: true }, {}, some, ''), planPath).values,
      );
    });
    return {
      ...withNotes(draft, [
        ...notes,
        ...possibleClientNotes(rendered, source.selector ?? null),
        ...drillNotes(rendered, source.selector ?? null),
        ...warnings,
      ]),
      status: 'accepted',
      problem: null,
      lacksInput: notApplied.length > 0,
      needsKind,
      nightly: nightlyInputs(await planOf(draft.values), objects),
      clients,
    };
  } catch (error) {
    signal.throwIfAborted();
    if (!(error instanceof UsageError || error instanceof InfrastructureError)) throw error;
    const open = { ...draft, problem: error.message, lacksInput: true };
    if (error instanceof InfrastructureError) return { ...open, status: 'unchecked' };
    const needsOtherSource =
      error.kind === 'no-server-pods' ||
      error.kind === 'several-namespaces' ||
      error.kind === 'over-limit';
    return { ...open, status: 'refused', needsOtherSource };
  }
}

function usageError(error: unknown): UsageError {
  if (error instanceof UsageError) return error;
  throw error;
}

/** A plan's paths start at the working directory, which need not be the repository's root. */
function located<T extends PlanValues>(root: string, values: T): T {
  if (resolve(root) === process.cwd()) return values;
  const { manifests, chart, repo, values: files, setupSteps } = values;
  const at = (path: string) => resolve(root, path);
  return {
    ...values,
    ...(manifests && { manifests: manifests.split('\n').map(at).join('\n') }),
    ...(chart &&
      (repo === undefined || isReleaseFile(chart)) &&
      !chart.includes('://') && { chart: at(chart) }),
    ...(files && { values: files.map(at) }),
    ...(setupSteps && { setupSteps: setupSteps.map((step) => located(root, step)) }),
  };
}

/** Renders the plan's chart again and again, but downloads a folder's dependencies only once. */
function renderer(plan: Plan, signal: AbortSignal): Render {
  const path = plan.setup.chart ?? '';
  const prepare = async () => {
    const where = await whereOf(plan, 'r0', signal);
    const program = await findOnPath('helm', process.env);
    const isFolder = (await pathKind(path)) === 'folder';
    if (!isFolder || program === null || (await pathKind(join(path, 'charts'))) !== 'missing') {
      return { where, fetched: null };
    }
    const helm = { path: program, env: process.env, signal };
    const chart = await fetchChart(helm, { chart: path });
    return { where, fetched: await withDependencies(helm, chart, { chart: path }) };
  };
  let prepared: ReturnType<typeof prepare> | undefined;
  return async (setString) => {
    prepared ??= prepare();
    const { where, fetched } = await prepared;
    const setup = { ...plan.setup, setString };
    const { namespace, capabilities } = where;
    const chart = fetched
      ? await renderChart({ ...setup, path, namespace, capabilities, fetched }, { signal })
      : undefined;
    return objectsOf({ ...plan, setup }, { ...where, chart }, { signal });
  };
}

function withNotes(draft: Draft, notes: readonly string[]): Draft {
  return { ...draft, notes: [...draft.notes, ...notes] };
}

function withSetting(draft: Draft, values: PlanValues, comments: Comments, note: string): Draft {
  return {
    ...draft,
    values: { ...draft.values, ...values },
    comments: { ...draft.comments, ...comments },
    notes: [...draft.notes, note],
  };
}

function withPlaceholders(draft: Draft, keys: readonly string[]): Draft {
  if (keys.length === 0) return draft;
  return withSetting(
    draft,
    { setString: keys.map((key) => `${key}=${placeholder}`) },
    {
      setString:
        'Placeholders, not secrets: the chart requires these values, and Redis does not depend on them.',
    },
    `placeholders for values that only the rest of the application requires: ${keys.join(', ')}`,
  );
}

function withNodes(draft: Draft, objects: readonly KubeObject[]): Draft {
  // The check of a pull request rolls the workloads out on these nodes.
  const needed = nodesNeeded(objects.map(withSurgePod)) ?? nodesNeeded(objects);
  if (needed === null || needed.nodes === 1) return draft;
  // A plan for a running Redis already has production's zones.
  const nodes = Math.max(needed.nodes, draft.values.nodes ?? 1);
  const zones = Math.max(needed.zones ?? 0, draft.values.zones ?? 0) || undefined;
  return withSetting(
    draft,
    { nodes, ...(zones !== undefined && { zones }) },
    {
      nodes:
        "The fewest on which kind meets the pods' required affinity and spread, also in a rollout.",
    },
    `${quantity(nodes, 'node')}${zones === undefined ? '' : ` and ${quantity(zones, 'zone')}`}, for the pods' required affinity and spread`,
  );
}

function withLoss(draft: Draft, reason: string): Draft {
  const cache = `a cache (${reason})`;
  return withSetting(
    draft,
    { loss: 'any' },
    { loss: `This is ${cache}, so lost data is no failure. Remove this if its data matters.` },
    `loss: any, because this is ${cache}`,
  );
}

/** Only the owner knows whether a lone server without a claim is a cache. */
async function withLoneServer(
  draft: Draft,
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
  ask: Advisers['ask'],
): Promise<Draft> {
  const warning = lossWarning(objects, redis);
  const server = singleServer(objects, redis);
  if (warning === null || server === null) return draft;
  const warned = withNotes(draft, [`warning: ${warning}`]);
  if (ask === undefined || hasDataVolume(server)) return warned;
  const isDisposable = await ask(
    `${objectName(server.workload)} has no replica and no claim, so its data goes with its pod. Is that data disposable, as in a cache?`,
  );
  if (isDisposable === null) return warned;
  if (isDisposable) return withLoss(draft, 'you said that its data is disposable');
  return withSetting(
    warned,
    { loss: 'window' },
    { loss: 'You said that the data is not disposable, so losing it is a failure.' },
    'loss: window, because you said that its data is not disposable',
  );
}

/** Named faults and a suite's rows get this allowance only from a written `crash: true`. */
function withSnapshotAllowance(draft: Draft, lone: Server | null): Draft {
  if (lone === null || draft.values.loss === 'any') return draft;
  const { appendOnly, savesByItself } = persistenceOf(lone);
  if (appendOnly || savesByItself === false) return draft;
  const crash =
    "Lets this lone server lose the writes since its last snapshot in a named fault or a suite's row, as in the default crash. Remove this if it must keep them.";
  return {
    ...draft,
    values: { crash: true, ...draft.values },
    comments: { ...draft.comments, crash },
  };
}

function onKind(draft: Draft): Draft {
  return withSetting(
    { ...draft, needsKind: true },
    { provider: 'kind' },
    { provider: "The embedded provider cannot pull an operator's image." },
    'provider kind, because an operator makes the servers',
  );
}

function withOperator(draft: Draft, step: SetupStep, { path, inputs }: OperatorSource): Draft {
  return withSetting(
    { ...draft, stepInputs: [path, ...inputs] },
    { setupSteps: [step] },
    {
      setupSteps: `Installs the operator of ${path}.${step.chartVersion ? ' When its version changes there, change it here too.' : ''}`,
    },
    `a step installs the operator of ${path}`,
  );
}
