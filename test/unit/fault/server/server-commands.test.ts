import { describe, expect, test } from 'vitest';
import { findFault } from '../../../../src/fault/catalogue.ts';
import type { Hold, Injection } from '../../../../src/fault/fault.ts';
import type { FaultName, FaultTarget } from '../../../../src/model/fault.ts';

/**
 * Goal: faults that speak to the servers themselves arm their undo before the deed, show that they hit by the
 * server's own word, and do not when that word is taken away.
 */
const target = (pod: string): FaultTarget => ({
  pod,
  uid: `uid-${pod}`,
  nodeId: `id-${pod}`,
  ip: `ip-${pod}`,
  role: 'master',
  slots: ['0'],
});

type Answers = (pod: string, command: string) => unknown;

async function strike(name: FaultName, answers: Answers) {
  const log: string[] = [];
  const given = {
    targets: name === 'reshard' ? [target('a'), target('b')] : [target('a')],
    portOf: () => 6379,
    keyOf: () => 'free',
    busyKeyOf: () => ({ key: 'hits', slot: 7 }),
    migrateAuth: ['AUTH', 'x'],
    ask: async ({ pod }: FaultTarget, argv: readonly string[]) => {
      const command = argv.join(' ');
      log.push(`${pod}: ${command}`);
      const answer = answers(pod, command);
      if (answer instanceof Error) throw answer;
      return answer;
    },
    arm: async ({ pod }: FaultTarget, argvs: readonly (readonly string[])[]) => {
      log.push(`${pod} armed: ${argvs.map((argv) => argv.join(' ')).join('; ')}`);
    },
    signal: AbortSignal.timeout(10_000),
  } as unknown as Injection;
  const holds = await findFault(name).inject(given);
  return { log, hold: holds[0] as Hold };
}
const signal = AbortSignal.timeout(10_000);

describe('maxmemory', () => {
  const full = (now: string, write: unknown): Answers => {
    let limit = '100';
    return (_, command) => {
      if (command.startsWith('CONFIG SET')) limit = now;
      if (command.startsWith('CONFIG SET')) return 'OK';
      return command.startsWith('CONFIG GET') ? ['maxmemory', limit] : write;
    };
  };
  const oom = new Error('a refuses SETRANGE free: OOM: OOM command not allowed');

  test('the old value is armed before the new one is set, and put back', async () => {
    const { log, hold } = await strike('maxmemory', full('1', oom));
    const get = 'a: CONFIG GET maxmemory';
    const deed = [get, 'a armed: CONFIG SET maxmemory 100', 'a: CONFIG SET maxmemory 1'];
    expect(log).toEqual(deed);
    expect(await hold.proof?.(signal)).toEqual({ hit: true, detail: 'it refuses writes with OOM' });
    expect(await hold.release(signal)).toBeNull();
    expect(log.slice(-3)).toEqual([get, 'a: CONFIG SET maxmemory 100', 'a armed: ']);
  });
  test('a server that takes writes was not hit, nor one that refuses them for something else', async () => {
    const { hold } = await strike('maxmemory', full('1', 0));
    expect(await hold.proof?.(signal)).toEqual({ hit: false, detail: 'it takes writes' });
    const loading = new Error('a refuses SETRANGE free: LOADING: LOADING');
    const other = await strike('maxmemory', full('1', loading));
    expect((await other.hold.proof?.(signal))?.hit).toBe(false);
  });
  test('reports a restarted server and leaves its setting alone', async () => {
    const { log, hold } = await strike('maxmemory', full('0', oom));
    expect(await hold.release(signal)).toBe('its maxmemory was 0 already');
    expect(log.filter((line) => line.includes('SET maxmemory'))).toHaveLength(2);
  });
});

describe('reshard', () => {
  const cluster = (exists: unknown): Answers => {
    const keys = new Map([
      ['a', ['hits', '{hits}:ledger']],
      ['b', [] as string[]],
    ]);
    return (pod, command) => {
      const own = keys.get(pod) ?? [];
      if (command.startsWith('CLUSTER GETKEYSINSLOT')) return own.slice(0, 1);
      if (command.startsWith('MIGRATE')) {
        keys.get(pod === 'a' ? 'b' : 'a')?.push(...own.splice(0, 1));
      }
      return command.startsWith('EXISTS') ? exists : 'OK';
    };
  };
  const moved = new Error('a refuses EXISTS hits: MOVED: MOVED 7 ip-b:6379');

  test('migrates key by key, then assigns the slot, and moves it back', async () => {
    const { log, hold } = await strike('reshard', cluster(moved));
    const deed = log.filter((line) => !line.includes('GETKEYSINSLOT'));
    expect(deed).toEqual([
      'b: CLUSTER SETSLOT 7 IMPORTING id-a',
      'a: CLUSTER SETSLOT 7 MIGRATING id-b',
      'a: MIGRATE ip-b 6379 hits 0 5000 AUTH x',
      'a: MIGRATE ip-b 6379 {hits}:ledger 0 5000 AUTH x',
      'b: CLUSTER SETSLOT 7 NODE id-b',
      'a: CLUSTER SETSLOT 7 NODE id-b',
    ]);
    expect(await hold.proof?.(signal)).toEqual({
      hit: true,
      detail: 'a sends clients of hits on to b',
    });
    expect(await hold.release(signal)).toBeNull();
    expect(log.at(-1)).toBe('b: CLUSTER SETSLOT 7 NODE id-a');
  });
  test('a slot that is still with its owner has not moved', async () => {
    const { hold } = await strike('reshard', cluster(1));
    expect(await hold.proof?.(signal)).toEqual({ hit: false, detail: 'a has hits' });
  });
});
