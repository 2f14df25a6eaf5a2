import { formatMs } from '../../model/duration.ts';
import { usesDefaults } from '../../model/release-file.ts';
import {
  notTestedPrefix,
  type Report,
  replacementText,
  standInCaveat,
} from '../../model/report.ts';
import { formatBytes } from '../../model/size.ts';
import { quantity } from '../../model/text/quantity.ts';
import { crashNotes } from './crash-text.ts';
import { notJudgedLines } from './not-judged-text.ts';
import { killReturnLines, unaimedLines } from './return-text.ts';

/** A titled list that the terminal, the summary and the page each show in their own way. */
export interface NoteSection {
  readonly title: string;
  readonly lines: readonly string[];
  /** The figures can be misread without it, so a page has it before the timeline. */
  readonly limitsFigures?: boolean;
}

/** The notes of a whole report. The short result has only the gist of the first three. */
export function noteSections(report: Report): readonly NoteSection[] {
  return [
    { ...chartDefaults(report), limitsFigures: true },
    { title: 'Not judged', lines: notJudgedLines(report), limitsFigures: true },
    {
      title: 'Path of the load',
      lines: loadPathLines(report),
      limitsFigures: hasChosenPath(report),
    },
    ...beyondTheRun(report),
    { title: 'Crash', lines: crashNotes(report) },
    { title: 'Full sync', lines: fullSyncLines(report) },
    secondRunNote(report),
  ].filter(({ lines }) => lines.length > 0);
}

function fullSyncLines({ faults }: Report): readonly string[] {
  const synced = faults.filter(({ fullSyncs }) => fullSyncs);
  const [first] = synced;
  if (!first?.fullSyncs) return [];
  const { master, count } = first.fullSyncs;
  const others = [...new Set(synced.map(({ id }) => id))].slice(1);
  return [
    `${first.target.pod} returned as a replica, and its master ${master} served ${quantity(count, 'full sync')} (INFO sync_full), which copies all its data${others.length > 0 ? `; likewise in ${quantity(others.length, 'other fault')}` : ''}`,
  ];
}

const secondRunNotes = {
  'host-stall':
    'This is a second run, because stalls left the first undecided; the report folder has both',
  'early-probes':
    "This is a second run, with the probes' real delays, because the install failed with early probes; the report folder has both",
};

export function secondRunNote({ environment: { secondRun } }: Report): NoteSection {
  return { title: 'Second run', lines: secondRun ? [secondRunNotes[secondRun]] : [] };
}

/** A verdict on a chart's defaults may be about another set-up than production's. */
export function chartDefaults({ plan: { setup } }: Report): NoteSection {
  const hasSingleValues = [setup.set, setup.setString, setup.setFile].some((list) => list?.length);
  const line = `This run tested the chart's default values${hasSingleValues ? ', apart from those that it set' : ''}. If production has others, give them with --values FILE`;
  return { title: 'Default values', lines: usesDefaults(setup) ? [line] : [] };
}

/** Which Service the built-in app used, and why. */
export function loadPathLines({ environment: { redisService } }: Report): readonly string[] {
  if (!redisService) return [];
  const { name, port, reason, others = [], overSentinels } = redisService;
  const line = `The load used Service ${name}:${port}, because ${reason}`;
  if (overSentinels) return [`${line}; with --topology sentinel it asks the Sentinels`];
  const hint = others.length > 0 ? `; --through chooses another (${others.join(', ')})` : '';
  return [`${line}${hint}`];
}

/** Whether the run chose the load's path among several. */
export function hasChosenPath({ environment: { redisService } }: Report): boolean {
  return Boolean(redisService?.others?.length || redisService?.overSentinels);
}

/** What lies beyond the run: what it left out, could not show or made up, and the projection. */
export function beyondTheRun({
  projection,
  untested = [],
  leftOut,
  unjudgedSettings = [],
  confinement,
  environment,
  verdict,
  plan,
  faults = [],
}: Pick<Report, 'projection' | 'untested' | 'leftOut' | 'unjudgedSettings' | 'confinement'> &
  Partial<Pick<Report, 'environment' | 'verdict' | 'faults' | 'plan'>>): readonly NoteSection[] {
  return [
    { title: 'Left out', lines: leftOut === undefined ? [] : [leftOut] },
    { title: 'Settings', lines: unjudgedSettings },
    { title: 'Return after the kill', lines: killReturnLines(faults) },
    { title: 'Return during the election', lines: unaimedLines(faults) },
    {
      title: 'Connections that provider.confine refused (confine: false allows them)',
      lines: (confinement?.refused ?? []).map(({ address, pods }) =>
        pods.length > 0 ? `${address} from ${pods.join(', ')}` : address,
      ),
    },
    {
      title: 'Replaced images',
      lines: environment?.replacedImages?.map(replacementText) ?? [],
      limitsFigures: true,
    },
    {
      title: 'Tested on another version',
      lines: verdict === 'fail' && environment ? standInCaveat({ environment }) : [],
    },
    ...(projection ? [projectionSection(projection)] : []),
    {
      title: 'Not tested',
      lines: (environment?.fidelity ?? [])
        .filter((line) => line.startsWith(notTestedPrefix))
        .map((line) => line.slice(notTestedPrefix.length)),
    },
    { title: 'Unknown fields that the plan drops', lines: plan?.setup.dropFields ?? [] },
    { title: 'Not tested on the embedded provider', lines: untested },
    {
      title: 'Stand-ins for what production supplies',
      lines: [
        ...(environment?.standIns?.map(({ text }) => text) ?? []),
        ...(environment?.claimStandIns?.map(({ text }) => text) ?? []),
        ...(environment?.loweredRequests ? [environment.loweredRequests] : []),
      ],
    },
  ].filter(({ lines }) => lines.length > 0);
}

function projectionSection(projection: NonNullable<Report['projection']>): NoteSection {
  const { targetBytes, measuredBytes, shardBytes, residentBytes, copyOnWriteBytes } = projection;
  const title = `Projection from ${formatBytes(measuredBytes)} to ${formatBytes(targetBytes)} (${formatBytes(shardBytes)} in the largest shard)`;
  // A warning says why nothing was projected.
  if (residentBytes === null) return { title, lines: [] };
  const time = (name: string, figure: typeof projection.save) => {
    if (figure === null) return [];
    const delay = figure.fixedMs > 0 ? `, with a fixed delay of ${formatMs(figure.fixedMs)}` : '';
    return `${name}: about ${formatMs(figure.projectedMs)}${delay} (measured: ${formatMs(figure.measuredMs)} for ${formatBytes(figure.measuredBytes)})`;
  };
  const fork =
    copyOnWriteBytes === null
      ? ''
      : `, and ${formatBytes(copyOnWriteBytes)} of copy-on-write at this run's write rate`;
  const lines = [
    time('Save', projection.save),
    time('Load at a restart', projection.load),
    time('Full sync', projection.fullSync),
    `Memory of a server: about ${formatBytes(residentBytes)}${fork}`,
    projection.unmeasured,
    projection.busyHost ? 'The host was short of CPU, so these times are probably too long' : [],
  ];
  return { title, lines: lines.flat() };
}
