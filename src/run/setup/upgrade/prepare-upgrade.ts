import { isDeepStrictEqual } from 'node:util';
import { isConfiguration } from '../../../kube/helm/chart-hooks.ts';
import { addRunLabels } from '../../../kube/labels.ts';
import { isAlwaysRecreated } from '../../../kube/sync-annotations.ts';
import { UnsuitableFaultError, UsageError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { type Credentials, withNextPassword } from '../../../source/login/credentials.ts';
import { placesOf } from '../../../source/places.ts';
import { declaredFacts, factsOfServers } from '../../../source/server-facts.ts';
import type { Setup } from '../../../source/setup.ts';
import type { Source } from '../../../source/source.ts';
import type { Completed } from '../../../source/stand-ins/stand-ins.ts';
import {
  changesBetween,
  hiddenImages,
  type ServerImage,
} from '../../../source/upgrade/image-changes.ts';
import { isOfArgoCd } from '../../../source/upgrade/render-upgrade.ts';
import { nameOf, objectsAfter, rolloutBetween } from '../../../source/upgrade/rollout.ts';
import { loadPolicies, type Openings, ownPodsPolicies } from '../harness/network-policies.ts';
import { keepsTlsAccess } from '../login/renewed-certificate.ts';
import { hiddenChanges } from './hidden-changes.ts';
import { labelRecreatable } from './recreate.ts';

/** A set-up, with what is needed to compare it with another. */
export interface PreparedSetup {
  readonly setup: Setup;
  readonly source: Source;
  /** Null without stand-ins. */
  readonly completed: Completed | null;
  readonly credentials: Credentials;
  /** Our app and observer with their Secrets and policies. They are no part of the rollout. */
  readonly harness: readonly KubeObject[];
  /** The LoadBalancer of the user's app, if the load is admitted through their NetworkPolicies. */
  readonly admitted: KubeObject | null;
  /** What our policies open: in an upgrade, the ports of both set-ups. */
  readonly openings: Openings;
  readonly serverImages: readonly ServerImage[];
  /** The `from` of each `--image` pair that matched. */
  readonly mappedImages: readonly string[];
}

/**
 * Adds the rollout to the first set-up. Our pods get the new passwords beside the old ones from the
 * start, because restarting them would interrupt the load and the evidence.
 * @throws UsageError for a change that the run could not follow
 */
export function withUpgrade(
  plan: Plan,
  runId: string,
  first: PreparedSetup,
  next: PreparedSetup,
): Setup {
  const { images, auth, sentinelAuth } = plan.setup;
  refuseChangedAccess(first, next);
  const mapped = [...first.mappedImages, ...next.mappedImages];
  const unused = images.find(({ from }) => !mapped.includes(from));
  if (unused) {
    throw new UsageError(`image ${unused.from}=${unused.to} matches nothing in either set-up`);
  }
  const { setup } = first;
  const { chart } = next.setup;
  const ofHelm = chart?.isLive ? (setup.chart?.objects.map(nameOf) ?? []) : null;
  const tested = withoutHarness(first);
  const deletable = ofHelm ?? droppedConfiguration(setup.chart, chart);
  const { skipsOwnRestart } = plan.faults;
  const rollout = rolloutBetween(tested, withoutHarness(next), ofHelm, deletable, skipsOwnRestart);
  // An installation hook's Secret, or one that Flux leaves alone, keeps the old password.
  const holderOf = (source: Plan['setup']['auth'] | undefined) =>
    source?.kind === 'secret' &&
    !rollout.objects.some((one) => nameOf(one) === `Secret ${source.name}` && !tested.includes(one))
      ? setup
      : next.setup;
  const { user, password } = holderOf(auth);
  const { sentinelPassword } = holderOf(sentinelAuth);
  if (changesPassword(setup, { password, sentinelPassword })) refuseJudgedClients(plan);
  const harness = withNextPassword(
    setup.applied.filter((object) => !tested.includes(object)),
    setup,
    { user, password, sentinelPassword },
  );
  const labels = { runId, namespace: setup.namespace, clusterScoped: 'allow' } as const;
  const upgraded = objectsAfter(tested, rollout);
  // Our pods are exempt from a new policy before it exists.
  const exemption = without(ownPodsPolicies(upgraded, first.openings), harness);
  const applied = [
    ...labelRecreatable(tested, rollout.objects, ofHelm ? [] : rollout.deleted),
    ...addRunLabels([...harness, ...exemption], labels),
  ];
  const loadBefore = addRunLabels(loadPolicies(tested, first.admitted), labels);
  const loadAfter = addRunLabels(loadPolicies(upgraded, next.admitted), labels);
  const imageChanges = [
    ...(setup.imageChanges ?? []),
    ...changesBetween(plan, first.serverImages, next.serverImages),
  ];
  const hidden =
    first.completed && next.completed && hiddenChanges(plan, first.completed, next.completed);
  const undecided = [
    ...(hidden?.undecided ?? []),
    ...(ofHelm ? notRecreatedByHelm(tested, rollout.objects) : []),
  ];
  const assumed = [
    ...(hidden?.assumed ?? []),
    ...hiddenImages(plan, first.source.objects, next.source.objects),
  ];
  return {
    ...setup,
    objects: applied,
    applied,
    redisPorts: new Map([...next.setup.redisPorts, ...setup.redisPorts]),
    sentinelPorts: new Map([...next.setup.sentinelPorts, ...setup.sentinelPorts]),
    presumed: new Map(
      [...(setup.presumed ?? [])].filter(([name]) => next.setup.presumed?.has(name)),
    ),
    remarks: [...new Set([...setup.remarks, ...next.setup.remarks])],
    ...(imageChanges.length > 0 && { imageChanges }),
    upgrade: {
      ...rollout,
      changes: [...undecided, ...assumed, ...rollout.changes],
      ...(undecided.length + assumed.length > 0 && { hidden: { undecided, assumed } }),
      objects: labelRecreatable(rollout.objects, rollout.objects),
      user,
      password,
      sentinelPassword,
      ...clientSourceAfter(setup, next.setup, rollout.deleted),
      places: placesOf(next.setup),
      servers: factsOfServers(next.setup),
      declared: declaredFacts(next.setup),
      loadPolicies: {
        added: without(loadAfter, loadBefore),
        removed: without(loadBefore, loadAfter),
      },
      ...(chart && { chart }),
    },
  };
}

/** A client may go on using a Service or a Secret that the new set-up lacks and nothing deletes. */
function clientSourceAfter(
  { clientSource: old }: Setup,
  { clientSource: next }: Setup,
  deleted: readonly string[] = [],
): Pick<Setup, 'clientSource'> {
  if (!old || !next) return {};
  const staying = without(old.objects, [...next.objects, ...(next.leftOut ?? [])]).filter(
    (one) => (one.kind === 'Service' || isConfiguration(one)) && !deleted.includes(nameOf(one)),
  );
  return { clientSource: { ...next, objects: [...next.objects, ...staying] } };
}

/** The Secrets and ConfigMaps that `helm upgrade` would delete, although a pod may still need them. */
function droppedConfiguration(old: Setup['chart'], next: Setup['chart']): readonly string[] {
  if (!old || !next || isOfArgoCd(next)) return [];
  return without(old.objects.filter(isConfiguration), (next.whole ?? next).objects).map(nameOf);
}

/** One line for each workload that Argo CD would delete with all its pods, and Helm only rolls. */
function notRecreatedByHelm(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
): readonly string[] {
  const old = new Set(before.map(nameOf));
  return after
    .filter((one) => /^(Deployment|StatefulSet|DaemonSet)$/.test(one.kind))
    .filter((one) => isAlwaysRecreated(one) && old.has(nameOf(one)))
    .map(
      (one) =>
        `Argo CD deletes ${nameOf(one)} at every sync (Force=true,Replace=true), but Helm does not; to test that, pass the output of helm template with --manifests and --to-manifests`,
    );
}

function withoutHarness({ setup, harness }: PreparedSetup): readonly KubeObject[] {
  return without(setup.applied, harness);
}

/** The `objects` whose kind and name are not among `others`. */
function without(objects: readonly KubeObject[], others: readonly KubeObject[]): KubeObject[] {
  const names = new Set(others.map(nameOf));
  return objects.filter((object) => !names.has(nameOf(object)));
}

/** A client library's app keeps its first password, so it would fail a healthy set-up. */
export function refuseJudgedClients({ load: { clients = [] } }: Plan): void {
  const judged = clients.find(({ informational }) => !informational);
  if (!judged) return;
  throw new UsageError(
    `the upgrade changes the password, and client ${judged.name} would keep the old one; test this upgrade with --client none`,
  );
}

/** Our pods keep their settings, so they would lose the servers and the verdict would be wrong. */
function refuseChangedAccess(first: PreparedSetup, next: PreparedSetup): void {
  refuseChangedPorts(first.setup, next.setup);
  refuseChangedTls(first.credentials.tls, next.credentials.tls);
  if (!isDeepStrictEqual(first.setup.app, next.setup.app)) {
    throw new UsageError(
      `fault upgrade keeps the load on Service ${first.setup.app.service}, so both set-ups must have the same app Service, or neither`,
    );
  }
}

type Ports = Readonly<Record<'redisPorts' | 'sentinelPorts', ReadonlyMap<string, number>>>;

export function refuseChangedPorts(first: Ports, next: Ports): void {
  for (const ports of ['redisPorts', 'sentinelPorts'] as const) {
    for (const [container, port] of first[ports]) {
      const nextPort = next[ports].get(container) ?? port;
      if (nextPort === port) continue;
      throw new UnsuitableFaultError(
        `fault upgrade cannot follow a server to another port, and that of ${container} changes from ${port} to ${nextPort}`,
      );
    }
  }
}

export function refuseChangedTls(first: Credentials['tls'], next: Credentials['tls']): void {
  if (!keepsTlsAccess(first, next)) {
    throw new UsageError(
      'fault upgrade cannot follow a change of the CA or the client certificate; give both set-ups the same ones',
    );
  }
}

type Passwords = Pick<Setup, 'password' | 'sentinelPassword'>;

export function changesPassword(first: Passwords, next: Passwords): boolean {
  return first.password !== next.password || first.sentinelPassword !== next.sentinelPassword;
}
