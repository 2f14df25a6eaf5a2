import { podState } from '../../../kube/pod-state.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { workloadOf } from '../../../model/kube/pod.ts';
import { inNamespace } from '../../../provider/in-namespace.ts';
import { operatorsIn } from '../../../source/parts/workloads.ts';
import { type PlacedPod, type RunContext, SetupBroken } from '../../context.ts';

type Context = Pick<RunContext, 'provider' | 'plan' | 'setup' | 'signal'>;

/** The providers for the namespaces of the plan's steps, without the run's own. */
function elsewhere({ provider, plan, setup }: Context): readonly Context['provider'][] {
  const names = new Set([
    ...(plan.setup.steps ?? []).map(({ namespace }) => namespace),
    ...(setup.before ?? setup.applied).map(({ metadata }) => metadata.namespace),
  ]);
  return [...names].flatMap((name) =>
    name === undefined || name === setup.namespace ? [] : (inNamespace(provider, name) ?? []),
  );
}

/**
 * The operators in the steps' own namespaces. They are read from the cluster, because a command may
 * have installed them.
 */
export async function operatorsElsewhere(context: Context): Promise<readonly KubeObject[]> {
  const kinds = ['Deployment', 'Role', 'RoleBinding', 'ClusterRole', 'ClusterRoleBinding'];
  const { provider: run, plan, signal } = context;
  const found = elsewhere(context).map(async (provider) => {
    const lists = await Promise.all([
      ...kinds.map((kind) => provider.list(kind, null, signal)),
      // Its rights may be limited to the namespace that it watches.
      ...['Role', 'RoleBinding'].map((kind) => run.list(kind, null, signal)),
    ]);
    return operatorsIn(lists.flat(), plan.faults.operator ?? null);
  });
  return (await Promise.all(found)).flat();
}

/** The pods in the steps' namespaces and, until the pod watch has started, in the run's. */
export async function unwatchedPods(
  context: Context & Pick<RunContext, 'recorder'>,
  signal: AbortSignal,
): Promise<readonly PlacedPod[]> {
  const own = context.recorder.world.pods.size === 0 ? [context.provider] : [];
  return podsIn([...own, ...elsewhere(context)], signal);
}

async function podsIn(providers: readonly Context['provider'][], signal: AbortSignal) {
  const lists = providers.map(async (provider) => {
    const pods = await provider.list('Pod', null, signal).catch(() => []);
    return pods.map((pod) => ({ pod: podState(pod), provider }));
  });
  return (await Promise.all(lists)).flat();
}

/** What the operator last logged as an error, to append to a message; empty when there is none. */
export async function operatorErrorText(
  context: Context & Pick<RunContext, 'redact'>,
): Promise<string> {
  const error = await operatorError(context);
  return error === null ? '' : `; ${error}`;
}

/** The same as a line of its own. */
export async function operatorError(
  context: Context & Pick<RunContext, 'redact'>,
): Promise<string | null> {
  const { plan, setup, signal, redact } = context;
  const names = [
    ...operatorsIn(setup.objects, plan.faults.operator ?? null),
    ...(setup.operators ?? []),
  ].map(({ metadata }) => metadata.name);
  if (names.length === 0) return null;
  for (const { pod, provider } of await podsIn([context.provider, ...elsewhere(context)], signal)) {
    if (!names.includes(workloadOf(pod))) continue;
    for (const { name } of pod.containers) {
      const line = lastError(
        await provider.logs(pod.name, name, {}, signal).catch(() => ''),
        redact,
      );
      if (line !== null) return `operator ${workloadOf(pod)} logs: ${line}`;
    }
  }
  return null;
}

/** A failed start with the operator's last error, which usually says why. */
export async function withOperatorLog(
  error: SetupBroken,
  context: Context & Pick<RunContext, 'redact'>,
): Promise<SetupBroken> {
  const text = await operatorErrorText(context);
  return text === '' ? error : new SetupBroken(error.message + text, error);
}

/** How much of a line is shown before and after the word that marks it, characters. */
const shownBefore = 200;
const shownAfter = 300;

/**
 * The last line about a refusal by the API server, because the errors that follow one are usually
 * its consequences; else the last about any error. Indented lines belong to a stack trace.
 */
function lastError(log: string, redact: RunContext['redact']): string | null {
  const lines = log.split('\n').filter((line) => /^\S/.test(line));
  for (const word of [/\bforbidden\b/i, /\b(error|fatal|panic)\b/i]) {
    const found = lines.findLast((one) => word.test(one));
    if (found === undefined) continue;
    const line = redact(found);
    const at = line.search(word);
    const [from, to] = [Math.max(0, at - shownBefore), at + shownAfter];
    return `${from > 0 ? '…' : ''}${line.slice(from, to).trim()}${to < line.length ? '…' : ''}`;
  }
  return null;
}
