import { describe, expect, test } from 'vitest';
import { frequentErrors } from '../../../../../src/checker/causes/service/frequent-errors.ts';
import { explained, failed, noDiagnosis } from '../build-context.ts';

describe('an app that fails 2,000 requests after Redis is back', () => {
  const explainedAfter = (name: string, count: number) =>
    explained(failed('outage-within-budget', { kind: 'outage-after-return' }), {
      frequentErrors: frequentErrors([{ name, count, pods: ['kv-0'] }], 2000),
    });

  test.each([
    ['NOSCRIPT', 'script-cache-lost'],
    ['NOAUTH', 'app-does-not-log-in-again'],
    ['READONLY', 'app-never-recovers'],
    ['MOVED', 'app-never-recovers'],
  ])('gets the one remedy for the %s errors that Redis counted', (name, id) => {
    const { cause, why } = explainedAfter(name, 1654);
    expect(cause?.id).toBe(id);
    expect(why).toContain(name);
    expect(why).not.toContain('discover the current master');
  });

  test('is not explained by the few errors of a client that reloads its script', () => {
    const { cause, why } = explainedAfter('NOSCRIPT', 60);
    expect(cause?.id).toBe('app-never-recovers');
    expect(why).not.toContain('NOSCRIPT');
  });
});

test.each([
  ['READONLY', 'app-writes-to-replica'],
  ['OOM', 'maxmemory-reached'],
  ['MISCONF', 'cannot-save'],
  ['WRONGPASS', 'app-login-refused'],
])('requests refused with %s have one cause before and after a fault', (error, id) => {
  for (const check of ['topology-formed', 'outage-within-budget'] as const) {
    expect(explained(failed(check, { kind: 'requests-refused', error }), {}).cause?.id).toBe(id);
  }
});

test('maxclients explains a server that is not ready', () => {
  const { cause } = explained(failed('topology-converged'), { atMaxClients: true });
  expect(cause?.id).toBe('maxclients-reached');
});

describe('a failed sync between servers with a password', () => {
  const whyWith = (...lines: readonly string[]) =>
    explained(
      failed('replication-restored', { kind: 'link-down', pod: 'a', master: 'b', link: 'down' }),
      {
        hasPassword: true,
        diagnosis: { ...noDiagnosis, syncs: [{ pod: 'a', role: 'replica', lines }] },
      },
    ).why;

  test.each([
    ['Unexpected reply to PSYNC from master: -NOAUTH Authentication required.', 'Set masterauth'],
    ['Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair', 'master rejects'],
    [
      'Unable to AUTH to MASTER: -ERR AUTH <password> called without any password configured',
      'has none',
    ],
  ])('is put down to the login by %j', (line, text) => {
    expect(whyWith(line)).toContain(text);
  });

  test.each([
    ['Client id=7 scheduled to be closed ASAP for overcoming of output buffer limits.', 'buffer'],
    ["Can't handle RDB format version 12", 'older server version'],
    [
      'Opening the temp file needed for MASTER <-> REPLICA synchronization: Permission denied',
      'log',
    ],
  ])('is not put down to the password by %j', (line, text) => {
    expect(whyWith(line)).toContain(text);
    expect(whyWith(line)).not.toMatch(/masterauth|password/);
  });

  test('may be the password when nothing was logged', () => {
    expect(whyWith()).toContain('masterauth');
  });
});
