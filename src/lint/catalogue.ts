import type { LintRule } from './rule.ts';
import { accessRules } from './rules/access.ts';
import { budgetRules } from './rules/budgets.ts';
import { capacityRules } from './rules/capacity.ts';
import { claimRules } from './rules/claims.ts';
import { clusterRules } from './rules/cluster.ts';
import { lifecycleRules } from './rules/lifecycle.ts';
import { livenessRules } from './rules/liveness.ts';
import { refusedConfigRules } from './rules/refused-config.ts';
import { sentinelRules } from './rules/sentinel.ts';
import { startRules } from './rules/start.ts';
import { storageRules } from './rules/storage.ts';
import { upgradeRules } from './rules/upgrade.ts';

/** Every rule, in the order of the documentation. Ids are stable. */
export const lintRules: readonly LintRule[] = [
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
  ...upgradeRules,
];
