import { asList, asMap, asText, type JsonMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { ProbeCount } from '../model/kube/pod.ts';
import { isAtLeast } from '../model/kube/version.ts';
import { graceSecondsOf } from '../model/kube/workload.ts';

/** A liveness probe that has not yet given a result for the current state. */
export interface PendingProbe {
  readonly pod: string;
  readonly container: string;
  /**
   * `delayed`: the probe has not run yet (`initialDelaySeconds`). `failing`: its last attempt
   * failed, so it will either pass again or have the container killed. `unreported`: it may be
   * failing, but its Events may be missing.
   */
  readonly state: 'delayed' | 'failing' | 'unreported';
  /** By when the probe will have a result, Unix ms. */
  readonly untilMs: number;
  /**
   * For `unreported`: the node and pod whose probe counters give the result, and the time from
   * which attempts count, Unix ms.
   */
  readonly counted?: { readonly node: string; readonly uid: string; readonly fromMs: number };
}

/** What the readings of a probe's counters have shown. The times are Unix ms. */
export interface ProbeTally extends Pick<ProbeCount, 'passed' | 'other'> {
  readonly askedMs: number;
  /** The probe's latest attempt passed, and ended after this time; null if unknown. */
  readonly passedAfterMs: number | null;
}

/** Counters do not tell the order of two attempts, so only a reading with nothing but passes proves one. */
export function updateTally(
  before: ProbeTally | undefined,
  { passed, other }: ProbeCount,
  askedMs: number,
): ProbeTally {
  const now = { passed, other, askedMs };
  // A kubelet that has restarted counts from zero.
  if (!before || other !== before.other || passed < before.passed) {
    return { ...now, passedAfterMs: null };
  }
  return { ...now, passedAfterMs: passed > before.passed ? before.askedMs : before.passedAfterMs };
}

/** API defaults (core/v1 Probe), s. */
const defaultPeriodSeconds = 10;
const defaultTimeoutSeconds = 1;
const defaultFailureThreshold = 3;
/** After this many Events about one pod, the kubelet sends one in five minutes (client-go's spam filter). */
const eventBurst = 25;
/** The kubelet's timestamps are whole seconds, and its events arrive a moment later, ms. */
const slackMs = 2000;

/**
 * The liveness probes of running pods that have not answered yet. A fault that comes before they
 * have begun does not show that they kill healthy servers. A probe without a delay is never waited
 * for, unless its last attempt failed.
 * @param events the namespace's Events, in which the kubelet reports failed attempts
 */
export function pendingLiveness(
  pods: readonly KubeObject[],
  events: readonly KubeObject[],
  nowMs: number,
): readonly PendingProbe[] {
  const failures = lastFailures(events, 'Liveness');
  return pods.filter(isLasting).flatMap((pod) => {
    const { name, uid = '' } = pod.metadata;
    return probedContainers(pod, 'livenessProbe').flatMap(
      ({ container, startedMs, probe }): PendingProbe[] => {
        const delayMs = secondsFieldMs(probe, 'initialDelaySeconds', 0);
        const periodMs = secondsFieldMs(probe, 'periodSeconds', defaultPeriodSeconds);
        const timeoutMs = secondsFieldMs(probe, 'timeoutSeconds', defaultTimeoutSeconds);
        const beginsMs = startedMs + delayMs + periodMs;
        if (delayMs > 0 && nowMs < beginsMs) {
          return [{ pod: name, container, state: 'delayed', untilMs: beginsMs }];
        }
        const failed = failures.get(`${uid}/${container}`) ?? failures.get(`${uid}/`);
        if (failed === undefined || failed.atMs < startedMs) return [];
        const waitMs = failed.kills ? graceMs(pod.spec, probe) : periodMs + timeoutMs;
        const untilMs = failed.atMs + waitMs + slackMs;
        return nowMs < untilMs ? [{ pod: name, container, state: 'failing', untilMs }] : [];
      },
    );
  });
}

/** What a wait for the liveness probes has to prove. The times are Unix ms. */
export interface ProbedPeriod {
  /** Only attempts after this moment count. */
  readonly sinceMs: number;
  /** A container that was restarted during the wait has its result. */
  readonly waitedFromMs: number;
  /** The uids of the pods whose server cannot save, and so ignores SIGTERM. */
  readonly onFullDisk: readonly string[];
}

/**
 * The liveness probes whose failures may leave no Event. Such a probe has passed once its container
 * has outlived the time in which failures would have had it killed.
 * @param events null when they could not be listed
 */
export function unreportedLiveness(
  pods: readonly KubeObject[],
  events: readonly KubeObject[] | null,
  { sinceMs, waitedFromMs, onFullDisk }: ProbedPeriod,
  nowMs: number,
): readonly PendingProbe[] {
  const failures = lastFailures(events ?? [], 'Liveness');
  return pods.filter(isLasting).flatMap((pod) => {
    if (!mayLackEvents(pod, events)) return [];
    const { name, uid = '' } = pod.metadata;
    return probedContainers(pod, 'livenessProbe').flatMap(
      ({ container, startedMs, probe }): PendingProbe[] => {
        const beginsMs = startedMs + secondsFieldMs(probe, 'initialDelaySeconds', 0);
        if (startedMs > waitedFromMs || nowMs < beginsMs) return [];
        const failed = failures.get(`${uid}/${container}`) ?? failures.get(`${uid}/`);
        const fromMs = Math.max(sinceMs, beginsMs, failed?.atMs ?? sinceMs);
        const stopMs = onFullDisk.includes(uid) ? graceMs(pod.spec, probe) : 0;
        const untilMs = fromMs + giveUpMs(probe) + stopMs;
        const node = asText(asMap(pod.spec).nodeName);
        const counted = node ? { counted: { node, uid, fromMs: Math.max(fromMs, startedMs) } } : {};
        return nowMs < untilMs
          ? [{ pod: name, container, state: 'unreported', untilMs, ...counted }]
          : [];
      },
    );
  });
}

/**
 * Whether a probe may have had a container of this pod killed without an Event.
 * @param kubernetes the API server's version, such as `v1.34.0`
 */
export function mayHideKill(
  pod: KubeObject,
  events: readonly KubeObject[],
  kubernetes: string,
): boolean {
  const { initContainers, containers } = asMap(pod.spec);
  const all = [...asList(initContainers), ...asList(containers)].map(asMap);
  // A kill is a normal Event, and from 1.32 on the spam filter counts those apart from warnings.
  const counted = isAtLeast(kubernetes, 32)
    ? events.filter(({ type }) => type === 'Normal')
    : events;
  return all.some((one) => one.livenessProbe || one.startupProbe) && mayLackEvents(pod, counted);
}

/** The kubelet drops Events after a burst, and merges similar ones into one with the last message. */
function mayLackEvents({ metadata }: KubeObject, events: readonly KubeObject[] | null): boolean {
  if (events === null) return true;
  const own = events
    .filter(({ involvedObject }) => asMap(involvedObject).uid === metadata.uid)
    // The embedded provider does neither.
    .filter(({ source }) => asMap(source).component !== 'embedded');
  const sent = own.reduce((sum, { count }) => sum + (typeof count === 'number' ? count : 1), 0);
  const areMerged = own.some(({ message }) =>
    asText(message)?.startsWith('(combined from similar'),
  );
  return sent >= eventBurst || areMerged;
}

function isLasting({ metadata: { deletionTimestamp, ownerReferences = [] } }: KubeObject): boolean {
  return deletionTimestamp === undefined && !ownerReferences.some(({ kind }) => kind === 'Job');
}

/** The time within which every liveness probe of a pod has run once and reported a failure. */
export function livenessAttemptMs(pod: KubeObject): number {
  const attemptsMs = probedContainers(pod, 'livenessProbe').map(
    ({ probe }) =>
      secondsFieldMs(probe, 'periodSeconds', defaultPeriodSeconds) +
      secondsFieldMs(probe, 'timeoutSeconds', defaultTimeoutSeconds) +
      slackMs,
  );
  return Math.max(0, ...attemptsMs);
}

/**
 * When a pod that is still ready has shown that its readiness probes pass, Unix ms. The kubelet
 * reports only failures, so the proof is an attempt without an Event. Where Events may be missing,
 * it is the time in which a failing probe would have made the pod unready.
 * @param events null when they could not be listed
 * @param sinceMs only attempts after this moment count
 * @param waitedFromMs bounds the wait for a probe that fails now and then
 */
export function readinessProvenMs(
  pod: KubeObject,
  events: readonly KubeObject[] | null,
  sinceMs: number,
  waitedFromMs: number,
): number {
  const { uid } = pod.metadata;
  const failures = lastFailures(events ?? [], 'Readiness');
  const moments = probedContainers(pod, 'readinessProbe').map(({ container, probe }) => {
    const failed = failures.get(`${uid}/${container}`) ?? failures.get(`${uid}/`);
    const quietMs = mayLackEvents(pod, events) ? giveUpMs(probe) : attemptsMs(probe, 1);
    return Math.min(
      Math.max(sinceMs, failed?.atMs ?? sinceMs) + quietMs,
      waitedFromMs + giveUpMs(probe),
    );
  });
  return Math.max(...moments);
}

/** The time in which a failing readiness probe makes this pod unready; 0 without one. */
export function unreadyAfterMs(pod: KubeObject): number {
  return Math.max(
    0,
    ...probedContainers(pod, 'readinessProbe').map(({ probe }) => giveUpMs(probe)),
  );
}

function attemptsMs(probe: JsonMap, count: number): number {
  const timeoutMs = secondsFieldMs(probe, 'timeoutSeconds', defaultTimeoutSeconds);
  const periodMs = secondsFieldMs(probe, 'periodSeconds', defaultPeriodSeconds);
  return count * Math.max(periodMs, timeoutMs) + timeoutMs + slackMs;
}

/** The shortest silence in which a probe can time out often enough to give up. */
export function fatalSilenceMs(probe: JsonMap): number {
  return attemptsMs(probe, failureThresholdOf(probe) - 1) - slackMs;
}

function giveUpMs(probe: JsonMap): number {
  return attemptsMs(probe, failureThresholdOf(probe));
}

function failureThresholdOf(probe: JsonMap): number {
  return Number(probe.failureThreshold) || defaultFailureThreshold;
}

/** The time in which a probe fails often enough to give up, without its delay. */
export function failingSeconds(probe: JsonMap): number {
  return (Number(probe.periodSeconds) || defaultPeriodSeconds) * failureThresholdOf(probe);
}

/** How long the kubelet lets a container stop that this probe has failed. The probe's value overrides the pod's. */
export function graceMs(podSpec: unknown, probe: JsonMap): number {
  return 1000 * graceSecondsOf(podSpec, probe);
}

interface ProbedContainer {
  readonly container: string;
  readonly startedMs: number;
  readonly probe: JsonMap;
}

/** The running containers of a pod that have this probe, sidecars included. */
function probedContainers(
  { spec, status }: KubeObject,
  field: 'livenessProbe' | 'readinessProbe',
): readonly ProbedContainer[] {
  const { initContainers, containers } = asMap(spec);
  const { initContainerStatuses, containerStatuses } = asMap(status);
  const started = new Map(
    [...asList(initContainerStatuses), ...asList(containerStatuses)].map((entry) => {
      const { name, state } = asMap(entry);
      return [name, Date.parse(asText(asMap(asMap(state).running).startedAt) ?? '')] as const;
    }),
  );
  return [...asList(initContainers), ...asList(containers)].flatMap((entry) => {
    const { name, [field]: probe } = asMap(entry);
    const startedMs = started.get(name) ?? Number.NaN;
    return probe === undefined || Number.isNaN(startedMs)
      ? []
      : [{ container: String(name), startedMs, probe: asMap(probe) }];
  });
}

interface Failure {
  /** Unix ms. */
  readonly atMs: number;
  /** The probe reached the failure threshold, so the container is being stopped. */
  readonly kills: boolean;
}

/**
 * The last failure of each such probe, by `PODUID/CONTAINER`; without a container where the event
 * names none.
 */
function lastFailures(
  events: readonly KubeObject[],
  kind: 'Liveness' | 'Readiness',
): ReadonlyMap<string, Failure> {
  const last = new Map<string, Failure>();
  for (const { reason, message, involvedObject, lastTimestamp, eventTime } of events) {
    const kills = reason === 'Killing';
    const marker = kills ? `failed ${kind.toLowerCase()} probe` : `${kind} probe`;
    if (!(kills || reason === 'Unhealthy') || !asText(message)?.includes(marker)) continue;
    const { uid, fieldPath } = asMap(involvedObject);
    // `spec.containers{redis}` (core/v1 ObjectReference)
    const container = /\{(.+)\}$/.exec(asText(fieldPath) ?? '')?.[1] ?? '';
    const probe = `${uid}/${container}`;
    const atMs = Date.parse(asText(lastTimestamp) ?? asText(eventTime) ?? '');
    const before = last.get(probe)?.atMs ?? Number.NEGATIVE_INFINITY;
    if (atMs > before || (kills && atMs === before)) last.set(probe, { atMs, kills });
  }
  return last;
}

/** A probe's field in seconds, as ms. Kubernetes takes 0 for the default. */
function secondsFieldMs(fields: JsonMap, field: string, defaultSeconds: number): number {
  const value = fields[field];
  return 1000 * (typeof value === 'number' && value !== 0 ? value : defaultSeconds);
}

/** The longest wait of a run for a liveness probe to begin, ms. */
export const maxLivenessDelayMs = 60_000;
