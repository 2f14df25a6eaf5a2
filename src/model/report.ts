import type { TypeOf } from './schema/nodes.ts';
import type { report } from './schema/report.ts';

/** The content of report.json. Its fields are declared and described in `schema/`. */
export type Report = TypeOf<typeof report>;

export type Environment = Report['environment'];
/** Something that was made up in place of what production supplies. */
export type StandIn = NonNullable<Environment['standIns' | 'claimStandIns']>[number];
export type OperationTotals = Report['operations'];
/** A time in which no write to a key was acknowledged and kept. */
export type SurvivingGap = NonNullable<Report['faults'][number]['survivingGap']>;
export type MarkedAttempts = NonNullable<Report['attempts']>;
export type AttemptFigures = MarkedAttempts['marked'];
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

export type ReplacedImage = NonNullable<Environment['replacedImages']>[number];
/** Why a node cannot have an image. */
export type PullRefusal = Exclude<ReplacedImage['reason'], 'no-registry'>;

export const refusalTexts: Readonly<Record<ReplacedImage['reason'], string>> = {
  'not-found': 'its registry does not have it',
  denied: 'its registry denies access',
  'no-address': 'its registry is unreachable or out of order',
  'no-registry': 'embedded pulls no images',
};

export function replacementText({ image, original, reason }: ReplacedImage): string {
  return `${image} runs as its public original ${original}, because ${refusalTexts[reason]}`;
}

/** Begins a line of `environment.fidelity` that the short result shows too. */
export const notTestedPrefix = 'not tested: ';

/** Begins a line of `environment.fidelity` that says which version ran in place of an image. */
export const standInPrefix = 'stand-in: ';

/** `Redis 7.0.15 runs in place of redis:8.0`, for each such image. */
export function standInsOf({
  fidelity,
}: Pick<Report['environment'], 'fidelity'>): readonly string[] {
  return fidelity
    .filter((line) => line.startsWith(standInPrefix))
    .map((line) => line.slice(standInPrefix.length));
}

/** How a stand-in's line names the image, if `--image` chose its server. */
export const mappedImageText = 'the image that is mapped to';

/** What a reader of a failure must know when another version ran; empty when none did. */
export function standInCaveat({ environment }: Pick<Report, 'environment'>): readonly string[] {
  const standIns = standInsOf(environment);
  if (standIns.length === 0) return [];
  const orName = standIns.every((line) => line.includes(mappedImageText))
    ? ''
    : ", or name that version's server with --image NAME=/PATH/redis-server";
  return [
    `${standIns.join('; ')}. The run does not show whether the image's own version fails too; confirm with --provider kind${orName}`,
  ];
}
