import { describe, expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import { releaseHolds } from '../../../../../src/run/fault/inject/release.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { victim } from '../../../checker/script-plan.ts';
import { podOf, serverView } from '../../../topology/replication-world.ts';

test('gives each hold its own release timeout', async () => {
  const late: boolean[] = [];
  const never = (signal: AbortSignal) =>
    new Promise<null>((_, reject) => {
      signal.addEventListener('abort', () => reject(signal.reason));
    });
  const noted = async (signal: AbortSignal) => {
    late.push(signal.aborted);
    return null;
  };
  const recorded: EventBody[] = [];
  const context = { recorder: { record: (event: EventBody) => recorded.push(event) } };
  const injected = {
    fault: { name: 'dns', releasesWithinMs: 20 },
    step: { hold: 'auto' },
    holds: [
      { what: 'pod a', release: never },
      { what: 'pod b', release: noted },
    ],
    progress: { promoted: false, released: false },
  };
  const released = releaseHolds(
    context as unknown as TopologyContext,
    injected as unknown as InjectedFault,
  );
  await expect(released).rejects.toThrow(/cannot release pod a: no answer within 20 ms/);
  expect(late).toEqual([false]);
});

describe('a hold that ended before its release', () => {
  const containers = [{ name: 'redis' }, { name: 'sentinel', restarts: 1 }];
  const pod = { ...podOf(0), containers };
  /**
   * The events besides the release; the server's run_id is `run-0`, and its Sentinel restarted
   * once.
   */
  const recordedOf = async (
    role: 'master' | 'sentinel',
    before: string,
    endsWithRestart = true,
  ) => {
    const recorded: EventBody[] = [];
    const target = { ...victim, role, container: role === 'master' ? 'redis' : role };
    const world = {
      views: new Map([[victim.uid, serverView(0, null)]]),
      pods: new Map([[victim.uid, { pod }]]),
    };
    const context = { recorder: { world, record: (event: EventBody) => recorded.push(event) } };
    const injected = {
      fault: { name: 'process-pause', endsWithRestart },
      step: { hold: 'auto' },
      targets: [target],
      runIds: new Map([[victim.uid, before]]),
      holds: [{ what: 'pod a', release: async () => 'process 7 is gone' }],
      progress: { promoted: false, released: false },
    };
    await releaseHolds(context as unknown as TopologyContext, injected as unknown as InjectedFault);
    return recorded.flatMap((event) => {
      if (event.kind === 'note') return ['note'];
      return event.kind === 'fault' && !event.stage.startsWith('release') ? [event.stage] : [];
    });
  };
  test('is only noted when the kubelet restarted the paused process', async () => {
    expect(await recordedOf('master', 'run-before')).toEqual(['note']);
    expect(await recordedOf('sentinel', '0')).toEqual(['note']);
  });
  test('counts as missed when nothing restarted, or a restart does not end the fault', async () => {
    expect(await recordedOf('master', 'run-0')).toEqual(['missed']);
    expect(await recordedOf('sentinel', '1')).toEqual(['missed']);
    expect(await recordedOf('master', 'run-before', false)).toEqual(['missed']);
  });
});
