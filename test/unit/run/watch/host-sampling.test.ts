import { expect, test, vi } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import { startHostSampling } from '../../../../src/run/watch/host-sampling.ts';

/** Host samples cover all the time before the verdict, and none arrives after it. */
test('the host is sampled once more when it is stopped, and never after', async () => {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval'] });
  try {
    const recorded: EventBody[] = [];
    const stop = startHostSampling({ record: (body) => void recorded.push(body) });
    vi.advanceTimersByTime(2500);
    expect(recorded.map(({ kind }) => kind)).toEqual(['host', 'host']);
    stop();
    expect(recorded).toHaveLength(3);
    vi.advanceTimersByTime(5000);
    stop();
    expect(recorded).toHaveLength(3);
  } finally {
    vi.useRealTimers();
  }
});

test('a stall is in the sample that spans it, even if no other timer has run since', () => {
  vi.useFakeTimers({ toFake: ['performance'] });
  try {
    const recorded: EventBody[] = [];
    const stop = startHostSampling({ record: (body) => void recorded.push(body) });
    vi.advanceTimersByTime(13_025);
    stop();
    expect(recorded).toMatchObject([{ kind: 'host', loopLagMs: 13_000 }]);
  } finally {
    vi.useRealTimers();
  }
});
