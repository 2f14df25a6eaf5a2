import { hostStalls, isMostlyStalled, stalledUs } from '../../expectations/host-stall.ts';
import type { FirstStepEvent } from '../../model/event/fault.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { clientsInStep } from './first-step-clients.ts';
import { judgeWorkload, rolloutProgress } from './rollout.ts';

type Evidence = Pick<RunIndex, 'events' | 'history'>;
type Upgrade = Pick<IndexedFault, 'id' | 'beginUs' | 'endUs'>;

/** How something that worked before the upgrade did after its first step. */
interface Subject {
  readonly outcome: 'working' | 'broken' | 'undecided' | 'untested';
  readonly text: string;
  /** It worked after the second step, so the missing restart is to blame. */
  readonly isCured: boolean;
}

const expected =
  'what worked before the upgrade works once it is applied, without a restart that the release does not cause';

/**
 * Adds the first step of an upgrade to `upgrade-accepted`. A failure that outlasts the second step
 * comes first, because a restart would not fix it.
 */
export function withFirstStep(run: Evidence, fault: Upgrade, finding: Finding): Finding {
  const upgrade = ofKind(run.events, 'rollout').find(({ faultId }) => faultId === fault.id);
  if (!upgrade?.inTwoSteps) return finding;
  const step = ofKind(run.events, 'first-step').find(({ faultId }) => faultId === fault.id);
  // An app that Redis refused may still be in its restart back-off after the second step.
  const isConsequence =
    step &&
    hasRefusedUser(step) &&
    finding.symptoms?.[0]?.kind === 'rollout-stuck' &&
    step.lateFiles.length === 0 &&
    subjectsOf(run, fault, step).some(({ outcome }) => outcome === 'broken');
  if (finding.verdict === 'fail' && !isConsequence) return finding;
  const result = (verdict: Finding['verdict'], text: string, lines: readonly string[] = []) => ({
    id: finding.id,
    verdict,
    expected,
    observed: `before the run restarted ${upgrade.restarted.join(', ')}: ${text}`,
    evidence: shortened([...lines, ...upgrade.changes]),
    faultId: fault.id,
  });
  if (!step) return result('inconclusive', 'the set-up was not observed');
  if (step.lateFiles.length > 0) {
    return result('inconclusive', `the kubelet had not updated ${step.lateFiles.join(', ')}`);
  }
  const subjects = subjectsOf(run, fault, step);
  const broken = subjects.filter(({ outcome }) => outcome === 'broken');
  const open = [...broken, ...subjects.filter(({ outcome }) => outcome === 'undecided')];
  if (open[0] === undefined) {
    const lines = subjects.map(({ text }) => `after the first step, ${text}`);
    return { ...finding, evidence: shortened([...finding.evidence, ...lines]) };
  }
  const said = redisAnswers(step);
  const text = [open[0].text, ...said.slice(0, 1)].join('; ');
  const lines = [...open.map((one) => one.text), ...said];
  if (broken.length === 0) return result('inconclusive', text, lines);
  const { fromUs, toUs } = step;
  const lostUs = stalledUs(hostStalls(run.events), fromUs, toUs);
  const needsRestart = hasRefusedUser(step) || broken.some(({ isCured }) => isCured);
  // A stall does not explain a rejected password.
  const isOfPassword = needsRestart && step.rejections.length > 0;
  if (isMostlyStalled(lostUs, step) && !isOfPassword) {
    return result('inconclusive', `${text}; but the host stalled for most of that time`, lines);
  }
  return {
    ...result('fail', text, lines),
    symptoms: needsRestart ? [{ kind: 'restart-missing' }] : [],
  };
}

function subjectsOf(run: Evidence, fault: Upgrade, step: FirstStepEvent): readonly Subject[] {
  const clients = clientsInStep(run, fault.beginUs, step);
  const later = clientsInStep(run, fault.beginUs, { fromUs: step.toUs, toUs: fault.endUs });
  const rollouts = ofKind(run.events, 'workload-rollout').filter((one) => one.faultId === fault.id);
  // The checks of the topology report servers that the second step did not make healthy either.
  const violations = rolloutProgress(run, fault)?.stalled === false ? step.violations : [];
  const isSilent = (name: string) => step.silent.includes(name);
  return [
    ...clients
      .filter(({ name, outcome }) => outcome !== 'working' || !isSilent(name))
      .map(({ name, outcome, text }) => ({
        outcome,
        text: `${name} ${text}`,
        isCured: later.some((one) => one.name === name && one.outcome === 'working'),
      })),
    ...step.workloads.map(({ workload, ...state }) => {
      const [outcome, text] = judgeWorkload({ ready: true }, state, 'was not ready');
      return {
        outcome,
        text: `${workload} ${state.ready ? 'was ready' : text}`,
        isCured: rollouts.some(
          (one) => one.workload === workload && one.stage === 'after' && one.ready,
        ),
      };
    }),
    ...violations.map(
      ({ text, isCertain }): Subject => ({
        outcome: isCertain ? 'broken' : 'undecided',
        text,
        isCured: true,
      }),
    ),
    ...step.silent
      .filter((name) => clients.every((one) => one.name !== name || one.outcome === 'working'))
      .map(
        (name): Subject => ({
          outcome: hasRefusedUser(step) ? 'broken' : 'undecided',
          text: `${name} was not seen to work`,
          isCured: false,
        }),
      ),
  ];
}

/** Our pods try the old password first, so a server that still has it never refuses them. */
function hasRefusedUser({ rejections, errors }: FirstStepEvent): boolean {
  return rejections.some(
    ({ pod, password }) =>
      password === 'new' && errors.some((one) => one.pod === pod && one.name === 'WRONGPASS'),
  );
}

function redisAnswers({ rejections, errors }: FirstStepEvent): readonly string[] {
  return [
    ...rejections.map(
      ({ pod, password, answer }) => `${pod} rejects the ${password} password: ${answer}`,
    ),
    ...errors
      .toSorted((a, b) => b.count - a.count)
      .map(({ pod, name, count }) => `${name} errors on ${pod}, with this tool's own: ${count}`),
  ];
}
