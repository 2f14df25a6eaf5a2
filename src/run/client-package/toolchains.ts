import { existsSync } from 'node:fs';
import { cp, realpath, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { jreImage } from '../../kube/images.ts';
import type { ClientName } from '../../model/client/library.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import type { PackageContext } from './client-package.ts';

export const buildTimeoutMs = 600_000;
/** The file that starts an app, in the folder of its build. */
export const programName = 'hit-counter';

/** A compiler on this machine, set up for one app and one version of its library. */
export interface Toolchain {
  /** Its version, for the cache key. */
  readonly id: string;
  /** The app's folders below `clients/`. */
  readonly folders: readonly string[];
  /** @param sources a copy of `clients/`, which it may change */
  readonly build: (sources: string, out: string) => Promise<void>;
  /** For an app that is no program by itself: makes one of the build in `out`. */
  readonly addRuntime?: (out: string) => Promise<void>;
  /** Null for an app that needs nothing but the kernel. */
  readonly baseImage: string | null;
  /** The entry point of an image with the build in /opt/app. */
  readonly entrypoint: readonly string[];
}

export interface Build {
  readonly name: ClientName;
  readonly version: string;
  readonly arch: string;
}

/** @throws UsageError without Go, or for a version of another module path */
export async function goToolchain(build: Build, context: PackageContext): Promise<Toolchain> {
  const { name, version, arch } = build;
  if (!version.startsWith('9.')) {
    throw new UsageError(`client ${name}@${version}: the app is written for versions 9.x`);
  }
  const go = await findOnPath('go', context.env);
  if (go === null) throw missing(name, 'Go', 'go is not on PATH', 'setup-go');
  const target = { GOOS: 'linux', GOARCH: arch === 'x64' ? 'amd64' : arch, CGO_ENABLED: '0' };
  const env = { ...context.env, ...target, GOWORK: 'off', GIT_TERMINAL_PROMPT: '0' };
  const { signal } = context;
  const { stdout } = await runOrThrow(go, ['version'], { env, signal, timeoutMs: 60_000 });
  const id = stdout.toString('utf8').trim();
  const run = (folder: string, args: readonly string[]) =>
    runStep(go, ['-C', folder, ...args], { ...context, env }, (output) => {
      const wanted = /requires go >= ([\d.]+)/.exec(output)?.[1];
      if (wanted) return missing(name, `Go ${wanted} or later`, `this is ${id}`, 'setup-go');
      if (/go-redis\/v9@.*(unknown revision|invalid version|: 40[34]|: 410)/.test(output)) {
        return unknownVersion(build, 'the Go module proxy');
      }
      return /^\.\/\w+\.go:\d+/m.test(output) ? unsupportedVersion(build) : null;
    });
  return {
    id,
    folders: [name],
    baseImage: null,
    entrypoint: [`/opt/app/${programName}`],
    build: async (sources, out) => {
      const folder = join(sources, name);
      await run(folder, ['get', `github.com/redis/go-redis/v9@v${version}`]);
      const flags = ['-mod=mod', '-trimpath', '-buildvcs=false', '-ldflags=-s -w'];
      await run(folder, ['build', ...flags, '-o', join(out, programName), '.']);
    },
  };
}

/** A run may start several JVMs on two cores: the quick compiler alone, and a small heap. */
const lightJvm = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-XX:-UsePerfData'];
const appFlags = [...lightJvm, '-Xms32m', '-Xmx192m', '-Xss512k', '-XX:+ExitOnOutOfMemoryError'];
const jreModules =
  'java.management,java.naming,java.sql,jdk.crypto.ec,jdk.httpserver,jdk.net,jdk.unsupported';

/** @throws UsageError without a JDK of 25 or later, or without Maven */
export async function javaToolchain(build: Build, context: PackageContext): Promise<Toolchain> {
  const { name, version, arch } = build;
  const { home, id } = await findJdk(name, context);
  const mvn = await findOnPath('mvn', context.env);
  if (mvn === null) throw missing(name, 'Maven', 'mvn is not on PATH', null);
  const MAVEN_OPTS = `${lightJvm.join(' ')} ${context.env.MAVEN_OPTS ?? ''}`;
  const env = { ...context.env, JAVA_HOME: home, MAVEN_OPTS };
  const release = name === 'lettuce' && /^[\d.]+$/.test(version) ? `${version}.RELEASE` : version;
  const isOld = version.localeCompare('7.2', 'en', { numeric: true }) < 0;
  const api = isOld ? 'before-7.2' : 'since-7.2';
  return {
    id,
    folders: ['java', name, `${name}/src`, ...(name === 'jedis' ? [`jedis/${api}`] : [])],
    baseImage: jreImage,
    entrypoint: ['java', ...appFlags, '-cp', '/opt/app/classes:/opt/app/lib/*', 'HitCounter'],
    build: async (sources, out) => {
      const folder = join(sources, name);
      const classifier = arch === 'arm64' ? 'linux-aarch_64' : 'linux-x86_64';
      const own = name === 'jedis' ? `-Dlibrary.api=${api}` : `-Depoll.classifier=${classifier}`;
      const settings = [`-Dlibrary.version=${release}`, own];
      const args = ['--batch-mode', '--quiet', '--file', folder, ...settings, 'compile'];
      await runStep(mvn, args, { ...context, env }, (output) => {
        if (
          /not find artifact \S+:(lettuce-core|jedis):|:(lettuce-core|jedis):\S+ was not found/.test(
            output,
          )
        ) {
          return unknownVersion(build, 'the Maven repository');
        }
        return output.includes('COMPILATION ERROR') ? unsupportedVersion(build) : null;
      });
      await cp(join(folder, 'target/classes'), join(out, 'classes'), { recursive: true });
      await cp(join(folder, 'target/dependency'), join(out, 'lib'), { recursive: true });
    },
    // An embedded pod sees only /usr and the program's folder; a JDK may have parts elsewhere.
    addRuntime: async (out) => {
      const options = { env, signal: context.signal, timeoutMs: buildTimeoutMs };
      const jre = join(out, 'jre');
      const flags = [...lightJvm.map((flag) => `-J${flag}`), '--no-header-files', '--no-man-pages'];
      const link = [...flags, '--add-modules', jreModules, '--output', jre];
      await runOrThrow(join(home, 'bin/jlink'), link, options);
      // The archive of the JDK's own classes only shortens the start, so a failure does not matter.
      await runProcess(join(jre, 'bin/java'), ['-XX:+UseSerialGC', '-Xshare:dump'], options);
      const start = `exec jre/bin/java ${appFlags.join(' ')} -cp 'classes:lib/*' HitCounter`;
      const script = `#!/bin/sh\ncd "$(dirname "$0")" && ${start}\n`;
      await writeFile(join(out, programName), script, { mode: 0o755 });
    },
  };
}

/** JAVA_HOME's JDK, as Maven would choose, or else that of `javac` on PATH. */
async function findJdk(name: ClientName, { env, signal }: PackageContext) {
  const lacking = (why: string) => missing(name, 'a JDK, 25 or later', why, 'setup-java');
  const javac = env.JAVA_HOME ? join(env.JAVA_HOME, 'bin/javac') : await findOnPath('javac', env);
  if (javac === null) throw lacking('javac is not on PATH');
  if (!existsSync(javac)) throw lacking(`JAVA_HOME has no ${javac}`);
  let home = dirname(dirname(await realpath(javac)));
  if (!existsSync(join(home, 'release'))) {
    // macOS and version managers put a shim on PATH, which only the JVM can see through.
    const args = ['-J-XshowSettings:properties', '-version'];
    const { stderr } = await runProcess(javac, args, { env, signal, timeoutMs: 60_000 });
    home = /java\.home = (.+)/.exec(stderr.toString('utf8'))?.[1] ?? home;
  }
  const id = (await readTextOrNull(join(home, 'release'))) ?? '';
  const version = /^JAVA_VERSION="(.+)"/m.exec(id)?.[1];
  if (version === undefined) throw lacking(`${javac} belongs to none`);
  if (Number.parseInt(version, 10) < 25) throw lacking(`${home} is ${version}`);
  return { home, id };
}

/** @param explain gives the user's mistake that the output shows, if any */
async function runStep(
  program: string,
  args: readonly string[],
  { env, signal }: PackageContext,
  explain: (output: string) => string | UsageError | null,
): Promise<void> {
  const result = await runProcess(program, args, { env, signal, timeoutMs: buildTimeoutMs });
  if (result.exitCode === 0) return;
  const output = stripVTControlCharacters(`${result.stdout}${result.stderr}`).trim();
  const mistake = explain(output);
  if (mistake instanceof UsageError) throw mistake;
  // The URL of a Go proxy or a Maven mirror may hold a login.
  const shown = output.replaceAll(/:\/\/[^\s/]*@/g, '://***@').slice(0, 800);
  if (mistake !== null) throw new UsageError(`${mistake}:\n${shown}`);
  throw new InfrastructureError(
    `${[program, ...args].join(' ')} exited ${result.exitCode}: ${shown}`,
  );
}

function missing(name: ClientName, tool: string, why: string, action: string | null): UsageError {
  const hint = action === null ? '' : ` (in a workflow: actions/${action})`;
  return new UsageError(
    `client ${name} is built on this machine and needs ${tool}, but ${why}; install it${hint}, or leave the client out`,
  );
}

function unknownVersion({ name, version }: Build, registry: string): UsageError {
  return new UsageError(`client ${name}@${version}: ${registry} does not serve this version`);
}

function unsupportedVersion({ name, version }: Build): string {
  return `client ${name}@${version}: the app in clients/${name} does not compile against this version`;
}
