import { expect, test } from 'vitest';
import {
  barePod,
  containerOf,
  idle,
  type PodStatus,
  shell,
  statusOf,
  type Workbench,
} from './workbench.ts';

/** Reboots workers with all their pods, so it runs apart from the suite, whose cluster has none. */
export function rebootContract(bench: Workbench): void {
  test('a reboot starts only the containers that their restart policy starts again', async () => {
    const labels = bench.owns('policies');
    const containers = [shell('true', { name: 'done' }), shell(idle)];
    await bench.apply(
      barePod('never', labels, { restartPolicy: 'Never', containers }),
      barePod('on-failure', labels, { restartPolicy: 'OnFailure', containers }),
    );
    const doneOf = (status: PodStatus) =>
      status.containerStatuses?.find(({ name }) => name === 'done');
    const isHalfDone = (restarts: number) => (_: unknown, status: PodStatus) =>
      doneOf(status)?.state.terminated !== undefined &&
      containerOf(status)?.ready === true &&
      containerOf(status)?.restartCount === restarts;
    await bench.pod('on-failure', 'half done', isHalfDone(0));
    await bench.pod('never', 'half done', isHalfDone(0));
    const nodes = (await bench.pods('policies')).map(
      ({ spec }) => (spec as { nodeName: string }).nodeName,
    );
    for (const node of new Set(nodes)) {
      await bench.provider.breakNode?.(node, 'stop', { healAfterMs: 120_000 }, bench.signal);
      await bench.provider.healNode?.(node, bench.signal);
    }

    const restarted = await bench.pod('on-failure', 'restarted', isHalfDone(1));
    expect(doneOf(statusOf(restarted))?.restartCount).toBe(0);
    const failed = await bench.pod('never', 'failed', (_, { phase }) => phase === 'Failed');
    expect(containerOf(statusOf(failed))).toMatchObject({
      restartCount: 0,
      state: { terminated: { exitCode: 255, reason: 'Unknown' } },
    });

    // The start after the reboot was the first restart, so the next one meets the back-off.
    const { name, uid = '' } = restarted.metadata;
    await bench.provider.signalProcess?.({ name, uid }, 'main', 'SIGKILL', bench.signal);
    await bench.until('an event about the back-off', async () => {
      const events = await bench.provider.list('Event', null, bench.signal);
      const about = events.filter((one) => (one.involvedObject as { name?: string }).name === name);
      return about.some(({ reason }) => reason === 'BackOff') || 'none';
    });
  });
}
