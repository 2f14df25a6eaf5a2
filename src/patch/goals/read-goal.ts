import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import type { Goal, ObjectRef } from '../../remedy/goal.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';
import { applyEdits, type Edit } from '../edits.ts';
import { readField, readLine, readValue } from './fields.ts';
import { readPeers } from './peers.ts';
import { limitsBudget, readBudget, readBudgetLimit, readSpread } from './placement.ts';
import { type Reading, unreachable } from './reading.ts';
import { readScript } from './script.ts';
import { readSetting } from './setting.ts';
import { readClaim, readStatefulSet } from './storage.ts';

/**
 * Whether the objects meet a goal, and the edits with which they would. Pure.
 * @param isPreferred chooses among several ways to a setting
 */
export function readGoal(
  goal: Goal,
  objects: readonly KubeObject[],
  isPreferred: (edits: readonly Edit[]) => boolean = () => true,
): Reading {
  if (goal.kind === 'value' || goal.kind === 'line') {
    const object = objectFor(goal.object, objects);
    if (object === null) return unreachable;
    if (goal.kind === 'line') return readLine(goal, object);
    return limitsBudget(goal) ? readBudgetLimit(goal, object) : readValue(goal, object);
  }
  const server = findCurrentServer(goal.server, objects);
  if (server === null) return unreachable;
  switch (goal.kind) {
    case 'setting':
      return readSetting(goal, server, {
        after: (edits) => findCurrentServer(goal.server, applyEdits(objects, edits)),
        isPreferred,
      });
    case 'field':
    case 'entry':
      return readField(goal, server, objects);
    case 'claim':
      return readClaim(goal, server, objects);
    case 'stateful-set':
      return readStatefulSet(goal, server, objects);
    case 'spread':
      return readSpread(goal, server);
    case 'peers': {
      const peers = goal.peers.flatMap((one) => findCurrentServer(one, objects) ?? []);
      return readPeers(server, peers, objects);
    }
    case 'budget':
      return readBudget(goal, server, objects);
    default:
      return readScript(goal, server);
  }
}

export function holds(goal: Goal, { objects }: Pick<Source, 'objects'>): boolean {
  return readGoal(goal, objects).state !== 'unmet';
}

/** Other goals may have made a StatefulSet of a Deployment, or changed the hash in a generated name. */
export function objectFor(ref: ObjectRef, objects: readonly KubeObject[]): KubeObject | null {
  const stem = (name: string) => name.replace(/-[24-9bcdfghkmt]{10}$/, '-');
  const kinds = ref.kind === 'Deployment' ? [ref.kind, 'StatefulSet'] : [ref.kind];
  const alike = objects.filter(
    ({ kind, metadata }) => kinds.includes(kind) && stem(metadata.name) === stem(ref.name),
  );
  // A run moves the objects into a namespace of its own.
  if (alike.length === 1) return alike[0] ?? null;
  const isSame = ({ kind, metadata: { name, namespace } }: KubeObject) =>
    kind === ref.kind && name === ref.name && (namespace ?? null) === ref.namespace;
  return alike.find(isSame) ?? null;
}

/** Every earlier goal is read against each candidate, and a server has many goals. */
const serversRead = new WeakMap<readonly KubeObject[], Map<string, Server | null>>();

/** Finds the server that `facts` describes in the current `objects`. */
export function findCurrentServer(
  facts: ServerFacts,
  objects: readonly KubeObject[],
): Server | null {
  const servers = serversRead.get(objects) ?? new Map<string, Server | null>();
  const { kind, name, namespace } = facts.workload;
  const key = [kind, name, namespace, facts.kind, facts.container].join();
  const server = servers.get(key) ?? readServer(facts, objects);
  serversRead.set(objects, servers.set(key, server));
  return server;
}

function readServer(facts: ServerFacts, objects: readonly KubeObject[]): Server | null {
  const workload = objectFor(facts.workload, objects);
  if (workload === null) return null;
  const known = new Map(facts.kind === 'data' ? [[workload, facts.container]] : []);
  const near = objects.filter(
    (one) => one === workload || ['ConfigMap', 'Secret', 'Service'].includes(one.kind),
  );
  const isSame = ({ kind, container }: Server) =>
    kind === facts.kind && container.name === facts.container;
  return serversOf(near, known).find(isSame) ?? null;
}
