import { expect, test } from 'vitest';
import type { Injection } from '../../../../src/fault/fault.ts';
import { containerRestart } from '../../../../src/fault/node/container-restart.ts';
import { victim } from '../../checker/script-plan.ts';

function inject(kill: (container: string, signal: string) => Promise<void>) {
  return containerRestart.inject({
    targets: [victim],
    runningContainersOf: () => ['redis', 'sentinel'],
    provider: { signalProcess: (_: unknown, name: string, signal: string) => kill(name, signal) },
  } as unknown as Injection);
}

test('kills every container without waiting for the one before', async () => {
  const killed: string[] = [];
  const { promise, resolve } = Promise.withResolvers<void>();
  const injected = inject((container, signal) => {
    killed.push(`${signal} ${container}`);
    return promise;
  });
  expect(killed).toEqual(['SIGKILL redis', 'SIGKILL sentinel']);
  resolve();
  expect(await injected).toEqual([]);
});

test('fails when one container cannot be killed', async () => {
  const injected = inject(async (container) => {
    if (container === 'sentinel') throw new Error('no such process');
  });
  await expect(injected).rejects.toThrow('no such process');
});
