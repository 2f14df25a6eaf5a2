import { runLabel } from '../../../kube/labels.ts';
import { DeadlineError, InfrastructureError } from '../../../model/errors.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { AwaitedObject } from '../../../model/plan.ts';
import { lastWords } from '../../../model/text/text-ends.ts';
import { runRepositoryProgram } from '../../../platform/repository-program.ts';
import { inNamespace } from '../../../provider/in-namespace.ts';
import type { Setup } from '../../../source/setup.ts';
import type { PreparedStep } from '../../../source/step.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { installStepChart } from '../chart/release-steps.ts';
import { throwIfStepBlocked, watchStuckPods } from './stuck-pods.ts';

/** A step's deadline, which allows for pulling an operator's image. */
const waitTimeoutMs = 300_000;
const commandTimeoutMs = 600_000;

type StepContext = Pick<
  RunContext,
  'provider' | 'recorder' | 'progress' | 'clock' | 'signal' | 'setup' | 'redact' | 'runId'
>;

/**
 * Carries out the steps one after the other and waits for each before the next.
 * @param onChange is told the set-up whenever Helm has rendered a chart on the cluster
 * @returns the set-up with those charts
 * @throws SetupBroken when something that a step created does not come up; InfrastructureError when
 * a command fails
 */
export async function runSteps(
  run: StepContext,
  steps: readonly PreparedStep[],
  onChange: (setup: Setup) => void = () => {},
): Promise<Setup> {
  let { setup } = run;
  for (const given of steps) {
    run.progress.status(given.called);
    const { provider, step } = await placed(run, given);
    const context = { ...run, provider };
    if (step.command !== null) await runCommand(context, step, step.command);
    if (step.chart !== undefined) {
      const said = await installStepChart(context, step.chart, step.objects, (old, live) => {
        const objects = [...setup.objects.filter((object) => !old.includes(object)), ...live];
        setup = { ...setup, objects, applied: objects };
        onChange(setup);
      });
      const { remarks } = step.chart.rendered;
      setup = {
        ...setup,
        remarks: [...said, ...setup.remarks.filter((one) => !remarks.includes(one))],
      };
    } else if (step.objects.length > 0) await context.provider.apply(step.objects, context.signal);
    for (const object of step.waitFor) await awaitCondition(context, step, object);
  }
  return setup;
}

/**
 * The provider for a step's namespace, which is created. It ends with the cluster, which is ours.
 * Where there is only one namespace, the step is moved there.
 */
async function placed(
  { provider, setup, runId, recorder, progress, signal }: StepContext,
  step: PreparedStep,
): Promise<{ readonly provider: StepContext['provider']; readonly step: PreparedStep }> {
  const { namespace } = setup;
  if (step.namespace === namespace) return { provider, step };
  const other = inNamespace(provider, step.namespace);
  if (other !== null) {
    const metadata = { name: step.namespace, labels: { [runLabel]: runId } };
    await provider.apply([{ apiVersion: 'v1', kind: 'Namespace', metadata }], signal);
    return { provider: other, step };
  }
  const text = `${step.called} runs in namespace ${namespace} and not in ${step.namespace}, because the ${provider.name} provider has only one`;
  recorder.record({ kind: 'note', text });
  progress.say(text);
  const moved = <T>(holder: T): T =>
    asMap(holder).namespace === step.namespace ? { ...holder, namespace } : holder;
  const objects = step.objects.map((object) => ({
    ...object,
    metadata: moved(object.metadata),
    ...(Array.isArray(object.subjects) && { subjects: object.subjects.map(moved) }),
  }));
  return { provider, step: { ...step, namespace, objects } };
}

/** Runs the user's command in a shell, for which it was written. */
async function runCommand(
  { provider, signal, progress, redact }: StepContext,
  { called, namespace }: PreparedStep,
  command: string,
): Promise<void> {
  const { kubeconfig } = provider;
  if (!kubeconfig) {
    throw new InfrastructureError(
      `${called}: the ${provider.name} provider has no API server for a command to use; run with --provider kind`,
    );
  }
  const { exitCode, said } = await runRepositoryProgram('sh', ['-ec', command], {
    timeoutMs: commandTimeoutMs,
    signal,
    redact,
    showsStdout: true,
    env: { ...process.env, KUBECONFIG: kubeconfig, NAMESPACE: namespace },
  });
  if (exitCode === 0) return progress.status(`${called}: done`);
  const problem =
    exitCode === null
      ? `did not start or ran longer than ${commandTimeoutMs / 1000} s`
      : `ended with exit code ${exitCode}`;
  throw new InfrastructureError(`${called} ${problem}: ${lastWords(said, 500)}`);
}

async function awaitCondition(
  context: StepContext,
  { called }: PreparedStep,
  { kind, name, condition }: AwaitedObject,
): Promise<void> {
  const { provider, signal } = context;
  const what = `${kind} ${name} to be ${condition}`;
  const throwStuck = watchStuckPods(context);
  await waitExcludingStalls(context, { what, timeoutMs: waitTimeoutMs, everyMs: 200 }, async () => {
    const found = (await provider.list(kind, null, signal)).find(
      ({ metadata }) => metadata.name === name,
    );
    const seen = found ? conditionOf(found, condition) : 'it does not exist';
    if (seen === 'True') return { done: true, value: undefined };
    await throwStuck();
    return { done: false, seen };
  }).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    await throwIfStepBlocked(context);
    throw new SetupBroken(`${called}: ${error.message}`, { cause: error });
  });
}

/** `True`, or the reason why the condition does not hold. */
function conditionOf({ status }: KubeObject, type: string): string {
  const found = asList(asMap(status).conditions)
    .map(asMap)
    .find((condition) => condition.type === type);
  if (found === undefined) return `its status has no condition ${type}`;
  const output = [found.status, found.reason, found.message].filter(Boolean).join(', ');
  return found.status === 'True' ? 'True' : `${type} is ${output}`;
}
