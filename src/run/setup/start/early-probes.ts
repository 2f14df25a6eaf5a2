/** The run's side of the shortcut that tries startup and readiness probes within their delay. */
import { maxLivenessDelayMs } from '../../../expectations/liveness.ts';
import { containersIn } from '../../../kube/resolved/containers.ts';
import { isWorkload } from '../../../kube/resolved/objects.ts';
import type { RunEvent } from '../../../model/event.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { markedPart } from '../../../source/parts/redis-service.ts';
import { companionsOf } from '../../../source/parts/services/proxy.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import type { Setup } from '../../../source/setup.ts';
import type { RunContext } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';

/** For the first attempt after a delay, ms. */
const attemptMs = 120_000;

/** False where the install is the subject, has a deadline, or starts a client of the user's. */
export function mayProbeEarly({ faults, assert, setup: given }: Plan, setup: Deployed): boolean {
  if (faults.assertOnly || assert.greenWithinMs != null || given.steps) return false;
  return !hasClients(setup) && !setup.objects.filter(isWorkload).some(hasLateLiveness);
}

type Deployed = Pick<Setup, 'objects' | 'selector' | 'app'>;

/** The shortcut leaves the pods young, so the faults would come before such a probe begins. */
function hasLateLiveness(workload: KubeObject): boolean {
  return containersIn(workload).some(
    ({ spec }) => 1000 * Number(asMap(spec.livenessProbe).initialDelaySeconds) > maxLivenessDelayMs,
  );
}

/** An early Service may harm an app or a Job in a way that shows only after the install. */
function hasClients(setup: Deployed): boolean {
  const ofRedis = [...workloadsOf(setup), ...companionsOf(setup)];
  const isClient = (one: KubeObject) =>
    isWorkload(one) && markedPart(one) === null && !ofRedis.includes(one);
  return !setup.app.own || setup.objects.some(isClient);
}

/**
 * Ends the shortcut, and waits until the real timers have tried each probe that passed early. Only
 * then does a ready pod have its liveness probe running, as the later waits assume.
 * @returns whether a pod had to be awaited
 */
export async function endEarlyProbes(context: RunContext): Promise<boolean> {
  const { provider, signal } = context;
  const unconfirmed = async () => (await provider.endEarlyProbes?.(signal)) ?? [];
  const first = await unconfirmed();
  if (first.length === 0) return false;
  const timeoutMs = Math.max(0, ...first.map(({ leftMs }) => leftMs)) + attemptMs;
  const wait = { what: "the end of the probes' initial delays", timeoutMs, everyMs: 200 };
  await waitExcludingStalls(context, wait, async () => {
    const [next] = await unconfirmed();
    return next ? { done: false, seen: next.pod } : { done: true, value: undefined };
  });
  return true;
}

/**
 * Whether the run gave up on the set-up before any fault, even if a stall or the plan excuses that,
 * and an early probe could be the reason.
 */
export function hasFailedInstall(
  events: readonly RunEvent[],
  findings: readonly Finding[],
): boolean {
  const unformed = findings.find(
    ({ id, verdict }) => id === 'topology-formed' && verdict === 'fail',
  );
  const hasFailed = unformed !== undefined || events.some(({ kind }) => kind === 'broken');
  const wentOn = events.some(({ kind }) => kind === 'fault' || kind === 'outside-master');
  return hasFailed && !wentOn && !failsAtAnyTime(events, unformed);
}

/** A probe only decides when other pods start and find each other, which changes none of these. */
function failsAtAnyTime(events: readonly RunEvent[], unformed: Finding | undefined): boolean {
  const servers = events.flatMap((event) => (event.kind === 'places' && event.servers) || []);
  const neverAsks = servers.every(
    ({ kind, script, hidesSettings }) => kind === 'data' && !script?.asksPeers && !hidesSettings,
  );
  const isAlone = !events.some((event) => event.kind === 'pod' && event.part === 'other');
  return (
    events.some(({ kind }) => kind === 'refused-start') ||
    (unformed?.cause?.id === 'independent-masters' && servers.length > 0 && neverAsks && isAlone)
  );
}
