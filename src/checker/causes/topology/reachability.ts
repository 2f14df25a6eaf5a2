import { gistOf } from '../../../expectations/log-lines.ts';
import type { BlockedLink, LinkPurpose } from '../../../model/event/places.ts';
import { runningInit, workloadOf } from '../../../model/kube/pod.ts';
import type { Diagnostic } from '../../../model/verdict/finding.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { authorityOf, busOffset, parseAddress } from '../../../redis/address.ts';
import { admitPeers } from '../../../remedy/network.ts';
import { isName } from '../../../topology/host.ts';
import { liveServerPods, podUidOf, type WorldState } from '../../../topology/state.ts';
import { type Link, linksOf } from '../../diagnostics/links.ts';
import { isLastingExit } from '../../diagnostics/pods.ts';
import { repeatedErrorText } from '../../diagnostics/repeated-errors.ts';
import { syncRefusal } from '../../diagnostics/server-log.ts';
import { type Advice, atSentinelSetting, atSetting, inWorkload } from '../../fixes/advice.ts';
import { type Cause, has, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { proxyErrors } from '../service/network.ts';

const checks = [
  'topology-formed',
  'promotion',
  'topology-converged',
  'replication-restored',
  'sentinels-agree',
  'no-ghosts',
] as const;

/** A promotion depends on the links that were there before its fault. */
function decidingWorld({ check, fault, world }: CauseContext): WorldState {
  return check === 'promotion' && fault ? fault.before : world;
}

/**
 * The links that policies forbid, provided that such a link is really down: not every cluster
 * enforces policies.
 */
function enforcedBlocks(context: CauseContext): readonly BlockedLink[] {
  const { declared, diagnosis, fault, isUpgrade, topologyVariant } = context;
  const world = decidingWorld(context);
  const links = linksOf(world);
  const blocks = (declared?.blockedLinks ?? []).filter(
    ({ purpose }) => purpose !== 'bus' || topologyVariant === 'inCluster',
  );
  const isLacking = ({ purpose, from, to }: BlockedLink): boolean => {
    // A master that refuses a replica was reached.
    if (purpose === 'replication' && syncRefusal(diagnosis.syncs.flatMap(({ lines }) => lines)))
      return false;
    const isMeant = (link: Link) =>
      workloadOf(link.from) === from.workload &&
      (purpose === 'lookup'
        ? isName(link.ip)
        : link.purpose === purpose && (!link.to || workloadOf(link.to) === to.workload));
    const meant = links.filter(isMeant);
    // A connection may outlive the upgrade that forbids it.
    const earlier = fault ? linksOf(fault.before).filter(isMeant) : [];
    if (!isUpgrade && [...earlier, ...meant].some(({ isUp }) => isUp)) return false;
    if (fault) return meant.some((link) => !link.isUp && link.to !== null);
    return (
      meant.length > 0 ||
      isUnjoined(world, purpose, from.workload) ||
      hangsInInit(world, purpose, from.workload)
    );
  };
  const lacking = blocks.filter(isLacking);
  // The other links are needed once these work, but DNS may not be needed at all.
  const others = blocks.filter((one) => one.purpose !== 'lookup' && !lacking.includes(one));
  return lacking.length === 0 ? [] : [...lacking, ...others];
}

/** A node forgets a peer that never answers, and a lookup without an answer blocks a server or its script. */
function isUnjoined(world: WorldState, purpose: BlockedLink['purpose'], workload: string): boolean {
  const pods = liveServerPods(world).filter((pod) => workloadOf(pod) === workload);
  return [...world.views.values(), ...world.sentinels.values()]
    .filter((view) => pods.some(({ uid }) => uid === podUidOf(view.uid)))
    .some(({ server, status }) =>
      purpose === 'lookup' ? status === 'unreachable' : server?.nodes.length === 1,
    );
}

/** An init container waits for DNS in the first pod already, but for its peers only in the next. */
function hangsInInit(
  world: WorldState,
  purpose: BlockedLink['purpose'],
  workload: string,
): boolean {
  const pods = liveServerPods(world).filter((pod) => workloadOf(pod) === workload);
  const started = pods.filter(({ phase }) => phase === 'Running');
  return pods.some(runningInit) && started.length === (purpose === 'lookup' ? 0 : 1);
}

/** What the policies forbid to a forming Job that has run, while every server is still alone. */
function blocksOfJobs({ declared, world }: CauseContext): readonly BlockedLink[] {
  const areAlone = [...world.views.values()].every(
    ({ server }) => server?.replication.role === 'master' && server.nodes.length <= 1,
  );
  const hasRun = ({ from }: BlockedLink): boolean =>
    [...world.pods.values()].some(
      ({ pod }) =>
        workloadOf(pod) === from.workload &&
        pod.containers.some(({ state, restarts }) => state !== 'waiting' || restarts > 0),
    );
  return world.views.size > 1 && areAlone ? (declared?.blockedJobs ?? []).filter(hasRun) : [];
}

/**
 * The connections that NetworkPolicies deny to a proxy that runs but serves no client. A proxy that
 * exits is diagnosed from its log instead.
 */
function blocksOfProxy(
  { declared, diagnosis, blocking }: CauseContext,
  symptoms: readonly Symptom[],
): readonly BlockedLink[] {
  if (!declared?.proxy) return [];
  const { service, workload, blockedLinks } = declared.proxy;
  if (diagnosis.exits.some((one) => one.workload === workload && isLastingExit(one))) return [];
  const refuses = symptomsOfKind(symptoms, 'service-refuses').some(
    (one) => one.service === service,
  );
  const waits =
    blocking?.name.endsWith(` ${workload}`) &&
    diagnosis.blocked.some(
      (one) => one.workload === workload && ['initializing', 'not-ready'].includes(one.state),
    );
  return refuses || waits ? blockedLinks : [];
}

function seenBlocks(blocks: readonly BlockedLink[]): readonly Diagnostic[] {
  return [...Map.groupBy(blocks, ({ policy }) => policy.object)].map(([policy, own]) => ({
    kind: 'blocked',
    summary: `${policy} does not allow ${[...new Set(own.map(trafficText))].join(', or ')}`,
    lines: [],
  }));
}

function allowText(blocks: readonly BlockedLink[]): string {
  return `In a NetworkPolicy, allow ${[...new Set(blocks.map(trafficText))].join(', and ')}`;
}

function trafficText({ purpose, direction, from, to }: BlockedLink): string {
  const target = purpose === 'lookup' ? 'DNS (UDP port 53)' : `${to.workload} on port ${to.port}`;
  return `${direction.toLowerCase()} from ${from.workload} to ${target}`;
}

type Announced = Pick<Link, 'ip' | 'port'> & {
  readonly purpose: Exclude<LinkPurpose, 'replication'>;
};

/** The address of a running server that is not its pod's, and at which no peer reaches it. */
function unusableAddress(context: CauseContext): Announced | undefined {
  const world = decidingWorld(context);
  const links = linksOf(world);
  const worked = [...links, ...(context.fault ? linksOf(context.fault.before) : [])].filter(
    ({ isUp }) => isUp,
  );
  const servers = [...world.views.values(), ...world.sentinels.values()];
  const isUnusable = ({ purpose, ip, port }: Announced) => {
    const own = authorityOf({ host: ip, port: purpose === 'bus' ? port - busOffset : port });
    return (
      !servers.some(({ address }) => address === own) &&
      !worked.some((link) => link.ip === ip && link.port === port)
    );
  };
  const replicas = announcedReplicas(world);
  // One replica that the Sentinels reach is enough for a promotion.
  const mayPromote = context.check === 'promotion' && !replicas.every(isUnusable);
  const peers = links.flatMap(({ purpose, to, ip, port }) =>
    to !== null && purpose === 'election' ? { purpose, ip, port } : [],
  );
  return [...(mayPromote ? [] : replicas), ...peers, ...announcedBuses(context)].find(isUnusable);
}

/** The buses that nodes announce at their pod's address, unless `cluster-port` may have moved them. */
function announcedBuses({ fault, places, world }: CauseContext): readonly Announced[] {
  const isSet = (name: string) => places.some(({ anchor }) => anchor === `directive ${name}`);
  if (fault !== null || !isSet('cluster-announce-bus-port') || isSet('cluster-port')) return [];
  return [...world.views.values()].flatMap(({ address, server }) => {
    const { host } = parseAddress(address);
    const own = server?.nodes.find(({ flags }) => flags.includes('myself'));
    return own && ['', host].includes(own.ip)
      ? { purpose: 'bus', ip: host, port: own.busPort }
      : [];
  });
}

/**
 * The replicas that Sentinels learn of from a master. A Sentinel that cannot ask its master learns
 * of none.
 */
function announcedReplicas({ views, sentinels }: WorldState): readonly Announced[] {
  const masters = [...sentinels.values()].flatMap(({ sentinel }) => sentinel?.masters ?? []);
  const servers = [...views.values()].flatMap(({ server }) => server?.replication ?? []);
  const isMonitored = masters.length > 0 && masters.every(({ flags }) => flags.join() === 'master');
  if (!isMonitored || servers.some(({ unannounced }) => unannounced)) return [];
  // Without announce-hostnames a Sentinel lists a name as its IP address, which cannot be compared.
  const isHeard = (host: string) =>
    masters
      .flatMap(({ replicas }) => replicas)
      .some(
        ({ ip, flags }) =>
          flags.join() === 'slave' && (ip === host || (isName(host) && !isName(ip))),
      );
  return servers
    .filter(({ role }) => role === 'master')
    .flatMap(({ connectedReplicas }) => connectedReplicas)
    .filter(({ state, ip }) => state === 'online' && !isHeard(ip))
    .map(({ ip, port }) => ({ purpose: 'monitoring', ip, port }));
}

const ownName = "the pod's own address and port, or its name under a headless Service that exists";

const announcers: Readonly<
  Record<Announced['purpose'], { readonly who: string; readonly fix: Advice }>
> = {
  monitoring: {
    who: 'A replica',
    fix: {
      summary: `Let each replica announce ${ownName}; the Sentinels accept a name only with resolve-hostnames yes`,
      at: atSetting('replica-announce-ip'),
    },
  },
  election: {
    who: 'A Sentinel',
    fix: {
      summary: `Let each Sentinel announce ${ownName}`,
      at: atSentinelSetting('announce-ip'),
    },
  },
  bus: {
    who: 'For its cluster bus, a node',
    fix: {
      summary: 'Remove cluster-announce-bus-port, or let the bus listen there with cluster-port',
      at: ['directive cluster-announce-bus-port', ...inWorkload],
    },
  },
};

/** Comes before the crashes and the addresses: the Job may exit, and a lone node knows no address. */
export const policyBlocksJob = {
  id: 'network-policy-blocks-job',
  checks: ['topology-formed'],
  shownBy:
    "The set-up's NetworkPolicies keep its forming Job from the servers, and no server has joined another",
  explanation: 'The Job that forms the set-up cannot connect to the servers',
  headline: 'A NetworkPolicy kept the forming Job from the servers',
  matches: (symptoms, context) => {
    const [block] = isOtherFailure(symptoms) ? [] : blocksOfJobs(context);
    return (
      block !== undefined &&
      `${block.policy.object} applies, and no policy allows ${trafficText(block)}`
    );
  },
  seen: (context) => seenBlocks(blocksOfJobs(context)),
  fix: { summary: "Allow the Job's pods to reach the servers' port and DNS", at: [] },
  narrow: (context, fix) => {
    const blocks = [...blocksOfJobs(context), ...enforcedBlocks(context)];
    return blocks[0] ? { ...fix, summary: allowText(blocks), place: blocks[0].policy } : null;
  },
} as const satisfies Cause;

/** Comes before the Service in front of the proxy, which only passes the failure on. */
export const policyBlocksProxy = {
  id: 'network-policy-blocks-proxy',
  checks: ['topology-formed'],
  shownBy:
    "The set-up's NetworkPolicies keep its proxy from the servers or from DNS, and the proxy runs but serves no connection",
  explanation: 'The proxy cannot connect to the servers',
  headline: 'A NetworkPolicy kept the proxy from the servers',
  matches: (symptoms, context) => {
    const [block] = blocksOfProxy(context, symptoms);
    return (
      block !== undefined &&
      `${block.policy.object} applies, and no policy allows ${trafficText(block)}`
    );
  },
  seen: (context, symptoms) => [
    ...seenBlocks(blocksOfProxy(context, symptoms)),
    ...proxyErrors(context),
  ],
  fix: { summary: "Allow the proxy's pods to reach its backends' ports and DNS", at: [] },
  narrow: (context, fix, symptoms) => {
    const blocks = blocksOfProxy(context, symptoms);
    return blocks[0] ? { ...fix, summary: allowText(blocks), place: blocks[0].policy } : null;
  },
} as const satisfies Cause;

/** Servers that run and cannot connect to each other. The broken links that follow come later. */
export const reachabilityCauses = [
  {
    id: 'network-policy-blocks-peers',
    checks,
    shownBy:
      "The set-up's NetworkPolicies do not allow a connection that the servers need, and they lack it",
    explanation: 'The servers cannot connect to each other',
    headline: 'A NetworkPolicy kept the servers apart',
    matches: (symptoms, context) => {
      const [block] = isOtherFailure(symptoms) ? [] : enforcedBlocks(context);
      return (
        block !== undefined &&
        `${block.policy.object} isolates them, and no policy allows ${trafficText(block)}`
      );
    },
    seen: (context) => seenBlocks(enforcedBlocks(context)),
    fix: {
      summary:
        'Allow ingress and egress between the pods on the ports of Redis, the Sentinels and the cluster bus, and egress to DNS',
      remedy: admitPeers,
      at: [],
    },
    narrow: (context, fix) => {
      const blocks = enforcedBlocks(context);
      const summary = allowText(blocks);
      // The remedy does not open DNS, and its bare example fits only blocked ingress.
      const hasRemedy =
        context.servers?.length && blocks.some(({ purpose }) => purpose !== 'lookup');
      const remedy = hasRemedy ? admitPeers : null;
      return blocks[0] ? { ...fix, summary, remedy, place: blocks[0].policy } : null;
    },
  },
  {
    id: 'peers-cannot-use-announced-address',
    checks,
    shownBy:
      "A running server announces an address other than its pod's, and no peer reaches it there",
    explanation: 'A server announces an address at which its peers do not reach it',
    matches: (symptoms, context) => {
      const found = isOtherFailure(symptoms) ? undefined : unusableAddress(context);
      if (found === undefined) return false;
      const { ip: host, port, purpose } = found;
      const repeats = isName(host) ? (context.diagnosis.repeats ?? []) : [];
      const logged = repeatedErrorText(
        repeats.filter(({ text }) => gistOf(text).includes(gistOf(host))),
      );
      return `${announcers[purpose].who} announces ${authorityOf({ host, port })}${logged ? `; ${logged}` : ''}`;
    },
    fix: { summary: `Announce ${ownName}`, at: inWorkload },
    narrow: (context) => {
      const found = unusableAddress(context);
      return found ? announcers[found.purpose].fix : null;
    },
  },
] as const satisfies readonly Cause[];

/** These failures leave servers unjoined whatever the network allows, or have a cause of their own. */
function isOtherFailure(symptoms: readonly Symptom[]): boolean {
  return has(
    symptoms,
    'too-few-servers',
    'command-missing',
    'requests-refused',
    'listed-twice',
    'tilt',
  );
}
