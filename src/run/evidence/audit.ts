import { ofKind } from '../../checker/run-index.ts';
import { DeadlineError, describeError, InfrastructureError } from '../../model/errors.ts';
import type { CounterReadEvent } from '../../model/event/counter.ts';
import type { AskReply } from '../../pod/observer/observer-protocol.ts';
import { keyOfCounter, readCommand } from '../../redis/counter.ts';
import { ledgerKey } from '../../redis/ledger-key.ts';
import { keySlot } from '../../redis/slot.ts';
import type { Owner } from '../../topology/topology.ts';
import type { TopologyContext } from '../context.ts';
import type { RunKeys } from '../load/keys.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import { untilAnswered } from '../watch/until-answered.ts';

/** How many entries of a ledger are read at a time; few enough not to block a server. */
const sliceLength = 1000;
/**
 * The time limit for all reads before or after the load together, ms. What is not answered by then
 * counts as unreadable.
 */
const auditMs = 30_000;

/**
 * Writes a value that never changes to every shard. Reading anything else later means that data was
 * lost.
 * @throws InfrastructureError when an ACL keeps us from our keys: no fault could be judged then
 */
export async function writeCanaries(context: TopologyContext, keys: RunKeys): Promise<void> {
  const untilUs = context.clock.nowUs() + auditMs * 1000;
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

function canaryValue(context: TopologyContext, key: string): string {
  return `${context.runId}/${key}`;
}

/** Reads what the counters hold before the first request, instead of assuming 0. */
export async function readInitialCounters(context: TopologyContext, keys: RunKeys): Promise<void> {
  const untilUs = context.clock.nowUs() + auditMs * 1000;
  for (const key of keys.load) {
    const value = await readCounter(context, key, 'before', untilUs);
    const ledger = await ledgerLength(context, key, untilUs);
    // A counter that could not be read is not 0. Without its value the checker decides nothing
    // about this key.
    if (value === null || ledger === null) continue;
    context.recorder.record({
      kind: 'initial',
      key,
      slot: keySlot(keyOfCounter(key)),
      value,
      ledger,
    });
  }
}

/** A user's app keeps no ledger. */
async function ledgerLength(
  context: TopologyContext,
  key: string,
  untilUs: number,
): Promise<number | null> {
  if (!context.setup.app.own) return 0;
  const { answer } = await askOwner(context, key, ['LLEN', ledgerKey(key)], untilUs);
  return answer?.ok ? Number(answer.reply) : null;
}

/**
 * Counters that do not change for this long are at rest; an app's own timeout is rarely longer, ms.
 */
const restEveryMs = 300;
const restLooks = 3;
/**
 * Somebody else may go on requesting the page, so this wait ends after so long, ms. The checker
 * takes the other requests into account.
 */
const restTimeoutMs = 10_000;

/**
 * After the load: reads counters, ledgers and canaries from the servers that now own them, once no
 * request of ours is under way. The load generator may have given up on some that the app was still
 * handling.
 */
export async function audit(
  context: TopologyContext,
  keys: RunKeys,
  acknowledged: ReadonlyMap<string, number>,
): Promise<void> {
  await atRest(context, keys);
  const untilUs = context.clock.nowUs() + auditMs * 1000;
  for (const key of keys.load) {
    const value = await readCounter(context, key, 'after', untilUs);
    if (context.setup.app.own) await readLedger(context, key, untilUs);
    const expected = value === null ? null : String(value);
    await readFromEveryPod(context, { key, purpose: 'counter', when: 'after', expected }, untilUs);
  }
  await readCanaries(context, keys, 'after', untilUs);
  if (context.setup.app.own) return;
  for (const key of keys.load) await measureIdleGrowth(context, key, acknowledged.get(key) ?? 0);
}

/** How long others' traffic is measured after the load, ms. */
const idleMs = 5000;

/**
 * Where a counter grew by more than our acknowledged requests, measures how it grows without our
 * load. That tells others' traffic from requests that the app counts twice.
 */
async function measureIdleGrowth(
  context: TopologyContext,
  key: string,
  acknowledged: number,
): Promise<void> {
  const { clock, recorder, signal } = context;
  const initial = ofKind(recorder.events, 'initial').find((event) => event.key === key);
  const startUs = clock.nowUs();
  const from = Number(await counterText(context, key));
  if (!initial || !(from - initial.value > acknowledged)) return;
  await clock.sleep(idleMs, signal);
  const grown = Number(await counterText(context, key)) - from;
  const overMs = Math.round((clock.nowUs() - startUs) / 1000);
  if (grown >= 0) recorder.record({ kind: 'idle-growth', key, grown, overMs });
}

/**
 * Waits until no counter of the load grows any more. One that still grows after the time limit is
 * read as it is.
 */
async function atRest(context: TopologyContext, keys: RunKeys): Promise<void> {
  let last = '';
  let same = 0;
  const wait = {
    what: 'the counters to be at rest',
    timeoutMs: restTimeoutMs,
    everyMs: restEveryMs,
  };
  await waitExcludingStalls(context, wait, async () => {
    const values = await Promise.all(keys.load.map((key) => counterText(context, key)));
    same = values.join() === last ? same + 1 : 1;
    last = values.join();
    return same >= restLooks ? { done: true, value: undefined } : { done: false, seen: last };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

async function counterText(context: TopologyContext, key: string): Promise<string> {
  const { answer } = await askOwner(context, key, readCommand(key), context.clock.nowUs());
  return answer?.ok ? String(answer.reply) : 'unknown';
}

async function readCounter(
  context: TopologyContext,
  key: string,
  when: CounterReadEvent['stage'],
  untilUs: number,
): Promise<number | null> {
  const { owner, answer } = await askOwner(context, key, readCommand(key), untilUs);
  const text = answer?.ok ? answer.reply : null;
  const value = answer?.ok ? (text === null ? 0 : Number(text)) : null;
  context.recorder.record({
    kind: 'counter-read',
    key,
    stage: when,
    value: value !== null && Number.isSafeInteger(value) ? value : null,
    owner: owner?.node ?? null,
    error: answer === null ? 'nobody owns the key' : answer.ok ? null : answer.error.message,
  });
  return value;
}

async function readLedger(context: TopologyContext, key: string, untilUs: number): Promise<void> {
  for (let offset = 0; ; offset += sliceLength) {
    const slice = [String(offset), String(offset + sliceLength - 1)];
    const argv = ['LRANGE', ledgerKey(key), ...slice];
    const { owner, answer } = await askOwner(context, key, argv, untilUs);
    if (!owner || !answer?.ok) {
      const why = answer?.ok === false ? answer.error.message : 'nobody owns the key';
      context.recorder.record({ kind: 'note', text: `ledger of ${key} at ${offset}: ${why}` });
      return;
    }
    const entries = (answer.reply as readonly unknown[]).map(String);
    const last = entries.length < sliceLength;
    context.recorder.record({ kind: 'ledger', key, owner: owner.node, offset, entries, last });
    if (last) return;
  }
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
  const { clock, signal, observer, recorder } = context;
  await Promise.all(
    context.topology.seeds(recorder.world, key).map(async ({ name, address, sentinel }) => {
      if (address === null) return; // the checker misses it
      const answer = await untilAnswered({ clock, signal, untilUs }, () =>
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

/** Sends one command to the key's owner; each attempt looks up the owner again. */
async function askOwner(
  context: TopologyContext,
  key: string,
  argv: readonly string[],
  untilUs: number,
): Promise<{
  readonly owner: Owner | null;
  readonly answer: AskReply | null;
}> {
  const { clock, signal, observer, recorder } = context;
  let owner: Owner | null = null;
  const { answer } = await untilAnswered({ clock, signal, untilUs }, async () => {
    owner = context.topology.ownerOf(recorder.world, key);
    if (owner === null) return { answer: null, error: nobody };
    const reply = await observer.ask(owner.address, argv).catch((error: unknown): AskReply => {
      const { error: why } = unread(signal, error);
      return { ok: false, error: { ...why, outcome: 'indeterminate' } };
    });
    return { answer: reply, error: reply.ok ? null : reply.error };
  });
  return { owner, answer };
}

/** When the observer itself is away for a moment, nobody has asked the server. */
function unread(signal: AbortSignal, error: unknown) {
  signal.throwIfAborted();
  const why = { class: 'observer', message: describeError(error) };
  return { value: null, owner: null, hops: [], error: why };
}

const nobody = { class: 'no-owner', message: 'nobody owns the key' };
