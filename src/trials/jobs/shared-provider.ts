import { describeError, InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { systemClock } from '../../platform/clock.ts';
import type { KindProvider } from '../../provider/kind/kind.ts';
import type { Provider, UndoLog } from '../../provider/provider.ts';
import type { ProviderContext } from '../../run/run-options.ts';
import { openProvider } from '../../run/setup/open-provider.ts';

export interface SharedProvider {
  /** Opens the provider of one run. */
  readonly open: typeof openProvider;
  /** The time that creating the first cluster took, which no later run needs again. */
  creationMs(): number;
  dispose(): Promise<void>;
}

/**
 * Steps install operators and run commands, whose effects only a new cluster is sure to be rid of. A
 * reused cluster is shared already.
 */
const opensItsOwn = (name: ProviderName, { provider, setup }: Plan) =>
  !providerTraits[name].createsCluster ||
  setup.steps !== undefined ||
  provider.reuseCluster !== undefined;

/**
 * Gives every run of a job an empty place to deploy to. On kind that is one cluster, emptied between
 * runs; one that cannot be emptied is replaced. All undos go into `undo`, the command's journal.
 */
export function shareProvider(jobId: string, undo: UndoLog): SharedProvider {
  let cluster: KindProvider | null = null;
  let nodes = 0;
  let features: readonly string[] = [];
  let last: ProviderContext | null = null;
  let creationMs: number | null = null;
  const dispose = async () => {
    await cluster?.dispose();
    cluster = null;
  };
  return {
    async open(name, plan, run, runContext) {
      const context = { ...runContext, undo };
      const { signal } = context;
      if (plan.keep !== 'never' || opensItsOwn(name, plan)) {
        await dispose();
        // What may be kept outlives the command's journal.
        return openProvider(name, plan, run, plan.keep === 'never' ? context : runContext);
      }
      const needed = featuresFor(plan, context);
      // The later runs keep a worker that one has added, which a single server does not notice.
      const hasNodes = plan.provider.nodes === nodes || (plan.provider.nodes === 1 && nodes === 2);
      if (!hasNodes || needed.some((one) => !features.includes(one))) await dispose();
      const previous = last;
      last = context;
      if (cluster && previous) {
        try {
          return await lendAgain(cluster, previous, context);
        } catch (error) {
          signal.throwIfAborted();
          run.say(`replacing the cluster, because it cannot be reused: ${describeError(error)}`);
          await dispose();
        }
      }
      const startUs = systemClock.nowUs();
      const ofJob = { ...run, runId: jobId };
      cluster = (await openProvider(name, plan, ofJob, context)) as KindProvider;
      [nodes, features] = [plan.provider.nodes, needed];
      creationMs ??= (systemClock.nowUs() - startUs) / 1000;
      return cluster.lend(signal);
    },
    creationMs: () => creationMs ?? 0,
    dispose,
  };
}

/** What a cluster gets only when it is created. */
function featuresFor({ provider }: Plan, context: ProviderContext): readonly string[] {
  const { namespace, applied = [], released = [], clientImages = [] } = context;
  const policies = [...applied, ...released].filter(({ kind }) => kind === 'NetworkPolicy');
  const shape = JSON.stringify([namespace, provider.zones, provider.nodeImage]);
  return [shape, ...provider.loadImages, ...clientImages, ...policies.map(({ kind }) => kind)];
}

/** @throws InfrastructureError if the next run would meet anything of the previous one */
async function lendAgain(
  cluster: KindProvider,
  previous: ProviderContext,
  { needs, signal }: ProviderContext,
): Promise<Provider> {
  const { lastingChange } = await import('../../provider/kind/reuse.ts');
  const change = lastingChange({ ...previous, runsCommands: false });
  if (change) throw new InfrastructureError(`the previous run ${change}`);
  const lent = await cluster.lend(signal);
  try {
    // Emptying spares the cluster's own objects, even if a set-up has overwritten them.
    for (const {
      kind,
      metadata: { name },
    } of previous.applied ?? []) {
      const isSame = (one: KubeObject): boolean => one.kind === kind && one.metadata.name === name;
      if (!needs?.objects?.some(isSame) && (await lent.list(kind, null, signal)).some(isSame))
        throw new InfrastructureError(`the previous run changed ${kind} ${name}`);
    }
    return lent;
  } catch (error) {
    await lent.dispose();
    throw error;
  }
}
