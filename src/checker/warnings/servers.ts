import { formatMs } from '../../model/duration.ts';
import type { CommandTimes } from '../../model/event/profile.ts';
import { type MissedSetting, type ServerSettings, supplyText } from '../../model/event/settings.ts';
import { quantity } from '../../model/text/quantity.ts';
import { type Place, shell } from '../../model/verdict/fix.ts';
import { isSlowByItself } from '../../redis/slow-commands.ts';
import { type OpenSlot, openSlots } from '../../topology/open-slots.ts';
import { atSetting } from '../fixes/advice.ts';
import { ofKind, type RunIndex, worldAt } from '../run-index.ts';
import type { Occurrence, WarningEntry } from './warning.ts';

type Run = Pick<RunIndex, 'events' | 'endUs'>;

/** The latest matching figures for each command in each pod. */
function commandsSeen({ events }: Run, matches: (times: CommandTimes) => boolean) {
  const seen = ofKind(events, 'server-profile').flatMap(({ pod, commandTimes = [] }) =>
    commandTimes.filter(matches).map((times) => ({ pod, ...times })),
  );
  return [...new Map(seen.map((one) => [`${one.pod} ${one.command}`, one])).values()];
}

function callsText(times: CommandTimes & { readonly pod: string }): string {
  const { pod, command, calls, slowCalls, slowestUs } = times;
  const ran = `${pod} ran ${command} ${quantity(calls, 'time')} since its start`;
  if (slowCalls === 0) return ran;
  return `${ran}; its slow log has ${quantity(slowCalls, 'call')} of up to ${formatMs(slowestUs / 1000)}`;
}

/** KEYS is quick on a run's few keys, so its time does not matter. */
function keysCalls(run: Run): readonly Occurrence[] {
  return commandsSeen(run, ({ command }) => command === 'KEYS').map((one) => ({
    message:
      'A client sent the command KEYS, which goes through every key while all other clients wait. With millions of keys, that takes seconds',
    evidence: [callsText(one)],
  }));
}

function slowCommands(run: Run): readonly Occurrence[] {
  const seen = commandsSeen(run, (one) => one.command !== 'KEYS' && isSlowByItself(one));
  if (seen.length === 0) return [];
  const names = [...new Set(seen.map(({ command }) => command))].join(', ');
  const message = `Calls of ${names} were repeatedly slow. A server answers no other client during a slow command`;
  return [{ message, evidence: seen.map(callsText) }];
}

/** Only the end counts, because every new member is a master without slots at first. */
function mastersWithoutSlots({ events, endUs }: Run): readonly Occurrence[] {
  const { views, pods } = worldAt(events, endUs);
  const empty = [...views.values()].flatMap(({ pod, uid, server }) => {
    const own = server?.nodes.find(({ flags }) => flags.includes('myself'));
    const isEmpty = own?.flags.includes('master') && own.slots.length === 0;
    const hasJoined = server?.nodes.some(({ slots }) => slots.length > 0);
    return isEmpty && hasJoined && !pods.get(uid)?.pod.terminating ? pod : [];
  });
  if (empty.length === 0) return [];
  return [
    {
      message: `The cluster ended with ${quantity(empty.length, 'master')} without slots (${empty.sort().join(', ')}). Such a master adds no capacity until the cluster is rebalanced`,
      evidence: empty.map((pod) => `CLUSTER NODES of ${pod} shows it as a master with no slot`),
    },
  ];
}

function slotOccurrences(
  open: readonly OpenSlot[],
  message: (slots: string) => string,
): readonly Occurrence[] {
  const slots = quantity(new Set(open.map(({ slot }) => slot)).size, 'slot');
  return [...Map.groupBy(open, ({ pod }) => pod)].map(([pod, own]) => ({
    subject: pod,
    message: message(slots),
    evidence: own.map(({ field }) => `CLUSTER NODES of ${pod} shows ${field}`),
  }));
}

function migratingSlots(run: Run): readonly Occurrence[] {
  return slotOccurrences(
    openSlots(worldAt(run.events, run.endUs)).filter(({ isMisplaced }) => !isMisplaced),
    (slots) =>
      `The cluster ended with ${slots} still migrating. Until that ends, clients get ASK redirections, and commands on several keys may fail with TRYAGAIN`,
  );
}

function misplacedKeys(run: Run): readonly Occurrence[] {
  return slotOccurrences(
    openSlots(worldAt(run.events, run.endUs)).filter(({ isMisplaced }) => isMisplaced),
    (slots) =>
      `The cluster ended with ${slots} marked as importing, which no node migrates. Redis marks a slot so when a master loads keys that another master owns, and clients cannot find those keys`,
  );
}

function unloadedSnapshots({ events }: Run): readonly Occurrence[] {
  return ofKind(events, 'server-profile').flatMap(({ pod, unloadedSnapshot }) => {
    if (unloadedSnapshot === undefined) return [];
    return {
      subject: pod,
      message:
        'A master started empty beside a snapshot that has keys. With appendonly on, it loads only its append-only file, and its next save overwrites the snapshot',
      evidence: [
        `${unloadedSnapshot} in ${pod} has keys, and the server logged no load and no save`,
      ],
    };
  });
}

/** Only the state before the first fault counts, because a fault may fill the disk on purpose. */
function failedPersistence({ events }: Run): readonly Occurrence[] {
  const profiles = ofKind(events, 'server-profile');
  const firstFaultId = profiles.find(({ faultId }) => faultId !== null)?.faultId;
  return profiles
    .filter(({ stage, faultId }) => stage === 'before' && [null, firstFaultId].includes(faultId))
    .flatMap(({ pod, persistenceFailures = [] }) =>
      persistenceFailures.map((failure) => ({
        subject: pod,
        message:
          'A server could not write to its disk. It may refuse writes, and after a restart it may lack data or not start at all',
        evidence: [`${pod}: ${failure}`],
      })),
    );
}

function lastSettings({ events }: Run): readonly ServerSettings[] {
  return ofKind(events, 'server-settings').at(-1)?.servers ?? [];
}

function placeText({ object, file, line }: Place): string {
  return file === undefined || line === undefined ? object : `${file}:${line}`;
}

function missedText({ name, by, place }: MissedSetting): string {
  return `${placeText(place)}: ${name} in ${supplyText(by)} did not arrive`;
}

function missedSettings(run: Run): readonly Occurrence[] {
  return lastSettings(run).flatMap(({ pod, missed = [], unloaded }) => {
    const lost = missed.filter(({ by }) => by.name !== unloaded?.path);
    if (!lost[0]) return [];
    const texts = [...new Set(lost.map(({ by }) => supplyText(by)))].join(' and ');
    return {
      subject: pod,
      message: `Settings in ${texts} (${placeText(lost[0].place)}) did not reach the server, so the run tested it without them`,
      evidence: lost.map(missedText),
      place: lost[0].place,
    };
  });
}

function unloadedConfigs(run: Run): readonly Occurrence[] {
  return lastSettings(run).flatMap(({ pod, missed = [], unloaded }) => {
    if (unloaded === undefined) return [];
    const problem = unloaded.isUnmounted
      ? `No container mounts the volume with the configuration file ${unloaded.path}`
      : `The mounted configuration file ${unloaded.path} is not loaded`;
    return {
      subject: pod,
      message: `${problem}, so the run tested the server without its settings`,
      evidence: [
        `${pod} ${unloaded.isUnmounted ? '' : 'reports no configuration file, and '}differs in ${unloaded.names.join(', ')}`,
        ...missed
          .filter(({ by, place }) => by.name === unloaded.path && place.line)
          .map(missedText),
      ],
      place: unloaded.place,
    };
  });
}

/** What the servers show without any fault. */
export const serverWarnings = {
  'keys-command': {
    summary: 'a client sent KEYS, whose time grows with the number of keys',
    detect: keysCalls,
    fix: {
      summary:
        'In the app, use SCAN in place of KEYS, or keep the names that it looks for in a set',
      at: [],
    },
  },
  'slow-command': {
    summary: "many calls of a client's command took 10 ms or more",
    detect: slowCommands,
    fix: {
      summary:
        'Find the calls in the slow log; read large values in parts with HSCAN, SSCAN or short ranges, delete them with UNLINK, and keep scripts short',
      snippet: shell('redis-cli slowlog get 128'),
      at: [],
    },
  },
  'master-without-slots': {
    summary: 'a master of the cluster had no slots when the run ended',
    detect: mastersWithoutSlots,
    fix: {
      summary:
        'Rebalance the cluster after a new master has joined; if the pod should be a replica, send it CLUSTER REPLICATE',
      snippet: shell('redis-cli --cluster rebalance "$HOST:$PORT" --cluster-use-empty-masters'),
      at: [],
    },
  },
  'slots-still-migrating': {
    summary: 'a slot of the cluster was moving between two nodes when the run ended',
    detect: migratingSlots,
    fix: {
      summary:
        'Unless a resharding is still under way, close the open slots, and let whatever moves slots resume after an interruption',
      snippet: shell('redis-cli --cluster fix "$HOST:$PORT"'),
      at: [],
    },
  },
  'keys-misplaced': {
    summary:
      'a master was importing a slot that no node was migrating, as after loading the keys of another shard',
    detect: misplacedKeys,
    fix: {
      summary:
        'Restore each backup to the master that owns its slots, or move the keys to their owners',
      snippet: shell('redis-cli --cluster fix "$HOST:$PORT"'),
      at: [],
    },
  },
  'persistence-failed': {
    summary:
      "a server's last save, or its last write or rewrite of the append-only file, had failed before any fault",
    detect: failedPersistence,
    fix: {
      summary:
        "Find the error in the server's log, such as a full volume or a folder that it may not write to, and repair that before the pod restarts",
      at: [],
    },
  },
  'snapshot-not-loaded': {
    summary: 'a master with appendonly started empty, although its folder has a snapshot with keys',
    detect: unloadedSnapshots,
    fix: {
      summary:
        'Keep a copy of the snapshot, start from it with appendonly no, run CONFIG SET appendonly yes, and turn appendonly on in the configuration once that rewrite has ended',
      precondition: 'shown',
      at: atSetting('appendonly'),
    },
  },
  'config-not-loaded': {
    summary: 'a server started without a configuration file among its pod’s volumes',
    detect: unloadedConfigs,
    fix: { summary: "Mount the file, and pass its path as the server's first argument", at: [] },
  },
  'setting-without-effect': {
    summary: 'a server does not have a setting that a variable, an argument or a file supplies',
    detect: missedSettings,
    fix: {
      summary: 'Pass these settings to the server in its start command, or remove them',
      at: [],
    },
  },
} satisfies Record<string, WarningEntry>;
