import { type ServerSettings, secretValues } from '../model/event/settings.ts';

/** The servers before an upgrade, after it, and on a fresh install of the new set-up. */
export type SettingSides = Readonly<
  Record<'base' | 'upgraded' | 'fresh', readonly ServerSettings[]>
>;

/** A setting that an upgraded server still has from the base. */
export interface KeptSetting {
  readonly server: ServerSettings;
  readonly name: string;
  readonly value: string;
  readonly freshValue: string;
}

export interface SettingsComparison {
  readonly kept: readonly KeptSetting[];
  /** The upgraded servers of which any setting was compared. */
  readonly compared: readonly ServerSettings[];
  /** One line for each server or setting about which the evidence does not decide. */
  readonly undecided: readonly string[];
  /** The settings that hold a secret other than the password. Only their presence is compared. */
  readonly secret: readonly string[];
}

/** These settings name a server's place or its master. */
const ofPlace = /announce-(?!hostnames)|^bind|^(replicaof|slaveof|availability-zone)$/;
/** IPv4 addresses, UUIDs and Redis's ids within other values, such as file names. */
const addressOrId = /\d+(\.\d+){3}|[\da-f]{8}(-[\da-f]{4}){3}-[\da-f]{12}|[\da-f]{40}/g;

const sideNames = {
  base: 'before the upgrade',
  upgraded: 'after the upgrade',
  fresh: 'on the fresh install',
} as const;

/** Finds the settings that still have the base's value after an upgrade, and another on a fresh install. */
export function compareSettings(sides: SettingSides): SettingsComparison {
  const kept: KeptSetting[] = [];
  const compared = new Set<ServerSettings>();
  const secret = new Set<string>();
  const undecided = (['upgraded', 'fresh', 'base'] as const).flatMap((side) =>
    sides[side].length === 0
      ? `no settings were read ${sideNames[side]}`
      : sides[side].flatMap(({ pod, unread }) =>
          unread ? `${pod} did not tell its settings ${sideNames[side]}: ${unread.answer}` : [],
        ),
  );
  for (const server of sides.upgraded) {
    const [base, peers] = [peersOf(server, sides.base), peersOf(server, sides.fresh)];
    for (const [name, value] of Object.entries(server.settings)) {
      const fresh = peers.filter(({ settings }) => name in settings);
      if (ofPlace.test(name) || isOldAlias(name, server) || fresh.length === 0) continue;
      compared.add(server);
      const agrees = (one: ServerSettings): boolean => valueIn(one, name) === valueIn(server, name);
      const namesake = fresh.find(({ pod }) => pod === server.pod);
      const freshValue = (namesake ?? fresh[0])?.settings[name] ?? '';
      const both = [value, freshValue];
      if (both.includes(secretValues.other) && !both.includes('')) secret.add(name);
      else if (!base.some(agrees) || (namesake && agrees(namesake))) continue;
      else if (variesWithinRole(fresh, name)) {
        undecided.push(
          `${server.pod} keeps ${name} ${value} and has ${freshValue} on the fresh install, but the pods differ there too, so the value may be drawn`,
        );
      }
      // A server may have started in another role than it has now, so each role's value is right.
      else if (!fresh.some(agrees)) kept.push({ server, name, value, freshValue });
    }
    if (!compared.has(server) && undecided.length === 0) {
      undecided.push(`the fresh install has no server like ${server.pod}`);
    }
  }
  return { kept, compared: [...compared], undecided, secret: [...secret] };
}

/** The settings to which a server has got another value since `before`, other than by a new role or address. */
export function changedSettings(
  before: readonly ServerSettings[],
  server: ServerSettings,
): string[] {
  const peers = peersOf(server, before);
  return Object.keys(server.settings).filter((name) => {
    const old = peers.flatMap((one) => valueIn(one, name) ?? []);
    const isOwn = !ofPlace.test(name) && !isOldAlias(name, server);
    return isOwn && old.length > 0 && !old.includes(valueIn(server, name) ?? '');
  });
}

/** The servers of the same workload, or its Sentinels. */
function peersOf(
  server: ServerSettings,
  all: readonly ServerSettings[],
): readonly ServerSettings[] {
  return all.filter(
    ({ workload, role }) =>
      workload === server.workload && (role === 'sentinel') === (server.role === 'sentinel'),
  );
}

function valueIn({ settings, pod }: ServerSettings, name: string): string | undefined {
  return settings[name]?.replaceAll(pod, 'POD').replaceAll(addressOrId, 'ID');
}

function variesWithinRole(servers: readonly ServerSettings[], name: string): boolean {
  return [...Map.groupBy(servers, ({ role }) => role).values()].some(
    (group) => new Set(group.map((one) => valueIn(one, name))).size > 1,
  );
}

/** Redis reports a renamed setting under both names. */
function isOldAlias(name: string, { settings }: ServerSettings): boolean {
  const current = name.replace('slave', 'replica').replace('ziplist', 'listpack');
  return current !== name && current in settings;
}
