import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { InfrastructureError } from '../model/errors.ts';
import { readTextOrNull } from '../platform/files.ts';

/**
 * The project's folder with `manifests/` and `dist/`. The sources run in `src/` and the bundle in
 * `dist/`; both are below it. The bundle is CommonJS, so it has `__dirname` and no import.meta.
 */
export function projectFolder(): string {
  const start = typeof __dirname === 'string' ? __dirname : import.meta.dirname;
  let folder = start;
  while (!existsSync(join(folder, 'manifests', 'cluster.yaml'))) {
    const parent = dirname(folder);
    if (parent === folder) {
      throw new InfrastructureError(
        `cannot find the shipped manifests: no folder above ${start} has manifests/cluster.yaml; the installation is incomplete`,
      );
    }
    folder = parent;
  }
  return folder;
}

/** The text of `manifests/NAME.yaml`; null when there is no such file. */
export function readShipped(name: string): Promise<string | null> {
  return readTextOrNull(join(projectFolder(), 'manifests', `${name}.yaml`));
}

/** The program of the hit-counter and the observer, bundled into one file. */
export async function readPodBundle(): Promise<string> {
  const path = join(projectFolder(), 'dist', 'pod.cjs');
  const text = await readTextOrNull(path);
  if (text === null) {
    throw new InfrastructureError(`${path} is missing; make it with: npm run bundle`);
  }
  return text;
}
