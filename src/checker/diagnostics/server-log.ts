/** The reasons that Redis logs when it refuses to start or to sync, each with its own remedy. */
import { unresolvedHostText } from '../../expectations/never-starts.ts';
import { redisConf } from '../../model/verdict/fix.ts';
import * as remedies from '../../remedy/remedies.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inConfig,
  inSentinelScript,
  inWorkload,
} from '../fixes/advice.ts';

export interface LoggedReason {
  /** What the log says, as the end of a sentence about the server: `refuses the directive x`. */
  readonly text: string;
  readonly advice: Advice;
  /** Replaces the advice's summary where the manifests already set masterauth. */
  readonly despiteMasterauth?: string;
}

/** Servers and Sentinels may be in one workload or in two. */
export const inEitherWorkload = ['server-workload', 'sentinel-workload'] as const;

export const configFileFirst =
  'Make the configuration file the first argument, before every option';

/** rdb.c; Valkey has the same words. */
const newerFormat = /Can't handle RDB format version (\d+)/;

/** aof.c, server.c and cluster.c. */
const deniedDataFile =
  /(?:can't open (?:or create )?(?:the )?append|Fatal error loading the DB|in order to acquire a lock).*Permission denied/i;

function firstMatch(lines: readonly string[], pattern: RegExp): string | undefined {
  return lines.map((line) => pattern.exec(line)?.[1]).find((match) => match !== undefined);
}

/** Why a server or Sentinel exited at its start; null when its lines have no known reason. */
export function startRefusal(lines: readonly string[], isSentinel: boolean): LoggedReason | null {
  const version = firstMatch(lines, newerFormat);
  if (version !== undefined) {
    const summary =
      'Keep a server version that is at least that of the one which wrote the data; Redis cannot load the files of a newer RDB format, so a downgrade needs an export or an empty volume';
    return {
      text: `cannot load its data, which has the newer RDB format ${version}`,
      advice: { summary, at: inWorkload },
    };
  }
  if (lines.some((line) => /Unexpected end of file reading the append only file/.test(line))) {
    return {
      text: 'cannot load its append-only file, which ends in the middle of a command',
      advice: {
        summary:
          'Set aof-load-truncated yes, so that the server drops the incomplete command and starts by itself',
        remedy: remedies.loadTruncated,
        at: atSetting('aof-load-truncated'),
      },
    };
  }
  if (lines.some((line) => /Bad file format reading the append only file/.test(line))) {
    const summary =
      'Copy the file and repair it with redis-check-aof --fix, which drops everything after the damage, or restore it from a replica or a backup';
    return {
      text: 'cannot load its append-only file, which is damaged',
      advice: { summary, at: inWorkload },
    };
  }
  if (lines.some((line) => deniedDataFile.test(line))) {
    return {
      text: 'may not open the files in its data folder',
      advice: {
        summary: "Let the server's user own the volume, with runAsUser and fsGroup together",
        remedy: remedies.runAsImageUser,
        at: inWorkload,
      },
    };
  }
  const path = firstMatch(lines, /can't open config file '([^']*)': No such file/);
  if (path !== undefined) {
    const summary = `Mount the configuration at ${path}, or correct that path in the command`;
    return {
      text: `does not find its configuration file ${path}`,
      advice: { summary, at: inEitherWorkload },
    };
  }
  if (lines.some((line) => line.includes(unresolvedHostText))) {
    return {
      text: 'cannot resolve a host name in its configuration',
      advice: {
        summary: 'Correct the host name, or let the start script wait until the name resolves',
        at: atSentinelSetting('monitor'),
      },
    };
  }
  if (lines.some((line) => /Can't resolve instance hostname/.test(line))) {
    return {
      text: 'cannot resolve a host name in its configuration',
      advice: {
        summary:
          'Set sentinel resolve-hostnames yes; if it is set, let the start script wait until the name resolves',
        remedy: remedies.resolveHostNames,
        at: atSentinelSetting('monitor'),
      },
    };
  }
  const unwritable = firstMatch(lines, /Sentinel config file (\S+) is not writable/);
  if (unwritable !== undefined) {
    return {
      text: `cannot write to ${unwritable}, in which a Sentinel saves its state`,
      advice: {
        summary:
          "Start the Sentinel from a copy of the file that its user may write to; a ConfigMap's or Secret's file is always read-only",
        remedy: remedies.writableSentinelConf,
        at: ['sentinel-command', 'sentinel-workload'],
      },
    };
  }
  if (lines.some((line) => /Duplicate master name/.test(line))) {
    return {
      text: 'finds sentinel monitor twice for one master in its configuration',
      advice: {
        summary:
          'Write each sentinel monitor line once: a start script that appends it must leave alone a file that has it, since the file outlives the container',
        at: atSentinelSetting('monitor'),
      },
    };
  }
  if (lines.some((line) => />>> 'sentinel monitor \S+ {2,}\d+ +\d+'/i.test(line))) {
    return {
      text: 'has no host in sentinel monitor',
      advice: {
        summary:
          'Let the script that writes sentinel monitor wait until it has found the master, because the Sentinels may start before the servers',
        at: inSentinelScript,
      },
    };
  }
  // config.c quotes the line that it refuses.
  const directive = firstMatch(lines, /(?:^|# +)>>> '((?:sentinel )?[\w-]+)/i)?.toLowerCase();
  if (directive === undefined) return null;
  // server.c puts each value from the command line in double quotes.
  const file = firstMatch(lines, />>> '(?!sentinel )[\w-]+ \S.* "(\/[^"]+)"'/);
  if (file !== undefined) {
    return {
      text: `takes ${file} for a further value of --${directive}`,
      advice: {
        summary: configFileFirst,
        at: isSentinel
          ? ['sentinel-command', 'sentinel-workload']
          : [`directive ${directive}`, 'server-command', ...inWorkload],
      },
    };
  }
  return {
    text: `refuses the directive ${directive}`,
    advice: {
      summary: `Correct the name or the arguments of ${directive}, as the log says, or remove it if this version does not have it`,
      at: [
        `directive ${directive}`,
        // A Sentinel may share its pod with a server.
        ...(isSentinel || directive.startsWith('sentinel ')
          ? (['sentinel-config', 'sentinel-workload'] as const)
          : inConfig),
      ],
    },
  };
}

const needlessPassword = /without any password configured|no password is set/;
const wrongPassword = /WRONGPASS|invalid password/;
const missingPassword = /NOAUTH/;

/** Whether a replica's log line says that its master refused its login. */
export function isLoginRefusal(line: string): boolean {
  return [needlessPassword, wrongPassword, missingPassword].some((pattern) => pattern.test(line));
}

/** Whether a replica's log line says that it got no connection to its master (replication.c). */
export function isConnectFailure(line: string): boolean {
  return /Unable to connect to|Timeout connecting to|Error condition on socket for SYNC/.test(line);
}

/** Why a sync failed, by the lines of the replicas and their masters (replication.c, networking.c). */
export function syncRefusal(lines: readonly string[]): LoggedReason | null {
  const hasLine = (pattern: RegExp) => lines.some((line) => pattern.test(line));
  if (hasLine(needlessPassword)) {
    return {
      text: 'sends a password, and its master has none',
      despiteMasterauth:
        'Let requirepass reach every server, whichever role it starts in, or remove masterauth',
      advice: {
        summary: 'Set requirepass on every server to the password of masterauth, or remove both',
        remedy: remedies.samePassword,
        at: inConfig,
      },
    };
  }
  if (hasLine(wrongPassword)) {
    return {
      text: 'sends a password that its master rejects',
      despiteMasterauth:
        "Give masterauth the master's password in place of its present value, and masteruser its user if that is not default",
      advice: {
        summary:
          "Give masterauth the master's password on every server, and masteruser its user if that is not default",
        remedy: remedies.samePassword,
        at: ['directive masterauth', ...inConfig],
      },
    };
  }
  if (hasLine(missingPassword)) {
    return {
      text: 'does not log in to its master, which requires a password',
      despiteMasterauth:
        'Let masterauth reach every server, also one that starts as a master, because a failover makes it a replica',
      advice: {
        summary: 'Set masterauth on every server to the password of requirepass',
        remedy: remedies.samePassword,
        at: ['requirepass-without-masterauth', ...inWorkload],
      },
    };
  }
  if (hasLine(/output buffer limits/)) {
    return {
      text: 'is disconnected by its master for exceeding the output buffer limit',
      advice: {
        summary: 'Raise the output buffer limit for replicas above the writes during a full sync',
        snippet: redisConf('client-output-buffer-limit replica 1gb 512mb 120'),
        at: ['directive client-output-buffer-limit', ...inConfig],
      },
    };
  }
  if (!hasLine(newerFormat)) return null;
  return {
    text: 'cannot load the newer RDB format of its master',
    advice: {
      summary: 'Let no replica run an older server version than its master',
      at: inWorkload,
    },
  };
}
