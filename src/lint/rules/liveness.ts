import * as snippets from '../../checker/fixes/snippets.ts';
import { asMap } from '../../model/json-value.ts';
import { below } from '../../source/server/pod.ts';
import { settingValue } from '../../source/server/server.ts';
import { type Step, traceHandler } from '../../source/server/trace.ts';
import { hasRelease } from '../../source/server/version.ts';
import type { LintRule } from '../rule.ts';
import { isReplicated, type Subject } from '../subject.ts';
import { dataFlag } from './capacity.ts';

/** A probe that waits this long is taken for a deliberate last resort. */
const lastResortSeconds = 300;

/** Programs after which the outcome of a probe is still that of its greps. */
const plainPrograms =
  /^((redis|valkey|keydb)-cli|(ba|da|a)?sh|timeout|e?grep|set|export|tr|exit|)$/;

/** The alternatives that a grep looks for; null for another command, and for an inverted match. */
function soughtBy({ program, words }: Step): readonly string[] | null {
  const isOption = (word: string) => word.startsWith('-');
  const rest = words.slice(1);
  if (
    !/^e?grep$/.test(program) ||
    rest.some((word) => isOption(word) && !/^-[qEFewis]+$/.test(word))
  )
    return null;
  return rest
    .filter((word) => !isOption(word))
    .flatMap((pattern) => pattern.replaceAll(/[\\()^$]/g, '').split('|'));
}

function isFailingExit(step: Step | undefined): boolean {
  return step?.program === 'exit' && Number(step.words[1]) > 0;
}

/** Whether a probe passes on a replica only if a grep finds `reply`. A master may pass sooner. */
function needsReply(steps: readonly Step[], reply: string): boolean {
  if (!steps.every(({ program, text }) => plainPrograms.test(program) && !/(^|\s)!\s/.test(text)))
    return false;
  const isForMaster = (step: Step | undefined) => step && soughtBy(step)?.join() === 'role:master';
  const mayPassOtherwise = steps.some((step, at) =>
    step.program === 'exit'
      ? !isFailingExit(step) && !isForMaster(steps[at - 1])
      : step.end === '||' && !isForMaster(step) && !isFailingExit(steps[at + 1]),
  );
  const hasBranch = steps.some(
    ({ isConditional }, at) => isConditional && !/^(&&|\|\|?)$/.test(steps[at - 1]?.end ?? ''),
  );
  if (mayPassOtherwise || hasBranch) return false;
  return steps.some((step, at) => {
    const sought = soughtBy(step)?.filter((one) => one !== 'role:master');
    const decides = at === steps.length - 1 || (step.end === '||' && isFailingExit(steps[at + 1]));
    return sought?.join() === reply && decides;
  });
}

/** Why the probe fails on a replica without its link; null when it does not, or may not. */
function reasonOf(server: Subject): string | null {
  const probe = traceHandler(server.container, 'livenessProbe');
  if (!probe?.isComplete) return null;
  if (needsReply(probe.steps, 'master_link_status:up'))
    return 'the liveness probe requires master_link_status:up';
  // Before 7.0 such a replica still answers PING.
  const refusesPing =
    settingValue(server, 'replica-serve-stale-data', 'yes') === 'no' && hasRelease(server, [7, 0]);
  const last = probe.steps.at(-1);
  const failsOnError =
    last?.program.endsWith('-cli') &&
    last.words.includes('-e') &&
    last.words.at(-1)?.toLowerCase() === 'ping' &&
    !last.isConditional;
  return refusesPing && (failsOnError || needsReply(probe.steps, 'PONG'))
    ? 'the liveness probe requires PONG, and with replica-serve-stale-data no the reply is MASTERDOWN'
    : null;
}

export const livenessRules: readonly LintRule[] = [
  {
    id: 'liveness-needs-master',
    description: 'the liveness probe fails on a replica whose master is down',
    severity: 'warning',
    fix: {
      summary: 'Let the liveness probe ask only whether this server answers',
      snippet: snippets.tolerantLiveness,
    },
    confirm: '--fault master-delete --data 1Gi',
    of: 'data',
    check(server) {
      const reason = isReplicated(server) ? reasonOf(server) : null;
      const { periodSeconds = 10, failureThreshold = 3 } = asMap(
        server.container.spec.livenessProbe,
      );
      const seconds = Number(periodSeconds) * Number(failureThreshold);
      if (reason === null || seconds >= lastResortSeconds) return null;
      return {
        origin: below(server.container.origin, 'livenessProbe'),
        confirm: `--fault master-delete ${dataFlag(1024, server)}`,
        message: `${reason}: a healthy replica is killed when its master is down, or its full sync lasts, for about ${seconds} s`,
      };
    },
  },
];
