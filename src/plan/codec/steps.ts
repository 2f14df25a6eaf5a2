import type { FaultName, HoldMode } from '../../model/fault.ts';
import { faultNames } from '../../model/fault.ts';
import { returnTimes, triggers } from '../../model/schema/names.ts';
import type { TargetSpec } from '../../model/target.ts';
import { checkIds, checkTraits } from '../../model/verdict/checks.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import { type Codec, choice, duration, flag, integer, listOf, text } from './codec.ts';
import { stepList } from './maps.ts';
import { target } from './target.ts';

/**
 * One step as the plan file gives it. For what it leaves out, the plan's general settings apply.
 */
export interface StepValues {
  readonly fault?: FaultName;
  readonly target?: TargetSpec;
  readonly hold?: HoldMode;
  readonly awayMs?: number;
  readonly graceSeconds?: number;
  readonly strength?: string;
  readonly durationMs?: number;
  readonly return?: (typeof returnTimes)[number];
  readonly pauseMs?: number;
  readonly overlap?: boolean;
  readonly when?: (typeof triggers)[number];
  readonly crash?: boolean;
  readonly mustFail?: readonly CheckId[];
}

export const faultName = choice(faultNames, 'a fault that `redis-k8s-chaos help run --all` lists');

/** The first judges the expectation, and no plan's own run has the others. */
const neverExpected: readonly CheckId[] = [
  'expected-failure',
  'settings-applied',
  'service-keeps-master',
];

/** The checks that a plan may expect to fail. */
export const checksThatFail = checkIds.filter(
  (id) => checkTraits[id].canFail && !neverExpected.includes(id),
);

/** `faults.steps`; settings that `faults` has too are named as there. */
export function steps(): Codec<readonly StepValues[]> {
  return stepList<StepValues>(
    {
      fault: { key: 'fault', reach: 'nothing', codec: faultName, description: 'What is done' },
      target: {
        key: 'target',
        reach: 'nothing',
        codec: target(),
        description: 'The victim to choose',
      },
      hold: {
        key: 'hold',
        reach: 'nothing',
        codec: choice(['auto', 'none']),
        description:
          'Whether a deleted pod is kept down until its replica is promoted, and a while longer',
      },
      awayMs: {
        key: 'away',
        reach: 'nothing',
        codec: duration(),
        description: 'How much longer a held pod stays down once its replica is promoted',
      },
      graceSeconds: {
        key: 'graceSeconds',
        reach: 'nothing',
        codec: integer(0, 3600),
        description: 'Grace period of the delete; 0 forces it',
      },
      strength: {
        key: 'strength',
        reach: 'nothing',
        codec: text({ expected: 'a strength with its unit, e.g. 200ms or 30%' }),
        description: 'How strong it is, for a fault that takes a strength: 200ms, 30%',
      },
      durationMs: {
        key: 'duration',
        reach: 'nothing',
        codec: duration(),
        description: 'How long it lasts, for a fault that takes a duration',
      },
      return: {
        key: 'return',
        reach: 'nothing',
        codec: choice(returnTimes),
        description: 'For master-delete, or process-kill on embedded: when the master comes back',
      },
      pauseMs: {
        key: 'pause',
        reach: 'nothing',
        codec: duration(),
        description: 'How long nothing is done before it',
        idle: 0,
      },
      overlap: {
        key: 'overlap',
        reach: 'nothing',
        codec: flag(),
        description: 'Whether it begins while the step before it is in force',
        idle: false,
      },
      when: {
        key: 'when',
        reach: 'nothing',
        codec: choice(triggers),
        description: 'The state of the steps before it for which it waits; it implies overlap',
      },
      crash: {
        key: 'crash',
        reach: 'nothing',
        codec: flag(),
        description: 'Whether a lone server may return from this sudden death to its last snapshot',
        idle: false,
      },
      mustFail: {
        key: 'mustFail',
        reach: 'nothing',
        codec: listOf(choice(checksThatFail)),
        description: 'Checks that must fail after it; any other outcome fails the run',
      },
    },
    { aliases: { name: 'fault' } },
  );
}
