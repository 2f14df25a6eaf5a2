import { recoveryMode } from './fault.ts';
import { faultNames } from './names.ts';
import {
  count,
  flag,
  list,
  migrated,
  number,
  object,
  oneOf,
  optional,
  orNull,
  text,
} from './nodes.ts';

const proportion = (what: string) =>
  object(what, {
    count: count('Failovers, number'),
    of: migrated(count('Failovers for which it could be decided, number')),
    upper: number('Exact one-sided upper bound on the probability (Clopper-Pearson)'),
  });

const quantile = (what: string) =>
  orNull(
    object(what, {
      value: number('In the sample, ms'),
      low: orNull(number('Lower end of its interval, ms; null: too few failovers')),
      high: orNull(number('Upper end of its interval, ms; null: too few failovers')),
    }),
  );

const distribution = (what: string) =>
  object(what, {
    p50: quantile('Median'),
    p95: quantile('95th percentile'),
    max: orNull(number('Longest, ms; null: none was decided')),
  });

const stageName = oneOf(
  ['suspected', 'failed', 'promoted', 'served', 'silence'],
  'Stage of a failover, each from the one before; silence: from the last write to the first',
);

export const statistics = object('What several failovers prove together; null for fewer than two', {
  confidence: number('Confidence of every bound, from 0 to 1'),
  failovers: count('Failovers whose fault landed, number'),
  superseded: optional(count('Undecided attempts that another attempt decided, number')),
  untimed: optional(count('Attempts that the distributions leave out as undecided, number')),
  red: proportion('Failovers with a failed check, or that caused one of the whole run to fail'),
  lossy: proportion('Failovers that lost an acknowledged write'),
  outageMs: distribution(
    'Longest time without an acknowledged write of any one key, ms a failover',
  ),
  survivingGapMs: optional(
    distribution(
      'Longest gap between surviving writes, ms a failover; left out when it is the same',
    ),
  ),
  stages: optional(
    list(
      object('One stage', {
        stage: stageName,
        count: count('Failovers in which it happened, number'),
        meanMs: number('Mean, ms'),
        spreadMs: number('Standard deviation of the sample, ms'),
        trendMs: orNull(number('Slope of the least-squares line, ms a failover')),
      }),
      'How long each stage took',
    ),
  ),
});

const trial = (what: string) =>
  object(what, {
    count: count('Failovers, number'),
    of: count('Failovers for which it could be decided, number'),
  });

export const trials = object('The result of each failover; those of several runs add up', {
  failovers: count('Failovers whose fault landed, number'),
  superseded: optional(count('Undecided attempts that another attempt decided, number')),
  red: trial('Failovers with a failed check, or that caused one of the whole run to fail'),
  lossy: trial('Failovers that lost an acknowledged write'),
  outagesMs: list(
    number('Longest outage of one failover, ms'),
    'Outages that could be decided, ms',
  ),
  survivingGapsMs: optional(
    list(
      number('Longest gap between surviving writes of one failover, ms'),
      'In the order of outagesMs, ms; left out when they are the same',
    ),
  ),
  stages: optional(
    list(
      object('One stage', {
        stage: stageName,
        samples: list(
          object('One failover', {
            number: count('Its place among those that landed, number'),
            ms: number('How long it took, ms'),
          }),
          'The failovers in which it happened',
        ),
        mixed: optional(flag('The samples come from different faults, so they have no trend')),
      }),
      'How long each stage took',
    ),
  ),
});

const writeOutage = (what: string) =>
  object(what, {
    faults: list(oneOf(faultNames, 'Fault'), 'Which'),
    modes: list(recoveryMode, 'How the set-ups recovered'),
    count: count('Of how many, number'),
    totalMs: orNull(number('From the observer’s last write to its next, mean, ms')),
    beforeMs: orNull(number('The part of it before the exit, mean, ms')),
    farewellMs: orNull(number('From the fault to the exit, mean, ms')),
  });

export const stopModeComparison = object(
  'Masters that were told to stop, compared with masters that were not',
  {
    graceful: writeOutage('SIGTERM came first'),
    abrupt: writeOutage('No signal came first: a kill, or a node without power'),
    hooks: list(text('Container'), 'Containers with a preStop hook'),
    hookMs: orNull(number('How much earlier writes stop with it, ms; null: not noticeably')),
  },
);
