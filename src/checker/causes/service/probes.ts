import type { ProbeSymptom } from '../../../model/application/probes/symptom.ts';
import type { Advice } from '../../fixes/advice.ts';
import { timeoutAdvice } from '../../fixes/timeout-advice.ts';
import { type Cause, type Matcher, symptomsOfKind } from '../cause.ts';
import { undecidedText } from './stand-still.ts';

function recovered(how: ProbeSymptom['recovered']): Matcher {
  return (symptoms, context) => {
    const [symptom] = symptomsOfKind(symptoms, 'probe-outage');
    if (symptom?.recovered !== how) return false;
    // The finding itself quotes the last error.
    const undecided = undecidedText(context);
    return `Seen by probe ${symptom.probe}${undecided === null ? '' : `. ${undecided}`}`;
  };
}

/** Advice without a place, because the probed workload may only be waiting for another workload. */
function advice(summary: string): Advice {
  return { summary, at: [] };
}

const clients = 'each Redis client behind the probe, those of workers too,';

/** Probes that stay out for too long. Their tries show when that happened, but not where. */
export const probeCauses = [
  {
    id: 'probe-needs-redis',
    checks: ['probe-recovers'],
    shownBy: "A probe recovered with Redis, whose outage exceeded the probe's own budget",
    explanation: "The probe was out while Redis was, and that is longer than the probe's budget",
    matches: recovered('with-redis'),
    fix: advice(
      'If this must work without Redis, give each command a short timeout and fall back on an error; if not, give the probe a budget that covers a failover',
    ),
  },
  {
    id: 'probe-waited-for-old-master',
    checks: ['probe-recovers'],
    suggestedBy: 'A probe stayed out after the promotion, until the silent master came back',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'A new master took writes, but the probe recovered only when the silent one came back; a node that is lost does not come back',
    matches: recovered('at-release'),
    fix: timeoutAdvice(clients),
  },
  {
    id: 'probe-fails-intermittently',
    checks: ['probe-recovers'],
    suggestedBy: 'A probe kept failing between successes, beyond its budget',
    toDecide: "read the client's log for its last command and error",
    explanation:
      'Redis took writes, but some tries kept failing, as when only some pods or pooled connections have recovered',
    matches: recovered('partly'),
    fix: advice(
      'Make the app close each Redis connection, also in a pool, after a timeout or READONLY, and reconnect to the current master',
    ),
  },
  {
    id: 'probe-not-recovered',
    checks: ['probe-recovers'],
    suggestedBy: 'A probe had not succeeded again when the watch ended',
    toDecide: "read the client's log for its last command and error",
    explanation: 'The probe did not succeed again while it was watched',
    matches: recovered('never'),
    fix: timeoutAdvice(clients, 'the process that gives this error must outlive a Redis error'),
  },
  {
    id: 'probe-recovered-late',
    checks: ['probe-recovers'],
    suggestedBy: 'A probe succeeded again, but after its budget',
    toDecide: "read the client's log for its last command and error",
    explanation: 'The probe succeeded again, but too late',
    matches: recovered('late'),
    fix: timeoutAdvice(
      clients,
      'check whether their pods restarted or waited for a readiness probe, and if this outage is acceptable, give the probe its own budget',
    ),
  },
] as const satisfies readonly Cause[];
