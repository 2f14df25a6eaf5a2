/** The first stage: renders and checks the set-up, and touches nothing. */
import type { Plan } from '../../model/plan.ts';
import { serversIn } from '../../source/parts/redis-service.ts';
import type { Setup } from '../../source/setup.ts';
import type { PreparedStep } from '../../source/step.ts';
import { chooseProvider } from '../../source/target/choose-provider.ts';
import { withNeededWorker, withoutUnsupportedHolds } from '../../source/target/fault-fit.ts';
import {
  type PreparedClients,
  packingNeedsProvider,
  prepareClients,
} from '../clients/prepare-clients.ts';
import type { RunOptions } from '../run-options.ts';
import { explainingFallback } from '../setup/no-provider.ts';
import { readSetup } from '../setup/read-setup.ts';

/** What a run is about, read from its manifests; nothing has been touched yet. */
export interface PreparedRun extends PreparedClients {
  readonly plan: Plan;
  readonly setup: Setup;
  /** What is applied before the set-up; null when the plan has no such steps. */
  readonly steps: readonly PreparedStep[] | null;
  /** What had to be changed in the plan to suit the set-up; null when nothing had. */
  readonly remark: string | null;
}

/** @throws UsageError for a plan or manifests that cannot be used */
export async function prepareRun(options: RunOptions): Promise<PreparedRun> {
  const { runId, where, signal } = options;
  const { plan, steps, setup } = await readSetup(options.plan, runId, where, signal);
  const servers = serversIn(setup.objects);
  const placed = withNeededWorker(plan, { objects: setup.objects, servers });
  const adjusted = withoutUnsupportedHolds(placed, servers);
  const { name } = plan.provider;
  const isKnown = name !== 'auto' || !packingNeedsProvider(plan);
  const provider = isKnown ? name : await chooseProvider(plan, signal, setup);
  const preparing = prepareClients(plan, setup, {
    provider: provider === 'auto' ? 'embedded' : provider,
    env: process.env,
    images: plan.setup.images,
    signal,
    progress: (line) => options.progress.say(line),
  });
  const clients = await explainingFallback(preparing, name, signal);
  return { steps, setup, ...adjusted, ...clients };
}
