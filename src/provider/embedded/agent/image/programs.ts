import { execFile, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { projectFolder } from '../../../../kube/shipped-files.ts';
import { unbuiltOptions } from './build-features.ts';
import { busyboxPrograms } from './busybox.ts';
import { type Entrypoint, entrypoints, onlyProgram } from './entrypoints.ts';
import { redisExporter } from './exporter-stand-in.ts';
import { type ImageFacts, imageFacts } from './image-facts.ts';
import type { Match } from './image-match.ts';
import { muslPrograms } from './musl.ts';
import { startedInPlace } from './package-root.ts';
import {
  hasStricterSentinel,
  isAnotherVersion,
  isStricterIn,
  lacksModules,
  type StandIn,
} from './refusals.ts';
import {
  hostLookups,
  localCli,
  localServer,
  sentinelDefaults,
  sentinelTrial,
  stepDown,
} from './stand-ins.ts';
import { findProgram } from './tools.ts';
import { type YoungerOptions, youngerOptions } from './younger-options.ts';

/** The programs in an image, and how it starts. */
export interface Programs {
  /** `Redis 7.0.15`. */
  readonly version: string;
  /** By name in the image's bin folder; one with a `script` is started by that script. */
  readonly files: Readonly<Record<string, { readonly file: string; readonly script?: string }>>;
  readonly entrypoint: Entrypoint;
  readonly command: readonly string[];
  readonly workingDir: string;
  /** The image's user by number, and by name if the image names it; null for root. */
  readonly user: { readonly name?: string; readonly uid: number } | null;
  readonly stopSignal: NodeJS.Signals;
  readonly younger: YoungerOptions | null;
  /** Set for a server that is not, or may not be, of the image's version. */
  readonly standIn?: StandIn;
  /** Set for the official image of a server. */
  readonly facts?: ImageFacts;
}

/**
 * The local programs that an image stands for, or why there are none. This process's own Node is
 * that of images named `node`, and so of our own pods.
 */
export async function programsFor(match: Match, rootless: boolean): Promise<Programs | string> {
  const programs = await mainPrograms(match, rootless);
  if (typeof programs === 'string') return programs;
  if (match.bitnami) return { ...programs, workingDir: '/', user: { uid: 1001 } };
  if (!match.busybox) return programs;
  const version = match.family === 'shell' ? match.version : null;
  return {
    ...programs,
    files: {
      ...busyboxPrograms(version, findProgram('busybox')),
      ...(match.musl && muslPrograms()),
      ...programs.files,
    },
  };
}

/** The images that stand for one installed program, and how to get it. */
const installed = {
  python: { find: () => findProgram('python3', ''), lack: notInstalled('python3') },
  haproxy: { find: () => findProgram('haproxy'), lack: notInstalled('haproxy') },
  kubectl: { find: () => findProgram('kubectl'), lack: 'kubectl is not installed here' },
  curl: { find: () => findProgram('curl'), lack: 'curl is not installed here' },
};

function notInstalled(name: string): string {
  return `${name} is not installed here (Debian: apt-get install ${name})`;
}

function isInstalledFamily(family: string): family is keyof typeof installed {
  return Object.hasOwn(installed, family);
}

/** Says that this machine lacks the program for an image that is not mapped. It starts nothing. */
export function missingProgram({ family, program }: Match): string | null {
  if (program !== null || !isInstalledFamily(family)) return null;
  return installed[family].find() === null ? installed[family].lack : null;
}

async function mainPrograms(match: Match, rootless: boolean): Promise<Programs | string> {
  const { family, program } = match;
  if (program !== null && !existsSync(program)) {
    return `there is no program ${program} on this machine`;
  }
  if (family === 'node') return nodePrograms(program ?? process.execPath);
  if (family === 'shell') return shellPrograms;
  if (family === 'program' && program !== null) return ownProgram(program);
  if (family === 'exporter') return exporterPrograms(process.execPath);
  if (!isInstalledFamily(family)) return serverPrograms(match, !rootless);
  const file = program ?? installed[family].find();
  if (file === null) return installed[family].lack;
  if (family === 'python') return pythonPrograms(file);
  return family === 'haproxy' ? haproxyPrograms(file) : toolProgram(family, file);
}

async function nodePrograms(file: string): Promise<Programs> {
  return {
    version: await programVersion(file, 'node'),
    files: { node: { file } },
    entrypoint: entrypoints.node,
    command: ['node'],
    workingDir: '/',
    user: null,
    stopSignal: 'SIGTERM',
    younger: null,
  };
}

/** The host's /usr has everything. */
const shellPrograms: Programs = {
  version: 'shell and its tools',
  files: {},
  entrypoint: entrypoints.plain,
  command: ['sh'],
  workingDir: '/',
  user: null,
  stopSignal: 'SIGTERM',
  younger: null,
};

/** An image whose entry point is its only program; a shell and its tools are there too. */
function toolProgram(name: 'kubectl' | 'curl', file: string): Programs {
  const entrypoint = onlyProgram(name);
  return { ...shellPrograms, version: name, files: { [name]: { file } }, entrypoint, command: [] };
}

/** An image that consists of one user program, which receives the container's arguments. */
function ownProgram(file: string): Programs {
  const name = basename(file);
  const entrypoint = onlyProgram(`/usr/local/bin/${name}`);
  const node = file.includes('/node_modules/') && { node: { file: process.execPath } };
  const files = { ...node, [name]: startedInPlace(file) };
  return { ...shellPrograms, version: name, files, entrypoint, command: [] };
}

async function pythonPrograms(file: string): Promise<Programs> {
  return {
    ...shellPrograms,
    version: await programVersion(file, 'python3'),
    files: { python3: startedInPlace(file), python: startedInPlace(file) },
    command: ['python3'],
  };
}

async function exporterPrograms(node: string): Promise<Programs> {
  const bundle = join(projectFolder(), 'dist', 'pod.cjs');
  const script = redisExporter('/usr/local/libexec/image/redis_exporter');
  return {
    ...shellPrograms,
    version: 'exporter of this tool',
    files: { node: { file: node }, redis_exporter: { file: bundle, script } },
    entrypoint: entrypoints.exporter,
    command: [],
    // Neither public image runs as root, which `runAsNonRoot` relies on.
    user: { uid: 59_000 },
  };
}

async function haproxyPrograms(file: string): Promise<Programs> {
  return {
    version: await programVersion(file, 'haproxy'),
    files: { haproxy: { file } },
    entrypoint: entrypoints.haproxy,
    command: ['haproxy', '-f', '/usr/local/etc/haproxy/haproxy.cfg'],
    workingDir: '/var/lib/haproxy',
    user: { name: 'haproxy', uid: 99 },
    stopSignal: 'SIGUSR1', // a soft stop: what is connected is served to its end
    younger: null,
  };
}

/** The families in the order in which their programs are tried for an image. */
function familyOrder({ family }: Match): readonly ('redis' | 'valkey')[] {
  return family === 'valkey' ? ['valkey', 'redis'] : ['redis', 'valkey'];
}

/**
 * The server is one program with three names (argv[0] decides). Debian's redis-tools contains it as
 * redis-check-rdb, which is the same binary but without the system service of the redis-server
 * package.
 */
export function serverFile(match: Match): string | null {
  const candidates = familyOrder(match).flatMap((name) => [`${name}-server`, `${name}-check-rdb`]);
  return (
    match.program ?? candidates.map((name) => findProgram(name)).find((f) => f !== null) ?? null
  );
}

/** Asks the local server for its version, to compare that with the image's. */
export async function askVersion(
  match: Match,
  server: string,
): Promise<{ readonly version: string; readonly standIn: StandIn }> {
  const isValkey = basename(server).includes('valkey');
  const version = await programVersion(server, isValkey ? 'valkey-server' : 'redis-server');
  const [, family, number] = /^(Redis|Valkey) (\S+)$/.exec(version) ?? [];
  const standIn: StandIn = {
    named: { family: match.family === 'valkey' ? 'valkey' : 'redis', version: match.version },
    local: { family: family === 'Valkey' ? 'valkey' : 'redis', version: number ?? null },
    chosen: match.program !== null,
  };
  return { version, standIn };
}

async function serverPrograms(match: Match, canBecomeUser: boolean): Promise<Programs | string> {
  const valkeyFirst = match.family === 'valkey';
  const order = familyOrder(match);
  const server = serverFile(match);
  if (!server) return 'no Redis server is installed here (Debian: apt-get install redis-tools)';
  const sibling = order.map((name) => join(dirname(server), `${name}-cli`)).find(existsSync);
  const cli = sibling ?? order.map((name) => findProgram(`${name}-cli`)).find((f) => f !== null);
  const { version, standIn } = await askVersion(match, server);
  // A program that the user names may be a script, which is not run on the host to try an option.
  const unbuilt = standIn.chosen ? [] : await unbuiltOptions(server);
  const ofVersion = youngerOptions(standIn.named, standIn.local);
  const younger = {
    ...ofVersion,
    leftOut: [...ofVersion.leftOut, ...unbuilt],
    unbuilt,
    ...(standIn.chosen && { optOuts: [] }),
  };
  const help = cli && isAnotherVersion(standIn) ? await helpOf(cli) : null;
  const files: Record<string, { file: string; script?: string }> = {};
  const trial = (name: string) =>
    [
      ...(isStricterIn(standIn, 'resolve-hostnames') ? [hostLookups] : []),
      ...(hasStricterSentinel(standIn) ? [sentinelTrial('/usr/local/libexec/image', name)] : []),
      ...sentinelDefaults(standIn),
    ].join('\n');
  // The Valkey image has the redis-* names too.
  for (const name of valkeyFirst ? ['valkey', 'redis'] : ['redis']) {
    const script = localServer(
      `/usr/local/libexec/image/${name}-server`,
      younger,
      match,
      trial(`${name}-server`),
    );
    files[`${name}-server`] = { file: server, script };
    // The program goes by its own name, and Redis's does not know Valkey's names.
    for (const tool of ['sentinel', 'check-aof', 'check-rdb'])
      files[`${name}-${tool}`] =
        name === 'redis'
          ? { file: server }
          : { file: server, script: `#!/bin/sh\nexec /usr/local/bin/redis-${tool} "$@"\n` };
    if (!cli) continue;
    const watched = help && localCli('/usr/local/libexec/image', `${name}-cli`, help, standIn);
    files[`${name}-cli`] = { file: cli, ...(watched && { script: watched }) };
  }
  if (trial('redis-sentinel')) {
    const script = `#!/bin/sh\n${trial('redis-sentinel')}\nexec /usr/local/libexec/image/redis-sentinel "$@"\n`;
    files['redis-sentinel'] = { file: server, script };
  }
  const isBefore8 = !valkeyFirst && Number.parseInt(match.version ?? '8', 10) < 8;
  const setpriv = isBefore8 ? findProgram('setpriv') : null;
  if (setpriv) {
    const script = stepDown('/usr/local/libexec/image', canBecomeUser);
    for (const tool of ['gosu', 'su-exec']) files[tool] = { file: setpriv, script };
  }
  const name = valkeyFirst ? 'valkey-server' : 'redis-server';
  return {
    version,
    files,
    entrypoint: entrypoints[valkeyFirst ? 'valkey' : isBefore8 ? 'redisBefore8' : 'redis'],
    command: [name],
    workingDir: '/data',
    user: null,
    stopSignal: 'SIGTERM',
    younger,
    ...((isAnotherVersion(standIn) || lacksModules(standIn) || match.bitnami) && { standIn }),
    // A program that was named by its path has no tag, so its own version counts.
    ...(!match.bitnami && { facts: imageFacts(standIn.chosen ? standIn.local : standIn.named) }),
  };
}

/** Older versions of redis-cli print their help to stderr and exit with 1. */
function helpOf(cli: string): Promise<string> {
  return new Promise((resolve) => {
    execFile(cli, ['--help'], { timeout: 5000 }, (_error, out, err) => resolve(out + err));
  });
}

/** The first line of `--version`, shortened: `Redis 7.0.15`, `Node v26.1.0`. */
function programVersion(file: string, argv0: string): Promise<string> {
  return new Promise((resolve) => {
    const child = spawn(file, [argv0 === 'haproxy' ? '-v' : '--version'], {
      argv0,
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: 5000,
    });
    let text = '';
    child.stdout.on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    child.on('error', () => resolve(`${argv0} (version unknown)`));
    child.on('close', () => {
      const server = /(Redis|Valkey) server v=(\S+)/i.exec(text);
      if (server) return resolve(`${server[1]} ${server[2]}`);
      const line = text.split('\n', 1)[0]?.trim() || '(version unknown)';
      resolve(argv0 === 'node' ? `Node ${line}` : line);
    });
  });
}
