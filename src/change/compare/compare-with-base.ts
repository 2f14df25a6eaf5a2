import { realpath } from 'node:fs/promises';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { mappedImage } from '../../kube/images.ts';
import { imagesOf, withImages } from '../../kube/pod-template.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { Plan } from '../../model/plan.ts';
import { emptySource, type PlanSource } from '../../plan/plan-source.ts';
import { pathKind } from '../../platform/files.ts';
import { imagesWithoutStandIn } from '../../provider/embedded/image-scripts.ts';
import { planFrom, readPlan } from '../../source/plan-from.ts';
import { selectRedis } from '../../source/select/select-redis.ts';
import { forEmbedded } from '../../source/target/embedded-images.ts';
import { whereOf } from '../../source/target/where.ts';
import { type NewImages, newImagesBetween } from '../../source/upgrade/new-images.ts';
import { inBase } from '../base/base-checkout.ts';
import type { ChangeContext, ChangeRequest } from '../context.ts';
import { comparisonObstacle, doubtAbout, doubtOfMove } from './doubts.ts';
import { withoutDrawn } from './drawn-values.ts';
import { refuseLostFiles } from './lost-files.ts';
import { type SetupDigest, setupDigest } from './setup-digest.ts';
import { weakenedAssertions } from './weaker-plan.ts';

export interface Comparison {
  /** Null only when nothing that a run reads differs from the base. */
  readonly whyRun: string | null;
  /** The settings that name the base's set-up; left out when it has none that can be read. */
  readonly baseSettings?: PlanSource;
  /** What the base's set-up is made from. It holds secrets. */
  readonly baseInputs?: unknown;
  readonly from: BaseSetup | Skip;
  /** The images that only the pull request has. */
  readonly newImages?: NewImages;
  /** How the plan's assertions may be weaker than the base's. */
  readonly weakened?: readonly string[];
  /** Two renderings of a changed set-up, which differ in what a chart draws anew. */
  readonly renderings?: readonly [SetupDigest['objects'], SetupDigest['objects']];
}

export interface BaseSetup {
  /** With paths from the base's root. */
  readonly plan: Plan;
  /** The images that the pull request no longer uses. */
  readonly droppedImages: readonly string[];
  /** The images for which the embedded provider has no stand-in. */
  readonly imagesForKind: readonly string[];
  /** Whether the change reaches a template that reads the cluster or the release's history. */
  readonly needsHelm: boolean;
}

/** Why there is no upgrade. It is a warning if a change may go untested. */
interface Skip {
  readonly level: 'notice' | 'warning';
  readonly why: string;
}

/**
 * Compares the working folder with the base. Whatever cannot be read counts as a change.
 * @throws UsageError for a command's settings with which no change could ever be compared, and for
 * a change that loses a generator's file
 */
export async function compareWithBase(inputs: ChangeContext): Promise<Comparison> {
  const { base, plan, defaultProvider, signal } = inputs;
  const obstacle = await comparisonObstacle(inputs);
  if (obstacle !== null && !inputs.workflowInputs) throw new UsageError(`--base: ${obstacle}`);
  if (obstacle !== null) return notCompared('warning', obstacle);
  const context = { where: await whereOf(plan, 'r0', signal), base: await realpath(base), signal };
  const unreadable = (what: string) => (error: unknown) => {
    signal.throwIfAborted();
    return `${what}: ${describeError(error)}`;
  };
  const readHead = () => setupDigest(plan, context).catch(unreadable('the set-up cannot be read'));
  const head = await readHead();
  if (typeof head === 'string') return notCompared('warning', head);

  const file = await planFile(inputs.planPath, signal);
  const workspace = process.cwd();
  const readBase = () =>
    inBase(base, async () => {
      const ownFile = await planFile(inputs.planPath, signal);
      // The pull request that adds the plan may also change a set-up that the base has.
      const settings = settingsOf(ownFile ?? file, inputs);
      if (await isOnlyIn(workspace, settings)) return null;
      const oldPlan = await planFrom(null, settings, defaultProvider);
      return { file: ownFile, settings, plan: oldPlan, ...(await setupDigest(oldPlan, context)) };
    }).catch(unreadable("the base's set-up cannot be read"));
  const old = await readBase();
  if (typeof old === 'string') return notCompared('warning', old);
  if (old === null || (hasRedis(plan, head) && !hasRedis(old.plan, old))) {
    const doubt = await doubtOfMove(base);
    return notCompared(doubt ? 'warning' : 'notice', `the base has no such set-up${doubt ?? ''}`);
  }

  await refuseLostFiles(old.missingFiles ?? [], head.missingFiles ?? [], signal);
  const weakened = weakenedAssertions(old.plan.assert, plan.assert);
  // A second rendering of each side shows which values a chart draws anew.
  const isEqual = isDeepStrictEqual(old.inputs, head.inputs);
  const headAgain = isEqual ? head : await readHead();
  // If only the base draws a value, that is a change in any case.
  const oldAgain = isDeepStrictEqual(head, headAgain) ? old : await readBase();
  const differs = (form: 'inputs' | 'effects' | 'rendered' | 'hidden'): boolean =>
    !isDeepStrictEqual(
      withoutDrawn(old[form], asMap(oldAgain)[form]),
      withoutDrawn(head[form], asMap(headAgain)[form]),
    );
  const newImages = newImagesBetween(mappedObjects(old.plan, old), mappedObjects(plan, head));
  if (differs('inputs') && differs('effects')) {
    const used = mappedObjects(plan, head).flatMap(imagesOf);
    const droppedImages = mappedObjects(old.plan, old)
      .flatMap(imagesOf)
      .filter((image) => !used.includes(image));
    const from: Comparison['from'] = differs('rendered')
      ? (namespaceMove(old, head) ?? {
          plan: old.plan,
          droppedImages,
          imagesForKind: imagesWithoutStandIn(forEmbedded(mappedObjects(old.plan, old)).objects),
          needsHelm: differs('hidden'),
        })
      : { level: 'notice', why: 'the objects to deploy are the same as in the base' };
    const again = typeof headAgain === 'string' ? head : headAgain;
    const renderings = [again.objects, head.objects] as const;
    return {
      whyRun: differs('hidden')
        ? 'the change reaches a template that reads the cluster'
        : 'the set-up changes',
      baseSettings: old.settings,
      baseInputs: old.inputs,
      from,
      newImages,
      weakened,
      renderings,
    };
  }
  const whyRun = isDeepStrictEqual(old.file?.values, file?.values)
    ? await doubtAbout(inputs)
    : `the plan ${inputs.planPath} ${old.file === null ? 'is new' : 'changes'}`;
  return {
    whyRun,
    baseSettings: old.settings,
    baseInputs: old.inputs,
    newImages,
    weakened,
    from: { level: 'notice', why: 'the set-up is the same as in the base' },
  };
}

function namespaceMove(old: SetupDigest, head: SetupDigest): Skip | null {
  const namespacesOf = ({ objects }: SetupDigest): readonly string[] =>
    objects.flatMap(({ metadata }) => metadata.namespace || []);
  const [from, to] = [namespacesOf(old), namespacesOf(head)];
  if (from.length === 0 || to.length === 0 || from.some((one) => to.includes(one))) return null;
  const why = `Redis moves from namespace ${from[0]} to ${to[0]}, which is a new installation: its data does not follow, and its address changes`;
  return { level: 'warning', why };
}

function notCompared(level: Skip['level'], why: string): Comparison {
  return { whyRun: why, from: { level, why } };
}

/** Whether `workspace` has the set-up's files, and the working folder has none of them. */
async function isOnlyIn(workspace: string, { values }: PlanSource): Promise<boolean> {
  const { manifests, chart, values: files = [] } = values;
  const exists = async (path: string) => (await pathKind(path)) !== 'missing';
  const paths = [...(manifests?.split('\n') ?? []), ...(chart ? [chart] : []), ...files];
  const hasAny = async (root: string) =>
    (await Promise.all(paths.map((path) => exists(join(root, path))))).includes(true);
  return (await hasAny(workspace)) && !(await hasAny('.'));
}

function hasRedis({ setup }: Plan, { objects }: SetupDigest): boolean {
  return selectRedis(objects, { selector: setup.selector }).kept.length > 0;
}

function mappedObjects({ setup }: Plan, { objects }: SetupDigest): SetupDigest['objects'] {
  return objects.map((one) => withImages(one, (image) => mappedImage(setup.images, image)));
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
