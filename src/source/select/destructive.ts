/** The workloads whose scripts delete Redis's data or cut off its clients. */

import { isCustomResource } from '../../kube/scope.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverWorkloads } from '../parts/workloads.ts';
import { fillVariables, hasWord, podTexts } from '../server/texts.ts';
import { indexWhole, type SplitSource } from './left-out.ts';
import { clientProgram, hostsOf } from './supporting-workloads.ts';

export interface DestructiveWorkload {
  readonly workload: KubeObject;
  /** What the workload sends and when, without arguments, which may be secret. */
  readonly effect: {
    readonly commands: readonly string[];
    readonly schedule: unknown;
  };
  /** Whether it surely empties these servers: a client that connects to them gets the command. */
  readonly empties: boolean;
}

/** A configuration that renames a command does not send it. */
const flush = /(?<!rename-command\s+)\b(flushall|flushdb|swapdb)\b/gi;
/** These commands are common words, so they count only as arguments of a client. */
const destructiveArgument =
  /(?<=[\s"'])(shutdown|del|unlink|client\s+(kill|pause)|debug\s+(sleep|segfault|reload|restart)|(script|function)\s+flush|acl\s+deluser)(?=[\s"')]|$)/gi;

/** The workloads, kept or not, whose scripts delete the kept servers' data or cut off their clients. */
export function destructiveWorkloads(source: SplitSource): readonly DestructiveWorkload[] {
  const index = indexWhole(source);
  const senders = index.workloads.flatMap((workload) => {
    const commands = destructiveCommands(podTexts(index, workload).script);
    const { schedule = null, suspend } = asMap(workload.spec);
    return commands.length > 0 && suspend !== true
      ? { workload, effect: { commands, schedule } }
      : [];
  });
  if (senders.length === 0) return [];
  const { redis, sentinels } = serverWorkloads(index.objects, null);
  const servers = [...redis, ...sentinels];
  const ours = source.objects.filter((one) => servers.includes(one) || isCustomResource(one));
  const others = servers.filter((one) => !ours.includes(one));
  return senders.flatMap(({ workload, effect }) => {
    if (servers.includes(workload)) return [];
    const { script, configuration } = podTexts(index, workload);
    const names = (text: string, some: readonly KubeObject[]): boolean =>
      some.some((server) => {
        const suffix = index.areNear(server, workload) ? '' : `.${server.metadata.namespace}`;
        return hostsOf(index, [server]).some((host) => hasWord(text, host + suffix));
      });
    const naming = [script, configuration].find((text) => names(text, [...ours, ...others]));
    // The address may be in a Secret that the source does not show.
    const isAimed =
      naming === undefined
        ? ours.some((server) => index.areNear(server, workload))
        : names(naming, ours);
    const isOurs = (host: string): boolean =>
      ours.some((server) => {
        const own = server.metadata.namespace || workload.metadata.namespace || 'default';
        const suffix = `(\\.${RegExp.escape(own)}(\\.svc(\\..*)?)?)${index.areNear(server, workload) ? '?' : ''}`;
        const services = hostsOf(index, [server]).map(RegExp.escape).join('|');
        return new RegExp(`^([\\w-]+-\\d+\\.)?(${services})${suffix}$`).test(host);
      });
    const empties = wholeFlushes(script).some(({ call, host }) => {
      if (host === undefined) return names(call, ours);
      // The script may set that variable itself.
      return host.includes('$') ? naming !== undefined && !names(naming, others) : isOurs(host);
    });
    return isAimed || empties ? { workload, effect, empties } : [];
  });
}

/** Without the comments after commands. A `#` before a word may be a password's or Lua's, so it stays. */
function codeOf(script: string): string {
  return script.replaceAll(/("(?:\\.|[^"\\\n])*"|'[^'\n]*')|[ \t;]#[ \t].*/g, '$1');
}

function clientCalls(script: string): readonly string[] {
  return script.split(/[\n;&]/).filter((call) => clientProgram.test(call));
}

/** The calls that empty the first database. Another one may be a cache beside the kept data. */
function wholeFlushes(script: string): readonly { call: string; host: string | undefined }[] {
  return clientCalls(fillVariables(codeOf(script), (_, fallback) => fallback)).flatMap((line) => {
    const stages = line.split('|');
    // The programs after the client only read its reply.
    const sent = stages.slice(0, stages.findLastIndex((one) => clientProgram.test(one)) + 1);
    const [, command] = /(?:^|[\s"'])(flushall|flushdb)(?=[\s"')]|$)/i.exec(sent.join(' ')) ?? [];
    const call = sent.at(-1) ?? '';
    const option = (name: string) =>
      new RegExp(`\\s["']?${name}["']?\\s+["']?([^\\s"']+)`).exec(call)?.[1];
    const given = option('-u');
    const url = given === undefined ? null : URL.parse(given);
    const database = option('-n') ?? (url ? url.pathname.slice(1) || '0' : (given ?? '0'));
    const isWhole =
      command !== undefined && (command.toLowerCase() === 'flushall' || database === '0');
    return isWhole ? { call, host: option('-h') ?? url?.hostname ?? given } : [];
  });
}

export function destructiveCommands(script: string): readonly string[] {
  const code = codeOf(script);
  const found = [
    ...(code.match(flush) ?? []),
    ...clientCalls(code).flatMap((call) => call.match(destructiveArgument) ?? []),
  ];
  return [...new Set(found.map((one) => one.toUpperCase().replace(/\s+/, ' ')))].sort();
}
