import { type Advice, inApp } from '../../fixes/advice.ts';
import { timeoutAdvice } from '../../fixes/timeout-advice.ts';
import type { Cause } from '../cause.ts';
import type { CauseContext } from '../context.ts';

const checkDiscovery = 'check that it discovers the master';

const whatDecides =
  'a --probe for each workload, or event lines from the workers, would show which one stood still';

/** Suggests a probe only if a workload has neither a probe nor event lines. */
function nextStep({
  libraryUsers = [],
  probedWorkloads = [],
  findings,
  given,
}: CauseContext): string {
  const workers = findings.flatMap(({ subjects = [] }) =>
    subjects.filter(({ kind }) => kind === 'worker'),
  );
  const watched = new Set([...probedWorkloads, ...workers.map(({ name }) => name)]);
  const hasProbes = given?.['--probe'] === true;
  if (watched.size === 0 && !hasProbes) return whatDecides;
  const others = new Set(
    libraryUsers.map(({ workload }) => workload).filter((name) => !watched.has(name)),
  );
  return others.size === 0
    ? 'the outages and logs of the workloads, side by side, may show which one stood still'
    : `${hasProbes ? 'a further probe' : 'a --probe'} or event lines for ${[...others].join(', ')} would show which one stood still`;
}

/** For an app that already asks the Sentinels, in place of the advice to do so. */
export function withDiscovery({ stalledWorkload }: CauseContext): Advice | null {
  return stalledWorkload?.asksSentinels
    ? { ...timeoutAdvice("the app's client", 'it already asks the Sentinels'), at: inApp }
    : null;
}

/** A sentence for a cause that names no workload, where several may have stood still. */
export function undecidedText(context: CauseContext): string | null {
  const { stalledWorkload } = context;
  return stalledWorkload?.where === 'undecided'
    ? `The connections do not single out a workload; ${nextStep(context)}`
    : null;
}

/** When several workloads use Redis, the stalled workload need not be the front end. */
export const standStillCauses = [
  {
    id: 'workload-reconnected-late',
    checks: ['outage-within-budget', 'probe-recovers'],
    shownBy:
      'Redis was writable in time, and one workload alone had not reached the new master while the outage lasted',
    explanation: 'One workload was not connected to the new master while the outage lasted',
    matches: (_, { stalledWorkload, check }) =>
      // The causes of the app's own outage say more about the workload in front.
      (stalledWorkload?.where === 'behind' ||
        (stalledWorkload?.where === 'front' && check === 'probe-recovers')) &&
      `It is ${stalledWorkload.workload} (${stalledWorkload.text})`,
    fix: {
      ...timeoutAdvice("that workload's Redis client", checkDiscovery),
      at: ['other-workload'],
    },
    narrow: ({ stalledWorkload }, fix) => {
      if (!stalledWorkload?.workload) return null;
      const { workload, asksSentinels } = stalledWorkload;
      const summary = asksSentinels
        ? `${workload} already asks the Sentinels. ${timeoutAdvice('its Redis client').summary}`
        : timeoutAdvice(`the Redis client of ${workload}`, checkDiscovery).summary;
      return { ...fix, summary, workload: workload.slice(workload.indexOf('/') + 1) };
    },
  },
  {
    id: 'stalled-workload-unknown',
    checks: ['outage-within-budget'],
    suggestedBy:
      'Redis was writable in time, a workload other than the app used the old master, and the connections single out none',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'Redis was writable in time, but the connections do not show whether the app or another workload stood still',
    matches: (_, { stalledWorkload, frequentErrors }) => {
      if (stalledWorkload?.where !== 'undecided') return false;
      const errors = frequentErrors.map(({ name }) => name).join(' and ');
      return errors === ''
        ? stalledWorkload.text
        : `${stalledWorkload.text}; the servers often answered ${errors}`;
    },
    fix: { summary: `Run again: ${whatDecides}`, at: [] },
    narrow: (context, fix) => {
      const step = nextStep(context);
      return step === whatDecides ? null : { ...fix, summary: `Find the workload: ${step}` };
    },
  },
] as const satisfies readonly Cause[];
