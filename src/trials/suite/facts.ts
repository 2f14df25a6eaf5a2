/** Reads what decides the suite's rows. */

import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defaultFault, type FaultClass } from '../../model/fault.ts';
import type { Plan } from '../../model/plan.ts';
import { keepingConfinement } from '../../model/provider-traits.ts';
import { canFailOver } from '../../model/redundancy.ts';
import { checkPlan } from '../../run/check-plan.ts';
import { launch } from '../../run/launch.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import { installOnly } from '../../source/plan-from.ts';
import { declaredRedundancy } from '../../source/server-facts.ts';
import type { Setup } from '../../source/setup.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import type { SetupFacts } from './choice.ts';
import { planOf } from './choice.ts';
import { inferredClaims } from './inferred-claims.ts';

export interface SuiteFacts extends SetupFacts {
  /** As the user's files declare it. */
  readonly setup: Setup;
  /** The user's plan with the inferred claims, and a list of steps if its source brings an operator. */
  readonly plan: Plan;
  readonly inferredClaims: readonly FaultClass[];
}

type Options = Pick<Parameters<typeof launch>[1], 'runId' | 'stateDir' | 'progress' | 'signal'>;

/** Reads the set-up as a run would, so that a mistake in it is found before anything is touched. */
export async function readFacts(given: Plan, options: Options): Promise<SuiteFacts> {
  const { runId: id, signal } = options;
  // A delete without a hold suits every set-up and provider.
  const trial = planOf(given, { id, fault: defaultFault, hold: 'none' }, { failovers: 1 });
  const { setup, steps } = await checkPlan(trial, signal);
  const inferred = inferredClaims(given, setup.objects);
  const { defaultClaims: _, claims, ...others } = given.faults;
  const faults = { ...others, claims: [...claims, ...inferred] };
  const plan = { ...given, faults, ...(steps && { setup: { steps: [], ...given.setup } }) };
  const provider = await chooseProvider(trial, signal, setup);
  const running = (steps && (await installed(plan, options))) ?? setup;
  const topology = running.topology ?? (running.sentinelPorts.size > 0 ? 'sentinel' : 'unknown');
  return {
    plan,
    inferredClaims: inferred,
    provider,
    setup,
    objects: running.objects,
    servers: serversIn(running.objects),
    failovers: topologyOf(topology).failovers,
    canFailOver: canFailOver(declaredRedundancy(plan.setup, running)),
  };
}

/**
 * Installs the set-up once, because only the cluster shows what steps and operators create. If that
 * fails, the first row says why.
 */
async function installed(plan: Plan, options: Options): Promise<Setup | null> {
  options.progress.say('suite: installing the set-up, to see which rows apply');
  const folder = await mkdtemp(join(tmpdir(), 'rkc-suite-'));
  let seen: Setup | null = null;
  const onEnd = (setup: Setup): void => {
    seen = setup;
  };
  try {
    await launch(
      { ...(await installOnly(keepingConfinement(plan))), reportDir: join(folder, 'report') },
      { ...options, onEnd, leavesStalls: true },
    );
    return seen;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
