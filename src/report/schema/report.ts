import { faultNames } from '../../model/fault.ts';
import { checkIds, verdictStepIds } from '../../model/finding.ts';
import { providerNames, topologyNames } from '../../model/plan.ts';
import { beside, statistics, trials } from './failovers.ts';
import {
  closedSet,
  count,
  flag,
  list,
  number,
  object,
  oneOf,
  orNull,
  type SchemaNode,
  text,
} from './nodes.ts';
import { resolvedPlanSchema } from './plan.ts';

const moment = (what: string) =>
  orNull(number(`${what}, ms since run start; null: it did not happen`));

const timeline = object(
  'Moments of one victim',
  {
    injectedMs: moment('We had injected the fault'),
    lastAckMs: moment(
      'Last success of the observer’s own INCR on the victim’s slots before the outage',
    ),
    stoppedMs: moment('The container’s exit'),
    suspectedMs: moment('A peer first flags the victim as fail?'),
    failedMs: moment('A peer first flags the victim as fail'),
    promotedMs: moment('A replica says that it is now the master of the victim’s slots'),
    switchedMs: moment('A majority of the Sentinels name the new master'),
    firstAckMs: moment('First success of the observer’s own INCR after the outage'),
    firstOkMs: moment('First success through the LoadBalancer on the victim’s slots'),
    endpointMs: moment('No Service leads to the victim’s old address any more'),
    podReadyMs: moment('The victim’s pod is ready again'),
    redundantMs: moment('As many replicas are in sync as before'),
  },
  // Reports of earlier versions, which may be baselines, do not have it.
  ['switchedMs'],
);

const target = object('The victim, as it was right before the fault', {
  pod: text('Pod name'),
  uid: text('Pod uid'),
  nodeId: orNull(text('Redis node id; null outside cluster mode')),
  ip: text('Pod address'),
  role: oneOf(['master', 'slave', 'sentinel', 'proxy'], 'Role that it reported'),
  slots: orNull(
    list(text('Slot range such as 0-5460'), 'Slots it owned; null outside cluster mode'),
  ),
});

const standings = ['pass', 'fail', 'inconclusive', 'excused'];

const adjustment = object('A change that one step made', {
  step: oneOf(verdictStepIds, 'Verdict step'),
  from: oneOf(standings, 'Result before the step'),
  to: oneOf(standings, 'Result after the step; excused: reported, but decides nothing'),
});

const warning = object('A risk that the run saw but did not provoke', {
  id: text('Stable id of the warning'),
  message: text('What was seen, and why it is a risk'),
  evidence: list(text('A line that a person can verify'), 'Evidence'),
});

const check = object(
  'What one check found',
  {
    id: oneOf(checkIds, 'Check'),
    verdict: closedSet(['pass', 'fail', 'inconclusive'], 'Result of the check'),
    expected: text('What must hold'),
    observed: text('What was seen'),
    evidence: list(text('A line that a person can verify'), 'Evidence, the newest or worst first'),
    faultId: text('The fault that the check is about; left out for the whole run'),
    why: text('For a red check: the known cause that it matches'),
    note: text('Something worth knowing although the check holds'),
    adjustments: list(adjustment, 'The verdict steps that changed what the check saw, in order'),
    contradiction: oneOf(
      ['sure', 'possible'],
      'A contradiction, which no claim excuses; possible: unless the storage was lost with the fault',
    ),
    unanswered: flag('Inconclusive because the set-up did not answer'),
    starved: flag('Inconclusive because the machine of the run stood still'),
    expectedRed: flag(
      'Red as expected by the claims or the plan, so it does not decide the verdict',
    ),
    asPlanned: flag('Red because the plan asks for it, or together with such a check'),
  },
  [
    'faultId',
    'why',
    'note',
    'adjustments',
    'contradiction',
    'unanswered',
    'starved',
    'expectedRed',
    'asPlanned',
  ],
);

const draw = object('A choice that the seed made', {
  of: text('What was chosen from'),
  among: list(text('Pod name'), 'All candidates, sorted'),
  drawn: text('Pod name'),
});

const faultProperties = {
  id: text('Fault id'),
  name: oneOf(faultNames, 'Fault'),
  hold: oneOf(['auto', 'none'], 'Whether the pod was kept down'),
  target,
  mode: oneOf(
    ['promoted', 'restarted', 'wiped', 'drifted', 'unrecovered'],
    'How the set-up recovered',
  ),
  timeline,
  predictedMs: orNull(
    object('Predicted promotion, counted from the container’s exit', {
      lowMs: number('Lower end, ms'),
      highMs: number('Upper end, ms'),
    }),
  ),
  oldIp: orNull(text('Address of the pod before')),
  newIp: orNull(text('Address of the pod after')),
  verdict: closedSet(
    ['pass', 'fail', 'inconclusive'],
    'The worst result of the checks of this fault',
  ),
  draws: list(draw, 'The choices that the seed made'),
};

const fault = object('One victim of one fault', faultProperties, ['verdict', 'draws']);

const operations = object(
  'The results of the requests',
  {
    attempted: count('Requests started, number'),
    ok: count('Acknowledged, number'),
    rejected: count('Certainly not applied, number'),
    indeterminate: count('Without a known outcome, number'),
    lost: count('Acknowledged and missing from the ledger, or else from the total, number'),
    lostExact: flag('False when lost is only a lower bound'),
    phantom: count('Rejected but in the ledger, number'),
    duplicate: count('More than once in the ledger, or else surplus increments, number'),
    duplicateExact: flag('False when duplicate is only a lower bound'),
    stale: count('Acknowledged with a number that was already passed, number'),
    finalCounter: orNull(number('Final value of the counter; null: it could not be read')),
    latencyUs: object('Latency of acknowledged requests, from their scheduled start', {
      p50: orNull(number('Median, µs')),
      p95: orNull(number('95th percentile, µs')),
      p99: orNull(number('99th percentile, µs')),
      max: orNull(number('Largest, µs')),
    }),
    longestOutageMs: orNull(
      number('Longest time without an acknowledged write of any one key at the LoadBalancer, ms'),
    ),
  },
  ['lostExact', 'duplicateExact'],
);

const environment = object('What it ran on', {
  provider: oneOf(providerNames, 'Provider'),
  kubernetes: text('Version of Kubernetes; embedded for the embedded provider'),
  redis: text('Version of the servers, as INFO gives it'),
  topology: oneOf([...topologyNames, 'unknown'], 'Topology'),
  fidelity: list(text('One line'), 'Fields without effect, mapped images, missing fidelity'),
  host: object('The machine of the harness', {
    platform: text('Platform'),
    cpus: count('CPUs, number'),
    node: text('Version of Node.js'),
  }),
  clockErrorMs: orNull(number('Largest possible error between the observer’s clock and ours, ms')),
});

/** The parts that comparing and merging need. Every version writes them, except `warnings`. */
const compared = {
  tool: object(
    'The program that wrote the report',
    {
      version: text('Version of redis-k8s-chaos'),
      checks: list(oneOf(checkIds, 'Check'), 'All checks that this version has'),
    },
    ['checks'],
  ),
  run: object('Which run', {
    id: text('Run id'),
    seed: number('Seed of all choices'),
    startedAt: text('Wall-clock time of run start, ISO 8601'),
    wallMs: number('Length of the run, ms'),
  }),
  environment,
  verdict: closedSet(['pass', 'fail', 'inconclusive', 'error'], 'The verdict'),
  reasons: list(text('One reason'), 'Reasons for the verdict, the decisive one first'),
  checks: list(check, 'The results of the checks; one that does not apply is absent'),
  faults: list(
    fault,
    'The faults in order, with an entry for each victim; victims of the same fault have the same id',
  ),
  operations,
  warnings: list(warning, 'Risks; they change the exit code only with --fail-on warning'),
};
export const comparedSchema: SchemaNode = object(
  'The parts of a report that are compared',
  {
    ...compared,
    plan: object('What was asked', {
      faults: object('Faults', { name: text('Fault') }),
      load: object('Load', { rate: number('Requests a second') }),
    }),
  },
  ['warnings'],
);

/** JSON Schema (2020-12) of report.json. */
export const reportSchema: SchemaNode = {
  $schema: 'https://json-schema.org/draft/2020-12/schema',
  title: 'Report of redis-k8s-chaos',
  ...object(
    'Report of one run. Times are ms since run start unless stated otherwise',
    {
      schemaVersion: { const: 1, description: 'Version of this format' },
      ...compared,
      plan: resolvedPlanSchema,
      statistics: orNull(statistics),
      trials,
      beside: orNull(beside),
      notApplicable: list(
        oneOf(checkIds, 'Check'),
        'In the output of `check`: the checks that were added after the version that wrote the report',
      ),
      evidence: list(
        object('One file', {
          file: text(
            'Path below the report folder; report.json#/PART for a part of report.json itself',
          ),
          sha256: text(
            'SHA-256 of its bytes in hexadecimal; for a part of report.json, of its JSON with sorted keys and no spaces',
          ),
        }),
        'The evidence for the verdict, as the run wrote it',
      ),
      phases: list(
        object('One phase', {
          name: text('Phase'),
          beginMs: number('Begin, ms since run start'),
          endMs: number('End, ms since run start'),
        }),
        'The phases of the run, in the order in which they began',
      ),
      time: object('How the time was spent', {
        redisMs: number('Redis forming, syncing, failing over, recovering, ms'),
        windowsMs: number('Observation before and after the faults, ms'),
        clusterMs: number('Creating the cluster and getting the pods ready, ms'),
        toolMs: number('The rest, which the tool itself needed, ms'),
      }),
    },
    ['warnings', 'trials', 'beside', 'notApplicable'],
  ),
};
