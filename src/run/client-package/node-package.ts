import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ownImage } from '../../kube/images.ts';
import { projectFolder } from '../../kube/shipped-files.ts';
import { clientLibraries } from '../../model/client/catalogue.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { readTextOrNull } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import {
  type ClientPackage,
  type ClientRequest,
  clientFolder,
  type PackageContext,
} from './client-package.ts';
import {
  appFiles,
  cachedFolder,
  checkVersion,
  fetchTimeoutMs,
  requireConfigMapFit,
} from './script-files.ts';

/** dist/ has no bundler, so npm fetches this one with the library. */
export const bundlerVersion = '0.28.2';

/** An npm package with its dependencies, as one CommonJS file. */
export interface PackedLibrary {
  readonly version: string;
  readonly code: string;
}

/** A Node app on the stock image. `require` finds its library as NAME.js through NODE_PATH. */
export async function packageNodeClient(
  { name, version }: ClientRequest,
  context: PackageContext,
): Promise<ClientPackage> {
  const npmName = name === 'node-redis' ? 'redis' : name;
  const library = await packLibrary(npmName, version ?? clientLibraries[name].version, context);
  return requireConfigMapFit(name, {
    version: library.version,
    image: ownImage,
    command: ['node', `${clientFolder}/server.cjs`],
    env: { NODE_PATH: clientFolder },
    files: { ...(await appFiles([name], '.cjs')), [`${npmName}.js`]: library.code },
    binaryFiles: {},
    load: null,
  });
}

/**
 * The pinned ioredis comes from dist/. Anything else is fetched once, without install scripts.
 * @param external packages that stay `require` calls
 * @throws UsageError for an unknown version or without npm
 */
export async function packLibrary(
  npmName: string,
  version: string,
  context: PackageContext,
  external: readonly string[] = [],
): Promise<PackedLibrary> {
  if (npmName === 'ioredis' && version === clientLibraries.ioredis.version) {
    const path = join(projectFolder(), 'dist', 'ioredis.cjs');
    const code = await readTextOrNull(path);
    if (code !== null) return { version, code };
    throw new InfrastructureError(`${path} is missing; make it with: npm run bundle`);
  }
  checkVersion(npmName, version);
  const name = ['npm', npmName, version, ...external].join('-').replaceAll('/', '+');
  const folder = await cachedFolder(name, context.env, async (draft, work) => {
    await install(npmName, version, work, context);
    const modules = join(work, 'node_modules');
    const entry = join(work, 'entry.cjs');
    await writeFile(entry, `module.exports = require(${JSON.stringify(npmName)});\n`);
    await runOrThrow(
      process.execPath,
      [
        join(modules, 'esbuild', 'bin', 'esbuild'),
        entry,
        ...['--bundle', '--platform=node', '--minify', '--keep-names', '--log-level=error'],
        ...external.map((each) => `--external:${each}`),
        `--outfile=${join(draft, 'library.js')}`,
      ],
      { timeoutMs: fetchTimeoutMs, signal: context.signal, env: context.env },
    );
    const manifest = await readFile(join(modules, npmName, 'package.json'), 'utf8');
    await writeFile(join(draft, 'version'), (JSON.parse(manifest) as { version: string }).version);
  });
  const read = (file: string) => readFile(join(folder, file), 'utf8');
  return { version: await read('version'), code: await read('library.js') };
}

async function install(
  npmName: string,
  version: string,
  folder: string,
  { env, signal, progress }: PackageContext,
): Promise<void> {
  const wanted = `${npmName}@${version}`;
  const npm = await findOnPath('npm', env);
  if (npm === null) {
    throw new UsageError(`${wanted} has to be fetched with npm, which is not on PATH; install npm`);
  }
  progress(`fetching ${wanted} with npm`);
  await writeFile(join(folder, 'package.json'), '{}\n');
  const { exitCode, stdout } = await runProcess(
    npm,
    [
      ...['install', '--prefix', folder, '--json', '--ignore-scripts', '--no-audit', '--no-fund'],
      '--include=optional', // esbuild's program for this machine
      wanted,
      `esbuild@${bundlerVersion}`,
    ],
    { timeoutMs: fetchTimeoutMs, signal, env },
  );
  if (exitCode === 0) return;
  // Only the code: npm's text can hold the registry's URL with its credentials.
  const code = /"code": *"(\w+)"/.exec(stdout.toString())?.[1] ?? `exit code ${exitCode}`;
  if (code === 'ETARGET' && stdout.includes(wanted)) {
    throw new UsageError(`npm knows no ${wanted}; see: npm view ${npmName} versions`);
  }
  throw new InfrastructureError(
    `npm could not fetch ${wanted} and esbuild@${bundlerVersion} (${code}); check the network and npm's registry`,
  );
}
