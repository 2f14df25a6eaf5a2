/** What may repair a running server: its own pods, other workloads, or an operator. */
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { indexOf } from '../../kube/resolved/objects.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { administration, hostsOf, supportingWorkloads } from '../select/supporting-workloads.ts';
import type { Server } from './server.ts';
import { hasWord, podTexts } from './texts.ts';

export const repairCommands = {
  forget: /\bcluster\W+forget\b|\bdel-node\b/i,
  meet: /\bcluster\W+meet\b/i,
  promote: /\b(replica|slave)of\W+no\W+one\b/i,
  'reset-sentinel': /\bsentinel\W+reset\b/i,
} as const;

export interface Management {
  /** The workloads without a server that administer this one. A Job, which runs once, is none. */
  managers(): readonly KubeObject[];
  /** Where an operator owns the server, the supporting workloads, since any may be that operator. */
  operators(): readonly KubeObject[];
  /** Whether any pod may send the command. An operator's image hides what it sends, so it may. */
  maySend(command: keyof typeof repairCommands): boolean;
}

/** Returns a look-up that reads nothing until it is asked. */
export function managementIn(
  objects: readonly KubeObject[],
  all: readonly Server[],
): (server: Server) => Management {
  const servers = all.map(({ workload }) => workload);
  const textsOf = (workload: KubeObject) => podTexts(indexOf(objects), workload);
  const names = (sender: KubeObject, some: readonly KubeObject[]) =>
    hostsOf(indexOf(objects), some).some((host) => hasWord(textsOf(sender).configuration, host));
  const core = { servers, neighbours: [], ports: [] };
  const known = new Map<RegExp, readonly KubeObject[]>();
  /** A workload without a server that names none may find any of them. */
  const sendersTo = (workload: KubeObject, command: RegExp) => {
    const senders =
      known.get(command) ??
      [...new Set(servers), ...supportingWorkloads(indexOf(objects), core)].filter(
        (one) => one.kind !== 'Job' && command.test(textsOf(one).script),
      );
    known.set(command, senders);
    const isFor = (one: KubeObject) =>
      one === workload || names(one, [workload]) || !(servers.includes(one) || names(one, servers));
    return senders.filter((one) => indexOf(objects).areNear(one, workload) && isFor(one));
  };
  return ({ workload, inPod }) => ({
    managers: () => sendersTo(workload, administration).filter((one) => !servers.includes(one)),
    operators: () => (operatorOwner(workload) ? supportingWorkloads(indexOf(objects), core) : []),
    maySend: (command) =>
      operatorOwner(workload) !== undefined ||
      repairCommands[command].test(inPod.text) ||
      sendersTo(workload, repairCommands[command]).length > 0,
  });
}
