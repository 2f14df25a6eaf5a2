import type { JoinedEvidence } from '../../checker/evaluate.ts';
import { formatMs } from '../../model/duration.ts';
import type { FaultRecord } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import { formatPlan } from '../../plan/format.ts';
import { headline } from '../answers/headline.ts';
import { attemptLines, attemptsTitle } from '../attempts.ts';
import type { Comparison } from '../compare/compare.ts';
import { mostRelevant } from '../most-relevant.ts';
import { replayOf } from '../replay.ts';
import { applicationSections } from '../tables/application-sections.ts';
import type { Section } from '../tables/section.ts';
import { badgeText } from '../text/badge.ts';
import { plural } from '../text/plural.ts';
import { timeText } from '../text/time-text.ts';
import { anomalousRequests } from './anomalous-requests.ts';
import { applicationSection } from './application-section.ts';
import { checkList, failedCheckList } from './check-list.ts';
import { documentOf } from './document.ts';
import { anchorOf, faultSection } from './fault-section.ts';
import { firstScreen, runNotes } from './first-screen.ts';
import { load } from './load-section.ts';
import { html, type Markup, nothing } from './markup.ts';
import { type NodeFile, nodeFiles } from './node-files.ts';
import { previousRunSection } from './previous-run-section.ts';
import { foldedSection, type LinkedSection, sectionLinks } from './section.ts';

export interface PageInput {
  readonly report: Report;
  readonly evidence: JoinedEvidence;
  readonly files: readonly NodeFile[];
  /** The paths of the pods' logs, from the report folder. */
  readonly logs?: readonly string[];
  /** The comparison with the previous run; null when there is no comparable one. */
  readonly lastTime: Comparison | null;
}

/** The number of dots in all charts together; each takes about 15 bytes. */
const allDots = 20_000;
const maxDots = 4000;
/** At most this many faults get a chart. The other faults of a long campaign are in the table. */
const maxCharts = 12;
/**
 * The size limit for all charts together, in characters. With a hundred pods a single chart is
 * already large, and the page should stay below 2 MB.
 */
const maxChartChars = 1_100_000;
const maxPhases = 100;
const maxLogs = 200;

/** report.html. Its size does not grow with the run. */
export function htmlPage({ report, evidence, files, logs = [], lastTime }: PageInput): string {
  const { run, accounts } = evidence;
  const charts = chartsOf(report, evidence);
  const undrawn = report.faults.length - charts.size;
  const [firstDrawn] = charts.keys();
  const timelines = html`${report.faults.flatMap((fault) => charts.get(fault) ?? [])}${undrawn > 0 ? html`<p>No chart for ${plural(undrawn, 'more fault')}; report.json has every timeline.</p>` : nothing}`;
  const victim = report.faults.length === 1 ? (report.faults[0]?.target.pod ?? null) : null;
  const sections: readonly LinkedSection[] = [
    [firstDrawn ? anchorOf(firstDrawn) : '', 'Timeline', timelines],
    ['failed-checks', 'Failed checks', failedCheckList(report.checks)],
    ['notes', 'Recovery and notes', runNotes(report, lastTime, charts)],
    ...applicationTables(report),
    ['requests', 'Anomalies', anomalousRequests(accounts, run.history, run.events, report.checks)],
    ['repeats', 'Repeats', repeats(report)],
    ['checks', 'Checks', checkList(report.checks)],
    ['load', 'Requests', load(report, run.history)],
    ['last-time', 'Previous run', lastTime === null ? nothing : previousRunSection(lastTime)],
    ['logs', 'Logs', logLinks(logs)],
    ['files', 'Files', nodeFiles(files, victim)],
    ['settings', 'Run again', settings(report)],
  ];
  const main = html`${firstScreen(report, lastTime, sectionLinks(sections))}
${sections.map(([, , content]) => content)}`;
  return documentOf(`${badgeText(report)}: ${headline(report)}`, main);
}

/** The labels of the links to the application's tables, by id and in the page's order. */
const applicationLabels = {
  probes: 'Probes',
  workloads: 'Workloads',
  routes: 'Routes',
  'event-lines': 'Jobs and locks',
  clients: 'Clients',
} satisfies Record<Section['id'], string>;

function applicationTables(report: Report): readonly LinkedSection[] {
  const sections = applicationSections(report);
  return Object.entries(applicationLabels).flatMap(([id, label]) =>
    sections
      .filter((section) => section.id === id)
      .map((section): LinkedSection => [id, label, applicationSection(section)]),
  );
}

function logLinks(paths: readonly string[]): Markup {
  if (paths.length === 0) return nothing;
  const items = paths
    .slice(0, maxLogs)
    .map(
      (path) =>
        html`<li><a href="${path.split('/').map(encodeURIComponent).join('/')}">${path}</a></li>`,
    );
  const more = paths.length > maxLogs ? html`<li>and ${paths.length - maxLogs} more</li>` : nothing;
  const content = html`<p>These links work while this page is in its report folder.</p><ul class="plain">${items}${more}</ul>`;
  return foldedSection('logs', 'Logs of the pods', content);
}

function repeats(report: Report): Markup {
  const items = attemptLines(report).map((line) => html`<li>${line}</li>`);
  return items.length === 0
    ? nothing
    : html`<section id="repeats" tabindex="-1"><h2>${attemptsTitle}</h2><ul>${items}</ul></section>`;
}

/** The charts of the most interesting faults. Only the first of them is unfolded. */
function chartsOf(
  { faults, checks, clients = [] }: Report,
  evidence: JoinedEvidence,
): ReadonlyMap<FaultRecord, Markup> {
  // A fault's own verdict leaves out the client libraries.
  const ofClients = clients.flatMap((client) => (client.informational ? [] : client.faults));
  const hasFailed = (fault: FaultRecord) =>
    Number([fault, ...ofClients].some(({ id, verdict }) => id === fault.id && verdict === 'fail'));
  const relevant = mostRelevant(faults, maxCharts).toSorted((a, b) => hasFailed(b) - hasFailed(a));
  const dots = Math.min(maxDots, Math.floor(allDots / Math.max(1, relevant.length)));
  const charts = new Map<FaultRecord, Markup>();
  let chars = 0;
  for (const fault of relevant) {
    const chart = faultSection(
      { fault, evidence, checks, dots },
      charts.size === 0 ? 'open' : 'folded',
    );
    chars += chart.markup.length;
    if (charts.size > 0 && chars > maxChartChars) break;
    charts.set(fault, chart);
  }
  return charts;
}

function settings(report: Report): Markup {
  const { plan, environment, phases, tool } = report;
  const rows = phases
    .slice(0, maxPhases)
    .map(
      ({ name, beginMs, endMs }) =>
        html`<tr><th scope="row">${name}</th><td>${formatMs(beginMs)}</td><td>${formatMs(endMs - beginMs)}</td></tr>`,
    );
  const replay = replayOf({ ...plan, seed: report.run.seed });
  const remarks = environment.fidelity.map((line) => html`<li>${line}</li>`);
  const content = html`<p>Version ${tool.version}, Node ${environment.host.node} on ${environment.host.platform} with ${plural(environment.host.cpus, 'CPU')}. ${timeText(report)}</p>
<p>Run this ${replay.where}:</p>
<pre>${replay.command}</pre>
<details><summary>plan.yaml</summary><pre>${formatPlan(plan)}</pre></details>
<details><summary>phases</summary><table><thead><tr><th scope="col">phase</th><th scope="col">start</th><th scope="col">duration</th></tr></thead><tbody>${rows}</tbody></table>${phases.length > maxPhases ? html`<p>${phases.length - maxPhases} more are in report.json.</p>` : nothing}</details>
${remarks.length > 0 ? html`<details><summary>limitations of this run</summary><ul class="plain">${remarks}</ul></details>` : nothing}`;
  return foldedSection('settings', 'Settings, and how to run it again', content);
}
