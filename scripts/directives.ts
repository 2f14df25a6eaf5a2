import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { text } from 'node:stream/consumers';
import { waitFor } from '../src/platform/wait.ts';
import type { DirectiveTable } from '../src/redis/versions.ts';

/**
 * Writes src/redis/directives.json: the names of the directives that each minor version knows.
 * Text proposes the names, and each program decides by being started with them. No program listens
 * on a port.
 *
 *   node scripts/directives.ts PROGRAM...
 *
 * The table is replaced, so give a program for each of its versions: the binary itself, built with
 * TLS. Two patch releases of one version also show which directives were backported.
 */

export type Mode = 'server' | 'sentinel';

export interface Program {
  readonly path: string;
  /** `redis 6.2` */
  readonly version: string;
  readonly patch: number;
}

const timeoutMs = 10_000;
const madeUpName = 'no-version-has-this';
/** Single words that `CONFIG GET *` omits. A binary has too many single words to try them all. */
const singleWords = ['include', 'loadmodule', 'user'];
const unknownName =
  /Bad directive|Unrecognized sentinel|not in sentinel mode|Unresolved Conf|Module Configuration detected/i;

export function programAt(path: string): Program {
  const { stdout } = spawnSync(path, ['--version'], { ...asServer, encoding: 'utf8' });
  const [, minor, patch] = / v=(\d+\.\d+)\.(\d+)/.exec(stdout ?? '') ?? [];
  if (minor === undefined) throw new Error(`${path} does not print a server's version`);
  const family = readFileSync(path).includes('valkey_version') ? 'valkey' : 'redis';
  return { path, version: `${family} ${minor}`, patch: Number(patch) };
}

/** Debian's one binary chooses its job by the name under which it is started. */
const asServer = { argv0: 'redis-server', timeout: timeoutMs, killSignal: 'SIGKILL' } as const;

/**
 * Whether the program gets past the name. It may still refuse the value, as a build without
 * jemalloc, systemd or RDMA does, so such build options do not change the answer.
 * @param name `maxmemory` or `sentinel monitor`
 */
export function takes({ path }: Program, mode: Mode, name: string): boolean {
  const cwd = mkdtempSync(join(tmpdir(), 'rkc-directives-'));
  try {
    // The same complaint may mean a wrong number of arguments.
    for (const values of ['0', '0 0', '0 0 0', '0 0 0 0']) {
      // With nowhere to listen, the program exits once it has read its configuration.
      writeFileSync(join(cwd, 'try.conf'), `${name} ${values}\nport 0\n`);
      const flags = mode === 'sentinel' ? ['--sentinel'] : [];
      const { stdout, stderr, error } = spawnSync(path, ['try.conf', ...flags], {
        ...asServer,
        cwd,
        encoding: 'utf8',
        // This one directive gives the program a place to listen.
        ...(name === 'unixsocket' && { timeout: 500 }),
      });
      if (error && name !== 'unixsocket') throw new Error(`${path} with ${name}: ${error.message}`);
      if (!unknownName.test(stdout + stderr)) return true;
    }
    return false;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

export function sentinelIgnoresUnknown(program: Program): boolean {
  return takes(program, 'sentinel', madeUpName);
}

async function configNames({ path }: Program): Promise<readonly string[]> {
  const cwd = mkdtempSync(join(tmpdir(), 'rkc-directives-'));
  const socket = join(cwd, 'socket');
  const flags = ['--port', '0', '--unixsocket', socket];
  const server = spawn(path, flags, { ...asServer, cwd, stdio: 'ignore' });
  try {
    const signal = AbortSignal.timeout(timeoutMs);
    const reply = await waitFor({ what: path, timeoutMs, everyMs: 20, signal }, async () => {
      if (!existsSync(socket)) return { done: false, seen: 'no socket' };
      const connection = connect({ path: socket, signal });
      connection.write('CONFIG GET *\r\nQUIT\r\n');
      return text(connection).then(
        (value) => ({ done: true, value }),
        (error: Error) => ({ done: false, seen: error.message }),
      );
    });
    // A name and its value take four lines.
    return reply.split('\r\n').filter((line, index) => index % 4 === 2 && /^[\w-]+$/.test(line));
  } finally {
    server.kill('SIGKILL');
    rmSync(cwd, { recursive: true });
  }
}

/** The names that may be directives: `maxmemory` and `sentinel monitor`. */
export async function proposedNames(program: Program): Promise<readonly string[]> {
  const binary = readFileSync(program.path, 'latin1');
  const hyphenated = binary.match(/(?<=\0)[a-z][a-z\d]+(-[a-z\d]+)+(?=\0)/g) ?? [];
  // The parser's strings lie before its last complaint, and a Sentinel also writes its options.
  const end = binary.indexOf('Unrecognized sentinel configuration');
  const near = binary.slice(end - 1500, end + 500).match(/(?<=\0)[a-z]+(-[a-z]+)+(?=\0)/g) ?? [];
  const written = binary.match(/(?<=\0sentinel )[a-z][a-z-]+/g) ?? [];
  const names = [...(await configNames(program)), ...singleWords, ...hyphenated];
  const ofSentinel = [...near, ...written];
  return [...new Set([...names, ...ofSentinel.map((name) => `sentinel ${name}`)])];
}

/** The proposed names that the program knows. A Sentinel reads all other lines as a server does. */
export function knownNames(program: Program, proposed: readonly string[]): readonly string[] {
  if (takes(program, 'server', madeUpName) || takes(program, 'sentinel', `sentinel ${madeUpName}`))
    throw new Error(`${program.path} refuses a made-up name in words that this script lacks`);
  if (!takes(program, 'server', 'tls-port')) throw new Error(`${program.path} lacks TLS`);
  const binary = readFileSync(program.path);
  return proposed.filter((name) => {
    const [first, option] = name.split(' ');
    // A name that the binary lacks needs no start.
    if (!binary.includes(`${option ?? first}\0`)) return false;
    return takes(program, option ? 'sentinel' : 'server', name);
  });
}

async function readTable(paths: readonly string[]): Promise<DirectiveTable> {
  const order = ({ version, patch }: Program) => `${version}.${patch}`;
  const programs = paths
    .map((path) => programAt(resolve(path)))
    .sort((a, b) => order(a).localeCompare(order(b), 'en', { numeric: true }));
  const proposed = new Set<string>();
  for (const program of programs)
    for (const name of await proposedNames(program)) proposed.add(name);
  const versions: Record<string, DirectiveTable['versions'][string]> = {};
  const knownBy = new Map<string, Set<string>>();
  const backported = new Set<string>();
  for (const program of programs) {
    const { version, patch } = program;
    const names = knownNames(program, [...proposed]);
    console.log(`${order(program)} knows ${names.length} directives`);
    for (const name of names) {
      const known = knownBy.get(name) ?? new Set();
      if (version in versions && !known.has(version)) backported.add(name);
      knownBy.set(name, known.add(version));
    }
    versions[version] = { patch, sentinelIgnoresUnknown: sentinelIgnoresUnknown(program) };
  }
  const joined = (names: Iterable<string>) => [...names].sort().join(',');
  const groups = Map.groupBy(knownBy.keys(), (name) => [...(knownBy.get(name) ?? [])].join(','));
  const directives = [...groups].map(([known, names]) => [known, joined(names)] as const).sort();
  return { versions, backported: joined(backported), directives: Object.fromEntries(directives) };
}

if (import.meta.main) {
  const paths = process.argv.slice(2);
  if (paths.length === 0) throw new Error('usage: node scripts/directives.ts PROGRAM...');
  const table = JSON.stringify(await readTable(paths), null, 2);
  writeFileSync(join(import.meta.dirname, '../src/redis/directives.json'), `${table}\n`);
}
