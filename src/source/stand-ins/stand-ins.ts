/** Stand-ins for what production supplies and the source lacks. Touches nothing. */

import { mayWrite } from '../../kube/accounts.ts';
import { mapImages } from '../../kube/images.ts';
import { addRunLabels } from '../../kube/labels.ts';
import { isBatch } from '../../kube/object-facts.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import {
  type DeclaredSecret,
  declaredSecrets,
  isEncryptedSecret,
  isUnfilledSecret,
} from '../../kube/resolved/declared-secrets.ts';
import { indexOf, isWorkload } from '../../kube/resolved/objects.ts';
import type { HiddenChanges } from '../../model/event/fault.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isShipped, type Plan, type SetupPlan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import type { StandIn } from '../../model/report.ts';
import { quantity } from '../../model/text/quantity.ts';
import { whyNoStandIn } from '../../provider/embedded/image-scripts.ts';
import { serverWorkloads } from '../parts/workloads.ts';
import { nodesNeeded } from '../scheduling/unschedulable.ts';
import { podReferences } from '../select/related-objects.ts';
import { isUnfilled, makersOf, supportingWorkloads } from '../select/supporting-workloads.ts';
import type { Setup } from '../setup.ts';
import type { PreparedStep } from '../step.ts';
import { assumedLogins } from './assumed-logins.ts';
import { blankPasswordStandIns } from './blank-passwords.ts';
import { withClaimStandIns } from './claims.ts';
import { allows, type Labels, nodeLabelsFor, withLabelAliases } from './node-labels.ts';
import { withoutMoves } from './node-moves.ts';
import { givenPassword, randomPassword, type StandInPassword } from './password.ts';
import { withSecretVolumes } from './secret-volumes.ts';
import { type SecretStandIn, secretStandIns } from './secrets.ts';
import { withoutGrowth, withStorageStandIns } from './storage.ts';

/** A source's objects with the stand-ins among them. */
export interface Completed {
  readonly objects: readonly KubeObject[];
  /** The objects before any stand-in, without encrypted or unfilled Secrets. */
  readonly given: readonly KubeObject[];
  /** The declarations of Secrets that are not deployed. */
  readonly declared: readonly DeclaredSecret[];
  readonly secrets: readonly SecretStandIn[];
  /** The workloads of the servers and the Sentinels. */
  readonly servers: readonly KubeObject[];
  /** For StorageClasses, SecretProviderClasses and claims. */
  readonly classes: readonly StandIn[];
  /** For the set-up to upgrade to: its changes that the run's nodes and volumes cannot follow. */
  readonly withheld: readonly HiddenChanges[];
  password(): StandInPassword;
}

/** Nothing is made up on the user's cluster, where the real things may exist. */
function hasStandIns({ setup, provider }: Plan): boolean {
  return setup.onlyRedis === true && !isUsersCluster(provider.name) && !isShipped(setup);
}

/**
 * @param before the objects of the plan's steps, or the set-up from which this one is an upgrade
 * @returns null for a plan without stand-ins
 * @throws UsageError for missing content that no stand-in can replace
 */
export function withStandIns(
  plan: Plan,
  runId: string,
  source: {
    readonly objects: readonly KubeObject[];
    readonly leftOut?: readonly KubeObject[] | undefined;
  },
  before: { readonly ofSteps?: readonly KubeObject[]; readonly first?: Completed | null } = {},
): Completed | null {
  if (!hasStandIns(plan)) return null;
  const { setup } = plan;
  const { ofSteps = [], first } = before;
  const volumes = withSecretVolumes(setup, source.objects, ofSteps, source.leftOut);
  const fillers = declaredSecrets(source.leftOut ?? []);
  const unfilled = volumes.objects.filter((object) => isUnfilledSecret(object, fillers));
  const plain = volumes.objects.filter(
    (object) => !isEncryptedSecret(object) && !unfilled.includes(object),
  );
  const earlier = [...ofSteps, ...(first?.objects ?? [])];
  const claims = withClaimStandIns(plain, earlier, first?.classes ?? []);
  const storage = withStorageStandIns(claims.objects.map(withLabelAliases), earlier);
  const sized = withoutGrowth(first?.objects ?? [], storage.objects, source.leftOut ?? []);
  const placed = withoutMoves(first?.objects ?? [], sized.objects, plan.provider);
  const { objects } = placed;
  const { redis, sentinels } = serverWorkloads(objects, setup.selector, [], setup);
  const password = (): StandInPassword =>
    givenPassword(setup, [...ofSteps, ...objects], redis) ??
    first?.password() ??
    randomPassword(runId);
  const standIns = first?.secrets ?? [];
  const leftOut = [...(source.leftOut ?? []), ...source.objects.filter(isEncryptedSecret)];
  const secrets = secretStandIns({
    setup,
    objects,
    leftOut,
    unfilled: unfilled.filter((object) => !isEncryptedSecret(object)),
    servers: [...redis, ...sentinels],
    replaceable:
      plan.provider.name === 'embedded'
        ? replaceableMakers(setup, objects, [...redis, ...sentinels])
        : [],
    ofSteps,
    previous: {
      standIns,
      declared: first?.declared ?? [],
      secrets: (first?.objects ?? []).filter(
        (object) => object.kind === 'Secret' && !standIns.some(({ secret }) => secret === object),
      ),
    },
    password,
  });
  // After steps, Helm renders the chart's Secrets again on the cluster.
  const servers = setup.steps && setup.chart ? [] : [...redis, ...sentinels];
  // An upgrade that blanks a password has to fail.
  const filled = blankPasswordStandIns(objects, servers, password).filter(
    ({ name }) => !first || standIns.some((one) => one.name === name),
  );
  const withPassword = (object: KubeObject): KubeObject =>
    filled.find(({ name }) => object.kind === 'Secret' && object.metadata.name === name)?.secret ??
    object;
  const deployed = objects.filter((one) => !secrets.some(({ makers }) => makers?.includes(one)));
  return {
    objects: [...secrets.map(({ secret }) => secret), ...deployed.map(withPassword)],
    given: plain,
    declared: declaredSecrets(leftOut),
    secrets: [...secrets, ...filled],
    servers: [...redis, ...sentinels],
    classes: [...volumes.standIns, ...storage.standIns, ...claims.standIns],
    withheld: [sized, placed],
    password,
  };
}

/**
 * The fields of a set-up that describe the stand-ins of one source, or of both sides of an upgrade.
 * @throws UsageError when the required node labels take more nodes than the plan has
 */
export function standInFields(
  { provider }: Plan,
  sides: readonly (Completed | null)[],
): Pick<Setup, 'standIns' | 'nodeLabels' | 'assumedLogins'> {
  const completed = sides.filter((side) => side !== null);
  const labels = nodeLabelsFor(
    completed.flatMap(({ objects }) => objects),
    provider,
  );
  const all = completed.flatMap(({ secrets, classes }) => [...secrets, ...classes]);
  const labelNotes = labels.standIns.map((one) => {
    const need = labelNeedText(one.name, labels.nodeLabels, completed);
    return { ...one, text: one.text + need };
  });
  const byText = new Map([...all, ...labelNotes].map((one) => [one.text, one]));
  const standIns = [...byText.values()].map(
    ({ kind, name, text }): StandIn => ({ kind, name, text }),
  );
  const logins = completed.slice(-1).flatMap(assumedLogins);
  return {
    ...(logins.length > 0 && { assumedLogins: logins }),
    ...(standIns.length > 0 && { standIns }),
    ...(labels.standIns.length > 0 && { nodeLabels: labels.nodeLabels }),
  };
}

/** How many nodes the pods need that require the label `KEY=VALUE`, as the end of a sentence. */
function labelNeedText(
  label: string,
  nodeLabels: readonly Labels[],
  sides: readonly Completed[],
): string {
  const requires = (object: KubeObject): boolean =>
    nodeLabels.some((labels) => {
      const others = Object.entries(labels).filter(([key, value]) => `${key}=${value}` !== label);
      return allows(labels, object) && !allows(Object.fromEntries(others), object);
    });
  const counts = sides.flatMap(
    ({ objects }) => nodesNeeded(objects.filter((one) => !isWorkload(one) || requires(one))) ?? [],
  );
  // All but a sole node are workers beside a control plane.
  const nodes = Math.max(1, ...counts.map((count) => count.nodes - 1));
  return `; production needs at least ${quantity(nodes, 'node')} for the pods that require this label`;
}

/** The Jobs and CronJobs that embedded cannot run, and that Redis needs only for a Secret. */
export function replaceableMakers(
  { images }: SetupPlan,
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): readonly KubeObject[] {
  const index = indexOf(objects);
  const cannotRun = (job: KubeObject): boolean =>
    mapImages([job], images, { allowUnused: true })
      .objects.flatMap(containersIn)
      .some((container) => whyNoStandIn(container, objects) !== null);
  const jobs = index.workloads.filter(
    (one) => isBatch(one) && mayWrite(index, one, ['secrets']) && cannotRun(one),
  );
  if (jobs.length === 0) return [];
  const needed = [
    ...supportingWorkloads(index, { servers, neighbours: [], ports: [] }),
    ...index.workloads.flatMap((reader) =>
      podReferences(reader)
        .filter((one) => one.kind === 'ConfigMap' && isUnfilled(index, reader, one))
        .flatMap((one) => makersOf(index, reader, one)),
    ),
  ];
  return jobs.filter((job) => !needed.includes(job));
}

export interface PreparedSteps {
  readonly steps: readonly PreparedStep[];
  readonly setup: Setup;
  /** Left out without stand-ins. */
  readonly completed?: Completed;
}

/**
 * Adds the stand-ins to the last step, which is the set-up itself.
 * @param first the set-up from which this one is an upgrade
 * @throws UsageError for missing content that no stand-in can replace
 */
export function withStepStandIns(
  plan: Plan,
  runId: string,
  prepared: PreparedSteps,
  first: Completed | null = null,
): PreparedSteps {
  const { setup } = prepared;
  const earlier = prepared.steps.slice(0, -1);
  const own = prepared.steps.at(-1);
  if (own === undefined) return prepared;
  // A Secret in an operator's own namespace is of no use to the set-up.
  const ofSteps = earlier.flatMap(({ objects, namespace }) =>
    objects.filter(({ kind }) => kind !== 'Secret' || namespace === own.namespace),
  );
  const source = { objects: own.objects, leftOut: setup.leftOut };
  const completed = withStandIns(plan, runId, source, { ofSteps, first });
  if (completed === null) return prepared;
  const labels = { runId, namespace: own.namespace, clusterScoped: 'allow' } as const;
  const { chart: given } = own;
  // Helm renders the chart again on the cluster.
  const chart = given && {
    ...given,
    finish: (live: readonly KubeObject[]) => {
      const { objects } = withSecretVolumes(plan.setup, live, ofSteps);
      return given.finish(withStorageStandIns(objects.map(withLabelAliases), ofSteps).objects);
    },
  };
  const last = {
    ...own,
    ...(chart && { chart }),
    objects: addRunLabels(completed.objects, labels),
  };
  const steps = [...earlier, last];
  const objects = steps.flatMap((step) => step.objects);
  return {
    steps,
    completed,
    setup: { ...setup, objects, applied: objects, ...standInFields(plan, [completed]) },
  };
}
