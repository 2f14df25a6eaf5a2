import { sameRoute } from '../expectations/route-changes.ts';
import { traitsOf } from '../fault/catalogue.ts';
import type { SetupFailure } from '../model/event/lifecycle.ts';
import type { RunEvent } from '../model/event.ts';
import type { Plan } from '../model/plan.ts';
import type { FailoverStatistics, Report } from '../model/report.ts';
import type { SuiteReport } from '../model/suite.ts';
import { type CheckId, checkIds } from '../model/verdict/finding.ts';
import type { StartSymptom } from '../model/verdict/symptom.ts';

/**
 * Brings what earlier releases stored into today's shape, in memory; the files stay as they are.
 * Releases share version numbers and write `schemaVersion: 1`, so the fields of report.json tell
 * them apart:
 * - the first has no `plan.faults.awayMs`;
 * - the second has no `tool.checks`;
 * - the third has no `operations.longestSurvivingGap`, although it had load.
 *
 * Missing events never make a report count as old, so evidence that lost lines stays inconclusive.
 */

const checksOfFirstRelease: readonly CheckId[] = [
  'topology-formed',
  'fault-landed',
  'load-sufficient',
  'promotion',
  'ip-rewrite',
  'identity-kept',
  'topology-converged',
  'slots-covered',
  'replication-restored',
  'one-owner',
  'counter-continuity',
  'no-duplicates',
  'linearizable',
  'outage-within-budget',
  'data-kept',
  'auth-enforced',
];

const checksOfSecondRelease: readonly CheckId[] = [
  ...checksOfFirstRelease,
  'single-master',
  'sentinels-agree',
  'no-ghosts',
  'endpoint-follows-master',
  'metrics',
  'expected-failure',
];

function isOfFirstRelease({ plan, tool }: Report): boolean {
  return tool?.checks === undefined && plan.faults?.awayMs === undefined;
}

/** Whether one of those releases wrote it, so that its verdict and figures may differ from today's. */
export function isOfEarlierRelease({ tool, operations }: Report): boolean {
  const hadLoad = operations.longestOutageMs !== null;
  return tool.checks === undefined || (hadLoad && operations.longestSurvivingGap === undefined);
}

/** A stored report.json in today's shape, with the checks that its version lacked. */
export function migrateReport(stored: Report): Report {
  const isFirst = isOfFirstRelease(stored);
  const known = stored.tool?.checks ?? (isFirst ? checksOfFirstRelease : checksOfSecondRelease);
  const notApplicable = checkIds.filter((id) => !known.includes(id));
  const report = { ...withShownFields(stored), ...(notApplicable.length > 0 && { notApplicable }) };
  if (!isFirst) return report;
  const none = { count: 0, of: 0 };
  return {
    ...report,
    plan: migratePlan(stored.plan),
    statistics: stored.statistics && migrateStatistics(stored.statistics),
    // Not stored then; judging the evidence again fills them in.
    trials: stored.trials ?? { failovers: 0, red: none, lossy: none, outagesMs: [] },
  };
}

/** Adds the fields that the renderers read, as far as an older report's other fields tell them. */
function withShownFields(stored: Report): Report {
  const { operations, checks = [], faults = [], probes, workloads, patch } = stored;
  // Those releases wrote 0 for what they could not count, so their 0 needs a passed check.
  const isExact = (count: number, id: CheckId) =>
    count > 0 || checks.some((check) => check.id === id && check.verdict === 'pass');
  // They did not tell the pods that a fault added from the others.
  const addsPods = () => faults.some(({ name }) => traitsOf(name).refusesClients);
  return {
    ...stored,
    operations: operations && {
      ...(isExact(operations.lost, 'counter-continuity') && { lostExact: true }),
      ...(isExact(operations.duplicate, 'no-duplicates') && { duplicateExact: true }),
      ...operations,
    },
    ...(probes && {
      probes: probes.map((one) => ({ usesRedis: !!one.outageMs || 'lastError' in one, ...one })),
    }),
    ...(workloads && {
      workloads: workloads.map((one) =>
        one.notReadyMs && !addsPods() ? { outageMs: one.notReadyMs, ...one } : one,
      ),
    }),
    // 1.2.0 wrote no migration.md.
    ...(patch?.migrations?.[0] && { patch: { procedure: stepsInReport, ...patch } }),
  };
}

const stepsInReport = {
  file: 'report.json',
  summary: 'The steps are in patch.migrations.',
  isTested: false,
};

function migratePlan(plan: Plan): Plan {
  const { setup, faults, load } = plan;
  return {
    ...plan,
    setup: { ...setup, values: [setup?.values ?? []].flat() },
    // A held victim was released as soon as its replica was promoted.
    faults: { ...faults, awayMs: 0 },
    load: { ...load, port: null, path: null, key: null },
  };
}

/** Every failover that landed counted as decided. */
function migrateStatistics(statistics: FailoverStatistics): FailoverStatistics {
  const { failovers: of, red, lossy } = statistics;
  return { ...statistics, red: { ...red, of }, lossy: { ...lossy, of } };
}

/** The events of a stored report in today's shape. `stored` is report.json as it was written. */
export function migrateEvents(stored: Report, events: readonly RunEvent[]): readonly RunEvent[] {
  const typed = withPairing(events.map(withKinds));
  return isOfFirstRelease(stored) ? withHeartbeats(typed.map(withExclusiveApp)) : typed;
}

/** Up to 1.4.0, a client was taken for a removed one that had its container and setting. */
function withPairing(events: readonly RunEvent[]): readonly RunEvent[] {
  const before = events.find((event) => event.kind === 'routes')?.clients ?? [];
  return events.map((event) => {
    if (event.kind !== 'routes') return event;
    const gone = before.filter(
      ({ workload }) => !event.clients.some((one) => one.workload === workload),
    );
    const clients = event.clients.map((client) => {
      const former = gone.find((one) => client.routes.some((route) => sameRoute(route, one)));
      return former ? { formerly: [former.workload], ...client } : client;
    });
    return { ...event, clients };
  });
}

/** Up to 1.1.0, only an event's message said what had failed. */
function withKinds(event: RunEvent): RunEvent {
  if (event.kind === 'broken' && !event.failure) {
    return { ...event, failure: failureInMessage(event.message) };
  }
  if (event.kind === 'formed' && !event.ok && !event.failure) {
    return { ...event, failure: failureInMessage(`forming did not succeed: ${event.detail}`) };
  }
  if (event.kind === 'rollout' && event.refusal?.startsWith('helm upgrade')) {
    return { byHelm: true, ...event };
  }
  return event;
}

function failureInMessage(message: string): SetupFailure {
  const isLate = /^waited [\d.ms ]+ for |did not end within|time(d )?-?out/i.test(message);
  return { kind: isLate ? 'deadline' : 'defect', symptoms: symptomsInMessage(message) };
}

/** The wording of those releases. The clearest pattern comes first. */
const messagePatterns: readonly (readonly [pattern: RegExp, symptom: StartSymptom])[] = [
  [/no replica in sync|no replicas|has its link to/, { kind: 'no-replicas' }],
  [/crashed.*exit code 0\b|CrashLoopBackOff.*code 0\b/, { kind: 'crash-loop', how: 'ended' }],
  [/OOMKilled/, { kind: 'crash-loop', how: 'memory' }],
  [/code (137|143)\b/, { kind: 'crash-loop', how: 'stopped' }],
  [/restarts|CrashLoopBackOff|crashed/, { kind: 'crash-loop', how: 'failed' }],
  [/unknown command '?(cluster|info|ping|role)\b/i, { kind: 'command-missing' }],
  [/needs at least 3 masters/, { kind: 'too-few-servers' }],
  [/CLUSTER NODES line .* in '\w{40} [^ @]* [^@']*@/, { kind: 'space-in-address' }],
  [/\b0 slots served; \S+ knows (?!1\b)/, { kind: 'no-slots-assigned' }],
  [/sentinel/i, { kind: 'sentinels-unformed' }],
  [/\bform(ed|ing)?\b|slots to have a master/i, { kind: 'unformed' }],
];

/** The symptoms in the message that a run wrote when it gave up on a start. */
export function symptomsInMessage(message: string): readonly StartSymptom[] {
  // An operator's own words would match by chance.
  const [own = ''] = message.split(/; operator \S+ logs: /);
  const found = messagePatterns.find(([pattern]) => pattern.test(own));
  const symptoms = found ? [found[1]] : [];
  const script = /; (\S+ in \w+ \S+) has CRLF line ends/.exec(message)?.[1];
  return script === undefined ? symptoms : [{ kind: 'crlf-script', script }, ...symptoms];
}

/** Up to 1.1.0, a suite's own errors stood only among the reasons of its rows. */
export function migrateSuite(stored: SuiteReport): SuiteReport {
  if (stored.verdict !== 'error' || Array.isArray(stored.errors)) return stored;
  const isOfRow = (reason: string) =>
    reason.startsWith('not run: ') || stored.rows.some(({ id }) => reason.startsWith(`${id}: `));
  return { ...stored, errors: stored.reasons.filter((reason) => !isOfRow(reason)) };
}

/** The first release took the load for the only client of a user's app, and measured no other. */
function withExclusiveApp(event: RunEvent): RunEvent {
  return event.kind === 'app' && !event.own ? { ...event, exclusive: true } : event;
}

/**
 * The first release recorded changes only: a pod's state and a server's view held until the next,
 * except within a `blind` event. Today's checker wants that confirmed every second. So the changes are
 * numbered, and confirmed at each host sample and at the end of each blind period.
 */
function withHeartbeats(events: readonly RunEvent[]): readonly RunEvent[] {
  const blind = events.filter((event) => event.kind === 'blind');
  const podTurns = new Map<string, number>();
  const viewTurns = new Map<string, number>();
  const listed = new Set<string>();
  const observed = new Set<string>();
  const nextTurn = (turns: Map<string, number>, uid: string) => {
    const turn = (turns.get(uid) ?? 0) + 1;
    turns.set(uid, turn);
    return turn;
  };
  const heartbeats = (atUs: number): readonly RunEvent[] => {
    const seenUs = blind.find(({ fromUs, toUs }) => fromUs < atUs && atUs < toUs)?.fromUs ?? atUs;
    const pods = [...listed].map((uid) => ({ uid, turn: podTurns.get(uid) ?? 0 }));
    const looks = [...observed].map((uid) => ({
      uid,
      turn: viewTurns.get(uid) ?? 0,
      agoUs: atUs - seenUs,
    }));
    return [
      { kind: 'listed', atUs, pods },
      { kind: 'looks', atUs, looks },
    ];
  };
  return events
    .toSorted((a, b) => a.atUs - b.atUs)
    .flatMap((event): readonly RunEvent[] => {
      switch (event.kind) {
        case 'pod':
          if (event.part === 'redis') listed.add(event.pod.uid);
          return [{ ...event, turn: nextTurn(podTurns, event.pod.uid) }];
        case 'view':
          observed.add(event.view.uid);
          return [{ ...event, turn: nextTurn(viewTurns, event.view.uid) }];
        case 'pod-gone':
          listed.delete(event.uid);
          observed.delete(event.uid);
          return [event];
        case 'target-gone':
          observed.delete(event.uid);
          return [event];
        case 'host':
        case 'blind':
          return [event, ...heartbeats(event.atUs)];
        default:
          return [event];
      }
    });
}
