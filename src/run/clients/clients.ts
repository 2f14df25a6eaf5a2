import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import { DeadlineError, describeError } from '../../model/errors.ts';
import type { RunContext } from '../context.ts';
import { waitShown } from '../watch/stall-aware-wait.ts';
import type { LibraryClient } from './library-client.ts';

/**
 * The client libraries of a run, side by side. A client that cannot be started, restarted or read
 * drops out with a note, and the checker finds its evidence incomplete; the others go on.
 */
export interface Clients extends AsyncDisposable {
  /**
   * Starts the clients' load. First waits for the clients that affect the verdict, so that their
   * start disturbs no measurement.
   */
  startLoad(): Promise<void>;
  /** The acknowledged requests by key, of each client that counts. */
  acknowledged(): readonly ReadonlyMap<string, number>[];
  /**
   * Restarts the clients that did not recover from the last fault, and waits until all are served.
   */
  beforeFault(): Promise<void>;
  /** Waits until each is served again. The times are on the run's clock. */
  afterFault(fault: { readonly injectedUs: number; readonly healedUs: number }): Promise<void>;
  drain(): Promise<void>;
  readFinal(): Promise<void>;
}

/** A failing client is watched for this long after the injection, host stalls included, ms. */
const watchMs = 45_000;
/** Enough for the requests that show a recovery, ms. */
const leastWatchMs = 3000;
/** How long a running client may take to be served before a fault, ms. */
const baselineMs = 30_000;
/** An informational client drops out when it delays a step of the run for so long, ms. */
const informationalMs = 10_000;

type ClientsContext = Pick<RunContext, 'recorder' | 'clock' | 'signal' | 'progress'>;

interface Member {
  readonly client: LibraryClient;
  /** Aborted when the client drops out. */
  readonly out: AbortController;
  /** The client's latest step; never rejects. */
  step: Promise<void>;
  /** When the last fault was healed, if the client did not recover from it. */
  stuckSinceUs: number | null;
}

/** Opens each client with a signal of its own, and starts its pod in the background. */
export function startClients(
  context: ClientsContext,
  openers: readonly ((signal: AbortSignal) => LibraryClient)[],
): Clients {
  const { recorder, progress, signal, clock } = context;
  const members = openers.map((open): Member => {
    const out = new AbortController();
    const client = open(AbortSignal.any([signal, out.signal]));
    return { client, out, step: Promise.resolve(), stuckSinceUs: null };
  });
  const named = members.filter(({ client }) => !client.informational);

  const tell = ({ client }: Member, text: string) => {
    client.note(text);
    progress.say(`client ${client.id}: ${text}`);
  };
  const dropOut = (member: Member, why: string) => {
    if (member.out.signal.aborted || signal.aborted) return;
    member.out.abort(new Error(why));
    tell(member, why);
    // A pod that waits for room would take the place of the Redis pod that a fault deletes.
    member.step = Promise.all([member.step, member.client.drain()])
      .then(() => member.client.removePod(signal))
      .catch((error: unknown) => {
        if (!signal.aborted) tell(member, `could not remove its pod: ${describeError(error)}`);
      });
  };
  /** Runs a step of a client after its previous one. */
  const enqueue = (member: Member, what: string, action: () => Promise<unknown>) => {
    member.step = member.step
      .then(async () => {
        if (!member.out.signal.aborted) await action();
      })
      .catch((error: unknown) => dropOut(member, `could not ${what}: ${describeError(error)}`));
    return member.step;
  };
  /** Runs a step of every client at once, and waits for them. */
  const each = async (what: string, action: (member: Member) => Promise<unknown>) => {
    const done = new AbortController();
    await Promise.all(
      members.map((member) => {
        const step = enqueue(member, what, () => action(member));
        if (!member.client.informational) return step;
        const giveUp = () => dropOut(member, `could not ${what} in ${formatMs(informationalMs)}`);
        return Promise.race([
          step,
          clock.sleep(informationalMs, done.signal).then(giveUp, () => {}),
        ]);
      }),
    );
    done.abort();
    signal.throwIfAborted();
  };
  /** @returns whether the client was served in time */
  const awaitSteady = ({ client, out }: Member, sinceUs: number, timeoutMs: number) =>
    waitShown(
      { ...context, signal: AbortSignal.any([signal, out.signal]) },
      { what: `client ${client.id} to be served`, timeoutMs, everyMs: 50 },
      () => {
        if (client.isSteady(sinceUs)) return { done: true, value: true };
        progress.status(`waiting for client ${client.id}`);
        return { done: false, seen: 'requests that fail' };
      },
    ).catch((error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error;
      return false;
    });

  for (const member of members) void enqueue(member, 'start', () => member.client.start());
  return {
    async startLoad() {
      if (named.length > 0) progress.status('starting the clients');
      await Promise.all(named.map(({ step }) => step));
      signal.throwIfAborted();
      for (const one of members) void enqueue(one, 'start', () => one.client.startLoad());
    },
    acknowledged: () =>
      named.filter(({ out }) => !out.signal.aborted).map(({ client }) => client.acknowledged()),
    async beforeFault() {
      await each('get ready for the fault', async (member) => {
        const { client, stuckSinceUs } = member;
        if (stuckSinceUs !== null && !client.isSteady(stuckSinceUs)) {
          tell(member, 'it has not recovered, so its pod is restarted before the next fault');
          await client.restart();
        }
        if (await awaitSteady(member, stuckSinceUs ?? 0, baselineMs)) return;
        tell(member, `its requests still failed after ${formatMs(baselineMs)} without a fault`);
      });
      await each('leave', async () => {}); // until the pods of those that dropped out are gone
    },
    afterFault: ({ injectedUs, healedUs }) =>
      each('be watched', async (member) => {
        // No client can recover while the servers refuse it.
        const last = recorder.events.findLast((event) => event.kind === 'fault');
        const fromUs = last && traitsOf(last.name).refusesClients ? healedUs : injectedUs;
        const leftMs = watchMs - (recorder.nowUs() - fromUs) / 1000;
        const timeoutMs = Math.max(leastWatchMs, member.client.informational ? 0 : leftMs);
        member.stuckSinceUs = (await awaitSteady(member, healedUs, timeoutMs)) ? null : healedUs;
      }),
    drain: () => each('end its load', ({ client }) => client.drain()),
    readFinal: () => each('be stopped and read', ({ client }) => client.readFinal()),
    async [Symbol.asyncDispose]() {
      await Promise.all(
        members.map(async ({ client, out, step }) => {
          out.abort(new Error('the run has ended'));
          await step;
          await client.close(signal);
        }),
      );
    },
  };
}
