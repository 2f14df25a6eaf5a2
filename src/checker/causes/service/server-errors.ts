import { quotedReply } from '../../../expectations/workloads/redis-error.ts';
import { inAppCode } from '../../fixes/shared-advice.ts';
import { type Cause, has, type Matcher, symptomsOfKind } from '../cause.ts';

/** Matches an app that kept failing while Redis answered with one of these errors. */
function appFailsWith(...names: readonly string[]): Matcher {
  return (symptoms, context) => {
    const [probe] = symptomsOfKind(symptoms, 'probe-outage');
    // A probe that recovered may have met such an error only in passing.
    if (probe?.recovered === 'never' || probe?.recovered === 'partly')
      return (
        names.includes(quotedReply(probe.lastError ?? '') ?? '') && `Seen by probe ${probe.probe}`
      );
    const error = context.frequentErrors.find(({ name }) => names.includes(name));
    return (
      has(symptoms, 'outage-after-return', 'outage-until-return', 'persistent-errors') &&
      error !== undefined &&
      `Redis counted ${error.count.toLocaleString('en-US')} ${error.name} errors since the fault`
    );
  };
}

/** Matches requests that Redis refused with one of these errors, before or after a fault. */
export function refusedWith(...names: readonly string[]): Matcher {
  return (symptoms, context) =>
    appFailsWith(...names)(symptoms, context) ||
    symptomsOfKind(symptoms, 'requests-refused').some(({ error }) => names.includes(error));
}

const checks = ['outage-within-budget', 'probe-recovers'] as const;

/** An app that reaches Redis again and gets error replies, by INFO errorstats or a probe's output. */
export const serverErrorCauses = [
  {
    id: 'script-cache-lost',
    checks,
    shownBy:
      'The app kept failing, and Redis counted NOSCRIPT errors for at least a quarter of those requests, or a probe quoted one',
    explanation:
      'The app calls a script by its hash (EVALSHA), and the server no longer has it: the script cache is empty after a restart, and may be after a failover',
    matches: appFailsWith('NOSCRIPT'),
    fix: inAppCode(
      'On NOSCRIPT, send the script again with EVAL or SCRIPT LOAD and repeat the call',
    ),
  },
  {
    id: 'app-does-not-log-in-again',
    checks,
    shownBy:
      'The app kept failing, and Redis counted NOAUTH errors for at least a quarter of those requests, or a probe quoted one',
    explanation: 'The app reaches Redis again, on connections that have not logged in',
    matches: appFailsWith('NOAUTH'),
    fix: inAppCode(
      "Give the password in the client's options, so that it logs in on every new connection and not only on the first",
    ),
  },
  {
    id: 'app-login-refused',
    checks: [...checks, 'topology-formed'],
    shownBy: 'The app kept failing, and Redis answered WRONGPASS, NOAUTH or NOPERM',
    explanation: "Redis rejects the app's login, or a command that its user may not run",
    matches: refusedWith('WRONGPASS', 'NOAUTH', 'NOPERM'),
    fix: inAppCode(
      'Give the app a user and password that every server accepts; ACL LOG on the server says what it rejected',
    ),
  },
] as const satisfies readonly Cause[];
