import { describe, expect, it } from 'vitest';
import { finalWorkerStates } from '../../../../../src/checker/applications/event-lines/final-states.ts';
import { faultAccounts } from '../../../../../src/checker/availability/fault-account.ts';
import { joinEvidence } from '../../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { podOf } from '../../../run/applications/event-lines/printing-pods.ts';
import { scriptRun } from '../../script.ts';
import { linesOf, type Printed, queue, redis, turns } from './printed.ts';

function states(printed: readonly Printed[], ...more: readonly RunEvent[]) {
  const { run, ...analysis } = joinEvidence(scriptRun({ events: (all) => [...more, ...all] }));
  const found = finalWorkerStates(run, faultAccounts(run, analysis, null), linesOf(printed));
  return Object.fromEntries(found.map(({ subject, state }) => [subject.name.split('/')[1], state]));
}

function running(name: string, kind: string): RunEvent {
  const owner = { kind, name: name.replace(/-\d+$/, '') };
  return { atUs: 0, kind: 'pod', part: 'other', pod: { ...podOf(name), owner } };
}

const sharing = (other: string, untilMs: number) =>
  queue({ worker: (ms) => (ms % 400 === 0 && ms < untilMs ? other : 'worker-1') });

describe('the final state of a workload that prints event lines', () => {
  it('works if it does at the end, however late it resumed', () => {
    expect(states([...queue({ workerBackMs: 69_000 }), ...turns()])).toEqual({
      web: 'works',
      worker: 'works',
      locker: 'works',
    });
    expect(states(sharing('worker-2', Infinity)).worker).toBe('works');
  });

  it('fails if jobs still wait for it', () => {
    expect(states(queue({ workerBackMs: Infinity }))).toEqual({ web: 'works', worker: 'fails' });
  });

  it.each([12_100, 60_100, 94_100])('is unknown if its lines end at %i ms', (endMs) => {
    const cut = [...queue(), ...turns()].filter(([ms]) => ms < endMs);
    expect(states(cut)).toMatchObject({ web: 'unknown', locker: 'unknown' });
  });

  it.each([redis.downMs, 40_000])(
    'is unknown if it or a pod stops at %i ms beside working ones',
    (ms) => {
      expect(states(sharing('worker-2', ms)).worker).toBe('unknown');
      expect(states(sharing('spare-1', ms))).toMatchObject({ worker: 'works', spare: 'unknown' });
      expect(states(turns().filter(([atMs, pod]) => atMs < ms || pod === 'locker-0')).locker).toBe(
        'unknown',
      );
    },
  );

  it('does not miss a pod that was replaced', () => {
    expect(
      states(sharing('worker-2', redis.downMs), running('worker-1', 'Deployment')).worker,
    ).toBe('works');
  });

  it('leaves out a Job that finished, but not one that hangs', () => {
    const lines = queue({ producer: 'batch-1' }).filter(([ms]) => ms < 40_100);
    expect(states(lines)).toEqual({ worker: 'works' });
    expect(states(lines, running('batch-1', 'Job')).batch).toBe('unknown');
  });

  it('does not miss a standby whose lock another pod keeps renewing', () => {
    const lines = turns()
      .filter((line) => line[2] === 'acquired')
      .map(
        ([ms, , event, id]): Printed => [
          ms,
          ms < redis.downMs ? 'leader-0' : 'leader-1',
          event,
          id,
          2000,
        ],
      );
    expect(states(lines)).toEqual({ leader: 'works' });
  });
});
