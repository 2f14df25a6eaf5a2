import { gistOf, withoutPrefix } from '../../expectations/log-lines.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type {
  BlockedStart,
  ContainerExit,
  CountedError,
  Diagnosis,
  FailedSync,
  ForeignAddress,
  PodLines,
  RepeatedError,
} from '../../model/verdict/diagnosis.ts';
import type { Diagnostic, Finding } from '../../model/verdict/finding.ts';
import { isName } from '../../topology/host.ts';
import { startRefusal, syncRefusal } from './server-log.ts';

/** The limit per kind of diagnostic. The report folder has every log. */
const maxEntries = 4;
const maxManagers = 2;
const maxNames = 3;
const maxErrors = 6;

/**
 * Adds what Redis and Kubernetes said in the finding's period. What may follow from something else
 * comes after it: a refused sync keeps a replica unready, and other pods wait for the servers.
 */
export function withDiagnostics(
  finding: Finding,
  diagnosis: Diagnosis,
  leading: readonly Diagnostic[] = [],
): Finding {
  const { exits, blocked, syncs, errors, addresses, repeats = [], refusedPeers = [] } = diagnosis;
  const isFailed = finding.verdict === 'fail';
  const { loads = [], managers = [], denials = [] } = isFailed ? diagnosis : {};
  const ofLoads = ofPods('load', 'logged this while it loaded its data', loads);
  const { aboutService, breaks } = checkTraits[finding.id];
  // Every failover raises some error counts, so they say nothing about a doubt or lost data.
  const needsErrors = isFailed && (aboutService || (!finding.cause && breaks !== 'data'));
  const quoted = new Set([...exits, ...blocked].flatMap(({ lines }) => lines));
  const otherSyncs = syncs.filter(({ lines }) => !lines.every((line) => quoted.has(line)));
  const exited = (some: readonly ContainerExit[]) =>
    alike(some, (one) => [one.workload, one.container, one.exitCode, one.reason]).map(ofExits);
  const waiting = (some: readonly BlockedStart[]) =>
    alike(some, (one) => [one.workload, one.container, one.state]).map(ofBlocked);
  const unsynced = (some: readonly FailedSync[]) => alike(some, ({ role }) => [role]).map(ofSyncs);
  const shown = new Set(
    [...quoted, ...[...syncs, ...loads].flatMap(({ lines }) => lines)].map(gistOf),
  );
  // Every failover makes the servers repeat errors for a while.
  const lasting = repeats.filter(
    (one) => (one.isOngoing || !isOfServer(one)) && !shown.has(gistOf(one.text)),
  );
  const diagnostics = [
    ...leading,
    ...(finding.failsForLoss ? ofLoads : []),
    ...ofPods('blocked', "refuses a peer's certificate", refusedPeers).slice(0, 1),
    ...exited(exits.filter(isOfServer).toSorted((a, b) => exitRank(a) - exitRank(b))),
    ...unsynced(otherSyncs.filter(({ lines }) => syncRefusal(lines))),
    ...ofPods('manager', 'logged this since the fault', managers).slice(0, maxManagers),
    ...waiting(blocked.filter(isOfServer)),
    ...(denials.length > 0 ? [ofDenials(denials)] : []),
    ...exited(exits.filter((one) => !isOfServer(one))),
    ...waiting(blocked.filter((one) => !isOfServer(one))),
    ...(isFailed ? ofRepeats(lasting) : []),
    ...unsynced(otherSyncs.filter(({ lines }) => !syncRefusal(lines))),
    ...(needsErrors && errors.length > 0 ? [ofErrors(errors)] : []),
    ...(finding.failsForLoss ? [] : ofLoads),
    ...addresses.slice(0, maxEntries).map(ofAddress),
  ];
  return diagnostics.length === 0 ? finding : { ...finding, diagnostics };
}

function isOfServer({ part }: ContainerExit | BlockedStart | RepeatedError): boolean {
  return part !== 'app' && part !== 'other';
}

/** A refusal to start comes first, and a Sentinel's may be for want of a server. */
function exitRank({ part, lines }: ContainerExit): number {
  return startRefusal(lines, part === 'sentinel') ? Number(part === 'sentinel') : 2;
}

type Group<T> = readonly [T, ...T[]];

/** Groups the pods that say the same, apart from times, addresses and ordinals. */
function alike<T extends { readonly lines: readonly string[] }>(
  all: readonly T[],
  keyOf: (one: T) => readonly unknown[],
): readonly Group<T>[] {
  const key = (one: T) => JSON.stringify(keyOf(one));
  // A pod whose log was not read joins a sibling whose log was.
  const logged = all.filter(({ lines }) => lines.length > 0);
  const groups = Map.groupBy(all, (one) => {
    const { lines } = logged.includes(one)
      ? one
      : (logged.find((it) => key(it) === key(one)) ?? one);
    return [key(one), ...lines.map(gistOf)].join('\n');
  });
  return [...groups.values()]
    .map((group) => group.toSorted((a, b) => b.lines.length - a.lines.length))
    .flatMap(([first, ...others]) => (first ? [[first, ...others] as const] : []))
    .slice(0, maxEntries);
}

export function namesText(names: readonly string[]): string {
  const more = names.length - maxNames;
  return more > 1 ? `${names.slice(0, maxNames).join(', ')} and ${more} more` : names.join(', ');
}

function likewise(names: readonly string[]): string {
  return names.length === 0 ? '' : `; likewise ${namesText(names)}`;
}

function linesOf(log: readonly string[], ofKubernetes: readonly string[] = []): readonly string[] {
  const oneLine = (text: string) => text.replaceAll('\r', '').replaceAll('\n', ' ').trim();
  return [...log.map(withoutPrefix), ...ofKubernetes.map((text) => `Kubernetes: ${oneLine(text)}`)];
}

function ofExits([first, ...others]: Group<ContainerExit>): Diagnostic {
  const { pod, container, exitCode, reason, restarts, lines, warnings } = first;
  const details = [
    // These two only say whether the code is 0.
    ...(reason === 'Error' || reason === 'Completed' ? [] : [reason]),
    ...(restarts > 0 ? [`${restarts} ${restarts === 1 ? 'restart' : 'restarts'}`] : []),
  ];
  const how = details.length > 0 ? ` (${details.join(', ')})` : '';
  const verb = exitCode === 0 ? 'ended' : 'crashed';
  return {
    kind: 'exit',
    summary: `${pod}/${container} ${verb} with exit code ${exitCode}${how}${likewise(others.map((one) => one.pod))}`,
    lines: linesOf(lines, warnings),
  };
}

const stateTexts: Readonly<Record<BlockedStart['state'], string>> = {
  'no-pod': 'cannot create its pods',
  'not-started': 'does not start',
  initializing: 'is an init container that has not ended',
  'not-ready': 'runs but is not ready',
  'no-answer': 'runs, but the server in its pod does not answer',
};

/** Whether an Event quotes what a failed probe printed. */
export function hasProbeOutput(reason: string): boolean {
  return /^Unhealthy: \w+ probe failed:\s*\S/.test(reason);
}

function ofBlocked([first, ...others]: Group<BlockedStart>): Diagnostic {
  const { object, container, state, reasons, lines } = first;
  const name = container === null ? object : `${object}/${container}`;
  return {
    kind: 'blocked',
    summary: `${name} ${stateTexts[state]}${likewise(others.map((one) => one.object))}`,
    lines:
      reasons.some(hasProbeOutput) && state === 'not-ready'
        ? [...linesOf([], reasons), ...linesOf(lines)]
        : linesOf(lines, reasons),
  };
}

function ofSyncs([{ pod, role, lines }, ...others]: Group<FailedSync>): Diagnostic {
  return {
    kind: 'sync',
    summary: `${role === 'master' ? 'master ' : ''}${pod} logged this about replication${likewise(others.map((one) => one.pod))}`,
    lines: linesOf(lines),
  };
}

function ofPods(kind: Diagnostic['kind'], what: string, all: readonly PodLines[]): Diagnostic[] {
  return alike(all, () => []).map(([{ pod, lines }, ...others]) => ({
    kind,
    summary: `${pod} ${what}${likewise([...new Set(others.map((one) => one.pod))].filter((one) => one !== pod))}`,
    lines: linesOf(lines),
  }));
}

function ofRepeats(repeats: readonly RepeatedError[]): readonly Diagnostic[] {
  const byContainer = Map.groupBy(repeats, ({ pod, container }) => `${pod}/${container}`);
  const all = [...byContainer].map(([name, own]) => ({
    name,
    ...own[0],
    lines: [...new Map(own.map(({ text }) => [gistOf(text), text])).values()],
  }));
  return alike(all, (one) => [one.workload, one.container]).map(([first, ...others]) => ({
    kind: 'repeated',
    summary: `${first.name} logged this again and again${likewise(others.flatMap(({ pod }) => pod ?? []))}`,
    lines: linesOf(first.lines),
  }));
}

function ofErrors(errors: readonly CountedError[]): Diagnostic {
  const lines = errors.map(({ name, count, pods }) => `${count} ${name} on ${namesText(pods)}`);
  const more = lines.length - maxErrors;
  return {
    kind: 'errors',
    summary:
      "Redis counted these errors since the fault (INFO errorstats, with this tool's probes)",
    lines: more > 0 ? [...lines.slice(0, maxErrors), `and ${more} rarer`] : lines,
  };
}

function ofDenials(lines: readonly string[]): Diagnostic {
  return { kind: 'errors', summary: 'Redis refused this since the fault (ACL LOG)', lines };
}

function ofAddress({ address, by, error }: ForeignAddress): Diagnostic {
  // A name may be a pod's, and still not resolve.
  const isHostName = isName(address.slice(0, address.lastIndexOf(':')));
  const what = isHostName ? 'leads to no server that answers' : "is no pod's address";
  return {
    kind: 'address',
    summary: `${address} ${what}, but is announced by ${namesText(by)}`,
    lines: error === null ? [] : [error],
  };
}
