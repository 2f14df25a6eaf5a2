import { courseOf } from '../../checker/course/course.ts';
import type { JoinedEvidence } from '../../checker/evaluate.ts';
import { formatMs, type Span } from '../../model/duration.ts';
import type { FaultRecord, FaultTarget, Prediction } from '../../model/fault.ts';
import { masteredShard, targetRoleText } from '../../model/fault.ts';
import type { LaneStretch } from '../../model/lane.ts';
import { loadEntryText } from '../../model/operation.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { counterText } from '../answers/counter-answer.ts';
import { rateSlices } from '../rate-slices.ts';
import { doseHeads, doseRows } from '../tables/dose-rows.ts';
import { signedText, sinceText, timelineRows } from '../tables/timeline-rows.ts';
import { shownPrediction } from '../text/fault-text.ts';
import { holdText } from '../text/return-text.ts';
import { capitalised } from '../verdict-marks.ts';
import { faultChartSvg } from './chart/fault-chart.ts';
import { lanesOf } from './chart/lanes.ts';
import { type Point, pointOf, type RequestPoints, requestPoints } from './chart/request-points.ts';
import { desktop, type Frame, phone } from './chart/style.ts';
import { timeAxis } from './chart/time-axis.ts';
import { html, type Markup, nothing, trusted } from './markup.ts';
import { foldedSection } from './section.ts';
import { table } from './table.ts';

/** How much time is shown before the fault and after replication was restored, µs. */
const beforeUs = 3_000_000;
const afterUs = 5_000_000;
const slices = 160;
/** Up to this many contradictions are drawn one by one; beyond that they are only counted. */
const maxContradictions = 2000;

interface FaultInput {
  readonly fault: FaultRecord;
  readonly evidence: JoinedEvidence;
  readonly checks: readonly Finding[];
  /** The most requests that the chart draws, so that the page does not grow with the run. */
  readonly dots: number;
}

/**
 * One fault: its chart, and the stages of the outage next to the prediction. If a chart cannot be
 * drawn, a text in its place says so, and the rest of the page is not affected.
 */
export function faultSection(input: FaultInput, shown: 'open' | 'folded'): Markup {
  const { fault, evidence } = input;
  const { target, mode, name, id } = fault;
  const counter = fault.counter && counterText(fault.counter);
  const title = html`${name} of ${target.pod} <span class="dim">${mode} (${id})</span>`;
  const content = html`<figure>${chartOf(input)}</figure>
<details><summary>Outage timeline</summary>
<p>${target.pod} was ${roleText(target)} at ${fault.oldIp}, and is now at ${fault.newIp}. ${target.nodeId === null ? '' : `Node ${target.nodeId}.`}</p>${counter ? html`<p>${counter.answer}: ${counter.more}.</p>` : nothing}
${outageTable(fault, loadEntryText(evidence.run))}</details>`;
  return foldedSection(anchorOf(fault), title, content, shown);
}

function roleText(target: FaultTarget): string {
  const text = targetRoleText(target);
  if (target.role !== 'master') return `a ${text}`;
  return masteredShard(target) === null ? 'master' : text;
}

export function anchorOf({ id, target }: FaultRecord): string {
  return `fault-${id}-${target.pod}`;
}

function chartOf({ fault, evidence, checks, dots }: FaultInput): Markup {
  const { timeline } = fault;
  if (timeline.injectedMs === null)
    return html`<p>The fault was not injected, so there is no chart.</p>`;
  try {
    const { run } = evidence;
    const course = courseOf(run, fault, checks);
    const { failures, lastUs } = course;
    const axis = timeAxis(
      Math.max(0, (timeline.injectedMs * 1000 - beforeUs) / 1e6),
      (lastUs + afterUs) / 1e6,
    );
    // Room behind a failure that never ended would look like a recovery.
    const endUs = Math.max(lastUs, ...failures.lasting.map(({ toUs }) => toUs));
    const toS = failures.lasting.length > 0 ? endUs / 1e6 : axis.toS;
    const span = { fromUs: axis.fromS * 1e6, toUs: toS * 1e6 };
    const points = requestPoints(run.history, span, dots);
    const contradictions = contradictionsIn(evidence, span);
    const { probes, routes } = course.within(span);
    const chart = {
      ...axis,
      toS,
      timeline,
      failures,
      outage: course.outage,
      contradictions: contradictions.drawn,
      rates: rateSlices(run.history, span, slices),
      lanes: new Map([
        ...holdLane(fault),
        ...lanesOf(run.events, span),
        ...routes,
        ...probes,
        ...failures.lanes,
      ]),
      lanesTitle: `servers${routes.size > 0 ? ', routes' : ''}${probes.size > 0 ? ', probes' : ''}${failures.lanes.size > 0 ? ', failures' : ''}`,
    };
    const svg = (frame: Frame, shown: RequestPoints): Markup =>
      trusted(faultChartSvg({ ...chart, frame, points: shown }));
    const hold = holdText(fault);
    const thinned =
      points.drawn < points.total
        ? ` ${points.drawn} of ${points.total} requests are drawn, and fewer on a phone: a dot that would lie on another is left out.`
        : '';
    return html`<div class="chart" tabindex="0" role="img" aria-label="Requests, rate and the role of each server over the time of ${fault.id}; the table below has its moments"><div class="desktop">${svg(desktop, points)}</div><div class="phone">${svg(phone, requestPoints(run.history, span, Math.ceil(dots / 3)))}</div></div>
<figcaption>${hold && `${capitalised(hold)}. `}Each dot is a request; its time counts from when it was due.${thinned} ${contradictions.total > maxContradictions ? `Of ${contradictions.total} requests that were lost, or applied twice or though rejected, the first ${maxContradictions} are drawn.` : 'Requests that were lost, or applied twice or though rejected, are all drawn.'}</figcaption>`;
  } catch (error) {
    return html`<p>The chart could not be drawn: ${error instanceof Error ? error.message : String(error)}. Everything it shows is in events.ndjson and the history file.</p>`;
  }
}

function holdLane(fault: FaultRecord): readonly (readonly [string, readonly LaneStretch[]])[] {
  const { releasedMs, timeline } = fault;
  if (releasedMs === undefined) return [];
  const span = { fromUs: (timeline.injectedMs ?? 0) * 1000, toUs: releasedMs * 1000 };
  const lane = 'held by the run';
  return [[lane, [{ lane, ...span, state: 'held', address: '' }]]];
}

/** All of them are counted; a wiped server may have lost millions. */
function contradictionsIn({ accounts, run: { history } }: JoinedEvidence, span: Span) {
  const drawn: Point[] = [];
  let total = 0;
  for (const { lost, duplicate, phantom } of accounts) {
    for (const requests of [lost, duplicate, phantom]) {
      for (const index of requests) {
        const us = history.startUs[index] ?? 0;
        if (us < span.fromUs || us > span.toUs) continue;
        if (total++ < maxContradictions) drawn.push(pointOf(history, index));
      }
    }
  }
  return { drawn, total };
}

/**
 * The length of each stage (fault → suspected → failed → promoted → …), with the prediction next to
 * the promotion.
 */
function outageTable(fault: FaultRecord, entry: string): Markup {
  const predictedMs = shownPrediction(fault);
  const moments = timelineRows(fault, entry);
  const happened = moments
    .flatMap((row) => (row.atMs === null ? [] : [{ ...row, atMs: row.atMs }]))
    .sort((a, b) => a.atMs - b.atMs);
  const lines = happened.map(({ key, what, atMs, sinceStopMs }, index) => {
    const previousMs = happened[index - 1]?.atMs;
    const predicted = key === 'promotedMs' && predictedMs ? rangeText(predictedMs) : '';
    const step = previousMs === undefined ? '' : signedText(atMs - previousMs);
    return html`<tr><th scope="row">${what}</th><td>${formatMs(atMs)}</td><td>${signedText(sinceStopMs)}</td><td>${predicted}</td><td>${step}</td></tr>`;
  });
  const missing = moments.filter(({ atMs }) => atMs === null).map(({ what }) => what);
  const never =
    missing.length === 0
      ? nothing
      : html`<p class="dim">Did not happen: ${missing.join(', ')}.</p>`;
  const unpromoted =
    predictedMs === null || fault.timeline.promotedMs !== null
      ? nothing
      : html`<p class="dim">Had it stayed down, its replica would have taken over ${rangeText(predictedMs)} after the exit.</p>`;
  return html`${doseTable(fault)}${table(
    null,
    ['event', 'in the run', sinceText(fault), 'predicted', 'since previous event'],
    lines,
  )}${never}${unpromoted}`;
}

function rangeText({ lowMs, highMs }: Prediction): string {
  return `${formatMs(lowMs)} to ${formatMs(highMs)}`;
}

function doseTable(fault: FaultRecord): Markup {
  const rows = doseRows(fault).map(
    ([period, ...cells]) =>
      html`<tr><th scope="row">${period}</th>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>`,
  );
  return rows.length === 0 ? nothing : table('Success rate and latency', doseHeads, rows);
}
