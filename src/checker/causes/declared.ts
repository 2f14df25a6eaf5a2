/** Keeps advice to the probes, hooks and settings that the set-up has. What is unknown may be there. */
import { stoppingProbe } from '../../expectations/kube-messages.ts';
import type { PodFeature } from '../../model/event/places.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { type Cause, symptomsOfKind } from './cause.ts';
import type { CauseContext } from './context.ts';

/** The names of the workloads that a piece of advice is about. */
type Owners = (context: CauseContext, symptoms: readonly Symptom[]) => readonly string[];

function ofParts(...parts: readonly string[]): (context: CauseContext) => readonly string[] {
  return ({ world }) =>
    [...world.pods.values()].flatMap(({ pod, part }) =>
      parts.includes(part) ? workloadOf(pod) : [],
    );
}

export const ofServers = ofParts('redis', 'sentinel');
/** Only the built-in app has the part `app`; the user's is known by its restarted pod. */
export const ofApp: Owners = (context) => {
  const { app, world } = context;
  const restarted = [...world.pods.values()].find(
    ({ pod }) => app?.kind === 'restarted' && pod.name === app.pod,
  );
  return restarted ? [workloadOf(restarted.pod)] : ofParts('app')(context);
};
export const ofDownWorkload: Owners = (_, symptoms) =>
  symptomsOfKind(symptoms, 'workload-down')
    .slice(0, 1)
    .map(({ workload }) => workload.slice(workload.indexOf('/') + 1));

/** Whether all these workloads are known to be without the probe or hook. */
export function lacks(
  { declared }: CauseContext,
  feature: PodFeature,
  workloads: readonly string[],
): boolean {
  const isWithout = (workload: string) => {
    const found = declared?.workloads.filter(({ name }) => name === workload) ?? [];
    return found.length > 0 && !found.some(({ has }) => has.includes(feature));
  };
  return workloads.length > 0 && workloads.every(isWithout);
}

/** Narrows advice about a probe or hook to this summary where there is none. */
export function without(
  feature: PodFeature,
  owners: Owners,
  summary: string,
): NonNullable<Cause['narrow']> {
  return (context, { at }, symptoms) =>
    lacks(context, feature, owners(context, symptoms)) ? { summary, at } : null;
}

export const findWhatStops =
  "Find what stops them: see the pods' Events and logs, and any operator, sidecar or script that sends a signal";

/** An exit code does not say who stopped a container, but an Event of the kubelet does. */
export function whoStopped({ diagnosis }: CauseContext): string | null {
  const events = diagnosis.exits.flatMap(({ warnings }) => warnings);
  return stoppingProbe(events) || events.some((text) => text.startsWith('FailedPostStartHook'))
    ? null
    : "read what the pod's containers logged before the exit";
}

/** Whether the servers that would read one of `recordedSettings` are known to leave it at its default. */
export function lacksSetting({ servers = [] }: CauseContext, name: string): boolean {
  const readers = servers.filter(
    ({ kind }) => (kind === 'sentinel') === name.startsWith('sentinel '),
  );
  return readers.length > 0 && readers.every(({ settings }) => settings[name] === undefined);
}
