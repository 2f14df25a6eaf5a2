import { request } from 'undici';
import { describeError, InfrastructureError } from '../../model/errors.ts';
import { tokenHeader } from '../../pod/token.ts';

/** The observer's JSON-over-HTTP interface (pod/observer/observer-protocol.ts). */
export interface ObserverHttp {
  get(path: string): Promise<unknown>;
  /** @throws InfrastructureError when the observer does not accept it */
  put(path: string, body: unknown): Promise<void>;
  /** @throws InfrastructureError when there is no answer in time */
  post(path: string, body: unknown, timeoutMs: number): Promise<unknown>;
}

const answerMs = 5000;

export function observerHttp(origin: string, token: string, signal: AbortSignal): ObserverHttp {
  const headers = tokenHeader(token);
  const within = (timeoutMs: number) => AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]);
  const send = async (
    method: 'PUT' | 'POST',
    path: string,
    body: unknown,
    timeoutMs: number,
  ): Promise<string> => {
    try {
      const response = await request(`${origin}${path}`, {
        method,
        headers: { ...headers, 'content-type': 'application/json' },
        body: JSON.stringify(body),
        signal: within(timeoutMs),
      });
      const text = await response.body.text();
      if (response.statusCode >= 300)
        throw new Error(`HTTP ${response.statusCode}: ${text.slice(0, 200)}`);
      return text;
    } catch (cause) {
      if (signal.aborted) throw signal.reason;
      throw new InfrastructureError(
        `the observer did not accept ${method} ${origin}${path}: ${describeError(cause)}`,
        { cause },
      );
    }
  };
  return {
    async get(path) {
      const response = await request(`${origin}${path}`, { headers, signal: within(answerMs) });
      if (response.statusCode === 200) return response.body.json();
      const text = (await response.body.text()).slice(0, 200).trim();
      throw new InfrastructureError(`GET ${origin}${path}: HTTP ${response.statusCode}: ${text}`);
    },
    async put(path, body) {
      await send('PUT', path, body, answerMs);
    },
    post: async (path, body, timeoutMs) =>
      JSON.parse(await send('POST', path, body, timeoutMs)) as unknown,
  };
}
