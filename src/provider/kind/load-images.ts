import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import type { ContainerRuntime } from './container-runtime.ts';
import type { KindProgram } from './kind-program.ts';

const inspectTimeoutMs = 20_000;
const copyTimeoutMs = 300_000;

export async function hasImage(
  { program }: ContainerRuntime,
  image: string,
  signal: AbortSignal,
): Promise<boolean> {
  const options = { timeoutMs: inspectTimeoutMs, signal };
  return (await runProcess(program, ['image', 'inspect', image], options)).exitCode === 0;
}

/** @throws UsageError for a local image that does not exist */
export async function refuseMissingImages(
  runtime: ContainerRuntime,
  images: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  for (const image of images) {
    if (await hasImage(runtime, image, signal)) continue;
    throw new UsageError(
      `image ${image} should be loaded into the cluster, but ${runtime.program} does not have it: build or pull it first`,
    );
  }
}

/**
 * Copies local images into the nodes. `kind load docker-image` would always call `docker`, and it
 * saves all platforms, which fails for a pulled image in Docker's containerd store: that holds the
 * index of every platform but the layers of one.
 */
export async function loadImages(
  kind: KindProgram,
  { program }: ContainerRuntime,
  name: string,
  images: readonly string[],
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  if (images.length === 0) return;
  const ask = async (...args: string[]) => {
    const { stdout } = await runOrThrow(program, args, { timeoutMs: inspectTimeoutMs, signal });
    return stdout.toString('utf8').trim();
  };
  // Docker lists the flag only when both client and daemon have it.
  const savesOnePlatform = (await ask('save', '--help')).includes('--platform');
  const env = { ...process.env, KIND_EXPERIMENTAL_PROVIDER: program };
  const options = { timeoutMs: copyTimeoutMs, signal, env };
  // A hosted runner's /tmp is in memory, with a quota.
  const folder = await mkdtemp(join(process.env.RUNNER_TEMP || tmpdir(), 'rkc-images-'));
  const archive = join(folder, 'image.tar');
  try {
    for (const image of images) {
      const format = '{{.Os}}/{{.Architecture}}';
      const platform = savesOnePlatform
        ? ['--platform', await ask('image', 'inspect', '--format', format, image)]
        : [];
      await runOrThrow(program, ['save', ...platform, '--output', archive, image], options);
      await runOrThrow(kind.path, ['load', 'image-archive', archive, '--name', name], options);
      await rm(archive, { force: true }); // Podman does not overwrite an archive
      if (!isLatest(image)) continue;
      log(
        `warning: Kubernetes pulls ${image} although it is loaded, because its tag is latest; use another tag, or set imagePullPolicy: IfNotPresent`,
      );
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

function isLatest(image: string): boolean {
  const name = image.slice(image.lastIndexOf('/') + 1);
  return !name.includes(':') || name.endsWith(':latest');
}
