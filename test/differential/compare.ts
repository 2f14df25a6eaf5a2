/** Compares two traces of a batch in all that Kubernetes defines. Pure. */
import { type DrawnContainer, type DrawnPod, type Step, steps } from './draw.ts';
import { type Entry, hasEnded, statusesOf, type Trace } from './trace.ts';

export interface Difference {
  readonly pod: string;
  readonly step: Step;
  readonly subject: string;
  readonly embedded: string;
  readonly kind: string;
}

/** A text must be equal on both sides. A number is a time in seconds. */
type Facts = Map<string, string | number>;

/** Only a pod's first step with a difference counts, because its later steps begin differently. */
export function compare(pods: readonly DrawnPod[], embedded: Trace, kind: Trace): Difference[] {
  return pods.flatMap((pod) => {
    for (const step of steps) {
      const [ours, theirs] = [embedded, kind].map((trace) =>
        factsOf(pod, step, trace[pod.name]),
      ) as [Facts, Facts];
      const differences = [...new Set([...ours.keys(), ...theirs.keys()])]
        .filter((subject) => !agree(subject, ours.get(subject), theirs.get(subject)))
        .map((subject) => ({
          pod: pod.name,
          step,
          subject,
          embedded: String(ours.get(subject) ?? 'nothing'),
          kind: String(theirs.get(subject) ?? 'nothing'),
        }));
      if (differences.length > 0) return differences;
    }
    return [];
  });
}

export function describeDifference({ pod, step, subject, embedded, kind }: Difference): string {
  return `${pod}, ${step}, ${subject}\n  embedded: ${embedded}\n  kind:     ${kind}`;
}

function agree(subject: string, embedded?: string | number, kind?: string | number): boolean {
  // A pod that rests on neither side proves nothing.
  if (subject === 'at rest') return embedded === 'true' && kind === 'true';
  if (typeof embedded === 'number' && typeof kind === 'number')
    return Math.max(embedded, kind) <= 2 * Math.min(embedded, kind) + 6;
  // A time is missing with its events, which another subject reports.
  if (typeof embedded === 'number' || typeof kind === 'number') return true;
  // A kubelet may remove a dead container before it has reported that container's exit.
  if (subject.endsWith(': last state') && kind === undefined) return true;
  return embedded === kind;
}

function factsOf(pod: DrawnPod, step: Step, whole?: Trace[string]): Facts {
  const trace = whole?.[step];
  const facts: Facts = new Map([['at rest', String(trace?.atRest)]]);
  if (!trace) return facts;
  const { status, dial } = trace;
  const hasRebooted = steps.indexOf(step) >= steps.indexOf('reboot');
  facts.set('phase', status.phase ?? '');
  if (step !== 'end') facts.set('dial', dial);
  // A pod that had ended before has given up its address already.
  else if (whole?.second?.status.phase === 'Running') facts.set('dial after deletion', dial);
  for (const condition of status.conditions ?? [])
    if (['Initialized', 'Ready'].includes(condition.type))
      facts.set(condition.type, condition.status);
  for (const { name, state, lastState, restartCount } of statusesOf(status)) {
    const ended = state.terminated;
    facts.set(
      `${name}: state`,
      ended ? `${ended.reason} ${ended.exitCode}` : (state.waiting?.reason ?? 'running'),
    );
    // Embedded's limitations name this: at a reboot, the kubelet may forget the other containers' restarts.
    const isMain = pod.containers.some((one) => one.name === name && one.role === 'main');
    if (isMain || !hasRebooted) facts.set(`${name}: restarts`, String(restartCount));
    const last = lastState.terminated;
    if (!last || !state.running) continue;
    facts.set(`${name}: last state`, `${last.reason} ${last.exitCode}`);
    const waitMs = Date.parse(state.running.startedAt) - Date.parse(last.finishedAt);
    if (last.reason !== 'Unknown') facts.set(`${name}: seconds until the restart`, waitMs / 1000);
  }
  // A pod's end races with the first probes of its sidecars.
  const events = trace.events.filter(({ what }) => !(hasEnded(status) && what.endsWith('passes')));
  for (const { name } of pod.containers)
    addEvents(
      facts,
      name,
      events.filter(({ container }) => container === name),
    );
  for (const [at, earlier] of pod.containers.entries())
    for (const later of pod.containers.slice(at + 1))
      addOrders(facts, pod, step, events, [earlier, later]);
  // With the restarts that the kubelet may forget goes their back-off.
  for (const { name, role } of pod.containers)
    for (const subject of hasRebooted && role !== 'main' ? facts.keys() : [])
      if (subject.startsWith(`${name}: seconds`) && /restart$|to "starts"/.test(subject))
        facts.delete(subject);
  return facts;
}

/** A container's events have one order, except that its probes are independent of each other. */
function addEvents(facts: Facts, name: string, all: readonly Entry[]): void {
  // Embedded tries a startup probe early, and does not count those failures.
  const events = all.filter(
    ({ what }, at) => what !== 'startup fails' || all[at + 1]?.what !== what,
  );
  for (const [probe, other] of [
    ['liveness', 'readiness'],
    ['readiness', 'liveness'],
  ] as const) {
    if (probe === 'readiness' && !events.some(({ what }) => what.startsWith(probe))) continue;
    const track = events.filter(({ what }) => !what.startsWith(other));
    facts.set(
      `${name}: events without ${other}`,
      track.map(({ run, what }) => `${run} ${what}`).join(' | '),
    );
    for (const [at, { run, what, seconds }] of track.entries()) {
      const previous = track[at - 1];
      if (previous)
        facts.set(
          `${name}: seconds from "${previous.what}" to "${what}" in run ${run}`,
          Math.round(seconds - previous.seconds),
        );
    }
  }
}

/** Between two containers only the orders that the kubelet keeps. */
function addOrders(
  facts: Facts,
  pod: DrawnPod,
  step: Step,
  events: readonly Entry[],
  [earlier, later]: readonly [DrawnContainer, DrawnContainer],
): void {
  const add = (...pair: [DrawnContainer, string][]) => {
    const [first = -1, second = -1] = pair.map(([{ name }, what]) =>
      events.findIndex((entry) => entry.container === name && entry.what === what),
    );
    const subject = pair.map(([{ name }, what]) => `${name} ${what}`).join(' before ');
    if (first >= 0 && second >= 0) facts.set(subject, String(first < second));
  };
  const action = pod.actions[step];
  if (action.how === 'create' || action.how === 'reboot') {
    if (earlier.role === 'init') add([earlier, 'exits'], [later, 'starts']);
    if (earlier.role === 'sidecar') add([earlier, 'startup passes'], [later, 'starts']);
    add([earlier, 'postStart ends'], [later, 'starts']);
  }
  // At the end of the grace period, all containers get their SIGTERM at once.
  const usesUpGrace = pod.containers.some(
    ({ role, onTerm, preStop }) => preStop === 'hangs' || (role !== 'init' && onTerm === null),
  );
  if (
    action.how === 'delete' &&
    action.graceSeconds !== 0 &&
    !usesUpGrace &&
    earlier.role === 'sidecar' &&
    later.role !== 'init'
  )
    add([later, 'exits'], [earlier, 'gets SIGTERM']);
}
