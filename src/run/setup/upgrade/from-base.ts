import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Plan } from '../../../model/plan.ts';
import { withGuardsOf } from '../../../plan/resolve.ts';
import { readStoredReport } from '../../../stored/stored-reports.ts';

/**
 * Marks an upgrade as the one from a pull request's base. The login that only the pull request's plan
 * names, or that its run found, applies to the new set-up alone.
 */
export function asUpgradeFromBase(
  given: Plan,
  { from, to }: { readonly from: Plan; readonly to: Plan },
): Plan {
  const upgrade = withGuardsOf(given, from, to);
  const { setup: old } = from;
  const { auth, authUser, sentinelAuth, render } = to.setup;
  const hasReport = existsSync(join(to.reportDir, 'report.json'));
  const foundLogin =
    to.setup.foundLogin ?? (hasReport && readStoredReport(to.reportDir).plan.setup.foundLogin);
  const toLogin = {
    ...(auth && !old.auth && { auth }),
    ...(authUser && !old.auth && !old.authUser && { authUser }),
    ...(sentinelAuth && !old.sentinelAuth && { sentinelAuth }),
    ...(foundLogin && { foundLogin }),
  };
  return {
    ...upgrade,
    setup: {
      ...upgrade.setup,
      ...(toLogin.auth && { auth: null }),
      ...(toLogin.authUser && { authUser: null }),
      ...(toLogin.sentinelAuth && { sentinelAuth: null }),
    },
    faults: { ...upgrade.faults, fromBase: true, toLogin, ...(render && { toRender: render }) },
  };
}
