/** What the files suggest that a run will find, so that runs which depend on it can begin beside it. */

import type { ProviderName } from '../model/plan.ts';
import { expectsElection } from '../model/redundancy.ts';
import { markedPart, serversIn } from '../source/parts/redis-service.ts';
import { persistenceOf } from '../source/server/persistence.ts';
import { serversOf } from '../source/server/server.ts';
import { declaredRedundancy } from '../source/server-facts.ts';
import { withoutUnsupportedHolds } from '../source/target/fault-fit.ts';
import { topologyOf } from '../topology/catalogue.ts';
import { expandFaults } from '../topology/fault-list.ts';
import type { CheckedPlan } from './check-plan.ts';
import type { Assumed } from './run-options.ts';
import { loginCandidates, placesOfLogin } from './setup/login/added-login.ts';

/** A wrong guess costs only time, because a run counts only if the fresh install asks for the same. */
export function assumedOf({ plan: given, setup }: CheckedPlan, provider: ProviderName): Assumed {
  const { objects, login } = setup;
  const { plan } = withoutUnsupportedHolds(given, serversIn(objects));
  const redundancy = declaredRedundancy(plan.setup, setup);
  const { elector } = redundancy;
  const topology = elector === 'none' ? 'standalone' : elector;
  const candidates = loginCandidates(objects);
  const password = login?.open.password ? candidates.passwords[0]?.value : undefined;
  const foundLogin =
    password && placesOfLogin({ user: null, password, sentinelPassword: null }, candidates);
  return {
    provider,
    elects: expectsElection(redundancy) === true,
    faultList: expandFaults(plan, {
      topology: topologyOf(topology),
      hasSentinelPods: objects.some((one) => markedPart(one) === 'sentinel'),
      mayForget: serversOf(objects).some(
        (one) => one.kind === 'data' && persistenceOf(one).acrossStop === false,
      ),
    }),
    ...(foundLogin && { foundLogin }),
  };
}
