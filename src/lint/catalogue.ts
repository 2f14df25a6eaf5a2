import type { ClientRule } from './clients.ts';
import { liveRules } from './live/rules.ts';
import type { LintFinding } from './result.ts';
import type { LintRule, LiveRule, ReleaseRule } from './rule.ts';
import { accessRules } from './rules/access.ts';
import { apiAccessRule } from './rules/api-access.ts';
import { liveCopyRule } from './rules/backup.ts';
import { budgetRules } from './rules/budgets.ts';
import { capacityRules } from './rules/capacity.ts';
import { changedFileRules } from './rules/changed-files.ts';
import { claimRules, versionLabelRule } from './rules/claims.ts';
import { clientAddressRules } from './rules/client-address.ts';
import { clientLoginRules } from './rules/client-login.ts';
import { clusterRules } from './rules/cluster.ts';
import { crashRule } from './rules/crash.ts';
import { blockedDrainRule, memoryRequestRule } from './rules/eviction.ts';
import { handoverRules } from './rules/handover.ts';
import { imageRules } from './rules/images.ts';
import { lifecycleRules } from './rules/lifecycle.ts';
import { impatientLivenessRule, livenessRules } from './rules/liveness.ts';
import { misplacedValueRule } from './rules/misplaced-values.ts';
import { peerAccessRule } from './rules/peer-access.ts';
import { podIdentityRules } from './rules/pod-identity.ts';
import { quotaRule } from './rules/quota.ts';
import { readinessRules } from './rules/readiness.ts';
import { monitoredNameRule, refusedConfigRules } from './rules/refused-config.ts';
import { lastCopyRuleId, releaseRules } from './rules/release.ts';
import { resourceRules } from './rules/resources.ts';
import { routingRules } from './rules/routing.ts';
import { sentinelRules } from './rules/sentinel.ts';
import { sharedFolderRule } from './rules/shared-folder.ts';
import { startRules } from './rules/start.ts';
import { storageRules } from './rules/storage.ts';
import { noEffectRule } from './rules/supplied-settings.ts';
import { regressionRule, safeguardRule, upgradeRules } from './rules/upgrade.ts';

/** The rules that look at one server at a time. */
export const serverRules: readonly LintRule[] = [
  ...startRules,
  ...storageRules,
  ...clusterRules,
  ...sentinelRules,
  ...accessRules,
  ...lifecycleRules,
  ...capacityRules,
  ...refusedConfigRules,
  ...claimRules,
  ...livenessRules,
  ...budgetRules,
  ...resourceRules,
  ...handoverRules,
  ...changedFileRules,
  sharedFolderRule,
  liveCopyRule,
  impatientLivenessRule,
  ...imageRules,
  ...routingRules,
  versionLabelRule,
  quotaRule,
  ...readinessRules,
  ...podIdentityRules,
  crashRule,
  noEffectRule,
  peerAccessRule,
  apiAccessRule,
  memoryRequestRule,
  blockedDrainRule,
  monitoredNameRule,
  ...upgradeRules,
];

/** The rules that look at one client at a time. */
export const clientRules: readonly ClientRule[] = [...clientAddressRules, ...clientLoginRules];

/** Every rule, in the order of the documentation. Ids are stable. */
export const lintRules: readonly (
  | LintRule
  | ClientRule
  | ReleaseRule
  | LiveRule
  | typeof misplacedValueRule
  | typeof regressionRule
)[] = [
  ...serverRules,
  misplacedValueRule,
  ...clientRules,
  ...releaseRules,
  regressionRule,
  ...liveRules,
];

/** Whether only the required check applies the rule. */
export function needsBase(id: string): boolean {
  return id === safeguardRule.id || id === lastCopyRuleId;
}

export function isAdvisory({ id }: LintFinding): boolean {
  return serverRules.some((rule) => rule.id === id && rule.isAdvisory);
}

export function isOfClient({ id }: LintFinding): boolean {
  return clientRules.some((rule) => rule.id === id);
}

/** Whether the finding's rule needs a whole release, with the objects that a run leaves out. */
export function isOfRelease({ id }: LintFinding): boolean {
  return [...clientRules, ...releaseRules].some((rule) => rule.id === id);
}

/** Whether a finding is about the change from the release before. */
export function isComparison(finding: LintFinding): boolean {
  if (isOfClient(finding)) return finding.isNew === true;
  return isOfRelease(finding) || upgradeRules.some(({ id }) => id === finding.id);
}
