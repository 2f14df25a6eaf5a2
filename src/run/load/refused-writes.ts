import type { WritesRefusedEvent } from '../../model/event/counter.ts';
import { SetupBroken, type TopologyContext } from '../context.ts';

/** The errors with which a master refuses every write, whoever sends it. */
const refusals: readonly WritesRefusedEvent['error'][] = ['OOM', 'MISCONF', 'NOREPLICAS'];
/** A single refusal may be a moment's, as while a replica reconnects. */
const attempts = 3;
const pauseMs = 300;

/**
 * Finds out whether Redis itself is why the app counts nothing, by a write to each master that
 * changes nothing (SETRANGE with an empty value).
 * @throws SetupBroken when a master refuses it every time
 */
export async function throwIfWritesRefused(context: TopologyContext): Promise<void> {
  const { topology, recorder, runId, signal } = context;
  if (signal.aborted) return;
  const keys = topology
    .shards(recorder.world)
    .map(({ name }) => topology.keyFor(`rkc:${runId}:canary:`, name));
  const refused = (await Promise.all(keys.map((key) => refusalOf(context, key)))).filter(
    (event) => event !== null,
  );
  for (const event of refused) recorder.record(event);
  const [first] = refused;
  if (first) throw new SetupBroken(`${first.pod} refuses all writes: ${first.message}`);
}

async function refusalOf(
  { topology, recorder, observer, clock, signal }: TopologyContext,
  key: string,
): Promise<WritesRefusedEvent | null> {
  for (let attempt = 1; ; attempt++) {
    const owner = topology.ownerOf(recorder.world, key);
    if (owner === null) return null;
    // Without the observer nothing is known, and the caller's own error stands.
    const answer = await observer.ask(owner.address, ['SETRANGE', key, '0', '']).catch(() => null);
    if (answer === null || answer.ok) return null;
    const error = refusals.find((word) => word === answer.error.class);
    if (error === undefined) return null;
    if (attempt === attempts) {
      return { kind: 'writes-refused', pod: owner.pod.name, error, message: answer.error.message };
    }
    await clock.sleep(pauseMs, signal);
  }
}
