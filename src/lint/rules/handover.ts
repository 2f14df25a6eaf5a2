import type { Container } from '../../kube/resolved/pod.ts';
import { valueAt } from '../../model/json-value.ts';
import { shell } from '../../model/verdict/fix.ts';
import { cliFor, loginNote } from '../../remedy/forms.ts';
import { type Step, traceHandler } from '../../source/server/trace.ts';
import { serverFacts } from '../../source/server-facts.ts';
import type { LintRule } from '../rule.ts';
import type { Subject } from '../subject.ts';
import { guardsWrites, preStopSteps } from './lifecycle.ts';

/** FORCE and TAKEOVER do not need the master. */
const failoverRequest =
  /(?:\b(?:cluster|sentinel)|-cli\b.*)\sfailover(?![\w-]|\s+(?:force|takeover|abort))/i;
const endsAtOnce = /^(echo|printf|exit|return|break|true|:|grep|test|\[\[?)$/;

function hasHook({ spec }: Container): boolean {
  return Boolean(valueAt(spec, ['lifecycle', 'preStop']));
}

/** The command of a preStop hook that asks for a failover, if the hook surely ends right after it. */
function lastRequest(container: Container): Step | null {
  const trace = traceHandler(container, 'lifecycle', 'preStop');
  if (!trace?.isComplete) return null;
  // The first step of a script only starts the shell.
  const steps = trace.steps.slice(Number(trace.steps.length > 1));
  const request = steps.findLast(
    ({ program, text }) =>
      !endsAtOnce.test(program) && /cli/i.test(text) && failoverRequest.test(text),
  );
  if (!request) return null;
  const mayLoop = steps.some((step) => step.program === 'sleep' && step.isConditional);
  const isLast = steps
    .slice(steps.indexOf(request) + 1)
    .every(
      ({ program, text }) =>
        program === request.within || (endsAtOnce.test(program) && !/\$\(|`/.test(text)),
    );
  return isLast && !mayLoop ? request : null;
}

const untilDemoted = (cli: string) => [
  'for _ in $(seq 50); do',
  `  ${cli} info replication | grep -q role:master || break`,
  '  sleep 0.2',
  'done',
];

function asksSentinel({ text }: Step): boolean {
  return /\bsentinel\s+failover\b/i.test(text);
}

function waitLines(server: Subject, request: Step): readonly string[] {
  const isLocal = !/\s-[hu]\s+(?!localhost|127\.)/.test(request.text);
  if (asksSentinel(request)) {
    const note = "# ask the Sentinel of another pod with -h, because this pod's is stopping too";
    // Sentinel demotes the old master long after the promotion, so its role does not tell.
    return [...(isLocal ? [note] : []), 'sleep 5'];
  }
  const facts = serverFacts(server, server.selectedBy);
  return [
    ...(isLocal && server.isCluster ? ['# send CLUSTER FAILOVER to a replica with -h'] : []),
    ...(facts ? loginNote(facts) : []),
    ...untilDemoted(facts ? cliFor(facts) : 'redis-cli'),
  ];
}

const afterRequest = '# in the preStop hook, after the command that asks for the failover';

export const handoverRules: readonly LintRule[] = [
  {
    id: 'handover-without-wait',
    severity: 'warning',
    description: 'a preStop hook asks for a failover and does not wait for it',
    fix: {
      summary: 'Keep the hook running until a replica has taken over',
      snippet: shell(afterRequest, ...untilDemoted('redis-cli')),
    },
    confirm: '--fault master-delete --loss strict',
    of: 'data',
    check(server) {
      const { container, containers } = server;
      // The server's own hook may wait for a failover that a sidecar asks for.
      const asking = hasHook(container) ? [container] : containers;
      const [request] = asking.flatMap((one) => lastRequest(one) ?? []);
      if (!request) return null;
      // Without a pause, waiting loses more writes, so handover-without-pause comes first.
      if (asksSentinel(request) && !preStopSteps(server)?.some(guardsWrites)) return null;
      return {
        origin: request.origin,
        message:
          'the command only starts the failover, so the master may stop before a replica has taken over, and writes then fail as after a crash',
        snippet: shell(
          afterRequest,
          ...(request.wordOrigins ? ['# run both in one script, with sh -c'] : []),
          ...(hasHook(container) ? [] : ["# move the hook to the server's container"]),
          ...waitLines(server, request),
        ),
      };
    },
  },
];
