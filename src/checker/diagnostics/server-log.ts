/** The reasons that Redis logs when it refuses to start or to sync, each with its own remedy. */

import { type LineClass, lineClass } from '../../expectations/line-classes.ts';
import { withoutPrefix } from '../../expectations/log-lines.ts';
import { refusalsIn, type StartRefusal } from '../../expectations/start-refusals.ts';
import { isNeedlessPassword } from '../../expectations/workloads/redis-error.ts';
import { redisConf } from '../../model/verdict/fix.ts';
import { writableFolder } from '../../redis/changed-defaults.ts';
import { directiveTable, versionsByDirective } from '../../redis/versions.ts';
import * as remedies from '../../remedy/remedies.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inConfig,
  inSentinelScript,
  inWorkload,
} from '../fixes/advice.ts';
import { configFileFirst } from '../fixes/snippets.ts';

export interface LoggedReason {
  /** What the log says, as the end of a sentence about the server: `refuses the directive x`. */
  readonly text: string;
  readonly advice: Advice;
  /** Replaces the advice's summary where the manifests already set masterauth. */
  readonly despiteMasterauth?: string;
}

/** Servers and Sentinels may be in one workload or in two. */
export const inEitherWorkload = ['server-workload', 'sentinel-workload'] as const;

interface Refused {
  /** What the decisive line names. */
  readonly detail: string;
  /** The directive that the log quotes. */
  readonly directive: string;
  readonly isSentinel: boolean;
}

function reason(text: string, summary: string, rest: Partial<Advice> = {}): LoggedReason {
  return { text, advice: { summary, at: inWorkload, ...rest } };
}

function isInEveryVersion(directive: string): boolean {
  return versionsByDirective.get(directive)?.length === Object.keys(directiveTable.versions).length;
}

const unresolvedHost = 'cannot resolve a host name in its configuration';
const waitForName = 'Correct the host name, or let the start script wait until the name resolves';
const atMonitor = { at: atSentinelSetting('monitor') };

const reasons: Readonly<Record<StartRefusal, (refused: Refused) => LoggedReason>> = {
  'newer-format': ({ detail }) =>
    reason(
      `cannot load its data, which has the newer RDB format ${detail}`,
      'Keep a server version that is at least that of the one which wrote the data; Redis cannot load the files of a newer RDB format, so a downgrade needs an export or an empty volume',
    ),
  'truncated-aof': () =>
    reason(
      'cannot load its append-only file, which ends in the middle of a command',
      'Set aof-load-truncated yes, so that the server drops the incomplete command and starts by itself',
      { remedy: remedies.loadTruncated, at: atSetting('aof-load-truncated') },
    ),
  'damaged-aof': () =>
    reason(
      'cannot load its append-only file, which is damaged',
      'Copy the file and repair it with redis-check-aof --fix, which drops everything after the damage, or restore it from a replica or a backup',
    ),
  'damaged-rdb': () =>
    reason(
      'cannot load its snapshot, which is damaged',
      'Restore the file from a replica or a backup, and check whatever else writes to it',
    ),
  'damaged-nodes-conf': () =>
    reason(
      'cannot read its cluster-config-file, which is damaged',
      'Correct whatever edits that file before the start; the log quotes the damaged line',
    ),
  'denied-data': () =>
    reason(
      'may not open the files in its data folder',
      "Let the server's user own the volume, with runAsUser and fsGroup together",
      {
        remedy: remedies.runAsImageUser,
        rest: "Let the server's user own the files, or run it as the user who does; fsGroup does not reach every kind of volume, nor files that a container creates later",
      },
    ),
  'missing-module': () =>
    reason(
      'cannot load a module',
      'Correct the path in loadmodule, or use an image that has the module',
      { at: ['directive loadmodule', ...inConfig] },
    ),
  'missing-config': ({ detail }) =>
    reason(
      `does not find its configuration file ${detail}`,
      `Mount the configuration at ${detail}, or correct that path in the command`,
      { at: inEitherWorkload },
    ),
  'unresolved-host': () => reason(unresolvedHost, waitForName, atMonitor),
  'refused-host-name': () =>
    reason(
      unresolvedHost,
      'Set sentinel resolve-hostnames yes; if it is set, let the start script wait until the name resolves',
      { ...atMonitor, remedy: remedies.resolveHostNames, rest: waitForName },
    ),
  'read-only-config': ({ detail }) =>
    reason(
      `cannot write to ${detail}, in which a Sentinel saves its state`,
      "Start the Sentinel from a copy of the file that its user may write to; a ConfigMap's or Secret's file is always read-only",
      { remedy: remedies.writableSentinelConf, at: ['sentinel-command', 'sentinel-workload'] },
    ),
  'read-only-folder': ({ detail }) =>
    reason(
      `cannot write to the folder ${detail}, which holds its configuration`,
      writableFolder.cure,
      {
        at: ['sentinel-workload'],
      },
    ),
  'duplicate-monitor': () =>
    reason(
      'finds sentinel monitor twice for one master in its configuration',
      'Write each sentinel monitor line once: a start script that appends it must leave alone a file that has it, since the file outlives the container',
      atMonitor,
    ),
  'empty-monitor': () =>
    reason(
      'has no host in sentinel monitor',
      'Let the script that writes sentinel monitor wait until it has found the master, because the Sentinels may start before the servers',
      { at: inSentinelScript },
    ),
  'config-after-option': ({ detail, directive, isSentinel }) =>
    reason(`takes ${detail} for a further value of --${directive}`, configFileFirst, {
      at: isSentinel
        ? ['sentinel-command', 'sentinel-workload']
        : [`directive ${directive}`, 'server-command', ...inWorkload],
    }),
  directive: ({ directive, isSentinel }) =>
    reason(
      `refuses the directive ${directive}`,
      isInEveryVersion(directive)
        ? `Correct the arguments of ${directive}, as the log says`
        : `Correct the name or the arguments of ${directive}, as the log says, or remove it if this version does not have it`,
      {
        at: [
          `directive ${directive}`,
          // A Sentinel may share its pod with a server.
          ...(isSentinel || directive.startsWith('sentinel ')
            ? (['sentinel-config', 'sentinel-workload'] as const)
            : inConfig),
        ],
      },
    ),
};

/** Why a server or Sentinel exited at its start; null when its lines have no known reason. */
export function startRefusal(lines: readonly string[], isSentinel: boolean): LoggedReason | null {
  const refusals = refusalsIn(lines.map(withoutPrefix));
  const [first] = refusals;
  const directive = refusals.find(({ id }) => id === 'directive')?.detail.toLowerCase() ?? '';
  return first ? reasons[first.id]({ detail: first.detail, directive, isSentinel }) : null;
}

const isWrongPassword = lineClass('wrong-password', /WRONGPASS|invalid password/);
const isMissingPassword = lineClass('missing-password', /NOAUTH/);
const isOverBufferLimit = lineClass('over-buffer-limit', /output buffer limits/);

/** Whether a replica's log line says that its master refused its login. */
export function isLoginRefusal(line: string): boolean {
  return isNeedlessPassword(line) || isWrongPassword(line) || isMissingPassword(line);
}

/** Whether a replica's log line says that it got no connection to its master (replication.c). */
export const isConnectFailure: LineClass = lineClass(
  'no-connection',
  /Unable to connect to|Timeout connecting to|Error condition on socket for SYNC/,
);

/** Whether a Sentinel's log line says that it found no replica to promote. */
export const isNoGoodReplica: LineClass = lineClass(
  'no-good-replica',
  /-failover-abort-no-good-slave/,
);

/** Why a sync failed, by the lines of the replicas and their masters (replication.c, networking.c). */
export function syncRefusal(lines: readonly string[]): LoggedReason | null {
  if (lines.some(isNeedlessPassword)) {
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
  if (lines.some(isWrongPassword)) {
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
  if (lines.some(isMissingPassword)) {
    return {
      text: 'does not log in to its master, which requires a password',
      despiteMasterauth:
        'Let masterauth reach every server, also one that starts as a master, because a failover makes it a replica',
      advice: {
        summary: "Set masterauth on every server to the servers' password",
        remedy: remedies.samePassword,
        at: ['requirepass-without-masterauth', ...inWorkload],
      },
    };
  }
  if (lines.some(isOverBufferLimit)) {
    return {
      text: 'is disconnected by its master for exceeding the output buffer limit',
      advice: {
        summary: 'Raise the output buffer limit for replicas above the writes during a full sync',
        precondition: 'shown',
        snippet: redisConf('client-output-buffer-limit replica 1gb 512mb 120'),
        at: ['directive client-output-buffer-limit', ...inConfig],
      },
    };
  }
  if (!refusalsIn(lines).some(({ id }) => id === 'newer-format')) return null;
  return {
    text: 'cannot load the newer RDB format of its master',
    advice: {
      summary: 'Let no replica run an older server version than its master',
      at: inWorkload,
    },
  };
}
