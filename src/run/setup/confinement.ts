/** Keeps the pods of a run inside the test cluster, and records how far that held. */
import { isPolicy } from '../../kube/egress.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { podState } from '../../kube/pod-state.ts';
import { isWorkload, podSpecOf } from '../../kube/resolved/objects.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import type { PhaseName } from '../../model/event/lifecycle.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isPodOf, type PodState, restartsOf, workloadOf } from '../../model/kube/pod.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { isConfinedByPolicy, warnsOfGaps } from '../../model/provider-traits.ts';
import { probeFields } from '../../source/server/probe-facts.ts';
import type { Setup } from '../../source/setup.ts';
import type { PreparedStep } from '../../source/step.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import type { RunContext } from '../context.ts';
import { recordingAtEnd } from '../watch/recorder.ts';

export interface Declared {
  readonly plan: Plan;
  readonly setup: Setup;
  readonly steps: readonly PreparedStep[] | null;
}

/** All that a run may create, with its upgrade and the charts' later hooks. */
export function declaredObjects({ setup, steps }: Declared): readonly KubeObject[] {
  const { objects, chart, upgrade } = setup;
  const charts = [chart, upgrade?.chart, ...(steps ?? []).map((step) => step.chart?.rendered)];
  return [
    ...objects,
    ...[...(steps ?? []), upgrade, upgrade?.byOperator?.next].flatMap((one) => one?.objects ?? []),
    ...charts.flatMap((one) => one?.laterHooks ?? []),
  ];
}

/** @throws UsageError for a drill with any gap, and for another confined plan on kind whose kubelet would connect outside */
export async function refuseGaps(declared: Declared, signal: AbortSignal): Promise<void> {
  const { plan, setup } = declared;
  const objects = declaredObjects(declared);
  if (plan.setup.drill) {
    const [gap] = plan.setup.steps
      ? ['steps or an operator may create any pod; test the rendered objects']
      : gapsOf(plan, objects, localVolumes);
    if (gap === undefined) return;
    throw new UsageError(
      `a restore drill must not be able to reach the backup of production, and ${gap}`,
    );
  }
  const harmless = harmlessVolumes(plan, objects);
  const [remote] = isConfined(plan, 'kind')
    ? objects.flatMap((one) => [...remoteVolume(one, harmless), ...remoteHandler(one)])
    : [];
  if (remote !== undefined && (await chooseProvider(plan, signal, setup)) === 'kind')
    throw new UsageError(
      `provider.confine cannot block a node's own connections, and ${remote}, or set \`confine: false\` (--confine=false) if the pods may reach what this machine reaches`,
    );
}

/** A new cluster mounts no CSI volume unless the plan installs a driver. */
function harmlessVolumes(plan: Plan, objects: readonly KubeObject[]): readonly string[] {
  const mayHaveDriver = plan.setup.steps || objects.some(({ kind }) => kind === 'CSIDriver');
  return mayHaveDriver ? localVolumes : [...localVolumes, 'csi'];
}

/** Embedded has no way out, so only a plan that asks for confinement gets a word about it there. */
function isConfined(plan: Plan, provider: ProviderName | 'auto'): boolean {
  return plan.provider.confine ?? (provider === 'kind' || provider === 'kubeconfig');
}

/** What would get past the confinement, and what to do about it. */
export function confinementGaps(
  declared: Declared,
  provider: ProviderName | 'auto',
): readonly string[] {
  // Even the nodes of embedded have no way out.
  const mayHaveGaps = isConfined(declared.plan, provider) && provider !== 'embedded';
  return mayHaveGaps
    ? gapsOf(declared.plan, declaredObjects(declared), gaplessVolumes(declared))
    : [];
}

/** A reused cluster and the user's own may have any driver. */
function gaplessVolumes(declared: Declared): readonly string[] {
  const { plan } = declared;
  return plan.provider.reuseCluster || plan.provider.name === 'kubeconfig'
    ? localVolumes
    : harmlessVolumes(plan, declaredObjects(declared));
}

export function gapWarnings(plan: Plan, gaps: readonly string[]): readonly string[] {
  return warnsOfGaps(plan.provider) ? gaps.map((gap) => `the run is not confined: ${gap}`) : [];
}

function gapsOf(
  plan: Plan,
  objects: readonly KubeObject[],
  harmless: readonly string[],
): readonly string[] {
  const { provider } = plan;
  if (provider.name === 'kubeconfig' && (plan.setup.drill || !isConfinedByPolicy(plan)))
    return ['the network of your own cluster stays open; use --provider kind or embedded'];
  return [
    ...(provider.reuseCluster
      ? ['a reused cluster may run other pods; leave --reuse-cluster out']
      : []),
    ...new Set(objects.flatMap((object) => gapsOfObject(object, harmless))),
    ...objects
      .filter((one) => isConfinedByPolicy(plan) && !isPolicy(one))
      .filter(({ kind }) => kind.endsWith('NetworkPolicy'))
      .map((one) => `${objectName(one)} may allow more than our policy; leave it out of the test`),
  ];
}

function gapsOfObject(object: KubeObject, harmless: readonly string[]): readonly string[] {
  const pod = isWorkload(object) ? podSpecOf(object) : {};
  const isPrivileged = containerSpecs(object).some(
    (container) => valueAt(container, ['securityContext', 'privileged']) === true,
  );
  return pod.hostNetwork === true || (pod.hostPID === true && isPrivileged)
    ? [
        `${objectName(object)} can use the network of its node; turn hostNetwork and hostPID off for the test`,
      ]
    : [...remoteVolume(object, harmless), ...remoteHandler(object)];
}

function containerSpecs(object: KubeObject): readonly unknown[] {
  const pod = isWorkload(object) ? podSpecOf(object) : {};
  return [...asList(pod.containers), ...asList(pod.initContainers)];
}

const hostPaths = [
  ...probeFields.map((probe) => [probe]),
  ['lifecycle', 'postStart'],
  ['lifecycle', 'preStop'],
].flatMap((handler) => ['httpGet', 'tcpSocket'].map((action) => [...handler, action, 'host']));
/** No host means the pod, and each of the others means its node. */
const localHost = /^(|localhost|127(\.\d+){3}|0\.0\.0\.0|::1?)$/;

/** The kubelet sends the request of a probe or hook, through the node's network. */
function remoteHandler(object: KubeObject): readonly string[] {
  const path = hostPaths.find((one) =>
    containerSpecs(object).some((spec) => !localHost.test(String(valueAt(spec, one) ?? ''))),
  );
  return path
    ? [
        `${objectName(object)} has its node connect to the host in ${path.join('.')}; remove that probe or hook for the test`,
      ]
    : [];
}

/** The kubelet mounts a volume through the node's network, so only these kinds stay inside. */
const localVolumes = [
  ...['persistentVolumeClaim', 'ephemeral', 'emptyDir', 'hostPath', 'local', 'image'],
  ...['configMap', 'secret', 'projected', 'downwardAPI'],
];

function remoteVolume(object: KubeObject, harmless: readonly string[]): readonly string[] {
  const ofPod = isWorkload(object) ? asList(podSpecOf(object).volumes) : [];
  const isRemote = (object.kind === 'PersistentVolume' ? [object.spec] : ofPod)
    .map((volume) => Object.keys(asMap(volume)))
    .some((keys) => keys.length > 1 && !keys.some((key) => harmless.includes(key)));
  return isRemote
    ? [
        `${objectName(object)} has a volume outside the cluster; use a claim of the default StorageClass for the test`,
      ]
    : [];
}

const readingTimeoutMs = 30_000;
/** An operator's pods exist by `deploy`, and a node that a fault stops forgets what it refused. */
const readingPhases: readonly PhaseName[] = ['deploy', 'load-before', 'verify'];

type Context = Pick<RunContext, 'provider' | 'recorder' | 'progress' | 'signal'>;

/** Call before any pod starts. The last reading is made on disposal. */
export async function confine(
  context: Context,
  declared: Declared,
): Promise<AsyncDisposable | null> {
  const { provider, recorder, progress, signal } = context;
  if (!isConfined(declared.plan, provider.name)) return null;
  await provider.confine?.(signal);
  const gaps = new Set<string>();
  const warn = (gap: string): void => {
    for (const text of gapWarnings(declared.plan, gaps.has(gap) ? [] : [gap]))
      progress.say(`warning: ${text}`);
    gaps.add(gap);
  };
  confinementGaps(declared, provider.name).forEach(warn);
  const how = isConfinedByPolicy(declared.plan) && ({ byPolicy: true } as const);
  recorder.record({ kind: 'confinement', gaps: [...gaps], refused: [], ...how });
  const harmless = gaplessVolumes(declared);
  const gapsIn = (object: KubeObject) => gapsOfObject(object, harmless);
  const named = declaredObjects(declared).filter((one) => gapsIn(one).length > 0);
  const read = async (): Promise<void> => {
    const until = AbortSignal.any([signal, AbortSignal.timeout(readingTimeoutMs)]);
    const seen = await provider.readConfinement?.(until);
    if (!seen) return;
    const unnamed = seen.pods.filter((pod) => !named.some((one) => isPodOf(one, podState(pod))));
    [...[...unnamed, ...seen.volumes].flatMap(gapsIn), ...(seen.gaps ?? [])].forEach(warn);
    const pods = seen.pods.map(podState);
    const refused = seen.refused.map(({ source, host, port }) => {
      const pod = pods.find(({ ips }) => ips.includes(source));
      const { name = '', uid = '' } = pod ?? {};
      return {
        host,
        port,
        pod: pod ? { name, uid, workload: workloadOf(pod), runs: runs(pod) } : null,
      };
    });
    recordingAtEnd(recorder)({ kind: 'confinement', gaps: [...gaps], refused });
  };
  let readings = Promise.resolve();
  const unsubscribe = recorder.subscribe((event) => {
    // The last reading makes up for one that a fault disturbs.
    if (event.kind === 'phase' && event.edge === 'begin' && readingPhases.includes(event.name))
      readings = readings.then(read).catch(() => {});
  });
  return {
    async [Symbol.asyncDispose]() {
      unsubscribe();
      await readings.then(read).catch((error: unknown) => {
        if (signal.aborted) return;
        gaps.add(`its rules could not be confirmed at the end (${describeError(error)})`);
        recordingAtEnd(recorder)({ kind: 'confinement', gaps: [...gaps], refused: [] });
      });
    },
  };
}

/** A container without a readiness probe is ready between its crashes. */
function runs(pod: PodState): boolean {
  return pod.phase === 'Succeeded' || (pod.ready && restartsOf(pod) === 0);
}
