import type { LinkPurpose } from '../../model/event/places.ts';
import type { PodState } from '../../model/kube/pod.ts';
import type { NodeView } from '../../model/view.ts';
import { isName } from '../../topology/host.ts';
import { liveServerPods, podUidOf, type WorldState } from '../../topology/state.ts';

/** A connection from one pod to another, as the server that opens it reports it. */
export interface Link {
  readonly purpose: LinkPurpose;
  readonly from: PodState;
  /** The pod that is meant; null when the address names none whose server answers. */
  readonly to: PodState | null;
  readonly ip: string;
  readonly port: number;
  readonly isUp: boolean;
}

type Peer = Pick<Link, 'purpose' | 'ip' | 'port' | 'isUp'> & { readonly id?: string };

export function linksOf(world: WorldState): readonly Link[] {
  const live = liveServerPods(world);
  const answering = [...world.views.values(), ...world.sentinels.values()].flatMap((view) => {
    const pod = live.find(({ uid }) => uid === podUidOf(view.uid));
    return pod && view.status === 'ok' ? { pod, view } : [];
  });
  const podOf = ({ purpose, id, ip }: Peer) =>
    answering.find(({ pod, view }) => {
      // The stale entry of a Sentinel may have the name of its successor.
      if (purpose === 'election') return view.sentinel?.myId === id;
      return isName(ip) ? ip.split('.')[0] === pod.name : pod.ips.includes(ip);
    });
  return answering
    .flatMap(({ pod, view }) =>
      peersOf(view).map((peer) => ({ ...peer, from: pod, to: podOf(peer)?.pod ?? null })),
    )
    .filter(({ from, to }) => from !== to);
}

function peersOf({ server, sentinel }: NodeView): readonly Peer[] {
  const peers: Peer[] = [];
  const { masterHost, masterPort, masterLink } = server?.replication ?? {};
  if (masterHost && masterPort) {
    peers.push({
      purpose: 'replication',
      ip: masterHost,
      port: masterPort,
      isUp: masterLink === 'up',
    });
  }
  for (const { ip, busPort, flags, linkState } of server?.nodes ?? []) {
    if (flags.includes('myself')) continue;
    // Redis calls a link connected while it still waits for TCP's handshake.
    const isUp = linkState === 'connected' && isHeard(flags);
    peers.push({ purpose: 'bus', ip, port: busPort, isUp });
  }
  for (const master of sentinel?.masters ?? []) {
    for (const { ip, port, flags } of [master, ...master.replicas]) {
      peers.push({ purpose: 'monitoring', ip, port, isUp: isHeard(flags) });
    }
    for (const { runId, ip, port, flags } of master.sentinels) {
      peers.push({ purpose: 'election', id: runId, ip, port, isUp: isHeard(flags) });
    }
  }
  return peers;
}

const silentFlags: readonly string[] = ['disconnected', 's_down', 'handshake', 'fail', 'fail?'];

function isHeard(flags: readonly string[]): boolean {
  return !flags.some((flag) => silentFlags.includes(flag));
}
