import { startsUnder } from '../../expectations/capacity.ts';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { containersIn, type DeclaredContainer } from '../../kube/resolved/containers.ts';
import { memoryLimitBytes } from '../../kube/validation/quantity.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { formatBytes } from '../../model/size.ts';
import { forEmbedded } from '../../provider/embedded/adapt-images.ts';
import { isDefinition, kindDefined } from '../../provider/embedded/agent/apply.ts';
import { matchImage } from '../../provider/embedded/agent/image/image-match.ts';
import {
  askVersion,
  missingProgram,
  serverFile,
} from '../../provider/embedded/agent/image/programs.ts';
import { lackedOptions, type StandIn } from '../../provider/embedded/agent/image/refusals.ts';
import {
  optionTest,
  tooOldText,
  youngerOptions,
} from '../../provider/embedded/agent/image/younger-options.ts';
import { validateObject } from '../../provider/embedded/agent/store/validate.ts';
import {
  imagesWithoutStandIn,
  isBitnami,
  refuseImageScripts,
  whyNoStandIn,
} from '../../provider/embedded/image-scripts.ts';
import {
  type ChangedDefault,
  defaultsOnlyIn,
  effects,
  writableFolder,
} from '../../redis/changed-defaults.ts';
import { knownUpTo, knows, optionTooNew } from '../../redis/versions.ts';
import { markedPart } from '../parts/redis-service.ts';
import { operatorsIn } from '../parts/workloads.ts';
import { awaitedKinds } from '../scheduling/planned-pods.ts';
import { excludeHint, wouldLeaveOut } from '../select/plan-selection.ts';
import { type Server, serversOf } from '../server/server.ts';
import type { Directive } from '../server/settings.ts';
import { exposureTo } from '../server/version.ts';

/**
 * What would end a run on the embedded provider, by that provider's own checks, with the way out.
 * @returns null when nothing is known beforehand
 */
export function embeddedObstacle(
  plan: Plan,
  declared: readonly KubeObject[],
  redisPorts: ReadonlyMap<string, number>,
): string | null {
  // A step may define kinds and change workloads.
  if (plan.setup.steps) return null;
  const { objects } = forEmbedded(declared);
  const defined = new Set(objects.filter(isDefinition).map(kindDefined));
  try {
    refuseImageScripts(objects, plan.setup.images);
    for (const object of objects) validateObject(object, defined);
  } catch (error) {
    if (error instanceof InfrastructureError) return error.message;
    // Kubernetes refuses that object too, so another provider is no way out.
    if (error instanceof UsageError) return null;
    throw error;
  }
  for (const { workload, container } of serversOf(objects)) {
    const limit = memoryLimitBytes(container.spec);
    if (!startsUnder(limit) && mustStart(plan, workload))
      return `${objectName(workload)}: no server starts under a memory limit of ${formatBytes(limit)}, which embedded does not enforce; raise the limit, or run with --provider kind`;
  }
  for (const workload of objects.filter((object) => mustStart(plan, object))) {
    const whyNot = (one: DeclaredContainer) =>
      whyNoStandIn(one, objects) ?? whyNoProgram(String(one.spec.image));
    const container = neededContainers(workload, redisPorts).find((one) => whyNot(one) !== null);
    if (container === undefined) continue;
    const name = objectName(workload);
    const users = objects.filter((one) => !/^(app|observer)$/.test(markedPart(one) ?? ''));
    const isSpare = !plan.setup.onlyRedis && wouldLeaveOut(plan, users).includes(workload);
    const hint = isSpare ? `; Redis does not need ${name}: --only-redis leaves it out` : '';
    return `${name}: image ${container.spec.image} cannot be pulled: ${whyNot(container)}${hint}${excludeHint(plan, [workload])}`;
  }
  return null;
}

/** The first container that needs more of Bitnami's image. A sidecar or a Job may form the set-up. */
export function bitnamiObstacle(plan: Plan, objects: readonly KubeObject[]): string | null {
  for (const workload of objects.filter((one) => one.kind === 'Job' || mustStart(plan, one))) {
    for (const container of containersIn(workload)) {
      const image = String(container.spec.image);
      const why = isBitnami(image) && whyNoStandIn(container, objects);
      if (why)
        return `${objectName(workload)}: image ${image} cannot be pulled: ${why}${excludeHint(plan, [workload])}`;
    }
  }
  return null;
}

/** The first operator whose image embedded lacks. Without steps, `embeddedObstacle` covers it. */
export function operatorObstacle(plan: Plan, objects: readonly KubeObject[]): string | null {
  if (!plan.setup.steps) return null;
  for (const operator of operatorsIn(forEmbedded(objects).objects)) {
    const [image] = imagesWithoutStandIn([operator]);
    if (image === undefined || !mustStart(plan, operator)) continue;
    return `operator ${operator.metadata.name} needs the image ${image}, which embedded cannot pull; run with --provider kind`;
  }
  return null;
}

/** The first option that a server's image has and the local server in its place lacks. */
export async function versionObstacle(declared: readonly KubeObject[]): Promise<string | null> {
  const { objects } = forEmbedded(declared);
  for await (const { called, standIn, directives } of localServers(objects)) {
    const option =
      youngerOptions(standIn.named, standIn.local).telling.find(optionTest(objects)) ??
      firstGiven(lackedOptions(standIn), directives);
    if (option !== undefined) return tooOldText(called, option);
  }
  return hiddenRefusal(declared);
}

/** The first option or default that a server's image would refuse, or at which only the local server would fail. */
export async function hiddenRefusal(declared: readonly KubeObject[]): Promise<string | null> {
  const { objects } = forEmbedded(declared);
  for await (const { called, standIn, servers, directives } of localServers(objects)) {
    const { named, local } = standIn;
    const mayBeSet = optionTest(objects);
    const isMet = (change: ChangedDefault) =>
      servers.some((server) => exposureTo(server, change, { mayBeSet }) !== null);
    // The stand-in tries the folder itself, and is told to opt out of its own defaults.
    const ofImage = defaultsOnlyIn(named, local).find(
      (one) => one !== writableFolder && isMet(one),
    );
    if (ofImage)
      return `${called}, which would hide that the image's version may ${effects[ofImage.effect]}, because ${ofImage.because}; run with --provider kind, or use another version. ${ofImage.cure}`;
    const ofLocal = defaultsOnlyIn(local, named).find((one) => !one.optOut && isMet(one));
    if (ofLocal)
      return `${called}, which unlike the image's version may ${effects[ofLocal.effect]}, because ${ofLocal.because}; run with --provider kind, or name another server with --image NAME=/PATH/redis-server. ${ofLocal.cure}`;
    const option = directives
      .filter(({ isVerbatim }) => isVerbatim)
      .flatMap((directive) => optionTooNew(named, directive) ?? [])
      .find(({ release }) => local.version !== null && knows(local, release))?.option;
    if (option !== undefined)
      return `${called}, which takes the option ${option} that the image's version lacks; remove the option, or run with --provider kind`;
  }
  return null;
}

/** The first image for which a local server of another product or major version would run. */
export async function otherMajorVersion(declared: readonly KubeObject[]): Promise<string | null> {
  // A tag such as `latest` means the newest release.
  const majorOf = ({ family, version }: StandIn['named']) =>
    `${family} ${Number.parseInt(version ?? knownUpTo[family], 10)}`;
  for await (const { called, standIn } of localServers(forEmbedded(declared).objects)) {
    if (majorOf(standIn.named) !== majorOf(standIn.local)) return called;
  }
  return null;
}

function firstGiven(
  options: readonly string[],
  directives: readonly Directive[],
): string | undefined {
  return directives
    .flatMap(({ name, words }) => [name, ...words.map((word) => `${name} ${word}`)])
    .find((given) => options.includes(given));
}

interface LocalServer {
  readonly called: string;
  readonly standIn: StandIn;
  readonly servers: readonly Server[];
  readonly directives: readonly Directive[];
}

async function* localServers(objects: readonly KubeObject[]): AsyncIterable<LocalServer> {
  const byImage = Map.groupBy(serversOf(objects), ({ container }) => String(container.spec.image));
  for (const [image, servers] of byImage) {
    const match = matchImage(image);
    // Only a run may start a program that the plan names.
    if (!match || match.program !== null || !['redis', 'valkey'].includes(match.family)) continue;
    const file = serverFile(match);
    if (file === null) continue;
    const { version, standIn } = await askVersion(match, file);
    const directives = servers.flatMap(({ settings }) => settings.directives);
    yield { called: `${image} is the local ${version}`, standIn, servers, directives };
  }
}

function whyNoProgram(image: string): string | null {
  const match = matchImage(image);
  const lack = match && missingProgram(match);
  return lack && `${lack}; install it, or run with --provider kind`;
}

/** Whether a run waits for the object's pods. */
function mustStart({ setup, faults }: Plan, object: KubeObject): boolean {
  if (object.kind === 'Job') return !!setup.chart && hookEvents(object).includes('pre-install');
  if (!awaitedKinds.includes(object.kind) || asMap(object.spec).replicas === 0) return false;
  return !faults.assertOnly || markedPart(object) === 'redis';
}

/** A run waits for a server's own container, and not for the sidecars in its pod. */
function neededContainers(
  workload: KubeObject,
  redisPorts: ReadonlyMap<string, number>,
): readonly DeclaredContainer[] {
  const first = containersIn(workload).filter(({ role }) => role !== 'main');
  const all = containersIn(workload).filter(({ role }) => role === 'main');
  if (!/^(redis|sentinel)$/.test(markedPart(workload) ?? '')) return [...first, ...all];
  const servers = all.filter(
    ({ name }) => all.length === 1 || redisPorts.has(`${workload.metadata.name}/${name}`),
  );
  return [...servers, ...first];
}
