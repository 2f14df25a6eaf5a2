/** The fourth stage: undoes what the run did. */
import { describeError } from '../../model/errors.ts';
import type { Provider } from '../../provider/provider.ts';
import type { Records } from '../evidence/records.ts';
import { phase } from '../phase.ts';
import type { Execution } from './2-execute.ts';
import type { Judgement } from './3-judge.ts';

/**
 * Ends what the run started, or keeps it where the plan says so. An interrupted run is kept only
 * with `always`.
 * @returns what could not be removed, which is also added to the evidence
 */
export async function cleanUpRun(
  { plan, provider, keyCleanup, journal }: Execution,
  judgement: Judgement,
  records: Records,
  interruption: AbortSignal,
): Promise<readonly string[]> {
  const { verdict } = judgement.now();
  const isKept = () =>
    provider?.traits.outlivesTool === true &&
    // An operator would start the stopped pods again.
    !records.recorder.events.some(({ kind }) => kind === 'pods-stopped') &&
    (plan.keep === 'always' ||
      (plan.keep === 'on-failure' && verdict !== 'pass' && !interruption.aborted));
  const say = (line: string) => records.progress.say(line);
  const keysLeft = await keyCleanup?.finish({ kept: isKept(), say });
  const objectsLeft = provider && (await endProvider(provider, isKept(), records));
  const leftovers = [keysLeft, objectsLeft].filter((message) => typeof message === 'string');
  for (const message of leftovers) judgement.record({ kind: 'leftover', message });
  journal?.close();
  return leftovers;
}

/** @returns what could not be ended, or null */
async function endProvider(
  provider: Provider,
  isKept: boolean,
  records: Records,
): Promise<string | null> {
  if (isKept) {
    records.progress.say('keeping the deployment as requested; `redis-k8s-chaos clean` removes it');
    provider.keep();
  }
  try {
    await phase(records, 'dispose', () => provider.dispose());
    return null;
  } catch (error) {
    return `cannot clean up: ${describeError(error)}; run \`redis-k8s-chaos clean\``;
  }
}
