import { crashSymptom, unreadySymptoms } from '../../../expectations/start-symptoms.ts';
import type { SetupFailure } from '../../../model/event/lifecycle.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import type { Violation } from '../../../model/verdict/violation.ts';
import { livePods, type WorldState } from '../../../topology/state.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { crashed, crashText } from '../pod-trouble.ts';

/** What went wrong first during the start. */
export function startFailureSymptoms(run: RunIndex, untilUs: number): readonly Symptom[] {
  const [ended] = ofKind(run.events, 'broken').filter(
    ({ atUs }) => run.faults.length === 0 || atUs <= untilUs,
  );
  const owner = ofKind(run.events, 'formed').at(-1)?.owner;
  // Nodes that never met have no address or replica yet, which is no cause of its own.
  if (owner !== undefined) return [{ kind: 'operator-did-not-form', owner }];
  const [first] = startFailures(run, untilUs);
  return [...symptomsOf(ended?.wrong?.slice(0, 1) ?? []), ...(first?.symptoms ?? [])];
}

export function startFailures(
  run: RunIndex,
  untilUs: number,
): readonly (Partial<SetupFailure> & { readonly text: string })[] {
  // After a fault the other checks say what is broken; this one only judges the time before.
  const broken = ofKind(run.events, 'broken')
    .filter(({ atUs }) => run.faults.length === 0 || atUs <= untilUs)
    .map(({ message, failure }) => ({ ...failure, text: message }));
  const unformed = ofKind(run.events, 'formed')
    .filter(({ ok, atUs }) => !ok && atUs <= untilUs)
    .map(({ by, detail, failure }) => ({
      ...failure,
      text: `forming (by ${by}) did not succeed: ${detail}`,
    }));
  return [...unformed, ...broken];
}

/** For a pod that is not ready, its reason tells the cause. */
export function symptomsOf(found: readonly Violation[]): readonly Symptom[] {
  return found.flatMap<Symptom>((violation) =>
    violation.kind === 'pod-not-ready'
      ? [violation, ...unreadySymptoms(violation.reason)]
      : [violation],
  );
}

export function crashes(world: WorldState): readonly string[] {
  return livePods(world).flatMap((pod) => crashText(pod) ?? []);
}

export function crashSymptoms(world: WorldState): readonly Symptom[] {
  return livePods(world)
    .flatMap((pod) => crashed(pod) ?? [])
    .map(crashSymptom);
}

/**
 * Crashes of the set-up's other pods. One of them may be what makes a master, or only an app that
 * waits for one, so they are listed as evidence but not blamed.
 */
export function otherPodCrashes({ pods }: WorldState): readonly string[] {
  return [...pods.values()].flatMap(({ pod, part }) => {
    const text = part === 'other' ? crashText(pod) : null;
    return text === null ? [] : [`beside the servers, ${text}`];
  });
}

export function logLines(run: RunIndex): readonly string[] {
  return ofKind(run.events, 'pod-log').flatMap(({ pod, container, lines }) =>
    lines
      .filter((line) => line.trim() !== '')
      .slice(-10)
      .map((line) => `${pod}/${container}: ${line}`),
  );
}
