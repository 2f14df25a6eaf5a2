import type { ConsumerSample, GroupSample } from '../model/event/consumers.ts';
import type { FaultTarget } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';
import type { Exemption } from '../model/verdict/exemption.ts';

/** So many polls, a second apart, show whether a consumer keeps up. */
export const baselineSamples = 5;
/** A group keeps up if it gets every entry within this many polls. */
const lagSamples = 2;
/** A batch job that happens to run during the baseline advances only once. */
const minAdvances = 2;
/** The value of `--subscribers` for an app all of whose subscribers may leave. */
export const noSubscribers = 'none';

/** A consumer group or subscription that kept up before a fault. */
export type Consumer =
  | { readonly kind: 'group'; readonly name: string; readonly acknowledges: boolean }
  | {
      readonly kind: 'subscription';
      readonly name: string;
      /** How many subscribers must be back. */
      readonly subscribers: number;
      readonly onEachServer: number;
      readonly pods: readonly string[];
      /** Whether `--subscribers` has its full name, so that no other channel can replace it. */
      readonly isNamed: boolean;
    };

/**
 * What the polls after a fault show of a consumer. `unjudged`: the evidence cannot tell a stop from
 * a normal end. `absent`: it has not resumed so far; `polls` are those that show it.
 */
export type ConsumerState =
  | { readonly state: 'resumed'; readonly text: string }
  | ({ readonly state: 'unjudged'; readonly text: string } & Omit<Exemption, 'subject'>)
  | { readonly state: 'absent'; readonly text: string; readonly polls: readonly ConsumerSample[] };

/** Compares stream ids, `MS-SEQUENCE`. Null comes before every id. */
export function isLater(id: string | null, than: string | null): boolean {
  if (id === null || than === null) return id !== null;
  const value = (text: string) => text.split('-').reduce((all, n) => (all << 64n) + BigInt(n), 0n);
  return value(id) > value(than);
}

/** Whether an entry of `--subscribers`, a channel or a prefix with `*`, covers a subscription. */
export function covers(entry: string, subscription: string): boolean {
  if (entry === noSubscribers) return false;
  const channel = channelOf(subscription);
  return entry.endsWith('*') ? channel.startsWith(entry.slice(0, -1)) : channel === entry;
}

/** A subscription as `--subscribers` names it. */
export function channelOf(subscription: string): string {
  return subscription.replace(/^(shard )?channel /, '');
}

/**
 * The groups that got new entries promptly, and the channels that had a subscriber in every poll;
 * with `--subscribers`, only the channels that it covers.
 */
export function steadyConsumers(
  baseline: readonly ConsumerSample[],
  plan: Plan,
): readonly Consumer[] {
  // Outside clients may come and go, so their number says nothing.
  const isShared = plan.setup.existing === true;
  const declared = plan.assert.subscribers;
  const [first] = baseline;
  if (first === undefined || baseline.length < baselineSamples) return [];
  const groups = first.groups.flatMap(({ name }): Consumer[] => {
    const polls = baseline.flatMap((sample) => named(sample.groups, name) ?? []);
    const lags = polls.some(({ lastEntry }, at) => {
      const later = polls[at + lagSamples];
      return later !== undefined && isLater(lastEntry, later.delivered);
    });
    const keptUp = polls.length === baseline.length && advances(polls) >= minAdvances && !lags;
    return keptUp ? [{ kind: 'group', name, acknowledges: hasAcknowledged(polls) }] : [];
  });
  const subscriptions = first.subscriptions.flatMap(({ name }): Consumer[] => {
    if (declared && !declared.some((entry) => covers(entry, name))) return [];
    const polls = baseline.map((sample) => named(sample.subscriptions, name));
    const counts = new Set(polls.map((poll) => poll?.subscribers ?? 0));
    if (counts.has(0)) return [];
    const subscribers = counts.size === 1 && !isShared ? Math.min(...counts) : 1;
    const isNamed = declared?.includes(channelOf(name)) === true;
    const { pods = [], onEachServer = 0 } = polls.at(-1) ?? {};
    return [{ kind: 'subscription', name, subscribers, onEachServer, pods, isNamed }];
  });
  return [...groups, ...subscriptions];
}

/** The run polls until no consumer is `absent`, and the checker judges the same polls. */
export function stateAfter(
  consumer: Consumer,
  samples: readonly ConsumerSample[],
  targets: readonly Pick<FaultTarget, 'pod' | 'role'>[],
): ConsumerState {
  const { name } = consumer;
  if (consumer.kind === 'group') return groupState(consumer, samples);
  const wanted = consumer.subscribers;
  const count = (sample: ConsumerSample) => named(sample.subscriptions, name)?.subscribers ?? 0;
  const most = Math.max(0, ...samples.map(count));
  if (most >= wanted) return { state: 'resumed', text: `${name}: subscribed` };
  // A proxy may have carried any connection.
  if (!targets.some(({ pod, role }) => role === 'proxy' || consumer.pods.includes(pod))) {
    return unjudged(name, 'other-shard', 'the fault did not hit its shard');
  }
  const successor = most === 0 && !consumer.isNamed ? lastingSuccessor(name, samples) : undefined;
  if (successor) return unjudged(name, 'channel-replaced', `${successor} may have replaced it`);
  const polls = samples.filter(({ allListed }) => allListed);
  return { state: 'absent', text: `${name}: ${most} of ${wanted} subscribers are back`, polls };
}

function unjudged(name: string, type: Exemption['type'], reason: string): ConsumerState {
  return { state: 'unjudged', text: `${name}: not judged, ${reason}`, type, reason };
}

/** The channel that stood for a lost one in the latest polls, for as long as a baseline takes. */
function lastingSuccessor(name: string, samples: readonly ConsumerSample[]): string | undefined {
  if (samples.some(({ newChannel }) => newChannel)) return 'a new channel';
  const latest = samples
    .slice(-baselineSamples)
    .map(({ replaced = [] }) => named(replaced, name)?.by);
  return latest.length === baselineSamples && new Set(latest).size === 1 ? latest[0] : undefined;
}

/**
 * What the polls at the end of the run show. A subscriber must be there in the latest one, and a
 * group must have read an entry: an empty queue may only mean that the whole app has stopped.
 * @param targets those of all faults
 */
export function stateAtEnd(
  consumer: Consumer,
  samples: readonly ConsumerSample[],
  targets: readonly Pick<FaultTarget, 'pod' | 'role'>[],
): ConsumerState {
  const { name } = consumer;
  if (consumer.kind === 'subscription') {
    // A channel that the plan names must stay, whichever shard the faults hit.
    const hit = consumer.isNamed ? { ...consumer, pods: targets.map(({ pod }) => pod) } : consumer;
    const last = samples.findLastIndex(
      (one) => stateAfter(hit, [one], targets).state === 'resumed',
    );
    const since = samples.slice(last + 1);
    return stateAfter(hit, since.some(({ allListed }) => allListed) ? since : samples, targets);
  }
  const positions = samples.flatMap(({ groups }) => named(groups, name) ?? []);
  if (advances(positions) > 0) return groupState(consumer, samples);
  const lastIdle = samples.findLastIndex((one) => groupState(consumer, [one]).state === 'resumed');
  if (lastIdle < 0 || lastIdle < samples.length - 1)
    return groupState(consumer, samples.slice(lastIdle + 1));
  const text = `${name}: got no new entry, so nothing shows that it reads; keep its producer running until the run ends`;
  return { state: 'absent', text, polls: [] };
}

/** What the polls show while the victims are held. Their own subscribers are not in those polls. */
export function stateWhileHeld(
  consumer: Consumer,
  samples: readonly ConsumerSample[],
  targets: readonly Pick<FaultTarget, 'pod' | 'role'>[],
): ConsumerState {
  if (consumer.kind === 'group') return stateAtEnd(consumer, samples, targets);
  // A client that subscribes on every server, such as a sidecar, has nowhere to move to.
  return stateAfter(withFewer(consumer, consumer.onEachServer * targets.length), samples, targets);
}

/** A client of Redis that an upgrade left with fewer pods. */
export interface ScaledDown {
  readonly workload: string;
  readonly isRemoved: boolean;
  /** How many connections went with those pods. */
  readonly connections: number;
}

/** Each connection that an upgrade ended on purpose may have been a subscriber. */
export function afterScaling(consumer: Consumer, scaled: readonly ScaledDown[]): Consumer {
  return withFewer(
    consumer,
    scaled.reduce((sum, { connections }) => sum + connections, 0),
  );
}

function withFewer(consumer: Consumer, count: number): Consumer {
  if (consumer.kind === 'group') return consumer;
  return { ...consumer, subscribers: Math.max(1, consumer.subscribers - count) };
}

function groupState(
  { name, acknowledges }: Extract<Consumer, { kind: 'group' }>,
  samples: readonly ConsumerSample[],
): ConsumerState {
  const polls = samples.filter(({ groups }) => named(groups, name));
  const positions = polls.flatMap(({ groups }) => named(groups, name) ?? []);
  if (advances(positions) > 0 && acknowledges && !hasAcknowledged(positions)) {
    const text = `${name}: reads, but its unacknowledged entries only grow, from ${positions[0]?.pending ?? 0} to ${positions.at(-1)?.pending ?? 0}`;
    return { state: 'absent', text, polls: advances(positions) < minAdvances ? [] : polls };
  }
  if (advances(positions) > 0) return { state: 'resumed', text: `${name}: reads again` };
  if (positions.some(({ lastEntry, delivered }) => !isLater(lastEntry, delivered))) {
    return { state: 'resumed', text: `${name}: no entry is waiting` };
  }
  const last = positions.at(-1);
  if (last === undefined) return { state: 'absent', text: `${name}: could not be read`, polls };
  const where = last.delivered === null ? 'no longer exists' : `stays at ${last.delivered}`;
  const text = `${name}: ${where}, while the stream has entries up to ${last.lastEntry}`;
  return { state: 'absent', text, polls };
}

/** Without XACK, the number of pending entries rises with every read and never falls. */
function hasAcknowledged(polls: readonly GroupSample[]): boolean {
  return polls.some(({ pending, delivered }, at) => {
    const last = polls[at - 1];
    if (pending === undefined || last?.pending === undefined) return false;
    return (
      pending < last.pending || (pending === last.pending && isLater(delivered, last.delivered))
    );
  });
}

function advances(polls: readonly GroupSample[]): number {
  return polls.filter(
    ({ delivered }, at) => at > 0 && isLater(delivered, polls[at - 1]?.delivered ?? null),
  ).length;
}

function named<T extends { readonly name: string }>(all: readonly T[], name: string) {
  return all.find((one) => one.name === name);
}
