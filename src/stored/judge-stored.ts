import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { evaluate } from '../checker/evaluate.ts';
import type { Evidence } from '../checker/run-index.ts';
import { describeError, InfrastructureError, UsageError } from '../model/errors.ts';
import type { Report } from '../model/report.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { withFixesOf } from '../model/verdict/fix.ts';
import { hiding } from '../redact/filter.ts';
import { hideProbeSecrets, probeSecrets, redactProbeQueries } from '../redact/probe-secrets.ts';
import { type Redact, redactEvent } from '../redact/redact.ts';
import { changedEvidence, faultListPart } from './evidence-files.ts';
import { migrateReport } from './migrate.ts';
import { openDigests } from './stored-digests.ts';
import { withStoredDisk } from './stored-disk.ts';
import { readEvidence } from './stored-evidence.ts';

const remarkPrefixes = { changed: 'the evidence was changed: ', disk: 'nodes/: ' };

/** What `judgeAgain` found wrong with the stored files. */
export function evidenceRemarks({ reasons }: Report): readonly string[] {
  const prefixes = Object.values(remarkPrefixes);
  return reasons.filter((reason) => prefixes.some((prefix) => reason.startsWith(prefix)));
}

/**
 * The report with everything that follows from the evidence computed again. `stored` is report.json
 * as it was written, which is what the digests cover.
 * @throws UsageError when the evidence cannot be read or judged
 */
export function judgeAgain(reportDir: string, stored: Report): Report {
  try {
    const report = migrateReport(stored);
    const digests = (stored.evidence ?? []).filter(({ file }) => file !== faultListPart);
    const written = new Set(digests.map(({ file }) => file));
    using current = openDigests([...written].map((file) => join(reportDir, file)));
    // From then on the other cores are idle.
    const evidence = readEvidence(reportDir, stored, current.start);
    const { events, mismatches } = withStoredDisk(reportDir, evidence.events, written);
    const shown = withoutProbeSecrets({ ...evidence, events });
    const { findings, ...decided } = evaluate(shown);
    const changes =
      digests.length > 0
        ? changedEvidence(reportDir, { ...stored, evidence: digests }, current.of)
        : ['report.json has no digests, so changes cannot be detected'];
    const remarks = [
      ...changes.map((line) => `${remarkPrefixes.changed}${line}`),
      ...mismatches.map((line) => `${remarkPrefixes.disk}${line}`),
    ];
    return {
      ...report,
      ...decided,
      plan: shown.plan,
      checks: withFixesOf(report.checks ?? [], findings),
      warnings: withFixesOf(report.warnings ?? [], decided.warnings),
      reasons: [...decided.reasons, ...remarks],
    };
  } catch (cause) {
    if (cause instanceof UsageError || cause instanceof InfrastructureError) throw cause;
    throw new UsageError(`cannot judge ${reportDir}: ${describeError(cause)}`, { cause });
  }
}

/** Earlier releases stored the secrets of probes. They are hidden as a run hides them today. */
function withoutProbeSecrets(evidence: Evidence): Evidence {
  const { plan, events } = evidence;
  if (!plan.probes) return evidence;
  const secrets = probeSecrets(plan.probes).filter((value) => !value.includes(redactionMark));
  const [hide, hideQueries] = [hiding([], secrets), redactProbeQueries(plan.probes)];
  const redact: Redact = (text) => hideQueries(hide(text));
  const probes = plan.probes.map((probe) => hideProbeSecrets(probe, redact));
  if (isDeepStrictEqual(probes, plan.probes)) return evidence;
  return {
    ...evidence,
    plan: { ...plan, probes },
    events: events.map((event) => redactEvent(event, redact)),
  };
}
