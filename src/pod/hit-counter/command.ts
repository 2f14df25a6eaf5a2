import type { Connection, Reply } from '../../redis/connection.ts';
import { NotSentError } from '../../redis/outcome.ts';
import type { Counter, CounterResult } from './counter.ts';
import { type Attempt, failed, type Increment } from './increment.ts';

/**
 * Sends any one command to the server that has `key`, routed as an increment is and never repeated.
 * `reply` is null unless the outcome is `ok`.
 */
export async function sendCommand(
  counter: Counter,
  key: string,
  argv: readonly string[],
  wait: Increment['wait'] = null,
): Promise<CounterResult & { readonly reply: unknown }> {
  let reply: unknown = null;
  const attempt = async (connection: Connection, asking: boolean): Promise<Attempt> => {
    let replies: readonly Reply[];
    try {
      replies = await connection.pipeline([
        ...(asking ? [['ASKING']] : []),
        [...argv],
        ...(wait ? [['WAIT', String(wait.replicas), String(wait.timeoutMs)]] : []),
      ]);
    } catch (error) {
      return failed(error, !(error instanceof NotSentError));
    }
    const [answer, waited] = replies.slice(asking ? 1 : 0);
    if (answer instanceof Error) return failed(answer, true);
    reply = answer;
    const replicas = typeof waited === 'number' ? waited : null;
    return { outcome: 'ok', value: null, errorClass: null, redirect: null, replicas };
  };
  const result = await counter.increment({ key, opId: '', wait, attempt });
  return { ...result, reply };
}
