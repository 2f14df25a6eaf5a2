/**
 * What a container of each public image does between its start and its main process, as far as a
 * manifest can depend on it. This file is the specification; `launcher.ts` carries it out.
 */

/** What the first argument of a container looks like. The first that fits counts. */
const argumentKinds = [
  'empty', // or there is none
  'option', // begins with a dash
  'config', // ends in .conf
  'command', // something that a shell can run
  'other', // a script without the executable bit, or a name that is not on PATH
] as const;

export interface Entrypoint {
  /** The image's main program. */
  readonly program: string;
  /** First arguments that are meant for `program`. Any other is itself the command to run. */
  readonly accepts: readonly (typeof argumentKinds)[number][];
  /** Put before the arguments of `program`, unless it is called by a path. */
  readonly leadingFlags?: readonly string[];
  /** An environment variable whose words are appended to every command. */
  readonly trailingWordsFrom?: string;
  /** The default umask 0022 becomes 0077 for every command. Any other umask stays. */
  readonly privateFiles?: true;
  readonly server?: ServerStart;
}

/** What happens only when the command is a server. Started as root, it runs as `user`. */
interface ServerStart {
  /** The name of the user and of its group; no supplementary groups are kept. */
  readonly user: string;
  /**
   * The programs of the image that count as a server, whether called by name or by path. Left out,
   * only the bare name of the main program counts, so a server called by its path stays root.
   */
  readonly programs?: readonly string[];
  /**
   * Which files root hands over to `user` first.
   * - `working-dir`: everything in the working directory. If that fails, so does the container.
   * - `dedicated-dirs`: only what `user` cannot use, and only in directories that hold nothing
   *   foreign: the working directory with just *.rdb and appendonlydir (not for a Sentinel), and a
   *   directory with just the configuration file. A Sentinel must be able to write that file, a
   *   data server only to read it. A failure is a warning.
   */
  readonly handsOver: 'working-dir' | 'dedicated-dirs';
  /**
   * The server can gain no privileges and keeps no capability but sys_resource. In a container
   * without setuid or setgid it stays root; without `confined`, such a container fails.
   */
  readonly confined?: true;
  /** Environment variables that turn off the change of user or the hand-over when not empty. */
  readonly optOut?: { readonly user: string; readonly handOver: string };
  /** Warns on stderr when the server cannot write to its working directory. */
  readonly warnsIfReadOnly?: true;
  /** Printed before a data server starts, and not before a Sentinel. */
  readonly banner?: string;
}

export const entrypoints = {
  /** Shells, Python and other images that run the command as it is. */
  plain: { program: '', accepts: [] },
  node: { program: 'node', accepts: ['empty', 'option', 'config', 'other'] },
  /** The flags mean master-worker mode, in the foreground. */
  haproxy: { program: 'haproxy', accepts: ['option'], leadingFlags: ['-W', '-db'] },
  exporter: { program: 'redis_exporter', accepts: ['empty', 'option'] },
  redisBefore8: {
    program: 'redis-server',
    accepts: ['option', 'config'],
    privateFiles: true,
    server: { user: 'redis', handsOver: 'working-dir' },
  },
  /** The modules of the full image do not exist here, so none is loaded. */
  redis: {
    program: 'redis-server',
    accepts: ['option', 'config'],
    privateFiles: true,
    server: {
      user: 'redis',
      programs: ['redis-server', 'redis-sentinel', 'redis-check-aof', 'redis-check-rdb'],
      handsOver: 'dedicated-dirs',
      confined: true,
      optOut: { user: 'SKIP_DROP_PRIVS', handOver: 'SKIP_FIX_PERMS' },
      banner: 'Starting Redis Server',
    },
  },
  valkey: {
    program: 'valkey-server',
    accepts: ['option', 'config'],
    trailingWordsFrom: 'VALKEY_EXTRA_FLAGS',
    privateFiles: true,
    server: { user: 'valkey', handsOver: 'working-dir', warnsIfReadOnly: true },
  },
} as const satisfies Record<string, Entrypoint>;

/** An image that is one program: every argument is for it. */
export function onlyProgram(program: string): Entrypoint {
  return { program, accepts: argumentKinds };
}
