import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { mappedImage } from '../../kube/images.ts';
import { projectFolder } from '../../kube/shipped-files.ts';
import { clientLibraries } from '../../model/client/catalogue.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { runProcess } from '../../platform/process.ts';
import { cacheDir } from '../../platform/state-dir.ts';
import { findContainerRuntime } from '../../provider/kind/container-runtime.ts';
import { buildKey, buildOnce, digestOf, readSources } from './build-cache.ts';
import {
  type ClientPackage,
  type ClientRequest,
  clientFolder,
  type PackageContext,
} from './client-package.ts';
import {
  buildTimeoutMs,
  goToolchain,
  javaToolchain,
  programName,
  type Toolchain,
} from './toolchains.ts';

/**
 * Builds a Go or Java app on this machine, or finds it in the cache: as a program for embedded, and
 * as a local image for kind.
 * @throws UsageError on kubeconfig, for an unknown version, or for a missing toolchain
 */
export async function packageBuilt(
  client: ClientRequest,
  context: PackageContext,
): Promise<ClientPackage> {
  const { name } = client;
  const library = clientLibraries[name];
  const traits = providerTraits[context.provider];
  if (traits.isUsersCluster) {
    throw new UsageError(
      `client ${name} is built on this machine, and a kubeconfig cluster cannot pull it from here; use --provider kind or embedded, or a Node or Python client`,
    );
  }
  const version = exactVersion(client);
  const { arch } = process;
  const find = library.language === 'go' ? goToolchain : javaToolchain;
  const toolchain = await find({ name, version, arch }, context);
  const root = join(projectFolder(), 'clients');
  const sources = await readSources(root, toolchain.folders);
  const key = buildKey({ sources, version, toolchain: toolchain.id, arch });
  const folder = join(cacheDir(context.env), 'clients', `${name}-${version}-${key}`);
  await buildOnce(folder, async (out, work) => {
    context.progress(`building the ${name} ${version} client; later runs use the cached build`);
    for (const [path, content] of sources) {
      await mkdir(dirname(join(work, path)), { recursive: true });
      await writeFile(join(work, path), content);
    }
    await toolchain.build(work, out);
  });

  const common = {
    version,
    env: { LEDGER_SCRIPT: `${clientFolder}/ledger.lua` },
    files: { 'ledger.lua': await readFile(join(root, 'ledger.lua'), 'utf8') },
    binaryFiles: {},
  };
  const repository = `localhost/rkc-client-${name}`;
  if (!traits.runsImages) {
    const path = await programOf(folder, toolchain);
    const image = `${repository}:${key}`;
    return { ...common, image, command: [path], load: { kind: 'program', path } };
  }
  const { baseImage, entrypoint } = toolchain;
  const base = baseImage === null ? 'scratch' : mappedImage(context.images ?? [], baseImage);
  const image = `${repository}:${digestOf([key, base])}`;
  await buildImage(image, base, folder, context);
  return { ...common, image, command: entrypoint, load: { kind: 'image' } };
}

/** A range or `latest` would stay at what it meant when it was cached. */
function exactVersion({ name, version }: ClientRequest): string {
  const { version: pinned } = clientLibraries[name];
  const exact = /^v?(\d+\.\d+\.\d+(?:[.-][0-9A-Za-z][0-9A-Za-z.-]*)?)$/.exec(
    version ?? pinned,
  )?.[1];
  if (exact !== undefined) return exact.replace(/\.RELEASE$/, '');
  throw new UsageError(`client ${name}@${version}: expected an exact version, such as ${pinned}`);
}

async function programOf(build: string, { addRuntime, entrypoint }: Toolchain): Promise<string> {
  if (!addRuntime) return join(build, programName);
  const folder = `${build}-${digestOf(entrypoint)}`;
  await buildOnce(folder, async (out) => {
    await cp(build, out, { recursive: true });
    await addRuntime(out);
  });
  return join(folder, programName);
}

async function buildImage(
  image: string,
  base: string,
  folder: string,
  { env, signal, progress }: PackageContext,
): Promise<void> {
  const { program } = await findContainerRuntime(signal, env);
  const options = { env, signal, timeoutMs: buildTimeoutMs };
  if ((await runProcess(program, ['image', 'inspect', image], options)).exitCode === 0) return;
  progress(`building the image ${image} from ${base}`);
  const stdin = `FROM ${base}\nCOPY . /opt/app\n`;
  const args = ['build', '--quiet', '--tag', image, '--file', '-', folder];
  const { exitCode, stderr } = await runProcess(program, args, { ...options, stdin });
  if (exitCode === 0) return;
  const hint = base === 'scratch' ? '' : `; --image eclipse-temurin=IMAGE names another JRE image`;
  throw new InfrastructureError(
    `${program} cannot build ${image} from ${base}: ${stderr.toString('utf8').trim().slice(-800)}${hint}`,
  );
}
