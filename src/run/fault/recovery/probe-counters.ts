/** Where the kubelet has dropped a pod's Events, its counters still tell how a liveness probe does. */
import { type PendingProbe, type ProbeTally, updateTally } from '../../../expectations/liveness.ts';
import type { RunContext } from '../../context.ts';

type CounterContext = Pick<RunContext, 'provider' | 'clock' | 'signal' | 'state'>;

/** Leaves out the unreported probes whose latest attempt has passed, and came late enough to count. */
export async function withoutPassed(
  context: CounterContext,
  pending: readonly PendingProbe[],
): Promise<readonly PendingProbe[]> {
  const nodes = new Set(pending.flatMap(({ counted }) => counted?.node ?? []));
  if (nodes.size === 0 || !context.provider.probeCounts) return pending;
  context.state.probeCounters ??= { tallies: new Map(), failures: new Map() };
  const { tallies, failures } = context.state.probeCounters;
  await Promise.all([...nodes].map((node) => read(context, node, tallies, failures)));
  return pending.filter(({ counted, container }) => {
    const passedAfterMs = counted && tallies.get(`${counted.uid}/${container}`)?.passedAfterMs;
    return counted === undefined || passedAfterMs == null || passedAfterMs < counted.fromMs;
  });
}

/** Few users may read a node's proxy, so a node that keeps refusing is not asked again. */
const maxFailures = 3;

async function read(
  { provider, clock, signal }: CounterContext,
  node: string,
  tallies: Map<string, ProbeTally>,
  failures: Map<string, number>,
): Promise<void> {
  const failed = failures.get(node) ?? 0;
  if (failed >= maxFailures) return;
  const askedMs = clock.wallMs();
  const counts = await provider.probeCounts?.(node, signal).catch(() => null);
  failures.set(node, counts ? 0 : failed + 1);
  for (const count of counts?.filter(({ probe }) => probe === 'Liveness') ?? []) {
    const key = `${count.uid}/${count.container}`;
    tallies.set(key, updateTally(tallies.get(key), count, askedMs));
  }
}
