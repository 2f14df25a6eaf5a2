/** Writes a fix for the user's own set-up. Lint and the checker both do it here. */

import type { ServerFacts } from '../../model/server-facts.ts';
import { type Fix, type Snippet, yaml } from '../../model/verdict/fix.ts';
import { aboveOwn, directiveName, directives } from '../../remedy/directives.ts';
import { dataServerOf, extended, labelMap, sentinelOf } from '../../remedy/forms.ts';
import {
  type Correction,
  type Destination,
  isRemedy,
  nothingToPaste,
  type OwnSetup,
  type Template,
} from '../../remedy/remedy.ts';
import type { Advice } from './advice.ts';

interface General {
  readonly summary: string;
  readonly snippet?: Snippet | Template | null;
}

/** Without a set-up, the snippet stays the example. */
export function tailored(
  { summary, snippet }: General,
  setup: OwnSetup | null,
): Omit<Fix, 'place'> {
  if (!snippet) return { summary };
  return fixFrom(summary, setup === null ? { snippet } : write(snippet, setup));
}

export function fixFrom(summary: string, own: Correction): Omit<Fix, 'place'> {
  const text = [own.summary ?? summary, ...(own.caveat ? [own.caveat] : [])].join('; ');
  if (own.snippet === null) return { summary: text };
  return { summary: text, snippet: { language: own.snippet.language, text: own.snippet.text } };
}

/** What a run knows of the set-up; old runs recorded no servers. */
export interface RecordedSetup extends Partial<Omit<OwnSetup, 'server'>> {
  readonly victimWorkloads: readonly string[];
}

/** The same for a run, which does not know which of several servers has the defect. */
export function tailoredAdvice(advice: Advice, recorded: RecordedSetup): Omit<Fix, 'place'> {
  return agreedFix(advice, setupsFor(advice, recorded)) ?? tailored(advice, null);
}

/** The advice's remedy, with the servers for which it has goals or a question. */
export function remedyOf(advice: Advice, recorded: RecordedSetup): Fix['remedy'] {
  const { snippet } = advice;
  if (!isRemedy(snippet)) return undefined;
  // The fault chose one victim, but the other workloads may have the same mistake.
  const { inVictim: _, ...forAll } = advice;
  const servers = setupsFor(forAll, recorded)
    .filter(({ server }) => server.workload.name === (advice.workload ?? server.workload.name))
    .filter((setup) => {
      const { goals = [], question } = snippet.write(setup) ?? {};
      return goals.length > 0 || question !== undefined;
    })
    .map(({ server }) => ({ workload: server.workload.name, container: server.container }));
  return servers.length > 0 ? { id: snippet.id, servers } : undefined;
}

/** Where the snippet of `tailoredAdvice` goes, for each server that it was written for. */
export function destinationsOf(advice: Advice, recorded: RecordedSetup): readonly Destination[] {
  const { snippet } = advice;
  const setups = setupsFor(advice, recorded);
  if (snippet === null || agreedFix(advice, setups) === null) return [];
  return setups.flatMap((setup) => write(snippet, setup).snippet?.destination ?? []);
}

function setupsFor(advice: Advice, recorded: RecordedSetup): readonly OwnSetup[] {
  const { servers = [], victimWorkloads, outageBudgetMs = null } = recorded;
  const isForSentinels =
    advice.at[0]?.startsWith('sentinel') || advice.snippet?.language === 'sentinel.conf';
  const ofKind = servers.filter(({ kind }) => kind === (isForSentinels ? 'sentinel' : 'data'));
  const victims = ofKind.filter(({ workload }) => victimWorkloads.includes(workload.name));
  const candidates = advice.inVictim && victims.length > 0 ? victims : ofKind;
  return candidates.map((server) => ({ server, servers, victimWorkloads, outageBudgetMs }));
}

function agreedFix(advice: Advice, setups: readonly OwnSetup[]): Omit<Fix, 'place'> | null {
  const fixes = setups.map((setup) => tailored(advice, setup));
  // One that is right for one server only could be pasted into another.
  const isAgreed = new Set(fixes.map((fix) => JSON.stringify(fix))).size === 1;
  return (isAgreed && fixes[0]) || null;
}

function write(snippet: Snippet | Template, setup: OwnSetup): Correction {
  const { language } = snippet;
  const text = replaceEach(snippet.text, ownNames(setup));
  if ('write' in snippet) return snippet.write(setup) ?? { snippet: { language, text } };
  const lines = text.split('\n');
  if (language === 'yaml') return ownField(setup.server, lines);
  // A line with `replicaof` is for some of a workload's pods only, and one with a pod's name for one.
  const isForAllPods = !lines.some((line) =>
    ['replicaof', 'sentinel announce-ip'].includes(directiveName(line)),
  );
  const isForServer =
    language === 'redis.conf' || (language === 'sentinel.conf' && setup.server.kind === 'sentinel');
  return isForServer && isForAllPods
    ? directives(setup.server, ...lines.map((line) => aboveOwn(setup.server, line)))
    : { snippet: { language, text } };
}

/** A plain YAML snippet sets one field, which must not lower or repeat the set-up's own. */
function ownField(
  server: ServerFacts,
  [where = '', first = '', ...rest]: readonly string[],
): Correction {
  const [key = '', value = ''] = first.split(':');
  const proposed = Number.parseInt(value, 10);
  const { podDomain, gracePeriodSeconds } = server;
  const isThere: Readonly<Record<string, boolean | undefined>> = {
    replicas: Number(server.replicas) >= proposed,
    dnsConfig: server.setsNdots,
    clusterIP: podDomain?.isHeadless && podDomain.publishesUnready,
  };
  if (isThere[key]) return nothingToPaste;
  if (key === 'terminationGracePeriodSeconds' && gracePeriodSeconds >= proposed)
    return { snippet: yaml(where, `${key}: ${2 * gracePeriodSeconds}`) };
  const isExtended = rest.length > 0 && server.fields.includes(`pod.${key}`);
  return { snippet: yaml(where, isExtended ? extended(server, `pod.${key}`) : first, ...rest) };
}

type Replacement = readonly [example: string, own: string | null | undefined | false];

/** The names of the example set-up, each with that of this one. */
function ownNames(setup: OwnSetup): readonly Replacement[] {
  const [data, sentinel] = [dataServerOf(setup), sentinelOf(setup)];
  const host = (server: ServerFacts | undefined, ordinal: number) =>
    server?.podDomain && `${server.workload.name}-${ordinal}.${server.podDomain.name}`;
  const ordinals = [0, 1, 2];
  return [
    ['{ app: redis }', labelMap(setup.server)],
    ['mymaster', sentinel?.masterName],
    ['-h sentinel ', sentinel?.service && `-h ${sentinel.service} `],
    ['26379', sentinel && String(sentinel.port)],
    ['6379', data && String(data.port)],
    ...ordinals.map((at): Replacement => [`redis-${at}.redis`, host(data, at)]),
    ...ordinals.map((at): Replacement => [`sentinel-${at}.sentinel`, host(sentinel, at)]),
    // The examples use "$@" for flags, and in a wrapper it is the whole command.
    [
      'redis-server /conf/redis.conf',
      data?.start?.form === 'script' && !data.start.line?.includes('$@') && data.start.line,
    ],
    ['/conf/redis.conf', data?.configPath],
    ['/data/nodes.conf', data?.nodesConf?.path],
    ['dir /data', data?.data?.isPersistent && `dir ${data.data.folder}`],
    ['statefulset redis', data && `${data.workload.kind.toLowerCase()} ${data.workload.name}`],
    ['service redis', data?.service && `service ${data.service}`],
    ['pod/redis-1', data && `pod/${data.workload.name}-1`],
  ];
}

/** What one replacement has matched is not seen by the next. */
function replaceEach(text: string, [first, ...rest]: readonly Replacement[]): string {
  if (first === undefined) return text;
  const [example, own] = first;
  return text
    .split(example)
    .map((part) => replaceEach(part, rest))
    .join(own || example);
}
