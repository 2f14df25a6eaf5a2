import { classifyAnswer } from './http-answer.ts';
import type { HttpProtocol } from './http-target.ts';

/** The text on the hit-counter's page according to docs/your-app.md. */
export const ownPattern = /I have been hit (\d+) times since deployment\./;

/** Our hit-counter increments `hits` at `/` and any other key at `/?key=K`. */
export function hitCounterProtocol(headers: Readonly<Record<string, string>> = {}): HttpProtocol {
  return {
    spec: { kind: 'hit-counter', headers },
    request: (key) => ({
      method: 'GET',
      path: key === 'hits' ? '/' : `/?key=${encodeURIComponent(key)}`,
      headers,
    }),
    answer(response, body) {
      const value = Number(ownPattern.exec(body.toString())?.[1]);
      return classifyAnswer(response, Number.isSafeInteger(value) ? value : null);
    },
  };
}

/** The same requests when the app adds a job to a queue. A job has no number. */
export function jobProtocol(headers: Readonly<Record<string, string>>): HttpProtocol {
  return {
    spec: { kind: 'jobs', headers },
    request: hitCounterProtocol(headers).request,
    answer: (response) => ({ ...classifyAnswer(response, 0), value: null }),
  };
}
