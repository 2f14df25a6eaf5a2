/** Watches for a deployed server or Sentinel that is connected to a master outside the cluster. */

import { asList } from '../../model/json-value.ts';
import type { NodeView } from '../../model/view.ts';
import { authorityOf } from '../../redis/address.ts';
import { advance, answersIn, emptyWorld, type WorldState } from '../../topology/state.ts';
import type { ObservedContext, RunContext } from '../context.ts';
import { logIn } from '../setup/login/log-in.ts';
import type { Watching } from '../setup/start/deploy.ts';
import { startFailureOf } from '../setup/start/start-failure.ts';
import { type RedisServer, redisServers, sentinelServers } from '../watch/world.ts';
import { hostLocator } from './locate.ts';
import { stopPods } from './stop-pods.ts';

export interface OutsideWatch extends Pick<Watching, 'connectObserver'> {
  /** Looks now, and throws if the tested master is outside. */
  check?(): Promise<void>;
  /** Whether `HOST:PORT` is a master outside the cluster, or a replica of one. */
  isOutside?(address: string): Promise<boolean>;
}

/** A master, as one server or Sentinel names it. */
interface Link {
  readonly ip: string;
  readonly port: number;
  /** Only a Sentinel has these two. */
  readonly name?: string;
  readonly replicas?: readonly Pick<Link, 'ip' | 'port'>[];
  readonly isUp: boolean;
}

const lookEveryMs = 250;
/** A run that fails still watches until the observer has been connected for this long. */
const minWatchMs = 10_000;

function linksIn({ server, sentinel }: Partial<NodeView> = {}): Link[] {
  const { masterHost: ip, masterPort: port, masterLink } = server?.replication ?? {};
  if (ip && port) return [{ ip, port, isUp: masterLink === 'up' }];
  return (sentinel?.masters ?? []).map((master) => ({
    ...master,
    isUp: !master.flags.some((flag) => flag === 'disconnected' || flag === 's_down'),
  }));
}

/** A Sentinel's link counts as up while it still dials, so only a run id proves an answer. */
async function reachesOtherServer(
  { observer, recorder }: ObservedContext,
  { address }: RedisServer,
  { name, ip }: Link,
): Promise<boolean> {
  if (name === undefined) return true;
  const answer = await observer.ask(address, ['SENTINEL', 'MASTER', name], { kind: 'sentinel' });
  const fields = asList(answer.ok && answer.reply);
  const [host, id] = ['ip', 'runid'].map((key) => fields[fields.lastIndexOf(key) + 1]);
  const isOurs = answersIn(recorder.world).servers.some(({ runId }) => runId === id);
  return host === ip && Boolean(id) && !isOurs;
}

/**
 * Runs the scenario, but ends it and stops the pods once a master is outside. The checks cover every
 * master that a server or Sentinel names, so each is a tested master.
 */
export async function endingOnOutsideMaster(
  context: RunContext,
  watching: Pick<Watching, 'connectObserver'>,
  scenario: (context: RunContext, watch: OutsideWatch) => Promise<void>,
): Promise<void> {
  const { recorder, progress, provider, plan, clock } = context;
  // The pods of embedded have no way out.
  if (plan.setup.existing || !provider.listEverywhere) return scenario(context, watching);
  const [found, closing] = [new AbortController(), new AbortController()];
  const signal = AbortSignal.any([context.signal, found.signal]);
  const locate = hostLocator(context);
  const told = new Set<string>();
  const isNew = (key: string): boolean => told.size < told.add(key).size;
  const servers = (): RedisServer[] => [...redisServers(context), ...sentinelServers(context)];
  const links = ({ views, sentinels }: WorldState): (readonly [RedisServer, Link])[] =>
    servers().flatMap((from) =>
      linksIn(views.get(from.uid) ?? sentinels.get(from.uid)).map((link) => [from, link] as const),
    );
  let observed: ObservedContext | undefined;
  let looking: Promise<void> | undefined;
  let hasTriedObserver = false;
  let watchedEnough = AbortSignal.abort();

  const note = (text: string): void => {
    recorder.record({ kind: 'note', text });
    progress.say(text, 'detail');
  };
  const look = async (world = recorder.world): Promise<void> => {
    for (const [from, link] of links(world).filter(([, { isUp }]) => isUp)) {
      const { ip: host, port } = link;
      const address = authorityOf({ host, port });
      const place = await locate(host, from);
      const key = `${address} ${place}`;
      if (place === 'inside' || !observed || told.has(key)) continue;
      if (!(await reachesOtherServer(observed, from, link)) || !isNew(key)) continue;
      if (place === 'unknown') {
        const text = `not judged whether the master ${address} is outside the test cluster: that takes getent in ${from.pod}, and the right to list all pods, Services and nodes`;
        note(text);
        continue;
      }
      const message = `${address} is a master outside the test cluster, and ${from.pod}/${from.container} was connected to it. Check that master for full syncs (INFO stats) and for a failover. If its Sentinels list the test's replicas or Sentinels, run SENTINEL RESET on one at a time. Then take that address out of the tested set-up. On kind, a run without \`confine: false\` refuses such connections`;
      recorder.record({ kind: 'outside-master', address, message });
      progress.say(message, 'bad');
      found.abort(new Error(message));
    }
  };
  const keepLooking = async (until: AbortSignal, world?: () => WorldState): Promise<void> => {
    for (;;) {
      await clock.sleep(lookEveryMs, until);
      await look(world?.());
    }
  };
  const finishLooking = async (): Promise<void> => {
    await look();
    await keepLooking(AbortSignal.any([signal, watchedEnough]));
  };
  /** The start failed before the observer was connected. These views are no evidence for checks. */
  const lookAfterFailedStart = async (): Promise<void> => {
    // A server can crash sooner than the observer starts, so only a failed observer is not awaited.
    const cannotStart = [...recorder.world.pods.values()].some(
      ({ part, pod }) => part === 'observer' && startFailureOf(pod, provider.name) !== null,
    );
    if (hasTriedObserver || cannotStart) return;
    let world = emptyWorld;
    observed = await watching.connectObserver((body) => {
      world = advance(world, { ...body, seq: 0, atUs: 0 });
    });
    const until = AbortSignal.any([signal, AbortSignal.timeout(minWatchMs)]);
    const silent = { ...observed, recorder: { ...recorder, record: () => {} }, signal: until };
    await Promise.allSettled([logIn(silent), keepLooking(until, () => world)]);
  };

  const watch: OutsideWatch = {
    async connectObserver() {
      hasTriedObserver = true;
      observed = await watching.connectObserver();
      watchedEnough = AbortSignal.timeout(minWatchMs);
      looking = keepLooking(AbortSignal.any([signal, closing.signal])).catch(() => {});
      return { ...observed, signal };
    },
    check: () => look().then(() => signal.throwIfAborted()),
    async isOutside(address) {
      for (const [from, link] of links(recorder.world)) {
        const named = [link, ...(link.replicas ?? [])].map(({ ip, port }) => `${ip}:${port}`);
        if (named.includes(address) && (await locate(link.ip, from)) === 'outside') return true;
      }
      return false;
    },
  };
  try {
    await scenario({ ...context, signal }, watch);
  } catch (error) {
    const isUnseen = !observed && servers().length > 0;
    if (!signal.aborted)
      await (isUnseen ? lookAfterFailedStart() : finishLooking()).catch(() => {});
    if (isUnseen && !observed && !signal.aborted)
      note('not judged whether a master is outside the test cluster: that takes the observer pod');
    if (!found.signal.aborted) throw error;
  } finally {
    closing.abort();
    await looking;
  }
  if (!observed || !found.signal.aborted) return;
  recorder.record({ kind: 'pods-stopped', message: await stopPods(observed) });
}
