import type { ConsumerSample, GroupSample } from '../model/event/consumers.ts';
import type { FaultTarget } from '../model/fault.ts';
import type { Plan } from '../model/plan.ts';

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
  | { readonly kind: 'group'; readonly name: string }
  | {
      readonly kind: 'subscription';
      readonly name: string;
      /** How many subscribers must be back. */
      readonly subscribers: number;
      readonly pods: readonly string[];
      /** Whether `--subscribers` has its full name, so that no other channel can replace it. */
      readonly isNamed: boolean;
    };

/**
 * What the polls after a fault show of a consumer. `unjudged`: the evidence cannot tell a stop from
 * a normal end. `absent`: it has not resumed so far; `polls` are those that show it.
 */
export type ConsumerState =
  | { readonly state: 'resumed' | 'unjudged'; readonly text: string }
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
    return keptUp ? [{ kind: 'group', name }] : [];
  });
  const subscriptions = first.subscriptions.flatMap(({ name }): Consumer[] => {
    if (declared && !declared.some((entry) => covers(entry, name))) return [];
    const polls = baseline.map((sample) => named(sample.subscriptions, name));
    const counts = new Set(polls.map((poll) => poll?.subscribers ?? 0));
    if (counts.has(0)) return [];
    const subscribers = counts.size === 1 && !isShared ? Math.min(...counts) : 1;
    const isNamed = declared?.includes(channelOf(name)) === true;
    return [{ kind: 'subscription', name, subscribers, pods: polls.at(-1)?.pods ?? [], isNamed }];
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
  if (consumer.kind === 'group') return groupState(name, samples);
  const wanted = consumer.subscribers;
  const count = (sample: ConsumerSample) => named(sample.subscriptions, name)?.subscribers ?? 0;
  const most = Math.max(0, ...samples.map(count));
  if (most >= wanted) return { state: 'resumed', text: `${name}: subscribed` };
  // A proxy may have carried any connection.
  if (!targets.some(({ pod, role }) => role === 'proxy' || consumer.pods.includes(pod))) {
    return { state: 'unjudged', text: `${name}: not judged, the fault did not hit its shard` };
  }
  if (most === 0 && !consumer.isNamed && samples.some(({ newChannel }) => newChannel)) {
    return { state: 'unjudged', text: `${name}: not judged, a new channel may have replaced it` };
  }
  const polls = samples.filter(({ allListed }) => allListed);
  return { state: 'absent', text: `${name}: ${most} of ${wanted} subscribers are back`, polls };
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
  if (advances(positions) > 0) return groupState(name, samples);
  const lastIdle = samples.findLastIndex((one) => groupState(name, [one]).state === 'resumed');
  if (lastIdle < 0 || lastIdle < samples.length - 1)
    return groupState(name, samples.slice(lastIdle + 1));
  const text = `${name}: got no new entry, so nothing shows that it reads; keep its producer running until the run ends`;
  return { state: 'absent', text, polls: [] };
}

function groupState(name: string, samples: readonly ConsumerSample[]): ConsumerState {
  const polls = samples.filter(({ groups }) => named(groups, name));
  const positions = polls.flatMap(({ groups }) => named(groups, name) ?? []);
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

function advances(polls: readonly GroupSample[]): number {
  return polls.filter(
    ({ delivered }, at) => at > 0 && isLater(delivered, polls[at - 1]?.delivered ?? null),
  ).length;
}

function named<T extends { readonly name: string }>(all: readonly T[], name: string) {
  return all.find((one) => one.name === name);
}
