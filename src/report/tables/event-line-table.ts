import { formatMs } from '../../model/duration.ts';
import type { EventLineResults, WorkResult } from '../../model/schema/event-line-results.ts';
import { plural } from '../text/plural.ts';
import type { Section } from './section.ts';

const rank = { fail: 0, inconclusive: 1, pass: 2 } as const;

/** One row for each workload and role, with its worst fault. */
export function eventLineTable(results: EventLineResults): Section {
  const worstFirst = results.work.toSorted(
    (a, b) => rank[a.verdict] - rank[b.verdict] || b.outageMs - a.outageMs,
  );
  const groups = Map.groupBy(worstFirst, ({ workload, role }) => `${workload} ${role}`);
  const rows = [...groups.values()]
    .flatMap((group) => group.slice(0, 1))
    .map((work) => ({
      name: work.workload,
      verdict: work.verdict,
      cells: [
        work.role,
        work.faultId,
        standstillText(work),
        work.waitedMs === null ? '–' : formatMs(work.waitedMs),
        formatMs(work.redisOutageMs),
      ],
    }));
  return {
    id: 'event-lines',
    title: 'Your jobs and locks',
    caption:
      'For each workload in its worst fault, the longest time without a job done, a job enqueued or a lock acquired.',
    heads: [
      'workload',
      'result',
      'role',
      'fault',
      'stood still',
      'with work waiting',
      'Redis outage',
    ],
    rows,
    totals: totalsOf(results),
  };
}

export function standstillText({ resumed, outageMs }: WorkResult): string {
  return `${resumed ? '' : 'at least '}${formatMs(outageMs)}`;
}

function totalsOf({ jobs, locks, complete }: EventLineResults): readonly string[] {
  const count = (value: number): string => value.toLocaleString('en-US');
  const inWindow = jobs?.notDoneInLossWindow
    ? ` (${count(jobs.notDoneInLossWindow)} acknowledged inside a loss window)`
    : '';
  return [
    ...(jobs
      ? [
          `Jobs: ${count(jobs.enqueued)} enqueued, ${count(jobs.done)} done, ${count(jobs.notDone)} not done${inWindow}, ${count(jobs.doneTwice)} done twice`,
        ]
      : []),
    ...(locks
      ? [`Locks: ${plural(locks.grants, 'grant')}, ${plural(locks.overlaps, 'overlap')}`]
      : []),
    ...(complete
      ? []
      : ['Event lines may be missing or malformed, so these figures may be wrong.']),
  ];
}
