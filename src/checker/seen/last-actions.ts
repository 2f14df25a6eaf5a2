/** For an outage or a failed recovery: what was awaited, and the last thing that each party did. */
import { withoutPrefix } from '../../expectations/log-lines.ts';
import { followElections, lostElectionText } from '../../expectations/lost-elections.ts';
import { formatMs, lengthMs } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';
import { exitsSince } from '../../model/kube/pod.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { NodeView } from '../../model/view.ts';
import { advance, emptyWorld, type WorldState } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { longestGaps } from '../availability/outage/longest-gaps.ts';
import { namesText } from '../diagnostics/describe.ts';
import { concurrentFaults, during, ofKind, type RunIndex } from '../run-index.ts';
import { faultLine, seenLines, type TimedLine } from './lines.ts';

/** Only the last action of a party under each topic is shown, and of too many the later topics go. */
const topics = ['exit', 'election', 'server', 'sentinel', 'readiness'] as const;
const maxActions = 6;
/** Parties that do the same within this time share a line. */
const togetherUs = 3_000_000;

/** A container that ends so was told to, by SHUTDOWN or a signal, and its own log has no reason. */
const stoppedCodes: readonly number[] = [0, 137, 143];

interface Action extends TimedLine {
  readonly topic: (typeof topics)[number];
  readonly who: string;
}

export function lastActionLines(run: RunIndex, finding: Finding, account?: FaultAccount): string[] {
  const fault = account?.fault ?? null;
  const end = awaited(run, finding, account);
  const elections = followElections();
  const last = new Map<string, Action>();
  let world = fault?.before ?? emptyWorld;
  for (const event of during(run.events, { beginUs: fault?.beginUs ?? 0, endUs: end.atUs })) {
    const lost = elections(event).map(
      (one) => ({ topic: 'election', who: '', text: lostElectionText(one) }) as const,
    );
    for (const one of [...lost, ...actionsIn(run, event, world)])
      last.set(`${one.topic} ${one.who}`, { ...one, atUs: event.atUs });
    world = advance(world, event);
  }
  const actions = topics.flatMap((topic) => {
    const own = [...last.values()].filter((one) => one.topic === topic);
    const firstAlike = (one: Action) =>
      own.find(({ text, atUs }) => text === one.text && Math.abs(atUs - one.atUs) < togetherUs) ??
      one;
    return [...Map.groupBy(own, firstAlike)].map(([{ text }, same]) => {
      const names = namesText(same.map(({ who }) => who).sort());
      return {
        atUs: Math.max(...same.map(({ atUs }) => atUs)),
        text: names ? `${topic === 'sentinel' ? 'Sentinel in ' : ''}${names}: ${text}` : text,
        quotes: same[0]?.quotes ?? [],
      };
    });
  });
  const others = fault ? concurrentFaults(run, fault).slice(1).map(faultLine) : [];
  return seenLines(fault, [...others, ...actions.slice(0, maxActions), end]);
}

/** The last line. What happened later, such as the victim's release, would hide what held things up. */
function awaited(run: RunIndex, { id, expected }: Finding, account?: FaultAccount): TimedLine {
  if (!account)
    return { atUs: run.faults[0]?.beginUs ?? run.endUs, text: `still awaited: ${expected}` };
  const { fault, recovery, victims } = account;
  if (id === 'promotion') {
    const atUs = Math.min(
      victims[0]?.moments.promotedUs ?? Infinity,
      fault.releaseUs ?? fault.endUs,
    );
    return { atUs, text: 'awaited until now: the promotion of a replica' };
  }
  const gaps = id === 'outage-within-budget' ? longestGaps(run, fault.beginUs, fault.endUs) : [];
  const [gap] = gaps.toSorted((a, b) => lengthMs(b) - lengthMs(a));
  // Requests may also fail between successes, without any long gap.
  if (gap && lengthMs(gap) > 1000)
    return {
      atUs: gap.toUs,
      text: `awaited for ${formatMs(lengthMs(gap))}: an acknowledged write`,
    };
  const [left] = recovery.parts.at(-1)?.violations ?? [];
  return {
    atUs: fault.endUs,
    text: left
      ? `still awaited: the recovery; ${violationText(left.violation)}`
      : `awaited: ${expected}`,
  };
}

function actionsIn(
  run: RunIndex,
  event: RunEvent,
  world: WorldState,
): readonly Omit<Action, 'atUs'>[] {
  if (event.kind === 'view') {
    const { view } = event;
    const topic = view.kind ?? 'server';
    const before = (view.kind ? world.sentinels : world.views).get(view.uid);
    const text = stateText(view, world);
    if (before && stateText(before, world) === text) return [];
    const hasGivenUp =
      hasFlag(before, 'failover_in_progress') &&
      !hasFlag(view, 'failover_in_progress') &&
      hasFlag(view, 's_down');
    return [{ topic, who: view.pod, text: hasGivenUp ? 'gave up a failover' : text }];
  }
  if (event.kind !== 'pod' || event.pod.terminating) return [];
  const { pod, part } = event;
  const before = world.pods.get(pod.uid)?.pod;
  if (part !== 'redis' && part !== 'sentinel') return [];
  const exits = exitsSince(before, pod).map(({ container, exitCode }) => {
    const logs = ofKind(run.events, 'log-excerpt').filter(({ uid }) => uid === pod.uid);
    const hasReason =
      !stoppedCodes.includes(exitCode) &&
      logs.some(
        (one) => one.container === container && ['exit', 'sync', 'own-exit'].includes(one.about),
      );
    return {
      topic: 'exit' as const,
      who: `${pod.name}/${container}`,
      text: `exited with code ${exitCode}`,
      quotes: logs
        .filter(({ about, atUs }) => !hasReason && about === 'other-exit' && atUs === event.atUs)
        .flatMap((log) => log.lines.map((line) => `${log.container}: ${withoutPrefix(line)}`)),
    };
  });
  if (before?.ready === pod.ready) return exits;
  const text = pod.ready ? 'became ready' : before ? 'became unready' : 'created, and not ready';
  return [...exits, { topic: 'readiness', who: pod.name, text }];
}

function hasFlag(view: NodeView | undefined, flag: string): boolean {
  return view?.sentinel?.masters.some(({ flags }) => flags.includes(flag)) ?? false;
}

function stateText({ status, server, sentinel }: NodeView, { pods }: WorldState): string {
  const podAt = (host: string | null) =>
    [...pods.values()].find(({ pod }) => host !== null && pod.ips.includes(host))?.pod.name ??
    (host?.includes('.svc') ? host.split('.')[0] : host);
  if (server) {
    const { role, masterHost, masterLink } = server.replication;
    if (role === 'master') return 'answered as a master';
    return `${masterLink === 'up' ? 'in sync with' : 'no link to its master'} ${podAt(masterHost)}`;
  }
  if (!sentinel)
    return status === 'unreachable'
      ? 'no answer'
      : status === 'loading'
        ? 'loading data'
        : 'no usable answer';
  if (sentinel.tilt) return 'entered TILT mode';
  const texts = sentinel.masters.map(({ ip, flags }) => {
    if (ip === '') return "had no address for its master's name";
    if (flags.includes('failover_in_progress')) return `began a failover of ${podAt(ip)}`;
    if (!flags.includes('s_down')) return `named ${podAt(ip)} as the master`;
    return `marked ${podAt(ip)} as down, ${flags.includes('o_down') ? 'with' : 'without'} a quorum`;
  });
  return texts.join('; ') || 'monitored no master';
}
