import { inAppCode } from '../../fixes/shared-advice.ts';
import { type Cause, has, symptomsOfKind } from '../cause.ts';

const checks = ['no-duplicates'] as const;

/** Why requests were applied more than once. */
export const duplicateCauses = [
  {
    id: 'request-counted-repeatedly',
    checks,
    shownBy: 'The counter grows by more than one per request throughout the load',
    explanation: 'Each request increments the counter more than once, with or without a fault',
    matches: (symptoms) => has(symptoms, 'counted-repeatedly'),
    fix: inAppCode('Look for a second increment in the app, and for request mirroring in a proxy'),
  },
  {
    id: 'unexplained-increments',
    checks,
    suggestedBy: 'The counter exceeds the requests, and every request got an answer',
    toDecide: "watch the app's commands with MONITOR on each server",
    explanation:
      'The counter has more increments than there were requests, and no request timed out',
    matches: (symptoms) =>
      symptomsOfKind(symptoms, 'excess-increments').some(({ unknown }) => unknown === 0),
    fix: inAppCode(
      'Look for retries or a second increment in the app, and for probes or other clients that request the page',
    ),
  },
  {
    id: 'request-retried',
    checks,
    shownBy:
      'The ledger has a request twice, or the counter exceeds the requests in a run in which some got no answer',
    explanation:
      'Something between the client and Redis retries requests, and Redis applies each attempt',
    // With a ledger the check fails only on a repeated request id, and reports no symptom.
    matches: (symptoms) => symptoms.length === 0 || has(symptoms, 'excess-increments'),
    fix: inAppCode('Do not retry a write whose outcome is unknown, or make it idempotent'),
  },
] as const satisfies readonly Cause[];
