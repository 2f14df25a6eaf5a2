import { isProgramPath } from '../../kube/image-name.ts';
import { InfrastructureError } from '../../model/errors.ts';
import { isShipped, type Plan, type ProviderName } from '../../model/plan.ts';
import type { Setup } from '../setup.ts';
import type { ImageChange } from '../upgrade/image-changes.ts';
import { type DescribedRollout, objectsAfter } from '../upgrade/rollout.ts';

/** What the choice depends on in a set-up. */
export type ProviderNeeds = Partial<Pick<Setup, 'objects' | 'redisPorts' | 'imageChanges'>> & {
  readonly upgrade?: DescribedRollout;
};

/**
 * The provider that a plan means; `auto` is embedded where it can run the set-up in its major
 * version and can tell apart the images of an upgrade, otherwise kind.
 * @throws InfrastructureError when the requested provider cannot run here, with a remedy
 */
export async function chooseProvider(
  plan: Plan,
  signal: AbortSignal,
  needs: ProviderNeeds = {},
  say: (line: string) => void = () => {},
): Promise<ProviderName> {
  const { name } = plan.provider;
  if (name === 'kind' || name === 'kubeconfig') return name;
  const { probeEmbedded } = await import('../../provider/embedded/probe.ts');
  const probe = await probeEmbedded(signal);
  if (probe.ok) {
    const { hiddenRefusal } = await import('./embedded-obstacle.ts');
    const { objects = [], upgrade } = needs;
    const next = upgrade ? objectsAfter(objects, upgrade) : objects;
    const why = name === 'auto' ? await whyKind(plan, needs, next) : null;
    if (why === null || (await whyNotKind(plan, signal)) !== null) {
      // Embedded refuses the other obstacles itself, but would pass this one.
      const hidden = await hiddenRefusal(next);
      if (hidden !== null) throw new InfrastructureError(hidden);
      return providerForImageChanges(plan, needs.imageChanges ?? [], say);
    }
    say(`using kind, because ${why}`);
    return 'kind';
  }
  if (name === 'auto' && !mapsToProgram(plan)) return 'kind';
  throw new InfrastructureError(
    `the embedded provider cannot run here: ${probe.reason}; ${probe.remedy}; or use --provider kind`,
  );
}

/** Why `auto` prefers kind. A shipped set-up is a demonstration, which any local server suits. */
async function whyKind(
  plan: Plan,
  needs: ProviderNeeds,
  next: Setup['objects'],
): Promise<string | null> {
  const { operatorObstacle, otherMajorVersion } = await import('./embedded-obstacle.ts');
  const { objects = [] } = needs;
  const obstacle = (await obstacleOf(plan, needs)) ?? operatorObstacle(plan, objects);
  if (obstacle !== null) return `embedded cannot run this set-up: ${obstacle.split('; ')[0]}`;
  if (isShipped(plan.setup)) return null;
  const other = (await otherMajorVersion(objects)) ?? (await otherMajorVersion(next));
  return other && `on embedded, ${other}; --provider embedded accepts that`;
}

/**
 * The choice on a machine that can run the embedded provider.
 * @throws InfrastructureError when that would not test an image change, and kind is no way out
 */
export async function providerForImageChanges(
  plan: Plan,
  imageChanges: readonly ImageChange[],
  say: (line: string) => void,
): Promise<ProviderName> {
  const untested = await untestedImageChange(imageChanges);
  if (untested === null) return 'embedded';
  const { why, mapping } = untested;
  if (mayUseKind(plan)) {
    say(`${why}: using kind; to do without it, ${mapping}`);
    return 'kind';
  }
  // The rest of a pull request is still tested, and its step warns of `untestedImages`.
  if (plan.faults.fromBase) return 'embedded';
  throw new InfrastructureError(`${why}; use --provider kind, or ${mapping}`);
}

/** The image change that an upgrade from a pull request's base runs without testing, as a line. */
export async function untestedImages(plan: Plan, needs: ProviderNeeds): Promise<string[]> {
  const { name } = plan.provider;
  if (name === 'kind' || name === 'kubeconfig' || mayUseKind(plan)) return [];
  const untested = await untestedImageChange(needs.imageChanges ?? []);
  return untested ? [`${untested.why}; the provider kind runs the real images`] : [];
}

function mayUseKind(plan: Plan): boolean {
  return plan.provider.name === 'auto' && !mapsToProgram(plan);
}

/** The first change for whose two images the embedded provider has one program; null without one. */
async function untestedImageChange(
  changes: readonly ImageChange[],
): Promise<{ readonly why: string; readonly mapping: string } | null> {
  if (changes.length === 0) return null;
  const { localServerOf } = await import('../../provider/embedded/local-server.ts');
  for (const { workload, from, to, running, flag } of changes) {
    const [before, after] = running.map(localServerOf);
    if (before === null || before !== after) continue;
    return {
      why: `${workload} changes from ${from} to ${to}, but the embedded provider would run the same program for both (${before}), which tests nothing of that change`,
      mapping: `name the server of the new version: ${flag}=/path/to/redis-server`,
    };
  }
  return null;
}

/**
 * Why embedded cannot run the objects; null when it can, and on the user's cluster. A plan for kind
 * gets an answer too, because `init` checks its plan as the workflow runs it.
 */
export async function obstacleOf(
  plan: Plan,
  { objects = [], redisPorts = new Map(), upgrade }: ProviderNeeds,
): Promise<string | null> {
  if (plan.provider.name === 'kubeconfig') return null;
  const { bitnamiObstacle, embeddedObstacle, versionObstacle } = await import(
    './embedded-obstacle.ts'
  );
  const next = upgrade ? objectsAfter(objects, upgrade) : [];
  return (
    embeddedObstacle(plan, objects, redisPorts) ??
    bitnamiObstacle(plan, objects) ??
    bitnamiObstacle(plan, next) ??
    (await versionObstacle(objects)) ??
    (await versionObstacle(next))
  );
}

/** @throws InfrastructureError for an obstacle, unless the plan names kind or `auto` can take it */
export async function refuseObstacle(
  plan: Plan,
  obstacle: string | null,
  signal: AbortSignal,
): Promise<void> {
  if (obstacle === null || plan.provider.name === 'kind') return;
  if (plan.provider.name !== 'auto') throw new InfrastructureError(obstacle);
  const why = await whyNotKind(plan, signal);
  if (why !== null) throw new InfrastructureError(`${obstacle}. The provider ${why}`);
}

async function whyNotKind(plan: Plan, signal: AbortSignal): Promise<string | null> {
  if (mapsToProgram(plan)) return 'kind cannot run the local program that an image is mapped to';
  const runtime = await import('../../provider/kind/container-runtime.ts');
  try {
    await runtime.findContainerRuntime(signal);
    return null;
  } catch (error) {
    if (error instanceof runtime.NoContainerRuntimeError) return error.aboutKind;
    throw error;
  }
}

/** kind cannot run a local program in place of an image. */
function mapsToProgram({ setup, faults }: Plan): boolean {
  return [...setup.images, ...(faults.toImages ?? [])].some(({ to }) => isProgramPath(to));
}
