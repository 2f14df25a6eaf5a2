/** How a replica differs from the master that it may replace. */
import type { ServerProfileEvent, SettingName } from '../../model/event/profile.ts';
import { formatBytes } from '../../model/size.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/** One way in which a replica would behave differently from its master once it is promoted. */
export interface Difference {
  readonly about: SettingName | 'user' | 'module' | 'function';
  /** The setting, user, module or function library. */
  readonly name: string;
  /** Names both servers. */
  readonly text: string;
}

const comparedSettings: readonly SettingName[] = [
  'maxmemory',
  'maxmemory-policy',
  'appendonly',
  'appendfsync',
  'save',
  'notify-keyspace-events',
];

type Profile = Pick<
  ServerProfileEvent,
  'pod' | 'version' | 'settings' | 'users' | 'modules' | 'functionLibraries'
>;

/** What either server does not tell is unknown, and never a difference. */
export function differences(master: Profile, replica: Profile): readonly Difference[] {
  const lacks = (about: Difference['about'], noun: string) => (name: string) => ({
    about,
    name,
    text: `${replica.pod} lacks the ${noun} ${name}, which ${master.pod} has`,
  });
  const userNames = ({ users }: Profile) => users?.map(({ name }) => name) ?? null;
  return [
    ...missing(userNames(master), userNames(replica)).map(lacks('user', 'ACL user')),
    ...permissionDifferences(master, replica),
    ...settingDifferences(master, replica),
    ...missing(master.modules, replica.modules).map(lacks('module', 'module')),
    ...missing(master.functionLibraries, replica.functionLibraries).map(
      lacks('function', 'function library'),
    ),
  ];
}

function missing(wanted: readonly string[] | null, present: readonly string[] | null) {
  return wanted && present ? wanted.filter((name) => !present.includes(name)) : [];
}

function permissionDifferences(master: Profile, replica: Profile) {
  // Versions spell the same permissions differently.
  if (master.version !== replica.version) return [];
  return (master.users ?? []).flatMap(({ name, permissions }): Difference[] => {
    const other = replica.users?.find((user) => user.name === name);
    if (!other || other.permissions === permissions) return [];
    const text = `the ACL user ${name} has other rules on ${replica.pod} than on ${master.pod}`;
    return [{ about: 'user', name, text }];
  });
}

function settingDifferences(master: Profile, replica: Profile) {
  const both = (test: (settings: ServerProfileEvent['settings']) => boolean) =>
    test(master.settings) && test(replica.settings);
  const hasNoEffect = (name: SettingName) =>
    (name === 'appendfsync' && !both(({ appendonly }) => appendonly === 'yes')) ||
    (name === 'maxmemory-policy' && both(({ maxmemory }) => maxmemory === '0'));
  return comparedSettings.flatMap((name): Difference[] => {
    const [ours, theirs] = [master.settings[name], replica.settings[name]];
    if (ours === undefined || theirs === undefined || ours === theirs || hasNoEffect(name)) {
      return [];
    }
    const text = `${name} is ${shown(name, theirs)} on ${replica.pod} and ${shown(name, ours)} on ${master.pod}`;
    return [{ about: name, name, text }];
  });
}

function shown(name: SettingName, value: string): string {
  if (name === 'maxmemory') return value === '0' ? 'unlimited' : formatBytes(Number(value));
  return /^\S+$/.test(value) ? value : `"${value}"`;
}

/** The warning: every replica against its master, each time that the run read them. */
export function unfitReplicas({ events }: Pick<RunIndex, 'events'>) {
  const groups = Map.groupBy(
    ofKind(events, 'server-profile'),
    ({ faultId, stage, shard }) => `${faultId} ${stage} ${shard}`,
  );
  const found = [...groups.values()].flatMap((group) => {
    const master = group.find((one) => one.master);
    if (!master) return [];
    return group.filter((one) => !one.master).flatMap((replica) => differences(master, replica));
  });
  if (found.length === 0) return [];
  const nouns = { user: 'ACL users', module: 'modules', function: 'functions' } as const;
  const subjects = found.map(({ about }) =>
    about === 'user' || about === 'module' || about === 'function' ? nouns[about] : about,
  );
  return [
    {
      message: `A replica differs from its master in ${[...new Set(subjects)].join(', ')}, so a promotion changes how Redis behaves. Configure every server of a shard alike: CONFIG SET, ACL SETUSER and MODULE LOAD are not replicated`,
      evidence: found.map(({ text }) => text),
    },
  ];
}

/** A difference between a new master, as a replica before the fault, and the master it replaced. */
export interface PromotedDifference extends Difference {
  /** The new master rejected a client for it: this user, or with OOM for a memory setting. */
  readonly rejected: boolean;
}

export function promotedDifferences(
  { events }: Pick<RunIndex, 'events'>,
  fault: Pick<IndexedFault, 'id'>,
): readonly PromotedDifference[] {
  const profiles = ofKind(events, 'server-profile').filter(({ faultId }) => faultId === fault.id);
  const before = profiles.filter(({ stage }) => stage === 'before');
  return profiles
    .filter(({ stage, master }) => stage === 'after' && master)
    .flatMap((promoted) => {
      const replica = before.find(({ runId, master }) => runId === promoted.runId && !master);
      const old = before.find(({ shard, master }) => shard === replica?.shard && master);
      if (!replica || !old) return [];
      const rejected = ({ about, name }: Difference) =>
        about === 'user'
          ? promoted.rejectedUsers.includes(name)
          : about.startsWith('maxmemory') && promoted.oomErrors > replica.oomErrors;
      return differences(old, replica).map((one) => ({ ...one, rejected: rejected(one) }));
    });
}
