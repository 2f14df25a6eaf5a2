import { maxProbedPods } from '../../../model/application/probes/probe.ts';
import { formatMs, lengthMs, momentText } from '../../../model/duration.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { applyEvidenceSteps } from '../../guards/evidence-steps.ts';
import type { RunIndex } from '../../run-index.ts';
import { probeLostPower } from '../powered-off.ts';
import { wasSlowed } from './affected.ts';
import { hasNoticed, judgeRedirects, judgeUnmeasured, rateLimited, unproven } from './doubts.ts';
import { lastingFailures, type Outcome, overBudget, refusedBeforeFault } from './failures.ts';
import { judgeTries } from './judge-tries.ts';
import {
  isMeasured,
  type Measured,
  measureProbe,
  type ProbeEvidence,
  type ProbeMeasures,
  spanAgainstBudget,
} from './measure.ts';
import { newProbeOutcome } from './new-probe.ts';
import { longest } from './outages.ts';
import { boundsText, budgetText, nameOf, redisText, relapseText } from './texts.ts';
import { isOk } from './tries.ts';

/** `probe-recovers`, once for each probe and fault. */
export function probeFindings(evidence: ProbeEvidence): readonly Finding[] {
  const { run } = evidence;
  return (run.plan.probes ?? []).flatMap((probe) => {
    const all = measureProbe(evidence, probe);
    const usesRedis = all.some(({ whole }) => isMeasured(whole) && hasNoticed(run, whole));
    return all.map((measures) => findingOf(run, measures, usesRedis));
  });
}

function findingOf(run: RunIndex, { whole, pods }: ProbeMeasures, usesRedis: boolean): Finding {
  const { name, target } = whole.probe;
  const { fault } = whole.account;
  const about = {
    id: 'probe-recovers',
    faultId: fault.id,
    probe: name,
    subjects: [{ kind: 'probe', name }],
  } as const;
  if (!isMeasured(whole)) {
    const expected = `probe ${name} succeeds before the fault, and again after it`;
    return {
      ...about,
      expected,
      evidence: [],
      ...(newProbeOutcome(run, whole) ??
        refusedBeforeFault(run, whole) ??
        judgeUnmeasured(run, whole)),
    };
  }
  const { kind, budgetMs } = whole.allowance;
  const since = kind === 'whole' ? '' : ' once Redis is back';
  const ofPods = pods
    .filter(isMeasured)
    .map((pod) => judgeTries(run, pod))
    .sort((a, b) => lengthMs(b.worst.proven) - lengthMs(a.worst.proven));
  const together = judgeTries(run, whole);
  const all = [together, ...ofPods];
  const base = {
    ...about,
    expected: `probe ${name} is out for no more than ${formatMs(budgetMs)}${since}`,
    evidence: evidenceOf(all),
  };
  // One pod is named unless all were out together for about as long.
  const [worstPod = whole] = ofPods;
  const standsOut =
    lengthMs(worstPod.worst.proven) > lengthMs(whole.worst.proven) + worstPod.periodMs;
  const lostPower = probeLostPower(run, fault, target);
  const failures = [
    ...(standsOut ? [...ofPods, together] : all).map(overBudget),
    ...[...ofPods, whole].map(lastingFailures),
  ].flatMap((one) =>
    one ? { ...base, ...one, ...(lostPower !== null && { missingEvidence: lostPower }) } : [],
  );
  // A failure that a stall excuses hides neither another failure nor a doubt that a repeat cannot clear.
  const standing = failures.find((one) => applyEvidenceSteps(run, one).verdict === 'fail');
  if (standing) return standing;
  const [refused] = pods.flatMap((one) =>
    isMeasured(one) ? [] : (refusedBeforeFault(run, one) ?? []),
  );
  if (refused) return { ...base, ...refused };
  const doubts = [
    rateLimited(whole),
    ...pods.map((one) => (isMeasured(one) ? null : judgeUnmeasured(run, one))),
    judgeRedirects(whole, usesRedis),
    ...(failures.length > 0 ? [] : all.flatMap((one) => unproven(run, one))),
  ].flatMap((one) => one ?? []);
  const lasting = doubts.find(({ doubt }) => doubt !== 'stall' && doubt !== 'election');
  return {
    ...base,
    ...(lasting ??
      failures[0] ??
      doubts[0] ??
      passed(whole, ofPods, usesRedis || wasSlowed(run, whole))),
  };
}

function passed(measured: Measured, pods: readonly Measured[], usesRedis: boolean): Outcome {
  const { redis, worst, outages, relapses, baseline, tries, allowance } = measured;
  // The two bounds of the longest outage may come from different ones.
  const { possible } = longest(outages, (one) => one.possible) ?? worst;
  const isCoarse = lengthMs(spanAgainstBudget(possible, allowance)) > allowance.budgetMs;
  const allowing = isCoarse
    ? `, which leaves out the tries before and after an outage; usually one try takes ${formatMs(baseline.usualUs / 1000)}`
    : '';
  const again = relapses ? `; it ${relapseText(relapses)}` : '';
  const seen =
    worst.proven === null
      ? `${nameOf(measured)} succeeded in all ${tries.filter(isOk).length} tries that were made`
      : boundsText(measured, { ...worst, possible }, false);
  const leftOut = Math.max(0, ...pods.map(({ pod }) => pod?.leftOut ?? 0));
  const reason = `tried only ${maxProbedPods} of ${maxProbedPods + leftOut} ready pods`;
  const subject = { kind: 'probe', name: measured.probe.name } as const;
  const notes = [
    // An outage that a stall may explain does not show that it uses Redis, nor that it does not.
    !usesRedis &&
      [measured, ...pods].every((one) => one.worst.proven === null) &&
      redis.spans.length > 0 &&
      `${nameOf(measured)} never noticed that Redis was away, so it may not use Redis`,
    leftOut > 0 && `${nameOf(measured)} ${reason}`,
  ].filter((note) => note !== false);
  return {
    verdict: 'pass',
    observed: `${redisText(measured)}; ${seen} (${budgetText(measured)}${allowing})${again}${podsText(pods)}`,
    ...(notes.length > 0 && { note: notes.join('; ') }),
    ...(leftOut > 0 && { exemptions: [{ type: 'unwatched', subject, reason: `it ${reason}` }] }),
  };
}

/** @param pods the worst first */
function podsText([worst, ...others]: readonly Measured[]): string {
  if (!worst?.pod) return '';
  const count = new Set([worst, ...others].map(({ pod }) => pod?.name)).size;
  const { proven } = worst.worst;
  const out = proven
    ? `, and ${worst.pod.name} was out longest, for at least ${formatMs(lengthMs(proven))}`
    : '';
  return `; each of ${count} pods was tried every ${formatMs(worst.periodMs)}${out}`;
}

function evidenceOf(all: readonly Measured[]): readonly string[] {
  const lines = all
    .flatMap(({ outages, pod }) => outages.map((outage) => ({ ...outage, pod })))
    .filter(({ proven }) => proven !== null)
    .sort((a, b) => lengthMs(b.proven) - lengthMs(a.proven))
    .map((outage) => {
      const { pod, proven, possible, recovered, failures } = outage;
      const most = recovered ? `at most ${formatMs(lengthMs(possible))}` : 'no success followed';
      return `${momentText(proven?.fromUs ?? 0)} ${pod ? `${pod.name} ` : ''}out for at least ${formatMs(lengthMs(proven))}, ${most}; failed tries: ${failures.length}`;
    });
  return shortened(lines);
}
