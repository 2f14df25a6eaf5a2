import { describe, expect, test } from 'vitest';
import { DeadlineError, UsageError } from '../../../src/model/errors.ts';
import type { Provider } from '../../../src/provider/provider.ts';
import { type FormOptions, formCluster } from '../../../src/topology/cluster/form.ts';

/** Goal: what `redis-cli --cluster create` is asked, and what its end means. Method: an exec that only answers. */
const formed = async (pods: number, end: Provider['exec'], replicas?: number) => {
  const members = Array.from({ length: pods }, (_, index) => ({
    pod: `p${index}`,
    container: 'redis',
    ip: `10.0.0.${index + 1}`,
    port: 6379,
  }));
  const given = { members, replicas, password: null, user: null, tls: null, timeoutMs: 9000 };
  const provider = { exec: end } as unknown as FormOptions['provider'];
  return formCluster({ ...given, provider, signal: AbortSignal.timeout(60_000) });
};
const ending =
  (exitCode: number, stdout: string): Provider['exec'] =>
  async () => ({ exitCode, stdout: Buffer.from(stdout), stderr: Buffer.from('') });

describe('a cluster is formed', () => {
  test.each([
    [3, '0'],
    [5, '0'],
    [6, '1'],
    [9, '2'],
  ])('of %s pods with %s replicas for each master', async (pods, replicas) => {
    let asked: readonly string[] = [];
    await formed(pods, async (_pod, _container, argv) => {
      asked = argv;
      return { exitCode: 0, stdout: Buffer.from(''), stderr: Buffer.from('') };
    });
    expect(asked.slice(-3)).toEqual(['--cluster-replicas', replicas, '--cluster-yes']);
  });
  test.each([0, 1, 9])('of 30 pods with the %s replicas that were asked for', async (replicas) => {
    let asked: readonly string[] = [];
    const exec: Provider['exec'] = async (_pod, _container, argv) => {
      asked = argv;
      return { exitCode: 0, stdout: Buffer.from(''), stderr: Buffer.from('') };
    };
    await formed(30, exec, replicas);
    expect(asked.slice(-3)).toEqual(['--cluster-replicas', String(replicas), '--cluster-yes']);
  });
  test('only with a number of replicas that leaves three masters', async () => {
    const result = formed(8, () => expect.fail('nobody is asked'), 2);
    await expect(result).rejects.toThrow(UsageError);
    await expect(result).rejects.toThrow(
      'needs 9 Redis pods, for 3 masters; the set-up has 8, which allows at most 1',
    );
  });
  test('of three pods at least', async () => {
    const result = await formed(2, () => expect.fail('nobody is asked'));
    expect(result).toEqual({
      ok: false,
      detail: '2 Redis pods: a cluster needs at least 3 masters',
      failure: { kind: 'defect', symptoms: [{ kind: 'too-few-servers' }] },
    });
  });
});

describe('the command', () => {
  test('succeeds with exit code 0', async () => {
    const output = 'a\n\n [OK] All 16384 slots covered.\n';
    expect(await formed(3, ending(0, output))).toEqual({
      ok: true,
      detail: '[OK] All 16384 slots covered.',
    });
    expect(await formed(3, ending(1, '1\n2\n3\n4\n5'))).toEqual({
      ok: false,
      detail: '--cluster create exited 1: 2 | 3 | 4 | 5',
      failure: { kind: 'defect', symptoms: [{ kind: 'unformed' }] },
    });
  });
  test('reports a timeout as a result and throws any other error', async () => {
    const late = () => Promise.reject(new DeadlineError('it', 9000, 'a\nb\nWaiting......'));
    expect(await formed(3, late)).toEqual({
      ok: false,
      detail: '--cluster create did not end within 9.0s: b | Waiting…',
      failure: { kind: 'deadline', symptoms: [{ kind: 'unformed' }] },
    });
    const gone = new Error('the pod is gone');
    await expect(formed(3, () => Promise.reject(gone))).rejects.toBe(gone);
  });
});
