/** Learns what the clients log while Redis is healthy, until the first fault. */
import { isJob, timelinesOf } from '../../../checker/applications/workloads/timeline.ts';
import { containersIn } from '../../../kube/resolved/containers.ts';
import { asMap, asText } from '../../../model/json-value.ts';
import { type AddedLines, addedLinesReader } from './added-lines.ts';
import type { WorkloadContext } from './await-proof.ts';
import type { Declaration } from './declare.ts';

export interface LogBaseline {
  /** Reads the logs if that is due. The reads get rarer, because a preload may take hours. */
  poll(): Promise<void>;
  /** Reads them now, and often again from now on. */
  refresh(): Promise<void>;
  /**
   * For how long the container had not logged such a line when the baseline ended, µs; 0 without a
   * baseline. A stuck client often repeats what it logged at its start, before Redis was up.
   */
  absentUs(source: AddedLines, line: string): number;
}

interface ContainerBaseline {
  readonly fromUs: number;
  readonly toUs: number;
  /** By `shapeOf`. */
  readonly lastSeenUs: Map<string, number>;
}

const minPauseUs = 1_000_000;

/** A line without its numbers, times, ids and padding. */
export function shapeOf(line: string): string {
  return line
    .replaceAll(/[\p{L}\d]+/gu, (word) => (/\d|^[a-f]{4,}$/i.test(word) ? '0' : word))
    .replaceAll(/0[0\s.,:_-]*/g, '0')
    .replaceAll(/\s+/g, '');
}

export function logBaseline(
  context: WorkloadContext,
  declarations: readonly Declaration[],
): LogBaseline {
  const { recorder } = context;
  const read = addedLinesReader(context);
  const latePaths = new Map(
    declarations
      .filter(({ workload }) => !workload.supportsRedis && !isJob(workload))
      .map((one) => [one.workload.name, delayedProbePaths(one)]),
  );
  const containers = new Map<string, ContainerBaseline>();
  const isOver = () =>
    recorder.events.some((one) => one.kind === 'fault' && one.stage === 'inject');

  const learn = async (): Promise<void> => {
    if (latePaths.size === 0 || isOver()) return;
    const toUs = recorder.nowUs();
    const all = timelinesOf(recorder.events, { fromUs: 0, toUs: Infinity });
    const logs = await read(all.filter(({ name }) => latePaths.has(name)));
    // The fault may have begun during the read.
    if (isOver()) return;
    const nowUs = recorder.nowUs();
    for (const { key, pod, lines } of logs) {
      if (lines === null || (!pod.ready && !containers.has(key))) continue;
      const known = containers.get(key) ?? { fromUs: nowUs, lastSeenUs: new Map<string, number>() };
      for (const line of lines) known.lastSeenUs.set(shapeOf(line), nowUs);
      containers.set(key, { ...known, toUs });
    }
  };

  let sinceUs = recorder.nowUs();
  let dueUs = sinceUs;
  let reading = Promise.resolve();
  const learnNext = (): Promise<void> => {
    dueUs = recorder.nowUs() + Math.max(minPauseUs, (recorder.nowUs() - sinceUs) / 2);
    reading = reading.then(learn);
    return reading;
  };
  return {
    poll: () => (recorder.nowUs() < dueUs ? reading : learnNext()),
    refresh() {
      sinceUs = recorder.nowUs();
      return learnNext();
    },
    absentUs({ key, workload }, line) {
      const known = containers.get(key);
      const isProbe = latePaths
        .get(workload)
        ?.some((path) => line.split(/[\s"'=,?]/).includes(path));
      if (!known || isProbe) return 0;
      return Math.max(0, known.toUs - (known.lastSeenUs.get(shapeOf(line)) ?? known.fromUs));
    },
  };
}

/** The kubelet may begin to request these after the fault, which adds a line to an access log. */
function delayedProbePaths({ object }: Declaration): readonly string[] {
  return containersIn(object).flatMap(({ spec }) => {
    const { httpGet, initialDelaySeconds } = asMap(spec.livenessProbe);
    return httpGet && initialDelaySeconds ? (asText(asMap(httpGet).path) ?? '/').split('?', 1) : [];
  });
}
