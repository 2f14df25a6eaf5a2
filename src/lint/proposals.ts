/** What lint gives to the making of a patch. */

import { UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import {
  crashRuleId,
  isRunRule,
  isSettingRule,
  type ReportedSettings,
} from '../model/setting-rules.ts';
import type { Comparison } from '../patch/migration/risks.ts';
import type { Proposal } from '../remedy/remedy.ts';
import type { BriefFacts } from '../report/brief.ts';
import type { Source } from '../source/source.ts';
import { onlyForKeptData } from './allowed-loss.ts';
import { isAdvisory, isComparison } from './catalogue.ts';
import { comparisonContext, type LintContext, lintObjects } from './findings.ts';
import { lintSettings } from './reported.ts';
import type { LintFinding } from './result.ts';

/** The corrections of lint's findings, in the order of the servers and the rules. */
export function lintProposals(
  objects: readonly KubeObject[],
  { mayLoseData, ...context }: LintContext & { readonly mayLoseData?: boolean } = {},
): readonly Proposal[] {
  const proposals: Proposal[] = [];
  lintObjects(objects, { ...context, onProposal: (one) => proposals.push(one) });
  return proposals.filter(({ id }) => !(mayLoseData && onlyForKeptData.includes(id)));
}

/** The same for the mistakes that only the running servers' settings show. */
export function settingProposals(
  objects: readonly KubeObject[],
  reports: readonly ReportedSettings[],
): readonly Proposal[] {
  // Lint proposes for the other rules itself, and no run proves those corrections.
  return lintSettings(objects, reports).flatMap(({ id, proposal }): Proposal[] =>
    proposal && isSettingRule(id) ? [{ ...proposal, source: 'warning' }] : [],
  );
}

/** A key for each finding and for each server with hidden settings. A patch may add none. */
export function findingKeys(
  objects: readonly KubeObject[],
  context: LintContext = {},
): ReadonlySet<string> {
  const { findings, servers } = lintObjects(objects, context);
  // A crash lost the same writes before a patch added the replicas.
  const counted = findings.filter((one) => one.id !== crashRuleId && !isAdvisory(one));
  const ids = [
    // A cluster that loses nodes.conf cannot regroup either, so keeping the file only uncovers that.
    ...counted.flatMap(({ id }) =>
      id === 'nodes-conf-not-persistent' ? [id, 'cluster-cannot-regroup'] : id,
    ),
    ...servers.flatMap(({ settingsHidden }) => (settingsHidden ? 'hidden settings' : [])),
  ];
  // Findings are keyed by count, because a patch may move a finding or rename its object.
  return new Set(
    [...Map.groupBy(ids, (id) => id).values()].flatMap((same) =>
      same.map((id, index) => (index === 0 ? id : `${id} (${index + 1})`)),
    ),
  );
}

/** An annotation was written for an earlier change, so it suppresses nothing here. */
export function comparisons(
  before: Source,
  after: Source,
  selector: string | null,
): readonly Comparison[] {
  const { findings, suppressed } = lintObjects(after.objects, {
    selector,
    ...comparisonContext(after, before),
  });
  return [...findings, ...suppressed]
    .filter(isComparison)
    .map(({ id, severity, message, fix }) => ({
      id,
      isError: severity === 'error',
      message,
      object: fix.place.object,
    }));
}

/**
 * The findings for brief.md: errors, then mistakes that a run repeats as warnings, then the rest. A
 * warning that only a fault confirms cannot explain a failed start.
 */
export function briefFindings(
  objects: readonly KubeObject[],
  selector: string | null,
  hasFaults: boolean,
): BriefFacts['lint'] {
  const rank = ({ id, severity }: LintFinding) =>
    severity === 'error' ? 0 : isRunRule(id) ? 1 : 2;
  try {
    return lintObjects(objects, { selector })
      .findings.filter(
        ({ severity, confirm }) =>
          hasFaults || severity === 'error' || confirm.endsWith('--fault noop'),
      )
      .toSorted((a, b) => rank(a) - rank(b))
      .map(({ id, severity, message, fix }) => ({ id, severity, message, place: fix.place }));
  } catch (error) {
    // A wrong annotation must not cost the report.
    if (error instanceof UsageError) return [];
    throw error;
  }
}
