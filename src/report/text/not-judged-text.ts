import type { Report } from '../../model/report.ts';
import { firstFew } from '../../model/text/quantity.ts';
import type { NotJudged } from '../../model/verdict/exemption.ts';
import { plural } from './plural.ts';

const maxReasons = 4;
const maxNames = 4;

function subjectName({ subject: { kind, name } }: NotJudged): string {
  return kind === 'workload' || kind === 'data' ? name : `${kind} ${name}`;
}

/** Names the faults only where the subject was judged in others. */
function reasonText({ reason, faultIds }: NotJudged, faults: Report['faults']): string {
  const isPartial = faultIds.length > 0 && faults.some(({ id }) => !faultIds.includes(id));
  const names = new Set(faults.flatMap(({ id, name }) => (faultIds.includes(id) ? name : [])));
  return isPartial ? `in ${firstFew([...names], maxNames)}: ${reason}` : reason;
}

/**
 * `Deployment/worker (it never started)`, to stand beside a verdict; empty when all was judged.
 * Workloads that have nothing to do with Redis are only counted, so that they hide no other entry.
 */
export function notJudgedText(
  entries: readonly NotJudged[] = [],
  faults: Report['faults'] = [],
): string {
  const namesOf = (some: readonly NotJudged[]): string[] => [...new Set(some.map(subjectName))];
  const unrelated = namesOf(entries.filter(({ type }) => type === 'unrelated'));
  const related = entries.filter(({ type }) => type !== 'unrelated');
  const groups = [...Map.groupBy(related, (one) => reasonText(one, faults))];
  const later = namesOf(groups.slice(maxReasons).flatMap(([, same]) => same));
  return [
    ...groups
      .slice(0, maxReasons)
      .map(([reason, same]) => `${firstFew(namesOf(same), maxNames)} (${reason})`),
    ...(later.length > 0 ? [firstFew(later, maxNames)] : []),
    ...(unrelated.length > 0 ? [`${plural(unrelated.length, 'workload')} unrelated to Redis`] : []),
  ].join(', ');
}

/** The same as the end of a result: `; not judged: …`. */
export function notJudgedClause(...args: Parameters<typeof notJudgedText>): string {
  const text = notJudgedText(...args);
  return text && `; not judged: ${text}`;
}

/** Every exemption with its check and its bound. */
export function notJudgedLines({ notJudged = [], faults }: Report): readonly string[] {
  const groups = Map.groupBy(
    notJudged,
    (one) => `by ${one.check} (${reasonText(one, faults)}). ${one.bound}`,
  );
  return [...groups].map(([text, same]) => `${same.map(subjectName).join(', ')}, ${text}`);
}
