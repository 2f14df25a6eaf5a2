import { describeError } from '../model/errors.ts';
import type { Verdict } from '../model/verdict.ts';
import type { Provider } from '../provider/provider.ts';
import type { RunContext } from './context.ts';
import { phase } from './phase.ts';

/**
 * Ends what the run started, or keeps it where the plan says so; an interrupted run is kept only
 * with `always`.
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
  const keep =
    plan.keep === 'always' || (plan.keep === 'on-failure' && verdict !== 'pass' && !signal.aborted);
  if (keep && provider.name !== 'embedded') {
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
