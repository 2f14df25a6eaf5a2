import { chartOriginOf, objectName } from '../kube/manifest-source.ts';
import { placeInChart } from '../kube/place.ts';
import { UsageError } from '../model/errors.ts';
import { canonicalJson } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Place } from '../model/verdict/fix.ts';
import type { WrittenFix } from '../patch/written-fix.ts';
import type { Proposal } from '../remedy/remedy.ts';
import { valueThatSets } from '../source/helm/value-match.ts';
import { provenValue } from '../source/helm/value-probe.ts';
import type { Origin } from '../source/server/pod.ts';
import { type LintContext, lintObjects } from './findings.ts';
import type { LintFinding, LintResult } from './result.ts';

export type FixFinder = (
  proposals: readonly Proposal[],
) => Promise<ReadonlyMap<Proposal, WrittenFix>>;

/**
 * As `lintObjects`, with the places and snippets that `findFixes` has. Any other finding in a chart
 * names the value whose change alters it.
 */
export async function lintWithChartValues(
  objects: readonly KubeObject[],
  context: LintContext,
  findFixes?: FixFinder,
): Promise<LintResult> {
  const withCandidate = (origin: Origin): Partial<Place> => {
    const { object, path, line } = origin;
    const chart = chartOriginOf(object);
    const value = chart && valueThatSets(chart.values, object, path, line);
    return { ...context.locate?.(origin), ...(value !== null && { value }) };
  };
  const proposals = new Map<LintFinding, Proposal>();
  const onFinding = (finding: LintFinding, proposal: Proposal) => {
    if (proposal.correction.goals?.length) proposals.set(finding, proposal);
  };
  const result = lintObjects(objects, {
    ...context,
    locate: withCandidate,
    ...(findFixes && { onFinding }),
  });
  const fixes = proposals.size > 0 ? await findFixes?.([...proposals.values()]) : undefined;
  const results = new Map<readonly KubeObject[], LintResult | null>();
  const resultOf = (rendered: readonly KubeObject[]) => {
    if (!results.has(rendered)) results.set(rendered, lintOrNull(rendered, context));
    return results.get(rendered) ?? null;
  };

  const withValue = async (finding: LintFinding, isShown: boolean): Promise<LintFinding> => {
    const proposal = proposals.get(finding);
    const written = proposal && fixes?.get(proposal);
    const { place } = finding.fix;
    // Findings are told apart by their objects, so those stay.
    if (written)
      return {
        ...finding,
        fix: { ...finding.fix, ...written, place: { ...written.place, object: place.object } },
      };
    const object = objects.find((one) => objectName(one) === place.object && chartOriginOf(one));
    const chart = object && chartOriginOf(object);
    if (!chart) return finding;
    const stateIn = (rendered: readonly KubeObject[]) =>
      stateOf(finding, result, resultOf(rendered));
    const candidate = place.value ?? null;
    const value = isShown ? await provenValue({ chart, candidate, isDefect: true, stateIn }) : null;
    const { value: _, ...inTemplate } = place;
    const proven =
      chart.templateFile === null
        ? placeInChart(object, chart, value)
        : { ...inTemplate, ...(value !== null && { value }) };
    return { ...finding, fix: { ...finding.fix, place: proven } };
  };
  const findings: LintFinding[] = [];
  for (const finding of result.findings) findings.push(await withValue(finding, true));
  const suppressed = await Promise.all(result.suppressed.map((one) => withValue(one, false)));
  return { ...result, findings, suppressed };
}

function lintOrNull(objects: readonly KubeObject[], context: LintContext): LintResult | null {
  try {
    return lintObjects(objects, context);
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** A finding that goes because its server is gone, or can no longer be read, proves nothing. */
function stateOf({ id, message, fix }: LintFinding, before: LintResult, after: LintResult | null) {
  const servers = new Set(after?.servers.map((server) => canonicalJson(server)));
  if (!after || before.servers.some((server) => !servers.has(canonicalJson(server)))) {
    return 'unknown';
  }
  const ofRule = after.findings.filter((one) => one.id === id);
  const here = ofRule.filter((one) => one.fix.place.object === fix.place.object);
  if (here.some((one) => one.message === message)) return 'same';
  const countBefore = before.findings.filter((one) => one.id === id).length;
  return ofRule.length < countBefore ? 'gone' : 'changed';
}
