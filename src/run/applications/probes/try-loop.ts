import { keepingClasses } from '../../../expectations/line-classes.ts';
import { decisiveLine, probeLogFile } from '../../../expectations/probe-output.ts';
import { answerText, isRedirect, type ProbeTry } from '../../../model/application/probes/events.ts';
import {
  maxProbedPods,
  type ProbePlan,
  podPeriodMs,
} from '../../../model/application/probes/probe.ts';
import { formatMs } from '../../../model/duration.ts';
import { describeError } from '../../../model/errors.ts';
import { hideSecretsOfUrls } from '../../../model/text/hidden-values.ts';
import { printable } from '../../../model/text/printable.ts';
import type { RunContext } from '../../context.ts';

export interface TryResult extends Pick<ProbeTry, 'outcome' | 'status' | 'location'> {
  readonly reason?: string;
  /** What the user's program said, not yet redacted. */
  readonly output?: string;
  /** When the try began, if finding a pod came first. */
  readonly startUs?: number;
  /** The probe was not tried because our pod is still starting. */
  readonly isStarting?: boolean;
}

/** Makes one try, within `timeoutMs` or else the probe's timeout. If it throws, the probe was not tried. */
export type TryOnce = (signal: AbortSignal, pod?: string, timeoutMs?: number) => Promise<TryResult>;

/** How a probe is tried. */
export interface Trier {
  readonly tryOnce: TryOnce;
  /** The timeout of a try that starts now, ms; by default the probe's. */
  readonly timeoutMs?: () => number;
  /** The names of the pods to try. While there is none, `tryOnce` is called without a pod. */
  readonly readyPods?: (signal: AbortSignal) => Promise<readonly string[]>;
}

/** Tries one probe again and again, one try at a time in each pod, and records the tries. */
export interface TryLoop {
  /** In the order in which the tries ended. */
  readonly tries: readonly ProbeTry[];
  /** The tries of each pod that is tried now. */
  readonly triesByPod: readonly (readonly ProbeTry[])[];
  /** From now on a redirect is a failure, if the page has been answering without one. */
  endBaseline(): void;
  /** The last moment at which our pod was still starting, or else when the loop began. */
  readonly startedUs: number;
  /** The reason for the latest unsuccessful try; null if there was no such try. */
  readonly lastDetail: string | null;
  /** Records the tries that have ended. */
  flush(): void;
  /** Drops the try in progress and records the rest. Idempotent. */
  stop(): Promise<void>;
}

export type LoopContext = Pick<RunContext, 'clock' | 'signal' | 'redact'> & {
  readonly recorder: Pick<RunContext['recorder'], 'nowUs' | 'record'>;
  readonly folder: Pick<RunContext['folder'], 'write'>;
};

const batchUs = 1_000_000;
const maxOutputLength = 400;
/** At most this many consecutive tries with the same outcome keep their own detail. */
const maxDetails = 20;
const maxOutputs = 40;
const maxLocationLength = 200;

/** One pod's tries, or those that are made without a pod. */
interface Lane {
  readonly pod: string | undefined;
  readonly tries: ProbeTry[];
  isBusy: boolean;
  /** When the lane's latest try began. */
  beganUs: number;
  /** The timeout of that try. */
  timeoutMs: number;
  lastDetail: string | null;
  details: number;
}

function newLane(pod?: string): Lane {
  return {
    pod,
    tries: [],
    isBusy: false,
    beganUs: Number.NEGATIVE_INFINITY,
    timeoutMs: 0,
    lastDetail: null,
    details: 0,
  };
}

export function startTryLoop(
  context: LoopContext,
  probe: ProbePlan,
  { tryOnce, readyPods, timeoutMs }: Trier,
): TryLoop {
  const { recorder, clock } = context;
  const stopping = new AbortController();
  const signal = AbortSignal.any([context.signal, stopping.signal]);
  const tries: ProbeTry[] = [];
  let recorded = 0;
  let startedUs = recorder.nowUs();
  let lastDetail: string | null = null;
  let refusesRedirects = false;
  /** The pod whose turn is next comes first. */
  let lanes: readonly Lane[] = [];
  let podsLeftOut = 0;
  /** The whole output of a command's first and latest failed tries. */
  const outputs: string[] = [];
  const withoutPod = newLane();
  const inProgress = new Set<Promise<void>>();

  const flush = (): void => {
    if (recorded === tries.length) return;
    recorder.record({ kind: 'probe-tries', probe: probe.name, tries: tries.slice(recorded) });
    recorded = tries.length;
  };
  const add = (lane: Lane, result: TryResult, startUs: number): void => {
    const { outcome, status, location } = result;
    const nowUs = recorder.nowUs();
    // Killing the command takes time too, which is not the user's.
    const endUs = outcome === 'timeout' ? Math.min(nowUs, startUs + lane.timeoutMs * 1000) : nowUs;
    const hasChanged = outcome !== lane.tries.at(-1)?.outcome;
    if (hasChanged) lane.details = 0;
    const whose =
      outcome === 'timeout' && probe.defaultTimeout ? ", the probe's default timeout" : '';
    const detail = outcome === 'ok' ? null : `${detailOf(context, probe, result)}${whose}`;
    const isNew =
      detail !== null && (hasChanged || detail !== lane.lastDetail) && lane.details < maxDetails;
    if (isNew) lane.details++;
    if (probe.target.kind !== 'url' && detail !== lane.lastDetail && result.output?.trim()) {
      const where = lane.pod ? ` in ${lane.pod}` : '';
      outputs.push(
        `--- try at ${formatMs(startUs / 1000)}${where}: ${result.reason ?? outcome}\n${result.output.trim()}\n`,
      );
      if (outputs.length > maxOutputs) outputs.splice(maxOutputs / 2, 1);
    }
    lane.lastDetail = detail;
    lastDetail = detail ?? lastDetail;
    if (result.isStarting) startedUs = nowUs;
    const one: ProbeTry = {
      startUs,
      endUs,
      outcome,
      ...(lane.pod && { pod: lane.pod }),
      ...(status && { status }),
      ...(location && {
        location: printable(context.redact(location)).slice(0, maxLocationLength),
      }),
      ...(isNew && { detail }),
    };
    tries.push(one);
    lane.tries.push(one);
    if (hasChanged || nowUs - (tries[recorded]?.startUs ?? nowUs) >= batchUs) flush();
  };
  const tryIn = async (lane: Lane): Promise<void> => {
    const beginUs = recorder.nowUs();
    lane.timeoutMs = timeoutMs?.() ?? probe.timeoutMs;
    const result = await tryOnce(signal, lane.pod, lane.timeoutMs).catch(
      (error: unknown): TryResult => ({ outcome: 'untried', reason: describeError(error) }),
    );
    if (signal.aborted) return;
    add(lane, refusesRedirects ? failingRedirect(result) : result, result.startUs ?? beginUs);
  };
  const start = (lane: Lane): void => {
    if (lane !== withoutPod) lanes = [...lanes.filter((one) => one !== lane), lane];
    const running: Promise<void> = tryIn(lane).then(() => {
      lane.isBusy = false;
      inProgress.delete(running);
    });
    running.catch(() => {}); // it stays in progress, so the loop throws it
    lane.isBusy = true;
    inProgress.add(running);
  };
  const updateLanes = async (): Promise<void> => {
    // While the pods cannot be listed, those that are known are tried.
    const ready = await readyPods?.(signal).catch(() => undefined);
    if (ready === undefined) return;
    const kept = lanes.filter(({ pod = '' }) => ready.includes(pod));
    const others = ready.filter((name) => !kept.some(({ pod }) => pod === name)).sort();
    const added = others.slice(0, maxProbedPods - kept.length).map(newLane);
    if (added.length === 0 && kept.length === lanes.length && others.length === podsLeftOut) return;
    lanes = [...kept, ...added];
    podsLeftOut = others.length - added.length;
    const pods = lanes.flatMap(({ pod }) => pod ?? []).sort();
    recorder.record({ kind: 'probe-tries', probe: probe.name, tries: [], pods, podsLeftOut });
  };
  const loop = async (): Promise<void> => {
    while (!signal.aborted) {
      const beginUs = recorder.nowUs();
      await updateLanes();
      const all = lanes.length > 0 ? lanes : [withoutPod];
      const idle = all.find(({ isBusy }) => !isBusy);
      if (idle === undefined) {
        await Promise.race(inProgress);
        continue;
      }
      // A pod that hangs leaves its turns to the others, but none is tried more often than planned.
      const earlyMs = probe.everyMs - (beginUs - idle.beganUs) / 1000;
      if (earlyMs > 0) await clock.sleep(earlyMs, signal).catch(() => {});
      if (signal.aborted) break;
      idle.beganUs = beginUs + Math.max(0, earlyMs) * 1000;
      start(idle);
      const leftMs =
        podPeriodMs(probe, all.length) / all.length - (recorder.nowUs() - idle.beganUs) / 1000;
      await clock.sleep(Math.max(0, leftMs), signal).catch(() => {});
    }
    await Promise.all(inProgress);
  };
  const running = loop();
  running.catch(() => {}); // `stop` throws it

  return {
    tries,
    get triesByPod() {
      return lanes.map((lane) => lane.tries);
    },
    endBaseline() {
      // An app may redirect while it starts.
      const successes = tries.filter(({ outcome }) => outcome === 'ok');
      const first = successes.findIndex((one) => !isRedirect(one));
      refusesRedirects = first >= 0 && !successes.slice(first).some(isRedirect);
    },
    get startedUs() {
      return startedUs;
    },
    get lastDetail() {
      return lastDetail;
    },
    flush,
    async stop() {
      stopping.abort(new Error('the tries have ended'));
      await running;
      flush();
      const log = hideSecretsOfUrls(context.redact(outputs.splice(0).join('\n')));
      if (log !== '') context.folder.write(probeLogFile(probe.name), printable(log));
    },
  };
}

function failingRedirect(result: TryResult): TryResult {
  if (result.outcome !== 'ok' || !isRedirect(result)) return result;
  const reason = `${answerText(result)}, but the page did not redirect before the fault`;
  return { ...result, outcome: 'failed', reason };
}

/** Redacts the output before truncating it, or part of a secret could remain. */
function detailOf(
  { redact }: LoopContext,
  { name, target }: ProbePlan,
  { outcome, reason = outcome, output = '' }: TryResult,
): string {
  const oneLine = (text: string): string =>
    printable(hideSecretsOfUrls(redact(text)).replaceAll(/\s+/g, ' ').trim());
  const line = target.kind === 'url' ? output : decisiveLine(output);
  const shown = keepingClasses(line, (words) => {
    const all = oneLine(words);
    // A page and an error's line say what is wrong at their start, and a program at its end.
    const cut =
      target.kind === 'url' || line !== output
        ? `${all.slice(0, maxOutputLength)}…`
        : `…${all.slice(-maxOutputLength)}`;
    return all.length > maxOutputLength ? cut.toWellFormed() : all;
  });
  const more = line === output ? '' : ` (more in ${probeLogFile(name)})`;
  return `${oneLine(reason).slice(0, maxOutputLength)}${shown === '' ? '' : `: ${shown}`}${more}`;
}
