import type { Finding } from '../../model/finding.ts';
import { adjustmentLines } from '../warning-text.ts';
import { html, type Markup, nothing } from './markup.ts';

const marks = { pass: 'ok', fail: 'FAIL', inconclusive: 'undecided' } as const;

/** The most rows for a campaign in which everything failed; the rest is only counted. */
const mostRows = 120;
/** Up to this many faults of a passed check are listed one by one. */
const mostTold = 20;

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
  const sorted = findings.toSorted((a, b) => rank(a) - rank(b));
  const isFolded = ({ verdict, faultId }: Finding) =>
    several && verdict === 'pass' && faultId !== undefined;
  const single = sorted.filter((finding) => !isFolded(finding)).slice(0, mostRows);
  const folded = [...Map.groupBy(sorted.filter(isFolded), ({ id }) => id).values()];
  const anchorOf = numbered();
  const named = single.map((finding) => {
    const { id, faultId } = finding;
    return [finding, anchorOf(several && faultId ? `${id}-${faultId}` : id)] as const;
  });
  const ofFolded = folded.flatMap((held) => {
    const anchor = anchorOf(held[0]?.id ?? '');
    return held.map((finding) => [finding, anchor] as const);
  });
  return { single, folded, several, anchors: new Map([...named, ...ofFolded]) };
}

/** The address in the page of what a check found; of a row that is not shown, the whole list's. */
export function linksToChecks(findings: readonly Finding[]): (finding: Finding) => string {
  const { anchors } = layoutOf(findings);
  return (finding) => `#${anchors.get(finding) ?? 'checks'}`;
}

/**
 * Every check with what was expected and observed. Its evidence unfolds below it, and is already
 * open for failures. A check that passed after each of several faults takes one row.
 */
export function checkList(findings: readonly Finding[]): Markup {
  if (findings.length === 0) return nothing;
  const { single, folded, several, anchors } = layoutOf(findings);
  const anchorOf = (finding: Finding | undefined) => (finding && anchors.get(finding)) ?? '';
  const rows = [
    ...single.map((finding) =>
      row(finding, anchorOf(finding), (several && finding.faultId) || null),
    ),
    ...folded.map((held) => foldedRow(held, anchorOf(held[0]))),
  ];
  const left = findings.length - anchors.size;
  const more = left > 0 ? html`<p>${left} more are in report.json.</p>` : nothing;
  return html`<section id="checks" tabindex="-1"><h2>Checks</h2><table><thead><tr><th scope="col">verdict</th><th scope="col">check</th><th scope="col">observed</th><th scope="col">expected</th></tr></thead><tbody>${rows}</tbody></table>${more}</section>`;
}

/** A fault with several victims has one finding for each, so repeated names get a number. */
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
  const mark = expectedRed ? (asPlanned ? 'red, as planned' : 'red, not claimed') : marks[verdict];
  const lines = evidence.map((line) => html`${line}\n`);
  const open = verdict === 'fail' && !expectedRed ? ' open' : '';
  const changes = adjustmentLines(finding).map(
    (line) => html`<br><span class="dim">${line}</span>`,
  );
  const said = html`${observed}${why ? html`<br><b>${why}</b>` : nothing}${note ? html`<br>${note}` : nothing}${changes}`;
  const told =
    lines.length > 0
      ? html`<details${{ markup: open }}><summary>${said}</summary><pre>${lines}</pre></details>`
      : said;
  return html`<tr id="${anchor}" tabindex="-1"><td class="${expectedRed ? 'inconclusive' : verdict}">${mark}</td><th scope="row"><a href="#${anchor}">${id}</a>${fault === null ? '' : ` (${fault})`}</th><td>${told}</td><td>${expected}</td></tr>`;
}

function foldedRow(held: readonly Finding[], anchor: string): Markup {
  const [first] = held;
  if (!first) return nothing;
  const lines = held
    .slice(0, mostTold)
    .map(
      ({ faultId = '', observed, note }) =>
        html`${faultId}: ${observed}${note ? `; ${note}` : ''}\n`,
    );
  const more = held.length > mostTold ? `and ${held.length - mostTold} more, in report.json` : '';
  const times = held.length === 1 ? `after ${first.faultId ?? ''}` : `${held.length} times`;
  return html`<tr id="${anchor}" tabindex="-1"><td class="pass">${marks.pass}</td><th scope="row"><a href="#${anchor}">${first.id}</a></th><td><details><summary>held ${times}</summary><pre>${lines}${more}</pre></details></td><td>${first.expected}</td></tr>`;
}
