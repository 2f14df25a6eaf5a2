import { describeError } from '../model/errors.ts';
import type { Verdict } from '../model/verdict.ts';
import type { Provider } from '../provider/provider.ts';
import type { RunContext } from './context.ts';
import { phase } from './phase.ts';

/** Whether what the run started will stay; an interrupted run is kept only with `always`. */
export function isKept(
  provider: Provider,
  verdict: Verdict,
  { plan, signal }: Pick<RunContext, 'plan' | 'signal'>,
): boolean {
  if (provider.name === 'embedded') return false;
  return (
    plan.keep === 'always' || (plan.keep === 'on-failure' && verdict !== 'pass' && !signal.aborted)
  );
}

/**
 * Ends what the run started, or keeps it where the plan says so.
 * @returns what could not be ended, or null
 */
export async function endProvider(
  provider: Provider | null,
  verdict: Verdict,
  {
    plan,
    signal,
    recorder,
    progress,
  }: Pick<RunContext, 'plan' | 'signal' | 'recorder' | 'progress'>,
): Promise<string | null> {
  if (provider === null) return null;
  if (isKept(provider, verdict, { plan, signal })) {
    progress.say('keeping the deployment as requested; `redis-k8s-chaos clean` removes it');
    provider.keep();
  }
  try {
    await phase({ recorder, progress }, 'dispose', () => provider.dispose());
    return null;
  } catch (error) {
    return `cannot clean up: ${describeError(error)}; run \`redis-k8s-chaos clean\``;
  }
}
