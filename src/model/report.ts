import type { TypeOf } from './schema/nodes.ts';
import type { report } from './schema/report.ts';

/** The content of report.json. Its fields are declared and described in `schema/`. */
export type Report = TypeOf<typeof report>;

export type Environment = Report['environment'];
export type OperationTotals = Report['operations'];
export type EvidenceFile = Report['evidence'][number];
export type PhaseTime = Report['phases'][number];
export type TimeShares = Report['time'];

/** What one client library did. */
export type ClientResult = NonNullable<Report['clients']>[number];
export type ClientFaultResult = ClientResult['faults'][number];
export type ClientSymptom = ClientResult['symptoms'][number];

/** The result of each failover. `merge` adds up those of several runs. */
export type FailoverTrials = Report['trials'];
export type StageSamples = NonNullable<FailoverTrials['stages']>[number];

/** What several failovers prove together. */
export type FailoverStatistics = NonNullable<Report['statistics']>;
export type StageStatistics = NonNullable<FailoverStatistics['stages']>[number];
export type Proportion = FailoverStatistics['lossy'];
export type OutageQuantile = NonNullable<FailoverStatistics['outageMs']['p50']>;

/** Masters that got SIGTERM first, compared with masters that did not. */
export type StopModeComparison = NonNullable<Report['beside']>;
/** The mean write outage of masters that stopped in one way. */
export type Silence = StopModeComparison['graceful'];
