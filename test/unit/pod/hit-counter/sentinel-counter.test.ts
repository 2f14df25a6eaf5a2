import { expect, test, vi } from 'vitest';
import { systemClock } from '../../../../src/platform/clock.ts';
import { SentinelCounter } from '../../../../src/pod/hit-counter/sentinel-counter.ts';
import type { LinkOptions } from '../../../../src/pod/node-link.ts';

test('an idle counter asks the Sentinels every second, until it is closed', async ({
  onTestFinished,
}) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const find = vi.fn(async () => null);
  const counter = new SentinelCounter({ find }, { clock: systemClock } as LinkOptions);
  await vi.advanceTimersByTimeAsync(3500);
  expect(find).toHaveBeenCalledTimes(4);
  counter.close();
  await vi.advanceTimersByTimeAsync(3000);
  expect(find).toHaveBeenCalledTimes(4);
});
