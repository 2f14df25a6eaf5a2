/** Whether a server's pod or its managers may change it, once its start has ended. */

import { keepsRunning } from '../../kube/resolved/containers.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseShell, type ShellCommand, substitutionsIn } from '../../model/text/shell.ts';
import { managementIn } from './management.ts';
import { launchesIn } from './recognise.ts';
import type { Server } from './server.ts';
import { exporterPorts } from './signs.ts';
import { commandOf } from './texts.ts';
import { baseName, fileAt, type Step, shells, type Trace, traceHandler } from './trace.ts';

/** True unless the manifests show the opposite. `all` has the other servers of the pod. */
export function mayRepair(
  server: Server,
  all: readonly Server[],
  objects: readonly KubeObject[],
): boolean {
  const { workload, containers, start } = server;
  const exporters = exporterPorts([workload]);
  const isPassive = (container: Container) =>
    all.some((one) => one.workload === workload && one.container.name === container.name) ||
    exporters.has(`${workload.metadata.name}/${container.name}`) ||
    // The role labeller of this tool only reads.
    commandOf(container).endsWith('/pod.cjs role-labeller');
  return (
    !onlyReads(server.container, start, lateSteps(start), readingQueries) ||
    containers.filter(keepsRunning).some((one) => !isPassive(one) || hasActiveHandler(one)) ||
    managementIn(objects, all)(server).managers().length > 0
  );
}

/** The steps that may run beside the server: in the background, or after a launch that returns. */
function lateSteps(start: Trace): readonly Step[] {
  const launches = launchesIn(start);
  if (launches.length === 0) return start.steps;
  // After an `exec` in a branch come only the other branches.
  const returning = launches.find((one) => one.isChild || one.isInBackground || !one.isConditional);
  const last = returning ? start.steps.indexOf(returning) : start.steps.length;
  // The steps of any other function count where that function is called.
  const isLate = ({ within }: Step, index: number) =>
    index > last && (within === null || within === returning?.within);
  return start.steps.filter(
    (step, index) => !launches.includes(step) && (step.isInBackground || isLate(step, index)),
  );
}

/** A postStart hook runs beside the server, and a liveness probe may have a replica restarted. */
function hasActiveHandler(container: Container): boolean {
  const isActive = (probe: string, queries: RegExp) => {
    const trace = traceHandler(container, probe);
    const steps = trace?.steps.filter(({ within }) => within === null) ?? [];
    return trace !== null && !onlyReads(container, trace, steps, queries);
  };
  return (
    traceHandler(container, 'lifecycle', 'postStart') !== null ||
    isActive('livenessProbe', /^ping /) ||
    isActive('readinessProbe', readingQueries) ||
    isActive('startupProbe', readingQueries)
  );
}

const readingPrograms =
  /^(|:|\[\[?|test|true|false|echo|printf|cat|grep|head|tail|cut|tr|wc|sort|sed|awk|seq|date|hostname|sleep|wait|set|read|cd|for|case|break|continue|return|exit)$/;
const readingQueries =
  /^(ping|info|role|config get|cluster (info|nodes|slots|myid)|sentinel (masters?|replicas|slaves|sentinels|get-master-addr-by-name|ckquorum|myid)) /;
const optionWithValue = /^(-[ahnpsu]|--(user|pass|cacert|cert|key))$/;
/** Bounds the work for nested substitutions. */
const maxCommands = 1000;

/** Whether these steps, with their functions and substitutions, are all known to change nothing. */
function onlyReads(container: Container, trace: Trace, steps: readonly Step[], queries: RegExp) {
  const functions = Map.groupBy(trace.steps, ({ within }) => within);
  const commands = new Set<Step | ShellCommand>(steps);
  for (const command of commands) {
    if (commands.size > maxCommands || command.output?.startsWith('/dev/tcp/')) return false;
    const [program = '', ...args] = withoutTimeout(command.words);
    const body = functions.get(program);
    for (const one of [...(body ?? []), ...substitutionsIn(command.text).flatMap(parseShell)])
      commands.add(one);
    const name = baseName(program);
    // The trace has the steps of each script that a step runs.
    const isFollowed =
      'program' in command &&
      baseName(command.words[0] ?? '') === name &&
      (shells.test(name) || ['.', 'source'].includes(name) || fileAt(container, program));
    const isQuery = /^(redis|valkey|keydb)-cli$/.test(name) && queries.test(queryIn(args));
    if (!(body || isFollowed || isQuery || readingPrograms.test(name))) return false;
  }
  return trace.isComplete;
}

function withoutTimeout(words: readonly string[]): readonly string[] {
  if (baseName(words[0] ?? '') !== 'timeout') return words;
  const at = words.findIndex((word, index) => index > 0 && /^[a-z/]/.test(word));
  return at < 0 ? words : words.slice(at);
}

/** What the client sends, with a space after each word. A variable before it holds options. */
function queryIn(args: readonly string[]): string {
  return args
    .filter((word, at) => /^\w/.test(word) && !optionWithValue.test(args[at - 1] ?? ''))
    .map((word) => `${word.toLowerCase()} `)
    .join('');
}
