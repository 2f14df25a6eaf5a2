/** Compares the settings that the manifests supply with what a running server reports. */

import { ignoreEntries } from '../../kube/ignore-annotation.ts';
import { operatorOwner } from '../../kube/owned-workloads.ts';
import { placeOf } from '../../kube/place.ts';
import { revealedText } from '../../kube/resolved/value.ts';
import { configBytes } from '../../model/directives.ts';
import { type ServerSettings, secretValues, supplyText } from '../../model/event/settings.ts';
import { noEffectRuleId } from '../../model/setting-rules.ts';
import type { Server } from '../../source/server/server.ts';
import { isNamed } from '../../source/server/server.ts';
import { canonical } from '../../source/server/settings.ts';
import {
  hasCommonDirective,
  type SuppliedSetting,
  type Supply,
  type Surroundings,
  suppliesOf,
} from '../../source/server/supplied.ts';
import { changedAtRunTime, searchableText } from '../../source/server/texts.ts';

/** Adds the supplied settings that did not arrive, and the texts of which the server cannot tell. */
export function withMissedSettings(reported: ServerSettings, around: Surroundings): ServerSettings {
  const kind = reported.role === 'sentinel' ? 'sentinel' : 'data';
  const server = around.servers.find(
    (one) => one.kind === kind && one.workload.metadata.name === reported.workload,
  );
  if (server === undefined) return reported;
  const supplies = suppliesOf(server, around, revealedText).filter(
    ({ origin }) =>
      ![origin.object, server.workload]
        .flatMap(ignoreEntries)
        .some(({ id }) => id === noEffectRuleId),
  );
  const files = supplies.filter((one) => one.kind === 'file' && hasCommonDirective(one));
  const judged = supplies.map((supply) => ({
    supply,
    ...accountOf(supply, server, reported, around, files.length > 1),
  }));
  const missed = judged.flatMap(({ supply, lost }) =>
    lost.map(({ name, origin: { object, path, line } }) => ({
      name,
      by: { kind: supply.kind, name: supply.name },
      place: placeOf(object, path, line),
    })),
  );
  const undecided = judged
    .filter(({ supply, isUndecided }) => isUndecided && hasCommonDirective(supply))
    .map(({ supply }) => supplyText(supply));
  const file = judged.find(
    ({ supply, lost }) =>
      lost.length > 0 &&
      (supply.kind === 'unmounted-file' || (supply.kind === 'file' && !reported.configFile)),
  );
  return {
    ...reported,
    ...(missed.length > 0 && { missed }),
    ...(undecided.length > 0 && { undecided }),
    ...(file && {
      unloaded: {
        path: file.supply.name,
        names: file.lost.map(({ name }) => name),
        place: placeOf(file.supply.origin.object, file.supply.origin.path),
        ...(file.supply.kind === 'unmounted-file' && { isUnmounted: true }),
      },
    }),
  };
}

interface Account {
  /** The settings of a text that differ on the server, with nothing to explain that. */
  readonly lost: readonly SuppliedSetting[];
  /** Some setting of the text is neither shown to have arrived nor to be lost. */
  readonly isUndecided: boolean;
}

function accountOf(
  supply: Supply,
  server: Server,
  { settings, configFile, unread }: ServerSettings,
  { objects }: Surroundings,
  hasChoice: boolean,
): Account {
  const { kind, isUnread } = supply;
  if (kind === 'file' && configFile === supply.name) return { lost: [], isUndecided: false };
  if (unread) return { lost: [], isUndecided: true };
  const values = new Map(Object.entries(settings).map(([name, value]) => [canonical(name), value]));
  // A Sentinel reports a master's setting under that master's name.
  const known = supply.settings.flatMap((one) => {
    const ofMaster = values.get(canonical(`${one.name} ${one.words[0]}`));
    const value = ofMaster ?? values.get(one.name);
    const words = one.words.slice(ofMaster === undefined ? 0 : 1);
    return value === undefined
      ? []
      : { ...one, differs: differs(one.name, words, value, isUnread) };
  });
  // Other programs have a --port and a --timeout too.
  const isForRedis = kind.endsWith('file') || isUnread || hasCommonDirective(supply);
  const last = [...new Map(known.map((one) => [one.name, one])).values()];
  const open = last.filter(
    (one) =>
      one.differs !== false &&
      ((isUnread && kind !== 'file') || kind === 'unmounted-file' || !isOverridden(one, server)),
  );
  if (!isForRedis || known.length * 2 <= supply.settings.length)
    return { lost: [], isUndecided: !kind.endsWith('file') && open.length > 0 };
  // The manifests do not show whether anything sends a CONFIG SET that they mention.
  const changed = changedAtRunTime(
    kind === 'unmounted-file' || open.length === 0 ? '' : searchableText(objects),
  );
  const lost = open.filter((one) => one.differs && !changed.has(one.name.replace('sentinel ', '')));
  // A hidden start may choose among files by role, or change a few lines. An operator may change any.
  const mayBeLoaded = kind === 'file' && (hasChoice || lost.length * 2 <= last.length);
  const isSure =
    isUnread ||
    (kind === 'file' && configFile === null) ||
    !(mayBeLoaded || operatorOwner(server.workload));
  return { lost: isSure ? lost : [], isUndecided: open.length > (isSure ? lost.length : 0) };
}

/** Whether a flag, another file or a script gives the setting another value. */
function isOverridden({ name, words }: SuppliedSetting, server: Server): boolean {
  const setting = server.setting(name);
  if (setting.state === 'set') return setting.words.join() !== words.join();
  return isNamed(server, name);
}

/** A failover changes replicaof, and Redis lowers maxclients to fit the limit of open files. */
const changedByServer = /^(replicaof|maxclients|sentinel monitor)$/;

/** Null if the server's value does not tell. */
function differs(
  name: string,
  words: readonly string[],
  reported: string,
  isUnread: boolean,
): boolean | null {
  const supplied = words.join(' ');
  const hidden: readonly string[] = Object.values(secretValues);
  if (changedByServer.test(name) || hidden.includes(reported) || supplied === reported)
    return false;
  // A script that reads the text may fill in a variable or a placeholder, even with nothing.
  if (/[$%{<]/.test(supplied)) return isUnread && reported === '' ? true : null;
  if (supplied === '' || reported === '') return true;
  // The server resolves paths, and has its own spelling of fractions and of event classes.
  if (/[./]/.test(supplied) || name === 'notify-keyspace-events') return false;
  // One line gives only a part of a list such as `save`.
  return !normalForm(reported).includes(normalForm(supplied));
}

function normalForm(value: string): string {
  const words = canonical(value).trim().split(/\s+/);
  return ` ${words.map((word) => configBytes(word) ?? word).join(' ')} `;
}
