import type { Finding } from '../../model/verdict/finding.ts';
import { includesSubject } from '../../model/verdict/subject.ts';
import { mergeEqual } from '../equal-findings.ts';
import { diagnosticLines, seenOf } from '../text/diagnostics-text.ts';
import { adjustmentLines } from '../text/warning-text.ts';
import { html, type Markup, nothing } from './markup.ts';
import { foldedSection } from './section.ts';

const marks = { pass: 'ok', fail: 'FAIL', inconclusive: 'inconclusive' } as const;

/** The most rows for a campaign in which everything failed; the rest is only counted. */
const maxRows = 120;
/** Up to this many faults of a passed check are listed one by one. */
const maxListedFaults = 20;

/** The decisive findings come first. */
function rank({ verdict, expectedRed }: Finding): number {
  if (verdict === 'pass') return 3;
  return expectedRed ? 2 : verdict === 'fail' ? 0 : 1;
}

interface Layout {
  /** A row for each. */
  readonly single: readonly Finding[];
  /** One row for all findings of a check. */
  readonly folded: readonly (readonly Finding[])[];
  readonly several: boolean;
  /** The id of the row that each finding is in. */
  readonly anchors: ReadonlyMap<Finding, string>;
}

function layoutOf(findings: readonly Finding[]): Layout {
  const several = new Set(findings.flatMap(({ faultId }) => faultId ?? [])).size > 1;
  const sorted = mergeEqual(findings).toSorted((a, b) => rank(a) - rank(b));
  const isFolded = ({ verdict, faultId }: Finding) =>
    several && verdict === 'pass' && faultId !== undefined;
  const single = sorted.filter((finding) => !isFolded(finding)).slice(0, maxRows);
  const folded = [...Map.groupBy(sorted.filter(isFolded), ({ id }) => id).values()];
  const anchorOf = numbered();
  const named = single.map((finding) => {
    const { id, faultId } = finding;
    return [finding, anchorOf(several && faultId ? `${id}-${faultId}` : id)] as const;
  });
  const ofFolded = folded.flatMap((passed) => {
    const anchor = anchorOf(passed[0]?.id ?? '');
    return passed.map((finding) => [finding, anchor] as const);
  });
  return { single, folded, several, anchors: new Map([...named, ...ofFolded]) };
}

/** The link to a finding's row, or to the list when the row is not shown. */
export function linksToChecks(findings: readonly Finding[]): (finding: Finding) => string {
  const { anchors, single } = layoutOf(findings);
  const mergedRow = ({ id, faultId, subjects: [subject] = [] }: Finding) =>
    subject &&
    single.find(
      (one) =>
        one.id === id && one.faultId === faultId && includesSubject(one.subjects ?? [], subject),
    );
  return (finding) =>
    `#${anchors.get(finding) ?? anchors.get(mergedRow(finding) ?? finding) ?? 'checks'}`;
}

const isFailure = (finding: Finding) => rank(finding) === 0;

/** The failed checks, for the top of the page. */
export function failedCheckList(findings: readonly Finding[]): Markup {
  const layout = layoutOf(findings);
  const rows = singleRows(layout, isFailure);
  return rows.length === 0
    ? nothing
    : foldedSection('failed-checks', 'Failed checks', checkTable(rows), 'open');
}

/**
 * The checks that `failedCheckList` leaves out, with the passed ones folded. A check that
 * passed after each of several faults takes one row.
 */
export function checkList(findings: readonly Finding[]): Markup {
  if (findings.length === 0) return nothing;
  const layout = layoutOf(findings);
  const others = singleRows(layout, (one) => !isFailure(one) && one.verdict !== 'pass');
  const passes = [
    ...singleRows(layout, ({ verdict }) => verdict === 'pass'),
    ...layout.folded.map((passed) => foldedRow(passed, anchorIn(layout, passed[0]))),
  ];
  const left = mergeEqual(findings).length - layout.anchors.size;
  const more = left > 0 ? html`<p>${left} more in report.json.</p>` : nothing;
  const count = `${findings.filter(({ verdict }) => verdict === 'pass').length} passed`;
  const passed = passes.length > 0 ? checkTable(passes) : nothing;
  if (others.length === 0) {
    return foldedSection(
      'checks',
      html`Checks <span class="dim">${count}</span>`,
      html`${passed}${more}`,
    );
  }
  const content = html`${checkTable(others)}<details><summary>${count}</summary>${passed}</details>${more}`;
  return foldedSection(
    'checks',
    findings.some(isFailure) ? 'Other checks' : 'Checks',
    content,
    'open',
  );
}

function anchorIn({ anchors }: Layout, finding: Finding | undefined): string {
  return (finding && anchors.get(finding)) ?? '';
}

function singleRows(layout: Layout, include: (finding: Finding) => boolean): readonly Markup[] {
  return layout.single
    .filter(include)
    .map((finding) =>
      row(finding, anchorIn(layout, finding), (layout.several && finding.faultId) || null),
    );
}

function checkTable(rows: readonly Markup[]): Markup {
  return html`<table class="checks"><thead><tr><th scope="col">verdict</th><th scope="col">check</th><th scope="col">observed</th><th scope="col">expected</th></tr></thead><tbody>${rows}</tbody></table>`;
}

/** A fault with several targets has one finding for each, so repeated names get a number. */
function numbered(): (name: string) => string {
  const taken = new Map<string, number>();
  return (name) => {
    const count = (taken.get(name) ?? 0) + 1;
    taken.set(name, count);
    return count === 1 ? `check-${name}` : `check-${name}-${count}`;
  };
}

function row(finding: Finding, anchor: string, fault: string | null): Markup {
  const { id, verdict, expectedRed, asPlanned, expected, observed, evidence, why, note } = finding;
  const mark = expectedRed
    ? `expected failure (${asPlanned ? 'planned' : 'not required'})`
    : marks[verdict];
  const lines = [...evidence, ...diagnosticLines(seenOf(finding))].map((line) => html`${line}\n`);
  const changes = adjustmentLines(finding).map(
    (line) => html`<br><span class="dim">${line}</span>`,
  );
  const summary = html`${observed}${note ? html`<br>${note}` : nothing}${changes}`;
  const more = html`${why ? html`<p>${why}</p>` : nothing}${lines.length > 0 ? html`<pre>${lines}</pre>` : nothing}`;
  const observedCell =
    more.markup !== '' ? html`<details><summary>${summary}</summary>${more}</details>` : summary;
  return html`<tr id="${anchor}" tabindex="-1"><td class="${expectedRed ? 'inconclusive' : verdict}">${mark}</td><th scope="row"><a href="#${anchor}">${id}</a>${fault === null ? '' : ` (${fault})`}</th><td>${observedCell}</td><td>${expected}</td></tr>`;
}

function foldedRow(passed: readonly Finding[], anchor: string): Markup {
  const [first] = passed;
  if (!first) return nothing;
  const lines = passed
    .slice(0, maxListedFaults)
    .map(
      ({ faultId = '', observed, note }) =>
        html`${faultId}: ${observed}${note ? `; ${note}` : ''}\n`,
    );
  const more =
    passed.length > maxListedFaults
      ? `and ${passed.length - maxListedFaults} more, in report.json`
      : '';
  const times = passed.length === 1 ? `after ${first.faultId ?? ''}` : `${passed.length} times`;
  return html`<tr id="${anchor}" tabindex="-1"><td class="pass">${marks.pass}</td><th scope="row"><a href="#${anchor}">${first.id}</a></th><td><details><summary>passed ${times}</summary><pre>${lines}${more}</pre></details></td><td>${first.expected}</td></tr>`;
}
