import { formatMs } from '../../model/duration.ts';
import type { Report } from '../../model/report.ts';
import type { Section } from './section.ts';

export type ProbeResult = NonNullable<Report['probes']>[number];

const note =
  'Each row is the worst fault of a probe, without the attempts that a repeat decided. A probe shows availability only: it says nothing about lost data.';
const maxTargetLength = 60;
const nowAndThen = 'and failing now and then';

export function probeTable(probes: readonly ProbeResult[]): Section {
  return {
    id: 'probes',
    title: 'Probes',
    caption: note,
    note,
    heads: ['probe', 'result', 'outage', 'budget', 'Redis outage', 'target'],
    rows: probes.map((probe) => ({
      name: probe.name,
      verdict: probe.verdict,
      isExcused: Boolean(probe.excused),
      cells: probeCells(probe),
      ...(probe.verdict !== 'pass' && { reason: probe.reason }),
    })),
  };
}

/** `4.0s to 6.1s`, `at least 49.0s`: tries show only bounds. */
export function probeOutageText({ outageMs, outageAtMostMs, intermittent }: ProbeResult): string {
  if (outageMs === null) return '–';
  const bounds =
    outageAtMostMs === null
      ? `at least ${formatMs(outageMs)}`
      : outageMs === 0
        ? `at most ${formatMs(outageAtMostMs)}`
        : `${formatMs(outageMs)} to ${formatMs(outageAtMostMs)}`;
  return intermittent ? `${bounds}, ${nowAndThen}` : bounds;
}

/** For a pass whose upper bound exceeds the budget only by the time that the tries take. */
function allowedOutageText({ outageMs, outageAtMostMs, intermittent }: ProbeResult): string {
  const text = `${outageMs ? formatMs(outageMs) : 'none'} seen (${formatMs(outageAtMostMs ?? 0)} with its tries' own time, which does not count)`;
  return intermittent ? `${text}, ${nowAndThen}` : text;
}

/** The cells after a probe's name and result. */
function probeCells(result: ProbeResult): readonly string[] {
  const { budgetMs, afterRedis, redisOutageMs, statuses, pods = [] } = result;
  const isAllowed =
    result.verdict === 'pass' &&
    !afterRedis &&
    (result.outageAtMostMs ?? 0) > (budgetMs ?? Infinity);
  const target = result.target.replaceAll(/\s+/g, ' ');
  const shown =
    target.length > maxTargetLength
      ? `${target.slice(0, maxTargetLength).toWellFormed()}…`
      : target;
  const seen = [
    ...(statuses ? [`status ${statuses.join(', ')}`] : []),
    ...(pods.length > 1 ? [`${pods.length} pods`] : []),
  ];
  return [
    isAllowed ? allowedOutageText(result) : probeOutageText(result),
    budgetMs === null ? '–' : `${formatMs(budgetMs)}${afterRedis ? ' after Redis' : ''}`,
    redisOutageMs === null ? '–' : formatMs(redisOutageMs),
    seen.length > 0 ? `${shown} (${seen.join('; ')})` : shown,
  ];
}
