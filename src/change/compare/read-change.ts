/** Renders the base and the change, and says whether their Redis differs. */
import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { mappedImage } from '../../kube/images.ts';
import { imagesOf, withImages } from '../../kube/pod-template.ts';
import { readSource } from '../../lint/lint.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { Plan } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { planField } from '../../plan/fields.ts';
import { emptySource, type PlanSource } from '../../plan/plan-source.ts';
import { withGuardsOf } from '../../plan/resolve.ts';
import { pathKind } from '../../platform/files.ts';
import { forEmbedded } from '../../provider/embedded/adapt-images.ts';
import { imagesWithoutStandIn } from '../../provider/embedded/image-scripts.ts';
import { planFrom, readPlan } from '../../source/plan-from.ts';
import { RenderingError, scriptsOf } from '../../source/render/command.ts';
import { allObjects } from '../../source/select/left-out.ts';
import { selectRedis } from '../../source/select/select-redis.ts';
import type { Where } from '../../source/source.ts';
import { whereOf } from '../../source/target/where.ts';
import { newImagesBetween } from '../../source/upgrade/image-changes.ts';
import { inBase } from '../base/base-checkout.ts';
import type { Change, Side, Skip } from '../change.ts';
import type { ChangeContext, ChangeRequest } from '../context.ts';
import { changedRoutes } from './changed-routes.ts';
import { comparisonObstacle, doubtAbout, doubtOfMove } from './doubts.ts';
import { drawnSecrets, withSameDraw } from './drawn-secrets.ts';
import { withoutDrawn } from './drawn-values.ts';
import { harmlessEdits } from './harmless-edits.ts';
import { refuseLostFiles } from './lost-files.ts';
import { withNamedFiles } from './named-files.ts';
import { changedFiles, editedPrograms, renderEdits } from './render-edits.ts';
import { type SetupDigest, setupDigest } from './setup-digest.ts';
import { sourceIds, weakenedFields } from './weaker-plan.ts';

/** One rendering of a side. */
type Reading = Side & SetupDigest;

/**
 * Reads the working folder and the base, and compares the two. What cannot be read counts as a change.
 * @param isRun whether runs may follow; lint alone asks no cluster
 * @param ofBase the base's settings, if the caller has read them
 * @throws UsageError for a command's settings with which no change could ever be compared, and for
 * a change that loses a generator's file
 */
export async function readChange(
  inputs: ChangeContext,
  isRun: boolean,
  ofBase?: PlanSource,
): Promise<Change> {
  const { base, plan, planPath, defaultProvider, permit = (own) => own, signal } = inputs;
  const obstacle = await comparisonObstacle(inputs);
  if (obstacle !== null && !inputs.workflowInputs) throw new UsageError(`--base: ${obstacle}`);
  const read = await sideReader(inputs, isRun && obstacle === null);
  const failed = (error: unknown) => {
    signal.throwIfAborted();
    return { error };
  };
  const file = await planFile(planPath, signal);
  const readHead = () =>
    read(plan, settingsOf(file, inputs), planPath, inputs.source).catch(failed);
  const head = await readHead();
  if ('error' in head && head.error instanceof RenderingError) throw head.error;
  const baseFile = () => inBase(base, () => planFile(planPath, signal)).catch(() => null);
  const oldRender = obstacle === null ? (ofBase ?? (await baseFile()))?.values.render : undefined;
  const { render } = plan.setup;
  const edits = (oldRender ?? render) && (await renderEdits(base, oldRender, render, signal));
  const notCompared = (why: string, level: Skip['level'] = 'warning'): Change => ({
    head,
    ...(edits && { edits }),
    base: null,
    whyRun: why,
    from: { level, why },
  });
  if (obstacle !== null) return notCompared(obstacle);
  if ('error' in head)
    return notCompared(`the set-up cannot be read: ${describeError(head.error)}`);

  const workspace = process.cwd();
  const readBase = () =>
    inBase(base, async () => {
      const ownFile = await planFile(planPath, signal);
      // The pull request that adds the plan may also change a set-up that the base has.
      const ofPlan = ownFile && file && (await withNamedFiles(ownFile, file, workspace, planPath));
      const settings = ofBase ?? settingsOf(ofPlan ?? file, inputs);
      const scripts = render && !ownFile ? await scriptsOf(render.command, workspace) : [];
      if (await isOnlyIn(workspace, settings, scripts)) return null;
      const own = renderingHere(permit(await planFrom(null, settings, defaultProvider)));
      const alike = withExclusionsOf(plan, own);
      return {
        file: ownFile,
        ...(await read(alike, settings, null, asSameRelease(settings, head))),
      };
    }).catch(failed);
  const old = await readBase();
  if (old && 'error' in old) {
    const why = `the base's set-up cannot be read: ${describeError(old.error)}`;
    if (!oldRender || !edits) return notCompared(why);
    // An unchanged command must work in the base too, or it would turn off every comparison.
    if (editedPrograms(edits).length === 0) throw new UsageError(why, { cause: old.error });
    return notCompared(`the upgrade is not tested, because ${why}`);
  }
  if (old === null || (hasRedis(head) && !hasRedis(old))) {
    const doubt = await doubtOfMove(base);
    return notCompared(`the base has no such set-up${doubt ?? ''}`, doubt ? 'warning' : 'notice');
  }

  await refuseLostFiles(old.missingFiles, head.missingFiles, signal);
  // A second rendering of each side shows which values a chart draws anew.
  const headAgain = isDeepStrictEqual(old.inputs, head.inputs) ? head : await readHead();
  // If only the base draws a value, that is a change in any case.
  const drawsNothing = (['inputs', 'rendered'] as const).every((form) =>
    isDeepStrictEqual(head[form], asMap(headAgain)[form]),
  );
  const oldAgain = drawsNothing ? old : await readBase();
  type Form = 'inputs' | 'effects' | 'rendered' | 'hidden';
  const sidesIn = (form: Form) =>
    [
      withoutDrawn(old[form], asMap(oldAgain)[form]),
      withoutDrawn(head[form], asMap(headAgain)[form]),
    ] as const;
  const differs = (form: Form): boolean => !isDeepStrictEqual(...sidesIn(form));
  if (render && 'error' in headAgain) throw headAgain.error;
  const secondOf = (first: Reading, second: typeof oldAgain | typeof headAgain) =>
    (second && 'source' in second ? second : first).source.objects;
  const drawn = drawnSecrets(render ? head.source.objects : [], secondOf(head, headAgain));
  const objects = withSameDraw(old.source.objects, secondOf(old, oldAgain), drawn);
  const [before, now] = [mappedObjects(old), mappedObjects(head)];
  // A cluster that loses its way to the set-up gets another Redis, or none.
  const lostWays = old.ways.filter(({ key }) => !head.ways.some((one) => one.key === key));
  const unappliedEdits = await changedFiles(base, [
    ...old.unapplied,
    ...head.unapplied,
    ...lostWays.map(({ file }) => file),
  ]);
  const compared = {
    head,
    unappliedEdits,
    base: { ...old, forLint: { ...old.forLint, read: { ...old.source, objects } } },
    ...(edits && { edits }),
    routes: changedRoutes(head.source, old.source, plan.setup),
    newImages: newImagesBetween(before, now),
    // A change of the source is tested, and the last two have warnings of their own.
    weakened: weakenedFields(old.settings.values, head.settings.values)
      .filter((id) => ![...sourceIds, 'acceptRegression', 'confine'].includes(id))
      .map((id) => planField(id).path),
  };
  // A policy that admits more may be a cure, whose rollout must pass.
  const harmless =
    ofBase || !differs('inputs')
      ? null
      : harmlessEdits(...sidesIn('effects'), allObjects(head.source));
  if (harmless || !differs('inputs') || !differs('effects')) {
    // A change that only turns the confinement off would repeat the base's own confined run.
    const confine = old.file?.values.confine !== false || file?.values.confine !== false;
    const was = old.file && { ...old.file.values, confine: old.file.values.confine !== false };
    const whyRun = isDeepStrictEqual(was ?? null, file && { ...file.values, confine })
      ? await doubtAbout(inputs)
      : `the plan ${planPath} ${old.file === null ? 'is new' : 'changes'}`;
    const why = harmless ?? 'the set-up is the same as in the base';
    return {
      ...compared,
      whyRun,
      ...(harmless && { harmless }),
      isUnfollowed: !harmless && Boolean(edits?.files.length),
      from: { level: 'notice', why },
    };
  }
  const used = now.flatMap(imagesOf);
  const needsHelm = differs('hidden');
  return {
    ...compared,
    whyRun: needsHelm
      ? 'the change reaches a template that reads the cluster'
      : 'the set-up changes',
    from: differs('rendered')
      ? (namespaceMove(old, head) ??
        rotation(drawn.keys()) ?? {
          droppedImages: before.flatMap(imagesOf).filter((image) => !used.includes(image)),
          imagesForKind: imagesWithoutStandIn(forEmbedded(before).objects),
          needsHelm,
        })
      : { level: 'notice', why: 'the objects to deploy are the same as in the base' },
    renderings: [('error' in headAgain ? head : headAgain).objects, head.objects],
  };
}

/** Both sides are rendered for the cluster of the head's plan, because the user has agreed to no other. */
async function sideReader({ base, plan, defaultProvider, signal }: ChangeContext, isRun: boolean) {
  const { capabilities }: Partial<Where> = isRun ? await whereOf(plan, 'r0', signal) : {};
  const context = { base: await realpath(base), signal };
  const name = isRun ? plan.provider.name : 'kind';
  return async (
    own: Plan,
    settings: PlanSource,
    planPath: string | null,
    { values, origins }: PlanSource,
  ): Promise<Reading> => {
    const { runHelmfile, runRender } = own.setup;
    const allowed = { ...(runHelmfile && { runHelmfile }), ...(runRender && { runRender }) };
    const flags = { values: { ...values, ...allowed }, origins };
    const setup = { ...own.setup, ...(values.releaseName && { releaseName: values.releaseName }) };
    const run = { plan: { ...own, setup, provider: { ...own.provider, name } }, capabilities };
    const forLint = await readSource(planPath, flags, signal, defaultProvider, run);
    const digest = await setupDigest(own, forLint, context);
    return { plan: own, settings, source: forLint.read, forLint, ...digest };
  };
}

/** Pins `setup.render` to this side's folder, because later runs start in the head's folder. */
function renderingHere(plan: Plan): Plan {
  const render = plan.setup.render && { ...plan.setup.render, folder: process.cwd() };
  return render ? { ...plan, setup: { ...plan.setup, render } } : plan;
}

/** The base leaves out what the head does, or a new `exclude` would seem to remove a workload. */
function withExclusionsOf(head: Plan, base: Plan): Plan {
  const exclude = [...new Set([base, head].flatMap(({ setup }) => setup.exclude ?? []))];
  const setup = { ...base.setup, exclude, mayLackExcluded: true };
  return exclude.length > 0 ? { ...base, setup } : base;
}

/** A release name that only comes from a chart's folder says nothing about production. */
function asSameRelease(settings: PlanSource, head: Side): PlanSource {
  const { chart } = settings.values;
  const releaseName = head.source.chart?.release.name;
  if (!chart || isReleaseFile(chart) || releaseName === undefined) return settings;
  return { ...settings, values: { releaseName, ...settings.values } };
}

function namespaceMove(old: SetupDigest, head: SetupDigest): Skip | null {
  const namespacesOf = ({ objects }: SetupDigest): readonly string[] =>
    objects.flatMap(({ metadata }) => metadata.namespace || []);
  const [from, to] = [namespacesOf(old), namespacesOf(head)];
  if (from.length === 0 || to.length === 0 || from.some((one) => to.includes(one))) return null;
  const why = `Redis moves from namespace ${from[0]} to ${to[0]}, which is a new installation: its data does not follow, and its address changes`;
  return { level: 'warning', why };
}

/** A command has no `lookup`, so its upgrade would rotate a password that production keeps. */
function rotation([secret]: Iterable<string>): Skip | null {
  const why = `the upgrade is not tested, because setup.render gives ${secret} new values each time; let the command set a fixed test password`;
  return secret === undefined ? null : { level: 'warning', why };
}

/** Whether `workspace` has the set-up's files, and the working folder has none of them. */
async function isOnlyIn(
  workspace: string,
  { values }: PlanSource,
  scripts: readonly string[],
): Promise<boolean> {
  const { manifests, chart, values: files = [] } = values;
  const exists = async (path: string) => (await pathKind(path)) !== 'missing';
  const paths = [
    ...(manifests?.split('\n') ?? []),
    ...(chart ? [chart] : []),
    ...files,
    ...scripts,
  ];
  const hasAny = async (root: string) =>
    (await Promise.all(paths.map((path) => exists(join(root, path))))).includes(true);
  return (await hasAny(workspace)) && !(await hasAny('.'));
}

function hasRedis({ plan: { setup }, objects }: Reading): boolean {
  return selectRedis(objects, { selector: setup.selector }).kept.length > 0;
}

function mappedObjects({ plan: { setup }, objects }: Reading): SetupDigest['objects'] {
  return objects.map((one) => withImages(one, (image) => mappedImage(setup.images, image)));
}

/** The head's plan with the base's confinement and held Jobs, even where the base cannot be rendered. */
export async function withGuardsOfBase(
  request: ChangeRequest,
  plan: Plan,
  signal: AbortSignal,
): Promise<Plan> {
  const { base, planPath, defaultProvider } = request;
  const old = await inBase(base, async () =>
    planFrom(null, settingsOf(await planFile(planPath, signal), request), defaultProvider),
  ).catch(() => plan); // the comparison says why the base has no plan
  return withGuardsOf(plan, old);
}

/** The settings of the plan file in the working folder; null when it is missing. */
export async function planFile(
  path: string | null,
  signal: AbortSignal,
): Promise<PlanSource | null> {
  if (path === null) return emptySource;
  return (await pathKind(path)) === 'missing' ? null : readPlan(path, signal);
}

export function settingsOf(file: PlanSource | null, { source }: ChangeRequest): PlanSource {
  const values = { ...file?.values, ...source.values };
  const origins = { ...file?.origins, ...source.origins };
  return { values, origins };
}
