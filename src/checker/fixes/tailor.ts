/** The part of a fix that needs no manifests. patch/written-fix.ts replaces an example by the edits. */

import type { ServerFacts } from '../../model/server-facts.ts';
import type { Fix, Withheld } from '../../model/verdict/fix.ts';
import { summaryOf, withCautions } from '../../remedy/cautions.ts';
import { dataServerOf, labelMap, sentinelOf } from '../../remedy/forms.ts';
import { type Correction, namedFirst, type OwnSetup } from '../../remedy/remedy.ts';
import type { Advice, GeneralFix } from './advice.ts';
import {
  type Difference,
  differenceBehind,
  type RunFacts,
  whyWithheld,
  withheldFix,
} from './gate.ts';

/** The fix as the catalogue has it. */
export function exampleFix({ summary, remedy, snippet }: GeneralFix): Fix {
  const example = remedy?.example ?? snippet;
  return { summary, ...(example && { snippet: example }) };
}

export interface TailoredFix {
  readonly fix: Fix;
  /** Why `fix` has no change to make; null for a fix that passed the gate. */
  readonly withheld: Withheld | null;
}

const exampleNote = '# an example: replace its names with those of your set-up';

/**
 * The fix of every output: the summary with the correction's caveat, and the example with the set-up's
 * names, unless the gate withholds both.
 */
export function tailorFix(
  general: GeneralFix,
  setup: OwnSetup | null,
  correction: Correction | null,
  seen: RunFacts = {},
): TailoredFix {
  const withheld = whyWithheld({ ...seen, general, server: setup?.server, correction });
  if (withheld) return { fix: withheldFix(general, withheld), withheld };
  const { snippet } = exampleFix(general);
  const summary = summaryOf(general.summary, correction ?? {});
  const hasChange = !correction || correction.showsExample || correction.goals?.length;
  if (!snippet || !hasChange) return { fix: { summary }, withheld };
  const names = ownNames(setup);
  const own = replaceEach(snippet.text, names);
  const isExample = names.some(([name, to]) => !to && !isPort(name) && own.includes(name));
  const text = isExample ? `${exampleNote}\n${own}` : own;
  const corrections = correction ? [correction] : [];
  return { fix: { summary, snippet: withCautions({ ...snippet, text }, corrections) }, withheld };
}

/** What a run knows of the set-up; old runs recorded no servers. */
export interface RecordedSetup extends Partial<Omit<OwnSetup, 'server'>>, RunFacts {
  readonly victimWorkloads: readonly string[];
}

/** The same for a run, which does not know which of several servers has the defect. */
export function tailoredAdvice(advice: Advice, recorded: RecordedSetup): TailoredFix {
  const all = setupsFor(advice, recorded).map((setup) =>
    tailorFix(advice, setup, advice.remedy?.write(setup) ?? null, recorded),
  );
  const passed = all.filter(({ withheld }) => !withheld);
  if (passed.length === 0 && all[0]) return all[0];
  // A fix that is right for one server only could be pasted into another.
  const isAgreed = new Set(all.map(({ fix }) => JSON.stringify(fix))).size === 1;
  return (isAgreed && all[0]) || tailorFix(advice, null, null, recorded);
}

/** Where the files have what the advice asks for and a server lacks it, that difference is to be corrected. */
export function forDifference(advice: Advice, recorded: RecordedSetup): Difference | null {
  for (const setup of setupsFor(advice, recorded)) {
    const correction = advice.remedy?.write(setup) ?? null;
    const difference = differenceBehind({ ...recorded, server: setup.server, correction });
    if (!difference) continue;
    const hazard = correction?.migration
      ? `; plan the rollout, because ${correction.migration.reason}`
      : '';
    const todo = difference.isOverridden
      ? 'Remove what gives them that value, such as an argument in the start script or a CONFIG SET'
      : 'Let the start script give that setting to every server, whichever role it starts in';
    return { ...difference, text: `${difference.text}. ${todo}${hazard}` };
  }
  return null;
}

/** The advice's remedy, with the servers for which it has goals or a question. */
export function remedyOf(advice: Advice, recorded: RecordedSetup): Fix['remedy'] {
  const { remedy, otherwise: second, ...rest } = advice;
  if (!remedy) return undefined;
  // The fault chose one victim, but the other workloads may have the same mistake.
  const { inVictim: _, ...forAll } = advice;
  const servers = namedFirst(remedy, setupsFor(advice, recorded), setupsFor(forAll, recorded))
    .filter(({ server }) => server.workload.name === (advice.workload ?? server.workload.name))
    .filter((setup) => {
      const correction = remedy.write(setup);
      if (tailorFix(advice, setup, correction, recorded).withheld) return false;
      return Boolean(correction?.goals?.length) || correction?.question !== undefined;
    })
    .map(({ server }) => ({ workload: server.workload.name, container: server.container }));
  // The failure answers only the doubts about its first remedy.
  const isDoubted = setupsFor(advice, recorded).some((setup) => second?.write(setup)?.doubt);
  const otherwise = isDoubted ? undefined : second;
  if (servers.length === 0) return otherwise && remedyOf({ ...rest, remedy: otherwise }, recorded);
  return { id: remedy.id, servers, ...(otherwise && { otherwise: otherwise.id }) };
}

function setupsFor(advice: Advice, recorded: RecordedSetup): readonly OwnSetup[] {
  const { servers = [], victimWorkloads, outageBudgetMs = null } = recorded;
  const isForSentinels =
    advice.at[0]?.startsWith('sentinel') ||
    exampleFix(advice).snippet?.language === 'sentinel.conf';
  const ofKind = servers.filter(({ kind }) => kind === (isForSentinels ? 'sentinel' : 'data'));
  const victims = ofKind.filter(({ workload }) => victimWorkloads.includes(workload.name));
  const candidates = advice.inVictim && victims.length > 0 ? victims : ofKind;
  return candidates.map((server) => ({ server, servers, victimWorkloads, outageBudgetMs }));
}

type Replacement = readonly [example: string, own: string | null | undefined | false];

/** The names of the example set-up, each with that of this one. */
function ownNames(setup: OwnSetup | null): readonly Replacement[] {
  const [data, sentinel] = setup ? [dataServerOf(setup), sentinelOf(setup)] : [];
  const host = (server: ServerFacts | undefined, ordinal: number) =>
    server?.podDomain && `${server.workload.name}-${ordinal}.${server.podDomain.name}`;
  const ordinals = [0, 1, 2];
  return [
    ['{ app: redis }', setup && labelMap(setup.server)],
    ['app: redis', setup && labelMap(setup.server)],
    ['$HOSTNAME.redis', data?.podDomain && `$HOSTNAME.${data.podDomain.name}`],
    ['mymaster', sentinel?.masterName],
    ['-h sentinel ', sentinel?.service && `-h ${sentinel.service} `],
    ['26379', sentinel && String(sentinel.port)],
    ['6379', data && String(data.port)],
    ...ordinals.map((at): Replacement => [`redis-${at}.redis`, host(data, at)]),
    ...ordinals.map((at): Replacement => [`sentinel-${at}.sentinel`, host(sentinel, at)]),
    ['redis-server /conf/redis.conf', data && ownStart(data)],
    ['/conf/redis.conf', data?.configPath],
    ['/data/nodes.conf', data?.nodesConf?.path],
    ['statefulset redis', data && `${data.workload.kind.toLowerCase()} ${data.workload.name}`],
    ['service redis', data?.service && `service ${data.service}`],
    ['pod/redis-1', data && `pod/${data.workload.name}-1`],
  ];
}

/** The default ports are right unless the manifests show others. */
const isPort = (name: string) => name.endsWith('6379');

function ownStart({ start, configPath }: ServerFacts): string | null {
  // The examples use "$@" for flags, and in a wrapper it is the whole command.
  if (start?.line && !start.line.includes('$@')) return start.line;
  return configPath && `redis-server ${configPath}`;
}

/** Later replacements skip the text that an earlier replacement matched. */
function replaceEach(text: string, [first, ...rest]: readonly Replacement[]): string {
  if (first === undefined) return text;
  const [example, own] = first;
  return text
    .split(example)
    .map((part) => replaceEach(part, rest))
    .join(own || example);
}
