import { mkdir, mkdtemp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { mapImages } from '../../../../src/kube/images.ts';
import { projectFolder } from '../../../../src/kube/shipped-files.ts';
import { builtLibraries } from '../../../../src/model/client/built-libraries.ts';
import type { ClientName } from '../../../../src/model/client/library.ts';
import { InfrastructureError, UsageError } from '../../../../src/model/errors.ts';
import { buildKey, buildOnce } from '../../../../src/run/client-package/build-cache.ts';
import type { PackageContext } from '../../../../src/run/client-package/client-package.ts';
import { packageBuilt } from '../../../../src/run/client-package/package-built.ts';

let home: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'rkc-built-'));
});
afterEach(() => rm(home, { recursive: true, force: true }));

async function install(path: string, script: string): Promise<void> {
  await mkdir(dirname(join(home, path)), { recursive: true });
  await writeFile(join(home, path), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

/** A `go` that reports its version, and otherwise runs `script`: by default, writes the -o file. */
const installGo = (version: string, script = '[ "$3" = get ] || echo built > "$9"') =>
  install('bin/go', `[ "$1" = version ] && echo ${version} && exit\n${script}`);

async function installJdk(version: string): Promise<void> {
  await install('bin/javac', '');
  await writeFile(join(home, 'release'), `JAVA_VERSION="${version}"\n`);
}

const failWith = (text: string) => `echo '${text}' >&2; exit 1`;

function pack(name: ClientName, version: string | null = null, more: Partial<PackageContext> = {}) {
  const env = { PATH: join(home, 'bin'), XDG_CACHE_HOME: home };
  const signal = AbortSignal.timeout(60_000);
  return packageBuilt(
    { name, version },
    { provider: 'embedded', env, signal, progress: () => {}, ...more },
  );
}

async function expectUsageError(packing: Promise<unknown>, text: string): Promise<void> {
  await expect(packing).rejects.toThrow(UsageError);
  await expect(packing).rejects.toThrow(text);
}

describe('the build cache', () => {
  const file = (path: string, text: string) => [path, Buffer.from(text)] as const;
  const sources = new Map([file('a', '1'), file('b', '2')]);
  const inputs = { sources, version: '1.0.0', toolchain: 'go1', arch: 'x64' };

  it.each([
    ['content', { sources: new Map([file('a', '1'), file('b', '3')]) }],
    ['file name', { sources: new Map([file('a', '1'), file('c', '2')]) }],
    ['version', { version: '1.0.1' }],
    ['toolchain', { toolchain: 'go2' }],
    ['architecture', { arch: 'arm64' }],
  ])('has another key for another %s', (_, change) => {
    expect(buildKey({ ...inputs, ...change })).not.toBe(buildKey(inputs));
  });

  it('has the same key for files in another order', () => {
    const reversed = new Map([...sources].reverse());
    expect(buildKey({ ...inputs, sources: reversed })).toBe(buildKey(inputs));
  });

  it('keeps the result of another run that finished first', async () => {
    const folder = join(home, 'app');
    await buildOnce(folder, async (out) => {
      await writeFile(join(out, 'program'), 'ours');
      await install('app/program', 'theirs');
    });
    expect(await readFile(join(folder, 'program'), 'utf8')).toContain('theirs');
    expect(await readdir(home)).toEqual(['app']);
  });

  it('leaves nothing of a failed build, and builds again', async () => {
    const folder = join(home, 'app');
    await expect(buildOnce(folder, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
    expect(await readdir(home)).toEqual([]);
    await buildOnce(folder, (out) => writeFile(join(out, 'program'), '', { mode: 0o700 }));
    expect((await stat(join(folder, 'program'))).mode & 0o777).toBe(0o755);
  });

  it('builds once for each version and toolchain', async () => {
    const builds: string[] = [];
    const more = { progress: (line: string) => builds.push(line) };
    await installGo('go1.26');
    const [first] = await Promise.all([pack('go-redis', null, more), pack('go-redis', null, more)]);
    expect(await pack('go-redis', null, more)).toEqual(first);
    expect(builds).toHaveLength(1);
    expect(await readFile(first.command[0] ?? '', 'utf8')).toBe('built\n');
    expect((await pack('go-redis', 'v9.7.0', more)).version).toBe('9.7.0');
    await installGo('go1.27');
    await pack('go-redis', null, more);
    expect(builds).toHaveLength(3);
  });
});

describe('packageBuilt', () => {
  it.each(['go-redis', 'lettuce', 'jedis'] as const)('refuses %s on kubeconfig', (name) =>
    expectUsageError(pack(name, null, { provider: 'kubeconfig' }), 'use --provider kind'),
  );

  it('names the toolchain that is missing or too old', async () => {
    await expectUsageError(pack('go-redis'), 'needs Go, but go is not on PATH');
    await installGo('go1.22', failWith('go: go.mod requires go >= 1.26.0 (running go 1.22)'));
    await expectUsageError(pack('go-redis'), 'needs Go 1.26.0 or later, but this is go1.22');
    await expectUsageError(pack('jedis'), 'needs a JDK, 25 or later, but javac is not on PATH');
    await installJdk('21.0.1');
    await expectUsageError(pack('jedis'), 'is 21.0.1');
    await installJdk('25.0.1');
    await expectUsageError(pack('jedis'), 'needs Maven');
  });

  it.each(['latest', '8', '[7,8)', '../8.0.2', '8.0.2 -X'])('refuses the version %s', (version) =>
    expectUsageError(pack('jedis', version), 'expected an exact version'),
  );

  it('refuses a version that the registry does not have', async () => {
    await installGo(
      'go1.26',
      failWith('go: github.com/redis/go-redis/v9@v9.99.0: unknown revision'),
    );
    await expectUsageError(pack('go-redis', '9.99.0'), 'does not serve this version');
    await expectUsageError(pack('go-redis', '8.11.5'), 'versions 9.x');
    await installJdk('25.0.1');
    await install(
      'bin/mvn',
      failWith('Could not find artifact redis.clients:jedis:jar:9.9.9 in x'),
    );
    await expectUsageError(pack('jedis', '9.9.9'), 'does not serve this version');
  });

  it('refuses a version that the app does not compile against', async () => {
    await installJdk('25.0.1');
    await install('bin/mvn', failWith('[ERROR] COMPILATION ERROR'));
    await expectUsageError(pack('jedis', '3.0.0'), 'does not compile against this version');
  });

  it('does not blame the version for a registry that cannot be reached', async () => {
    await installJdk('25.0.1');
    await install('bin/mvn', failWith('Could not transfer artifact redis.clients:jedis:jar:8.0.2'));
    await expect(pack('jedis')).rejects.toThrow(InfrastructureError);
  });

  it("hides the login in a registry's URL", async () => {
    await installJdk('25.0.1');
    await install(
      'bin/mvn',
      failWith('Could not transfer from (https://ci:s3@cret@mirror.test/m2)'),
    );
    await expect(pack('jedis')).rejects.toThrow('from (https://***@mirror.test/m2)');
  });

  it('accepts a mapping of the JRE image, which no manifest names', () => {
    expect(mapImages([], [{ from: 'eclipse-temurin', to: 'mirror/jre:21' }]).used).toEqual([]);
    expect(() => mapImages([], [{ from: 'eclipse-temurin:8', to: 'a' }])).toThrow(
      'matches nothing',
    );
  });
});

describe('the catalogue and the apps', () => {
  const read = (path: string) => readFile(join(projectFolder(), 'clients', path), 'utf8');

  it.each([
    ['go-redis', 'go.mod', 'go-redis/v9 v'],
    ['lettuce', 'pom.xml', '<library.version>'],
    ['jedis', 'pom.xml', '<library.version>'],
  ] as const)('pin the same version of %s', async (name, file, before) => {
    expect(await read(`${name}/${file}`)).toContain(before + builtLibraries[name].version);
  });

  it.each(['lettuce', 'jedis'] as const)('list the same options of %s', async (name) => {
    const cases = (await read(`${name}/src/HitCounter.java`)).matchAll(/case "(\w+)"/g);
    expect(new Set(Object.values(builtLibraries[name].optionNames).flat())).toEqual(
      new Set([...cases].map((match) => match[1])),
    );
  });
});
