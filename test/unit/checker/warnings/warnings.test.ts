import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/finding.ts';
import { storyOf } from '../small-story.ts';
import { evidenceOf, storedRun } from '../stored/stored-run.ts';

describe('master-without-persistence', () => {
  const judged = (persists: boolean, held = true) => {
    const evidence = evidenceOf(storedRun('sentinel'));
    const events = evidence.events.map((event): RunEvent => {
      if (event.kind === 'snapshot') return { ...event, persists };
      return !held && event.kind === 'fault' && event.stage === 'injected'
        ? { ...event, held }
        : event;
    });
    const { verdict, warnings } = evaluate({ ...evidence, events });
    return { verdict, warning: warnings.find(({ id }) => id === 'master-without-persistence') };
  };

  test('is raised once for all held masters, and the run still passes', () => {
    const { verdict, warning } = judged(false);
    expect(verdict).toBe('pass');
    expect(warning?.evidence).toEqual([
      expect.stringContaining('fault f2'),
      expect.stringContaining('fault f1'),
    ]);
  });

  test('is not raised for masters that persist their data', () => {
    expect(judged(true).warning).toBeUndefined();
  });

  test('is not raised when the master was not held down', () => {
    expect(judged(false, false).warning).toBeUndefined();
  });
});

test('a risk that checks report after several faults is one warning with the last message', () => {
  const after = (faultId: string, message: string): Finding => ({
    ...{ id: 'no-ghosts', verdict: 'pass', expected: '', observed: '', evidence: [], faultId },
    risks: [{ id: 'sentinel-reset', message }],
  });
  expect(warningsOf(storyOf([]), [after('f1', 'first'), after('f2', 'second')])).toEqual([
    {
      id: 'sentinel-reset',
      message: 'second',
      evidence: ['seen by no-ghosts after fault f2', 'seen by no-ghosts after fault f1', 'first'],
    },
  ]);
});
