/** Reads the counters and their ledgers after the load has stopped. */
import { neverStarts } from '../../expectations/never-starts.ts';
import { DeadlineError, describeError, InfrastructureError } from '../../model/errors.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { liveServerPods } from '../../topology/state.ts';
import type { Owner } from '../../topology/topology.ts';
import type { OwnerReply, RunServices, Session } from '../../workload/driver.ts';
import type { TopologyContext } from '../context.ts';
import { extendWindow } from '../fault/recovery/extend-observation.ts';
import type { RunKeys } from '../keys.ts';
import { awaitFreshPolls } from '../watch/fresh-polls.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import type { ReadResult } from '../watch/until-answered.ts';
import { readUntilDecided } from './read-again.ts';

/** The time limit for a batch of reads, ms. Only a host stall extends it (read-again.ts). */
const auditMs = 30_000;
const deadlineUs = ({ clock }: TopologyContext) => clock.nowUs() + auditMs * 1000;

/**
 * Writes a value that never changes to every shard. Reading anything else later means that data was
 * lost.
 * @throws InfrastructureError when an ACL keeps us from our keys: no fault could be judged then
 */
export async function writeCanaries(context: TopologyContext, keys: RunKeys): Promise<void> {
  const untilUs = deadlineUs(context);
  for (const key of keys.canaries) {
    // The value is always the same, so writing it twice does no harm.
    const { answer } = await askOwner(
      context,
      key,
      ['SET', key, canaryValue(context, key)],
      untilUs,
    );
    if (answer?.ok === false && answer.error.class === 'NOPERM') {
      throw keysDenied(context, answer.error.message);
    }
  }
  await readCanaries(context, keys, 'before', untilUs);
}

function keysDenied({ setup }: TopologyContext, refusal: string): InfrastructureError {
  const who = setup.user === null ? 'the default user' : `user ${setup.user}`;
  return new InfrastructureError(
    `${who} may not write the run's own keys rkc:* (${refusal}); allow them in the ACL (~rkc:* ~{rkc:*), or name a user that may: --auth-user NAME, and its password with --auth env:VARIABLE or --auth secret:NAME/KEY`,
  );
}

export function canaryValue(context: TopologyContext, key: string): string {
  return `${context.runId}/${key}`;
}

/** After the drain: the workload's final read, and the canaries through every pod. */
export async function audit(
  context: TopologyContext,
  keys: RunKeys,
  session: Session,
  acknowledged: ReadonlyMap<string, number>,
): Promise<void> {
  const batch = async (what: string, read: () => Promise<unknown>): Promise<void> => {
    using _shown = context.progress.waiting?.({ what, timeoutMs: auditMs });
    await read();
  };
  await batch('the servers to answer the final reads', () => session.readFinal(acknowledged));
  await batch('every pod to answer a read', () =>
    readCanaries(context, keys, 'after', deadlineUs(context)),
  );
  // The last fault is judged to the end of these reads.
  await extendWindow(context);
  // A busy host may have paused the run for seconds, and their polls are still unread.
  if (context.state.extensionLeftMs > 0) await awaitFreshPolls(context, []);
}

/** The reads that the run offers to a workload's driver. */
export function readServices(context: TopologyContext): Omit<RunServices, 'restartApp'> {
  return {
    readDeadlineUs: () => deadlineUs(context),
    askOwner: (key, argv, untilUs) => askOwner(context, key, argv, untilUs),
    readThroughEveryPod: (key, expected, untilUs) =>
      readFromEveryPod(context, { key, purpose: 'counter', when: 'after', expected }, untilUs),
    awaitQuiescence: (read) => awaitQuiescence(context, read),
  };
}

/** This many identical polls count as quiescence; an app's own timeout is rarely longer than they take. */
const equalPolls = 3;
/** External clients may go on writing, so the wait ends. The checks take them into account. */
const quiescence = { what: 'the counters to be at rest', timeoutMs: 10_000, everyMs: 300 };

async function awaitQuiescence(
  context: TopologyContext,
  read: () => Promise<string>,
): Promise<void> {
  let last = '';
  let same = 0;
  await waitExcludingStalls(context, quiescence, async () => {
    const state = await read();
    same = state === last ? same + 1 : 1;
    last = state;
    return same >= equalPolls ? { done: true, value: undefined } : { done: false, seen: last };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

async function readCanaries(
  context: TopologyContext,
  keys: RunKeys,
  when: 'before' | 'after',
  untilUs: number,
): Promise<void> {
  await Promise.all(
    keys.canaries.map((key) => {
      const expected = canaryValue(context, key);
      return readFromEveryPod(context, { key, purpose: 'canary', when, expected }, untilUs);
    }),
  );
}

interface FrozenRead {
  readonly key: string;
  readonly purpose: 'canary' | 'counter';
  readonly when: 'before' | 'after';
  readonly expected: string | null;
}

async function readFromEveryPod(
  context: TopologyContext,
  { key, purpose, when, expected }: FrozenRead,
  untilUs: number,
): Promise<void> {
  const { signal, observer, recorder } = context;
  await Promise.all(
    context.topology.seeds(recorder.world, key).map(async ({ name, address, sentinel }) => {
      if (address === null) return; // the checker misses it
      const lastUs = isInDeadPod(context, name) ? context.clock.nowUs() : untilUs;
      const answer = await readKey(context, key, lastUs, () =>
        observer.read(address, key, sentinel).catch((error: unknown) => unread(signal, error)),
      );
      recorder.record({
        kind: 'canary',
        purpose,
        stage: when,
        seed: name,
        key,
        expected,
        value: answer.value,
        owner: answer.owner,
        error: answer.error?.message ?? null,
        hops: answer.hops,
      });
    }),
  );
}

/** A master that is still missing after a whole recovery deadline is not waited for again. */
function readKey<T extends ReadResult>(
  context: TopologyContext,
  key: string,
  untilUs: number,
  read: () => Promise<T>,
): Promise<T> {
  const { state, topology, recorder } = context;
  const isMissing = state.isUnrecovered && topology.ownerOf(recorder.world, key) === null;
  return isMissing ? read() : readUntilDecided(context, untilUs, read);
}

/** Whether the seed, `POD` or `POD/CONTAINER`, is in a pod that can never start: one read is enough. */
function isInDeadPod({ recorder }: TopologyContext, seed: string): boolean {
  const pod = liveServerPods(recorder.world).find(({ name }) => name === seed.split('/')[0]);
  return pod !== undefined && neverStarts(recorder.events, pod) !== null;
}

/** Sends one command to the key's owner; each attempt looks up the owner again. */
async function askOwner(
  context: TopologyContext,
  key: string,
  argv: readonly string[],
  untilUs: number,
): Promise<OwnerReply> {
  const { signal, observer, recorder } = context;
  let owner: Owner | null = null;
  const { answer } = await readKey(context, key, untilUs, async () => {
    owner = context.topology.ownerOf(recorder.world, key);
    if (owner === null) return { answer: null, error: noOwner };
    const reply = await observer.ask(owner.address, argv).catch((error: unknown): AskReply => {
      const { error: why } = unread(signal, error);
      return { ok: false, error: { ...why, outcome: 'indeterminate' } };
    });
    return { answer: reply, error: reply.ok ? null : reply.error };
  });
  return { owner, answer };
}

/** The result of a read that the observer did not pass on to the server. */
function unread(signal: AbortSignal, error: unknown) {
  signal.throwIfAborted();
  const why = { class: 'observer', message: describeError(error) };
  return { value: null, owner: null, hops: [], error: why };
}

const noOwner = { class: 'no-owner', message: 'the key has no owner' };
