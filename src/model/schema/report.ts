import { checkIds } from '../verdict/checks.ts';
import { client } from './clients.ts';
import { eventLineResults } from './event-line-results.ts';
import { statistics, stopModeComparison, trials } from './failovers.ts';
import { fault, survivingGap } from './fault.ts';
import { finding, warning } from './finding.ts';
import { patch } from './fix.ts';
import { providerNames, topologyNames } from './names.ts';
import {
  closedSet,
  constant,
  count,
  flag,
  jsonSchemaOf,
  list,
  migrated,
  number,
  object,
  oneOf,
  optional,
  orNull,
  text,
} from './nodes.ts';
import { notJudged } from './not-judged.ts';
import { faultList, plan } from './plan.ts';
import { probeResult } from './probe-results.ts';
import { projection } from './projection.ts';
import { routeResult } from './route-results.ts';
import { workloadResult } from './workload-results.ts';

const writeOutage = {
  longestOutageMs: orNull(
    number('Longest time without an acknowledged write of any one key at the LoadBalancer, ms'),
  ),
  longestSurvivingGap: optional(
    object(
      'Longest gap between surviving writes of any one key, which is shown as the RTO. Writes from before the fault that lost them count as surviving',
      {
        ...survivingGap,
        lossesKnown: flag(
          'False when it is not known which writes were lost, as without a ledger; all then count as surviving',
        ),
        heldMs: optional(
          number(
            'The part of it in which the run kept a fault in force whose release ended it, ms',
          ),
        ),
      },
    ),
  ),
  outageBudget: optional(
    object('The budget of the fault with the longest write outage', {
      ms: orNull(
        number('Longest time allowed without an acknowledged write, ms; null: no budget applies'),
      ),
      parts: optional(
        list(
          object('A term', { name: text('What it is for'), ms: number('Its length, ms') }),
          'The terms, if the budget is a sum',
        ),
      ),
      afterRefusal: optional(
        flag('The time in which the fault itself blocks writes does not count'),
      ),
      countedMs: optional(
        number("The longest outage without the run's hold, ms; left out where the hold counts"),
      ),
    }),
  ),
};

const attemptFigures = {
  ...writeOutage,
  probes: list(probeResult, 'The probes in these attempts'),
  workloads: list(workloadResult, 'The workloads in these attempts'),
};

const attempts = object(
  'The figures of marked and unmarked attempts; left out when none is marked',
  {
    marks: list(
      object('One marked attempt', {
        faultId: text('Fault id'),
        stalled: flag('A stall of the host is the reason'),
      }),
      'The attempts with an outage that a stall left undecided, or that another attempt decided',
    ),
    marked: object('Their figures, which the headline includes', attemptFigures),
    unmarked: object('The figures of the others, which compare and trend use', attemptFigures),
  },
);

const operations = object('The results of the requests', {
  attempted: count('Requests started, number'),
  ok: count('Acknowledged, number'),
  rejected: count('Certainly not applied, number'),
  indeterminate: count('Without a known outcome, number'),
  lost: count('Acknowledged and missing from the ledger, or else from the total, number'),
  lostExact: optional(flag('False when lost is only a lower bound')),
  phantom: count('Rejected but in the ledger, number'),
  duplicate: count('More than once in the ledger, or else surplus increments, number'),
  duplicateExact: optional(flag('False when duplicate is only a lower bound')),
  stale: count('Acknowledged with a number that was already passed, number'),
  finalCounter: orNull(
    number('Final value of one counter, hits if the load has that key; null: it could not be read'),
  ),
  latencyUs: object('Latency of acknowledged requests, from their scheduled start', {
    p50: orNull(number('Median, µs')),
    p95: orNull(number('95th percentile, µs')),
    p99: orNull(number('99th percentile, µs')),
    max: orNull(number('Largest, µs')),
  }),
  ...writeOutage,
  jobs: optional(
    object('With a queue workload: what the consumers did', {
      processed: count('Jobs that were processed, number'),
      redelivered: count('Deliveries of a job after its first, number'),
      unprocessed: count('Acknowledged, not processed and not known to be lost, number'),
      longestPauseMs: orNull(number('Longest time without a processed job of any one queue, ms')),
    }),
  ),
  missedMessages: optional(
    count('With the pubsub workload: published and not heard by the subscriber, number'),
  ),
  generators: optional(
    object('The pods that sent the load; left out when the run sent it itself', {
      count: count('Generator pods, number'),
      clockErrorMs: number('Largest possible error of a request’s times, ms'),
      lost: count('Pods that the run gave up, number'),
      unreported: count('Their requests without a report, a part of indeterminate, number'),
    }),
  ),
});

const chart = object('A Helm chart', {
  name: text('Its name in Chart.yaml'),
  version: text('Its version'),
  appVersion: orNull(text('Its appVersion')),
  release: text('Name of the release'),
});

const environment = object('What it ran on', {
  provider: oneOf(providerNames, 'Provider'),
  kubernetes: text('Version of Kubernetes; embedded for the embedded provider'),
  redis: text('Version of the servers, as INFO gives it'),
  topology: oneOf([...topologyNames, 'unknown'], 'Topology'),
  charts: optional(list(chart, 'The charts that were installed, in order; left out without any')),
  images: optional(
    list(text('NAME:TAG, with @DIGEST where the runtime gave one'), 'The images of the set-up'),
  ),
  manifests: optional(
    list(
      object('One object', {
        object: text('KIND/NAME'),
        sha256: text('SHA-256 of its redacted content, without its metadata and the run id'),
      }),
      'The objects of the set-up, except Secrets',
    ),
  ),
  fidelity: list(text('One line'), 'Fields without effect, mapped images, missing fidelity'),
  gaps: optional(list(text('One line'), 'What the run could not do as production would')),
  standIns: optional(
    list(
      object('One stand-in', {
        kind: closedSet(['secret', 'storage-class', 'node-label'], 'What it stands in for'),
        name: text('The name of the Secret or the StorageClass, or the label as KEY=VALUE'),
        text: text('One line, without secret values'),
      }),
      'What --only-redis made up in place of what production supplies',
    ),
  ),
  // A list of its own, because the kinds above are a closed set.
  claimStandIns: optional(
    list(
      object('One stand-in for a claim', {
        kind: closedSet(['claim'], 'What it stands in for'),
        name: text('The name of the PersistentVolumeClaim'),
        text: text('One line'),
      }),
      'The claims that --only-redis made up, because a workload mounts them and no file declares them',
    ),
  ),
  replacedImages: optional(
    list(
      object('One replacement', {
        image: text('The image that the manifests name'),
        original: text('The public image that ran in its place'),
        reason: closedSet(
          ['not-found', 'denied', 'no-address', 'no-registry'],
          "The registry's answer; no-address also when the pull fails without a refusal; no-registry on embedded, which asks none",
        ),
      }),
      'The images that could not be had, and ran as their public originals',
    ),
  ),
  secondRun: optional(
    oneOf(
      ['host-stall', 'early-probes'],
      'Why the plan ran a second time; absent in a first run. Only releases up to 1.8.0 wrote early-probes',
    ),
  ),
  loweredRequests: optional(text('Which resource requests were lowered to fit on kind')),
  redisService: optional(
    object('The Service through which the built-in app reached Redis; left out without that app', {
      name: text('Its name'),
      port: count('Its port'),
      reason: text('Why it was chosen, as a clause that follows "because"'),
      others: optional(
        list(
          text('Its name'),
          'The other Services of the data port; left out with --through, a proxy, Sentinels or a cluster',
        ),
      ),
      overSentinels: optional(
        flag('Set for a proxy that the run chose by itself over the Sentinels'),
      ),
    }),
  ),
  host: object('The machine of the harness', {
    platform: text('Platform'),
    cpus: count('CPUs, number'),
    node: text('Version of Node.js'),
    stalledShare: optional(
      number('Share of the time from the faults to the recovery in which it stalled, from 0 to 1'),
    ),
  }),
  clockErrorMs: orNull(number('Largest possible error between the observer’s clock and ours, ms')),
});

const data = object('The data that the run wrote before the load', {
  keys: count('Keys, number'),
  bytes: count('Their size at 1 KiB a key, bytes'),
  churnedKeys: optional(count('Acknowledged rewrites during the run, number')),
  reason: optional(text('Why there was none, or less than the default')),
});

/** The parts that comparing and merging need. Every version writes them, except `warnings`. */
const compared = {
  tool: object('The program that wrote the report', {
    version: text('Version of redis-k8s-chaos'),
    checks: optional(list(oneOf(checkIds, 'Check'), 'All checks that this version has')),
  }),
  run: object('Which run', {
    id: text('Run id'),
    seed: number('Seed of all choices'),
    startedAt: text('Wall-clock time of run start, ISO 8601'),
    wallMs: number('Length of the run, ms'),
  }),
  environment,
  verdict: closedSet(['pass', 'fail', 'inconclusive', 'error'], 'The verdict'),
  reasons: list(text('One reason'), 'Reasons for the verdict, the decisive one first'),
  checks: list(finding, 'The results of the checks; one that does not apply is absent'),
  superseded: optional(
    list(finding, 'Inconclusive results that another attempt decided; they are not in `checks`'),
  ),
  notJudged: optional(list(notJudged, 'What the checks left out; absent when there is nothing')),
  faults: list(
    fault,
    'The faults in order, with an entry for each victim; victims of the same fault have the same id',
  ),
  operations,
  attempts: optional(attempts),
  warnings: optional(list(warning, 'Risks; they change the exit code only with --fail-on warning')),
};
export const comparedParts = object('The parts of a report that are compared', {
  ...compared,
  plan: object('What was asked', {
    faults: object('Faults', { name: text('Fault') }),
    load: object('Load', { rate: number('Requests a second') }),
  }),
});

/** What a trend needs besides, once a report is migrated. */
export const trendParts = object('The parts of a report that a trend reads', {
  plan,
  trials,
  clients: optional(list(client, 'The client libraries')),
});

/** What every version writes into merged.json about its runs. */
export const mergedRuns = object('A merged report', {
  runs: list(
    object('One run', {
      id: text('Run id'),
      seed: number('Seed'),
      startedAt: text('Start, ISO 8601'),
      verdict: compared.verdict,
      provider: text('Provider'),
      redis: text('Version of the servers'),
      fault: text('Faults'),
      longestOutageMs: orNull(number('Longest outage, ms')),
      lost: count('Lost writes, number'),
      lostExact: optional(flag('False when lost is only a lower bound')),
      lostWrites: orNull(flag('Whether writes were lost')),
      reason: orNull(text('Why it did not pass')),
    }),
    'The runs',
  ),
});

/** What a trend reads of suite.json. */
export const suiteRows = object('A suite', {
  rows: list(
    object('One row', {
      report: orNull(text('Its folder')),
      outcome: text('Its outcome'),
      claimed: flag('Whether it decides the verdict'),
    }),
    'The rows',
  ),
});

/** The content of report.json. */
export const report = object(
  'Report of one run. Times are ms since run start unless stated otherwise',
  {
    schemaVersion: constant(1, 'Version of this format'),
    ...compared,
    plan,
    faultList: migrated(faultList),
    data: optional(data),
    clients: optional(list(client, 'The client libraries; left out when none ran')),
    eventLines: optional(eventLineResults),
    workloads: optional(
      list(workloadResult, 'The workloads that are not Redis; left out when there are none'),
    ),
    routes: optional(
      list(routeResult, 'The routes of the clients; left out when none were looked for'),
    ),
    probes: optional(list(probeResult, 'The probes; left out when the plan has none')),
    statistics: orNull(statistics),
    trials: migrated(trials),
    beside: optional(orNull(stopModeComparison)),
    projection: optional(projection),
    patch: optional(patch),
    untested: optional(
      list(
        text('One sentence'),
        'What the embedded provider cannot show and this set-up depends on',
      ),
    ),
    confinement: optional(
      object('For a plan with provider.confine', {
        confined: flag('Whether no pod could reach an address outside the test cluster'),
        gaps: list(text('One sentence'), 'What could get past the confinement'),
        refused: list(
          object('An outside address that pods tried to reach', {
            address: text('HOST:PORT'),
            pods: list(text('Name'), 'Those pods, as far as they are known'),
          }),
          'The refused connections; only kind records them',
        ),
      }),
    ),
    unjudgedSettings: optional(
      list(
        text('One sentence'),
        'The supplied settings of which the servers do not show whether they arrived',
      ),
    ),
    outsideMasters: optional(
      list(text('HOST:PORT'), 'The masters outside the test cluster to which the set-up connected'),
    ),
    leftOut: optional(text('How many of the default failovers were left out, and why')),
    leftovers: optional(
      list(text('One sentence'), 'What the run could not remove; each is among the reasons too'),
    ),
    notApplicable: optional(
      list(
        oneOf(checkIds, 'Check'),
        'In the output of `check`: the checks that were added after the version that wrote the report',
      ),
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
);

export const reportJsonSchema = () => jsonSchemaOf(report, 'Report of redis-k8s-chaos');
