import { failingSeconds, fatalSilenceMs } from '../../expectations/liveness.ts';
import { below } from '../../kube/resolved/origin.ts';
import { asMap } from '../../model/json-value.ts';
import * as remedies from '../../remedy/remedies.ts';
import { settingValue } from '../../source/server/server.ts';
import { withoutComments, withVariables } from '../../source/server/texts.ts';
import { type Step, traceHandler } from '../../source/server/trace.ts';
import { surelyHas } from '../../source/server/version.ts';
import { type LintRule, wordsOf } from '../rule.ts';
import { mayBeReplica, type Subject } from '../subject.ts';
import { dataFlag } from './capacity.ts';

/** A probe that waits this long is taken for a deliberate last resort. */
const lastResortSeconds = 300;

const pingsMaster = 'pings the master';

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

/** Kubernetes' defaults allow 21 s. A fork, a slow disk or one slow command can take several. */
const minStallMs = 10_000;

/** The probe's commands with the mounted scripts that they name, also by a computed path. */
function probeText({ container }: Subject, field: string): string {
  const texts = new Set([traceHandler(container, field)?.text ?? '']);
  for (const text of texts) {
    for (const file of container.files.values())
      if (text.includes(`/${file.key}`)) texts.add(withoutComments(file.text));
  }
  return [...texts].join('\n').replaceAll('\\\n', ' ');
}

function dialsMaster(server: Subject, field: string): boolean {
  const text = probeText(server, field);
  if (/\|\|\s*(true|:|exit 0)/.test(text)) return false;
  const [master] = wordsOf(server, 'replicaof');
  return [...text.matchAll(/-cli\b[^\n|;&]* -h +"?([^\s"]+)[^\n|;&]* ping\b/gi)].some(
    ([, word = '']) => {
      const host = withVariables(word, server.container);
      const isNamedSo = /^\$\{?\w*(MASTER|PRIMARY)_HOST\b/.test(word);
      return host === master || (isNamedSo && !/^(localhost|127\.)/.test(host));
    },
  );
}

/** Why the probe fails on a replica without its link; null when it does not, or may not. */
export function whyNeedsMaster(server: Subject, field: string): string | null {
  const probe = traceHandler(server.container, field);
  if (dialsMaster(server, field)) return pingsMaster;
  if (!probe?.isComplete) return null;
  if (needsReply(probe.steps, 'master_link_status:up')) return 'requires master_link_status:up';
  // Before 7.0 such a replica still answers PING.
  const refusesPing =
    settingValue(server, 'replica-serve-stale-data') === false &&
    surelyHas(server, 'stale-replica-refuses-ping');
  const last = probe.steps.at(-1);
  const failsOnError =
    last?.program.endsWith('-cli') &&
    last.words.includes('-e') &&
    last.words.at(-1)?.toLowerCase() === 'ping' &&
    !last.isConditional;
  return refusesPing && (failsOnError || needsReply(probe.steps, 'PONG'))
    ? 'requires PONG, and with replica-serve-stale-data no the reply is MASTERDOWN'
    : null;
}

export const livenessRules: readonly LintRule[] = [
  {
    id: 'liveness-needs-master',
    description: 'the liveness probe fails on a replica whose master is down',
    severity: 'warning',
    fix: {
      summary: 'Let the liveness probe ask only whether this server answers',
      remedy: remedies.tolerantLiveness,
    },
    confirm: '--fault master-delete --data 1Gi',
    of: 'data',
    check(server) {
      const reason = mayBeReplica(server) ? whyNeedsMaster(server, 'livenessProbe') : null;
      const seconds = failingSeconds(asMap(server.container.spec.livenessProbe));
      if (reason === null || seconds >= lastResortSeconds) return null;
      return {
        origin: below(server.container.origin, 'livenessProbe'),
        confirm: `--fault master-delete ${dataFlag(1024, server)}`,
        message: `the liveness probe ${reason}: a healthy replica is killed when its master is down${reason === pingsMaster ? '' : ', or its full sync lasts,'} for about ${seconds} s`,
      };
    },
  },
];

export const impatientLivenessRule: LintRule = {
  id: 'liveness-kills-slow',
  description: `the liveness probe kills a server that stalls for less than ${minStallMs / 1000} s`,
  severity: 'warning',
  fix: {
    summary: 'Raise the timeoutSeconds and failureThreshold of the liveness probe',
    remedy: remedies.slowerLiveness,
  },
  confirm: '--fault stall',
  of: 'data',
  check(server) {
    const { spec, origin } = server.container;
    const silenceMs = fatalSilenceMs(asMap(spec.livenessProbe));
    // The kernel answers a TCP probe for a stalled server.
    if (silenceMs >= minStallMs || !/-cli\b/.test(probeText(server, 'livenessProbe'))) return null;
    return {
      origin: below(origin, 'livenessProbe'),
      message: `a server that is silent for ${silenceMs / 1000} s can be killed, so one slow command or disk write may restart it`,
    };
  },
};
