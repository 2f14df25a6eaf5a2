/**
 * Says by name which texts of an event are redacted, at any depth. A text field with a new name does
 * not compile until it is listed here.
 */

import type { EventBody } from '../model/event.ts';

/** These hold sentences, which may quote a server, an app or the cluster. */
const sentences = [
  'answer',
  'assumed',
  'detail',
  'error',
  'evidence',
  'failure',
  'gaps',
  'lines',
  'location',
  'message',
  'monitor',
  'reason',
  'refusal',
  'text',
  'undecided',
  'unloadedSnapshot',
] as const;

/** The keys of these maps are not field names, and their values are judged. */
const maps = ['digests', 'labels', 'settings'] as const;

/** These are judged, or are written without secrets. A verdict must not depend on a password. */
// biome-ignore format: One name in each line would fill pages.
type Kept =
  | 'actions' | 'addedSentinels' | 'addedServers' | 'address' | 'addresses' | 'among' | 'announceIp'
  | 'announced' | 'answeredId' | 'appendfsync' | 'as' | 'astray' | 'autoscaler' | 'boot' | 'by' | 'changes'
  | 'claims' | 'cli' | 'clusterState' | 'command' | 'configFile' | 'configPath' | 'container' | 'containers'
  | 'cronJob' | 'dataClaim' | 'delivered' | 'dialled' | 'diskMyselfIp' | 'drawn' | 'entries'
  | 'expected' | 'faultId' | 'fields' | 'file' | 'fileVariable' | 'finalizers' | 'flags' | 'folder'
  | 'formerly' | 'formingJobs' | 'functionLibraries' | 'hops' | 'host' | 'id' | 'image' | 'imageDigest' | 'info' | 'instance' | 'ip'
  | 'ips' | 'jobs' | 'key' | 'kind' | 'lastEntry' | 'lateFiles' | 'line' | 'link' | 'managers' | 'master'
  | 'masterHost' | 'masterId' | 'masterLinkStatus' | 'masterName' | 'masters' | 'maxmemoryPolicy' | 'members'
  | 'minAvailable' | 'modules' | 'monitoredServices' | 'movedTo' | 'myId' | 'name' | 'names' | 'namespace' | 'node' | 'nodeId' | 'nodeName'
  | 'notRestarted' | 'object' | 'of' | 'oldMaster' | 'orderlyRun' | 'otherwise' | 'outdated' | 'own' | 'owner' | 'path'
  | 'pattern' | 'permissions' | 'persistenceFailures' | 'phase' | 'pod' | 'podIpVariable' | 'pods' | 'probe'
  | 'rejectedUsers' | 'removed' | 'repeats' | 'replicas' | 'restarted' | 'right' | 'role' | 'replicationId' | 'runId' | 'save'
  | 'script' | 'secret' | 'seed' | 'sentinel' | 'sentinels' | 'server' | 'service' | 'services' | 'shard' | 'silent'
  | 'size' | 'slots' | 'spared' | 'spreadKeys' | 'state' | 'status' | 'summary' | 'template' | 'uid'
  | 'unreadPolicies' | 'untried' | 'value' | 'variable' | 'version' | 'was' | 'who' | 'withFailover' | 'working' | 'workload' | 'zone';

/** The names of the fields that take any string. */
type TextNames<T, Name = never> = T extends string
  ? string extends T
    ? Name
    : never
  : T extends readonly (infer Item)[]
    ? TextNames<Item, Name>
    : T extends object
      ? { [K in keyof T]-?: K extends (typeof maps)[number] ? never : TextNames<T[K], K> }[keyof T]
      : never;

type Unlisted = Exclude<TextNames<EventBody>, (typeof sentences)[number] | Kept>;

/** A type error here names the field that belongs in `sentences` or in `Kept`. */
export const sentenceFields: ReadonlySet<string> = new Set(
  sentences satisfies [Unlisted] extends [never] ? unknown : `unlisted field ${Unlisted}`,
);

export const mapFields: ReadonlySet<string> = new Set(maps);
