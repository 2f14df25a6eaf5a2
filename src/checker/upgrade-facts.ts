/** What the test of an upgrade takes from the evidence of its runs, besides their verdicts. */

import type { FreshInstallEvent } from '../model/event/settings.ts';
import type { RunEvent } from '../model/event.ts';
import { upgradeFault } from '../model/fault.ts';
import type { Report } from '../model/report.ts';
import { isRunRule } from '../model/setting-rules.ts';
import { indexEvidence } from './index-evidence.ts';
import { type Evidence, inOrder, ofKind, worldAt } from './run-index.ts';
import { judgeOperator } from './structure/operator-rollout.ts';
import { plainRoutes } from './structure/service-routes.ts';
import { warningsOf } from './warnings/warnings.ts';

/** What an upgrade stores of the run with these events, so that it can be judged without that run. */
export function freshInstall(events: readonly RunEvent[]): FreshInstallEvent {
  const ordered = inOrder(events);
  const installed = ofKind(ordered, 'server-settings').find(({ stage }) => stage === 'installed');
  return {
    kind: 'fresh-install',
    servers: installed?.servers ?? [],
    ...(installed?.digests && { digests: installed.digests }),
    routes: installed ? plainRoutes(ordered, worldAt(ordered, installed.atUs)) : [],
  };
}

/** What an operator's rollout has left untested, in the words of `upgrade-accepted`. */
export function operatorGaps(events: readonly RunEvent[]): readonly {
  readonly text: string;
  readonly isSkip: boolean;
}[] {
  return ofKind(events, 'rollout').flatMap(({ operator }) => {
    if (!operator) return [];
    const { outcome, observed } = judgeOperator(events, operator);
    return outcome === 'untested'
      ? { text: observed, isSkip: operator.end === 'left-to-owner' }
      : [];
  });
}

/**
 * The ids of the warnings that the base had earned before the change reached it.
 * @param read is called only if the report has warnings, because the evidence is large
 */
export function warningsBeforeRollout(report: Report, read: () => Evidence): readonly string[] {
  const rollout = report.faults.find(({ name }) => name === upgradeFault);
  if (!rollout || !report.warnings?.length) return [];
  const evidence = read();
  const end = evidence.events.findIndex(
    (one) => one.kind === 'fault' && one.faultId === rollout.id,
  );
  const run = indexEvidence({ ...evidence, events: evidence.events.slice(0, Math.max(end, 0)) });
  const findings = report.checks.filter(({ faultId }) =>
    run.faults.some(({ id }) => id === faultId),
  );
  // Only the settings before the first fault are linted.
  const ofSettings = report.warnings.filter(({ id }) => isRunRule(id));
  return [...warningsOf(run, findings), ...ofSettings].map(({ id }) => id);
}
