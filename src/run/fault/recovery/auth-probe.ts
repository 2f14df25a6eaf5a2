import type { RefusalEvent } from '../../../model/event/fault.ts';
import type { AskReply } from '../../../pod/observer/observer-protocol.ts';
import { isServerWord } from '../../../redis/outcome.ts';
import type { TopologyContext } from '../../context.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { type RedisServer, redisServers, sentinelServers } from '../../watch/world.ts';

/**
 * The commands to try: one without a key, which a server without slots answers too, and one with a
 * key. Redis checks the password (NOAUTH) and the user's rights (NOPERM) before slots, state and
 * loading (server.c, processCommand), so MOVED, CLUSTERDOWN or LOADING come from an open server.
 */
const tries: readonly (readonly string[])[] = [['DBSIZE'], ['GET', 'hits']];
/** A client that may list the masters may also reconfigure them (SENTINEL FAILOVER, MONITOR). */
const sentinelTries: typeof tries = [['SENTINEL', 'MASTERS']];
/** NOPERM: the default user may not run the command. DENIED: protected mode rejects the client. */
const refusals: ReadonlySet<string> = new Set(['NOAUTH', 'NOPERM', 'WRONGPASS', 'DENIED']);
/** Errors that precede the password check: a renamed command, or the client limit. */
const preAuthErrors = /unknown command|max number of clients/i;

const timeoutMs = 5000;
const retryMs = 200;

/**
 * Tries to get in without credentials: without a password where one is set, and in plain text where
 * TLS is on. Every server and Sentinel is tried until it has answered or time is up, which
 * host stalls postpone.
 */
export async function probeUnauthenticated(
  context: TopologyContext,
  when: RefusalEvent['stage'],
  faultId: string | null,
): Promise<void> {
  const { password, sentinelPassword, tls } = context.setup;
  const protectedServers = [
    ...(password === null ? [] : redisServers(context).map((server) => ({ ...server, tries }))),
    ...(sentinelPassword === null
      ? []
      : sentinelServers(context).map((server) => ({
          ...server,
          pod: `${server.pod}/${server.container}`,
          tries: sentinelTries,
        }))),
    ...(tls
      ? redisServers(context).map((server) => ({ ...server, client: 'plain' as const }))
      : []),
  ];
  const { clock, signal } = context;
  const untilUs = clock.nowUs() + timeoutMs * 1000;
  const stalledMs = stallExtension(context, timeoutMs);
  await Promise.all(
    protectedServers.map(async (server) => {
      for (;;) {
        const answer = await ('client' in server
          ? probeWithoutTls(context, server)
          : probeWithoutPassword(context, server));
        if (answer !== null) {
          const { pod, uid } = server;
          const client = 'client' in server ? { client: server.client } : {};
          const about = { kind: 'refusal', pod, uid, faultId, stage: when, ...client } as const;
          const body = { ...about, ...answer };
          return context.recorder.record(body);
        }
        // A server that does not answer is neither open nor closed.
        if (clock.nowUs() >= untilUs + stalledMs() * 1000) return;
        await clock.sleep(retryMs, signal);
      }
    }),
  );
}

type Answer = Pick<RefusalEvent, 'refused' | 'answer'>;

async function probeWithoutPassword(
  context: TopologyContext,
  { address, tries }: Pick<RedisServer, 'address'> & { readonly tries: typeof sentinelTries },
): Promise<Answer | null> {
  const replies = await Promise.all(
    tries.map((argv) => context.observer.ask(address, argv, { auth: false }).catch(() => null)),
  );
  return authProbeResult(replies.flatMap((reply) => reply ?? []));
}

/**
 * A TLS server closes a plain connection, and so does one that is gone. An attempt with TLS right
 * afterwards tells which it was. Any answer in plain text, even a refusal, means that the port
 * works without TLS.
 */
async function probeWithoutTls(
  { observer }: TopologyContext,
  { address }: Pick<RedisServer, 'address'>,
): Promise<Answer | null> {
  const ask = (tls: boolean) => observer.ask(address, ['PING'], { tls }).catch(() => null);
  const plain = await ask(false);
  return plaintextProbeResult(plain, await ask(true));
}

/** Null when undecided: TLS got no answer either, or the plain connection was never closed. */
export function plaintextProbeResult(
  plain: AskReply | null,
  byTls: AskReply | null,
): Answer | null {
  if (plain === null || byTls === null) return null;
  if (plain.ok) return { refused: false, answer: 'it answered' };
  const { class: name, message } = plain.error;
  if (isServerWord(name)) return { refused: false, answer: message };
  const isAlive = byTls.ok || isServerWord(byTls.error.class);
  const hungUp = /^(closed|ECONNRESET|EPIPE|unknown)$/.test(name);
  return isAlive && hungUp ? { refused: true, answer: `${name}, and it speaks TLS` } : null;
}

/** One reply that is not a refusal proves the server open; null when undecided. */
export function authProbeResult(replies: readonly AskReply[]): Answer | null {
  let refusal: string | null = null;
  for (const reply of replies) {
    if (reply.ok) return { refused: false, answer: 'it answered' };
    const { class: name, message } = reply.error;
    if (refusals.has(name)) refusal ??= name;
    else if (isServerWord(name) && !preAuthErrors.test(message))
      return { refused: false, answer: message };
  }
  return refusal === null ? null : { refused: true, answer: refusal };
}
