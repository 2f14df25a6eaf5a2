import type { Report } from '../../model/report.ts';
import { busyHostAdvice } from '../../model/text/flag-advice.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { Doubt, Finding } from '../../model/verdict/finding.ts';
import type { Fix } from '../../model/verdict/fix.ts';
import { causesOf } from '../causes.ts';
import { type Seen, withDiagnostics } from './diagnostics-text.ts';
import { placeText, withFixes } from './fix-text.ts';
import { type Line, labelled } from './terminal-lines.ts';

/** These limits keep a result on one screen. The events take the room of one cause. */
const maxCauses = 3;
const maxDiagnostics = 2;
const manyEvents = 8;
const roomOfOnlyCause = { quotedLines: 10, snippetLines: 14 };
const roomOfFirstCause = { quotedLines: 4, snippetLines: 6 };

const indent = ' '.repeat(9);

function field(name: string, text: string, maxLines = Infinity): Line[] {
  return labelled(`  ${name}:`.padEnd(indent.length), text, { maxLines });
}

export function checkIdsText(checks: readonly Finding[]): string {
  return [...new Set(checks.map(({ id }) => id))].join(', ');
}

/**
 * The reasons for a verdict in short. Only the first has its snippet and quotes. Reasons that come
 * from no check, such as errors and leftovers, stay as they are: they may hold a command to copy.
 */
export function shortCauseLines(report: Report): Line[] {
  // A failure without a known cause usually follows from one that has a fix.
  const rank = ({ fix }: { readonly fix?: Fix }) => (report.verdict === 'fail' && fix ? 0 : 1);
  const causes = withDiagnostics(withFixes(causesOf(report)).toSorted((a, b) => rank(a) - rank(b)));
  const ofChecks = causes.filter(({ checks }) => checks.length > 0);
  const later = ofChecks.slice(maxCauses - (ofChecks[0]?.checks[0]?.seen ? 1 : 0));
  const room = ofChecks.length === 1 ? roomOfOnlyCause : roomOfFirstCause;
  const lines = causes.flatMap((cause) => {
    const { text, checks, diagnostics, fix, expected } = cause;
    const [check] = checks;
    if (!check) return [`  ${text}`];
    if (later.includes(cause)) return [];
    if (expected || check.verdict === 'pass') {
      return field('note', `${text} (${checkIdsText(checks)})`, 3);
    }
    const isFirst = cause === ofChecks[0];
    const isFailed = check.verdict === 'fail';
    const id = check.cause ? `[${check.cause.id}] ` : '';
    const saysAll = text.includes(check.observed) || (check.starved && !check.why);
    const others = checks.filter((other) => other.id !== check.id);
    const events = diagnostics
      .flatMap(({ kind, lines }) => (kind === 'events' ? lines : []))
      .flatMap((line, at) => (at === 0 ? field('seen', line) : labelled(indent, line)));
    const also = others.length > 0 ? ` (likewise ${checkIdsText(others)})` : '';
    const checkLines = saysAll
      ? field('check', `${check.id}${also}: ${id}${text}`)
      : field('check', `${check.id}${also}: ${shortObservation(check)}`, isFirst ? 3 : 1);
    // Below the verdict, the events tell what happened. Elsewhere only the check's line does.
    const opensWithEvents = isFirst && isFailed && events.length > 0;
    return [
      ...(isFirst ? [] : ['']),
      ...(opensWithEvents
        ? [...events, ...(saysAll ? checkLines : [])]
        : [...checkLines, ...events]),
      ...(saysAll ? [] : field(isFailed ? 'cause' : 'why', `${id}${text}`)),
      ...starvedLines(check),
      ...(isFirst ? seenLines(diagnostics, room.quotedLines) : []),
      ...(fix ? shortFixLines(fix, isFirst ? room.snippetLines : 0) : []),
      ...(check.fix && !fix ? field('fix', 'As above') : []),
      ...(opensWithEvents && !saysAll ? checkLines : []),
    ];
  });
  const rest = checkIdsText(later.flatMap(({ checks }) => checks));
  return [
    ...lines,
    ...(later.length > 0 ? field('more', `${later.length} more in the report (${rest})`) : []),
    ...remedyLines(report),
  ];
}

/** The observation of a loss names single requests, which are detail. */
function shortObservation({ id, verdict, headline, observed }: Finding): string {
  return verdict === 'fail' && checkTraits[id].breaks === 'data'
    ? (headline ?? observed)
    : observed;
}

/** The text for a busy host does not say what the set-up did, which may be a real defect. */
function starvedLines({ starved, why, unanswered, observed, evidence }: Finding): Line[] {
  if (!starved || why) return [];
  return [observed, ...(unanswered ? evidence.slice(0, 1) : [])].flatMap((line) =>
    field('seen', line, 2),
  );
}

/** A log ends with its error, whereas other lists begin with the most important line. */
function seenLines(diagnostics: readonly Seen[], maxQuotedLines: number): Line[] {
  const said = diagnostics.filter(({ kind }) => kind !== 'events');
  const isCrowded = diagnostics.some(
    ({ kind, lines }) => kind === 'events' && lines.length > manyEvents,
  );
  return said.slice(0, isCrowded ? 1 : maxDiagnostics).flatMap(({ kind, summary, lines }, at) => {
    const count = at === 0 ? maxQuotedLines : 1;
    const quoted = kind === 'exit' ? lines.slice(-count) : lines.slice(0, count);
    return [
      ...field('seen', summary, 2),
      ...quoted.flatMap((line) => labelled(`${indent}| `, line, { maxLines: 2 })),
    ];
  });
}

/** A snippet is whole or absent, because a part of one would be copied too. */
function shortFixLines({ summary, place, snippet }: Fix, maxSnippetLines: number): Line[] {
  const code = snippet?.text.split('\n') ?? [];
  const fits = code.length <= maxSnippetLines;
  return [
    ...field('fix', fits ? summary : `${summary} (the report has the snippet)`),
    ...(place ? field('at', placeText(place)) : []),
    ...(fits ? code.map((line) => `${indent}  ${line}`) : []),
  ];
}

const remedies = (forBusyHost: string): Readonly<Record<Doubt, string>> => ({
  // Unless the check is starved, a stall may only coincide with the reason that it gives.
  stall: `Act on the reason above, and run again. The run also fell behind, so ${forBusyHost} may help.`,
  election: 'Run again: an election can fail by chance.',
  unobserved: 'Remove what kept the run from seeing this, and run again.',
  ambiguous: 'The evidence fits both a pass and a failure. Remove the reason above, and run again.',
});

function remedyLines({ verdict, checks, plan }: Report): Line[] {
  if (verdict !== 'inconclusive') return [];
  const undecided = checks.filter((one) => one.verdict === 'inconclusive' && !one.expectedRed);
  // The reason of a starved check has its remedy already.
  const open = undecided.find(({ starved, why }) => !starved || why);
  if (!open && undecided.length > 0) return [];
  // A busy host also leaves evidence ambiguous, so its remedy comes first.
  const isBusy = open?.doubt === 'ambiguous' && undecided.some(({ starved }) => starved);
  const sentences = [
    isBusy || open?.starved
      ? `Run again with ${busyHostAdvice(plan)}.`
      : remedies(busyHostAdvice(plan))[open?.doubt ?? 'unobserved'],
    ...(open && !isBusy ? [`To pass, ${open.id} needs proof of this: ${open.expected}.`] : []),
    'See docs/troubleshooting.md#the-run-is-inconclusive',
  ];
  return field('next', sentences.join(' '));
}
