import { describe, expect, test } from 'vitest';
import { findFault } from '../../../../src/fault/catalogue.ts';
import type { Injection } from '../../../../src/fault/fault.ts';
import type { FaultName, FaultTarget } from '../../../../src/model/fault.ts';
import { type FaultPlan, stepsOf } from '../../../../src/model/fault-step.ts';
import { type Cut, cutTable, type Disturbance } from '../../../../src/provider/disturbance.ts';

const target = (pod: string): FaultTarget => ({
  pod,
  uid: `uid-${pod}`,
  nodeId: 'n',
  ip: '10.0.0.1',
  role: 'master',
  slots: ['0-5460'],
});

/** Strikes two targets; the node of the pod named `fails` refuses. */
async function strike(
  name: FaultName,
  how: { fails?: string; healed?: boolean; state?: string; alone?: true } = {},
) {
  const log: string[] = [];
  const done: Disturbance[] = [];
  const provider = {
    name: 'embedded',
    disturb: async ({ name: pod }: { name: string }, disturbance: Disturbance) => {
      if (pod === how.fails) throw new Error(`no ${pod}`);
      done.push(disturbance);
      log.push(`disturb ${pod}`);
      return {
        proof: async () => ({ hit: how.state === undefined, detail: `process ${how.state}` }),
        heal: async () => {
          log.push(`heal ${pod}`);
          return how.healed !== true;
        },
      };
    },
  };
  const given = {
    provider,
    targets: [target('a'), target('b')],
    containerOf: () => 'redis',
    portOf: () => 6379,
    peersOf: () =>
      how.alone
        ? []
        : [
            { pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.3' },
            { pod: { name: 'd', uid: 'uid-d' }, ip: '10.0.0.4' },
          ],
    observerPod: () => ({ name: 'observer', uid: 'uid-o' }),
    faultId: 'f1',
    healAfterMs: 1000,
    signal: AbortSignal.timeout(1000),
  } as unknown as Injection;
  const holds = findFault(name).inject(given);
  return { log, done, holds: await holds?.catch((error: Error) => error.message) };
}

describe('node-level disturbances', () => {
  test('pause: the container of the server', async () => {
    expect((await strike('process-pause')).done[0]).toEqual({ how: 'pause', container: 'redis' });
  });
  test('partition: cuts off all peers, verified from one of them on the data port', async () => {
    const witness = { pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.1', port: 6379 };
    const from = ['10.0.0.3', '10.0.0.4'];
    expect((await strike('partition')).done[0]).toEqual({ how: 'cut', from, ports: null, witness });
  });
  test('partition-reset: the same, with TCP resets', async () => {
    const witness = { pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.1', port: 6379 };
    const cut = { how: 'cut', from: ['10.0.0.3', '10.0.0.4'], ports: null, witness };
    expect((await strike('partition-reset')).done[0]).toEqual({ ...cut, answer: 'reset' });
  });
  test('bus-partition: blocks the bus port for all peers, not the data port', async () => {
    const witness = { pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.1', port: 16379 };
    const cut = { how: 'cut', from: null, ports: [16379], witness };
    expect((await strike('bus-partition')).done[0]).toEqual(cut);
  });
  test('blackhole: drops everything that leaves the pod, and sends nothing back', async () => {
    const witness = { pod: { name: 'c', uid: 'uid-c' }, ip: '10.0.0.1', port: 6379 };
    const [cut] = (await strike('blackhole')).done;
    expect(cut).toEqual({ how: 'cut', from: null, ports: null, witness });
    const rules = cutTable('rkc-f1', cut as Cut);
    for (const device of ['iifname', 'oifname']) {
      expect(rules).toMatch(
        new RegExp(`${device} "lo" accept\\n.*nd-neighbor.* accept\\n +counter name hit drop`),
      );
    }
    expect(rules).not.toContain('reject');
  });
  test('blackhole of a single server: verified from the observer', async () => {
    const [cut] = (await strike('blackhole', { alone: true })).done;
    expect(cut).toMatchObject({ witness: { pod: { name: 'observer' } } });
  });
  test('stall: a pause that is never held, also beside held faults', async () => {
    expect((await strike('stall')).done[0]).toEqual({ how: 'pause', container: 'redis' });
    const held = { hold: 'auto', awayMs: 1000 };
    const steps = ['blackhole', 'stall'].map((fault) => ({ fault, ...held }));
    const notHeld = { fault: 'stall', hold: 'none', awayMs: null };
    expect(stepsOf({ steps } as unknown as FaultPlan)).toEqual([steps[0], notHeld]);
    expect(stepsOf({ name: 'stall', ...held } as FaultPlan)).toMatchObject([notHeld]);
  });
  test('heals earlier targets when a later one fails', async () => {
    const { log, holds } = await strike('partition', { fails: 'b' });
    expect(holds).toBe('no b');
    expect(log).toEqual(['disturb a', 'heal a']);
  });
  test('reports an early heal or a restarted process on release', async () => {
    const said = async (how: { healed?: boolean; state?: string }) => {
      const { holds } = await strike('process-pause', how);
      return Array.isArray(holds) ? holds[0]?.release(AbortSignal.timeout(1000)) : holds;
    };
    expect(await said({})).toBeNull();
    expect(await said({ healed: true })).toBe('it had healed before');
    expect(await said({ state: 'is gone' })).toBe('process is gone');
  });
});
