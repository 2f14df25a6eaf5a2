import { describeError } from '../model/errors.ts';
import type { Violation } from '../model/verdict/violation.ts';
import { missingSecretError } from '../source/login/secret-references.ts';
import { NoCounterFound } from '../workload/driver.ts';
import { InsufficientLoad, type RunContext, SetupBroken } from './context.ts';
import { WorkloadBroken, withBlockingWorkload } from './setup/start/other-workloads.ts';
import { withScriptCause } from './setup/start/script-cause.ts';
import { withOperatorLog } from './setup/steps/operator-logs.ts';

type EndContext = Pick<
  RunContext,
  'provider' | 'signal' | 'setup' | 'recorder' | 'plan' | 'redact'
>;

/** Whether the scenario ended early for a reason that is itself a result. */
export function isRunOutcome(error: unknown): boolean {
  return [SetupBroken, NoCounterFound, InsufficientLoad].some((kind) => error instanceof kind);
}

/**
 * What really ended the scenario. Without its API server a cluster starts no pod, routes to no new
 * one and leaves the pod list stale, so a failed wait is a result only if the API server answers.
 * @returns the provider's error if it does not; else `error`
 */
export async function rootCauseOfEnd(error: unknown, context: EndContext): Promise<unknown> {
  return withBlockingWorkload(await causeOf(error, context), context.plan, context.setup);
}

async function causeOf(error: unknown, context: EndContext): Promise<unknown> {
  const { provider, signal, setup, recorder } = context;
  if (!isRunOutcome(error)) return error;
  const pods = [...recorder.world.pods.values()].map(({ pod }) => pod);
  // Of an existing set-up we read only the Secrets that we are told to.
  const isOurs = !setup.existing || setup.before !== undefined;
  return provider.list('Pod', null, signal).then(
    async (live) =>
      error instanceof SetupBroken
        ? ((await missingSecretError({ provider, signal }, isOurs ? live : [], error)) ??
          (await withOperatorLog(withScriptCause(error, setup.objects, pods), context)))
        : error,
    (apiError: unknown) => (signal.aborted ? error : apiError),
  );
}

/** The violations behind the error, where they are known. */
function violationsField(error: unknown): { readonly wrong?: readonly Violation[] } {
  return error instanceof SetupBroken && error.violations.length > 0
    ? { wrong: error.violations }
    : {};
}

function eventKindOf(error: unknown): 'broken' | 'uncountable' | 'infrastructure' {
  if (error instanceof SetupBroken) return 'broken';
  return error instanceof NoCounterFound ? 'uncountable' : 'infrastructure';
}

/** Records why the scenario ended early. */
export function recordEnd(
  error: unknown,
  { recorder, progress }: Pick<RunContext, 'recorder' | 'progress'>,
): void {
  if (error instanceof InsufficientLoad) {
    recorder.record({ kind: 'note', text: error.message });
    progress.say(error.message);
    return;
  }
  const message = describeError(error);
  recorder.record({
    kind: eventKindOf(error),
    message,
    ...violationsField(error),
    ...(error instanceof SetupBroken && {
      failure: { kind: error.kind, symptoms: error.symptoms },
    }),
    ...(error instanceof WorkloadBroken && { workload: error.workload }),
  });
  if (error instanceof SetupBroken) progress.say(`the set-up is broken: ${message}`);
}
