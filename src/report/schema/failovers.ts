import { faultNames } from '../../model/fault.ts';
import { count, list, number, object, oneOf, orNull, text } from './nodes.ts';

const proportion = (what: string) =>
  object(
    what,
    {
      count: count('Failovers, number'),
      of: count('Failovers for which it could be decided, number'),
      upper: number('Exact one-sided upper bound on the probability (Clopper-Pearson)'),
    },
    ['of'],
  );

const quantile = (what: string) =>
  orNull(
    object(what, {
      value: number('In the sample, ms'),
      low: orNull(number('Lower end of its interval, ms; null: too few failovers')),
      high: orNull(number('Upper end of its interval, ms; null: too few failovers')),
    }),
  );

const stageName = oneOf(
  ['suspected', 'failed', 'promoted', 'served', 'silence'],
  'Stage of a failover, each from the one before; silence: from the last write to the first',
);

const statisticsProperties = {
  confidence: number('Confidence of every bound, from 0 to 1'),
  failovers: count('Failovers whose fault landed, number'),
  red: proportion('Failovers with a red check, or to blame for one of the whole run'),
  lossy: proportion('Failovers that lost an acknowledged write'),
  outageMs: object('Longest time without an acknowledged write of any one key, ms a failover', {
    p50: quantile('Median'),
    p95: quantile('95th percentile'),
    max: orNull(number('Longest, ms; null: none was decided')),
  }),
  stages: list(
    object('One stage', {
      stage: stageName,
      count: count('Failovers in which it happened, number'),
      meanMs: number('Mean, ms'),
      spreadMs: number('Standard deviation of the sample, ms'),
      trendMs: orNull(number('Slope of the least-squares line, ms a failover')),
    }),
    'How long each stage took',
  ),
};

export const statistics = object(
  'What several failovers prove together; null for fewer than two',
  statisticsProperties,
  ['stages'],
);

const trial = (what: string) =>
  object(what, {
    count: count('Failovers, number'),
    of: count('Failovers for which it could be decided, number'),
  });

const trialsProperties = {
  failovers: count('Failovers whose fault landed, number'),
  red: trial('Failovers with a red check, or to blame for one of the whole run'),
  lossy: trial('Failovers that lost an acknowledged write'),
  outagesMs: list(
    number('Longest outage of one failover, ms'),
    'Outages that could be decided, ms',
  ),
  stages: list(
    object('One stage', {
      stage: stageName,
      samples: list(
        object('One failover', {
          number: count('Its place among those that landed, number'),
          ms: number('How long it took, ms'),
        }),
        'The failovers in which it happened',
      ),
    }),
    'How long each stage took',
  ),
};

export const trials = object(
  'The result of each failover; those of several runs add up',
  trialsProperties,
  ['stages'],
);

const silence = (what: string) =>
  object(what, {
    faults: list(oneOf(faultNames, 'Fault'), 'Which'),
    modes: list(text('How the set-up recovered'), 'How the set-ups recovered'),
    count: count('Of how many, number'),
    totalMs: orNull(number('From the observer’s last write to its next, mean, ms')),
    beforeMs: orNull(number('The part of it before the exit, mean, ms')),
    farewellMs: orNull(number('From the fault to the exit, mean, ms')),
  });

export const beside = object(
  'Masters that were told to stop, compared with masters that were not',
  {
    graceful: silence('SIGTERM came first'),
    abrupt: silence('Nobody told the server'),
    hooks: list(text('Container'), 'Containers with a preStop hook'),
    hookMs: orNull(number('How much earlier writes stop with it, ms; null: not noticeably')),
  },
);
