import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { clientLibraries } from '../../model/client/catalogue.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { listFolder } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { runOrThrow, runProcess } from '../../platform/process.ts';
import { findProgram } from '../../provider/embedded/agent/image/tools.ts';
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

const imagePython = '3.15';

/** The redis-py app on the stock image. Python imports the wheels unopened from PYTHONPATH. */
export async function packagePythonClient(
  { name, version }: ClientRequest,
  context: PackageContext,
): Promise<ClientPackage> {
  const wanted = version ?? clientLibraries[name].version;
  checkVersion(name, wanted);
  const python = providerTraits[context.provider].runsImages
    ? imagePython
    : await systemPython(context);
  const folder = await cachedFolder(`pip-redis-${wanted}-python-${python}`, context.env, (draft) =>
    download(wanted, python, draft, context),
  );
  const wheels = (await listFolder(folder)).filter((file) => file.endsWith('.whl'));
  const packed = wheels.map((file) => /^redis-([^-]+)-/.exec(file)?.[1]).find(Boolean);
  if (!packed) throw new InfrastructureError(`${folder} has no wheel of redis; delete the folder`);
  const binaryFiles: Record<string, string> = {};
  for (const wheel of wheels) binaryFiles[wheel] = await readFile(join(folder, wheel), 'base64');
  return requireConfigMapFit(name, {
    version: packed,
    image: `python:${imagePython}-slim`,
    command: ['python3', '-B', `${clientFolder}/server.py`],
    env: { PYTHONPATH: wheels.map((wheel) => `${clientFolder}/${wheel}`).join(':') },
    files: await appFiles([name], '.py'),
    binaryFiles,
    load: null,
  });
}

/** The version of the program that stands in for the image on the embedded provider. */
async function systemPython({ signal }: PackageContext): Promise<string> {
  const program = findProgram('python3', '');
  if (program === null) {
    throw new UsageError(
      'client redis-py needs python3 in /usr/bin on the embedded provider (Debian: apt-get install python3)',
    );
  }
  const { stdout } = await runOrThrow(
    program,
    ['-I', '-c', 'import sys; print(*sys.version_info[:2], sep=".")'],
    { timeoutMs: 30_000, signal },
  );
  return stdout.toString().trim();
}

/** Only pure wheels, so pip runs no code of a package. */
async function download(
  version: string,
  python: string,
  folder: string,
  { env, signal, progress }: PackageContext,
): Promise<void> {
  const wanted = `redis==${/^\d+(\.\d+)?$/.test(version) ? `${version}.*` : version}`;
  const noPip = new UsageError(
    'client redis-py has to be fetched with pip, and no python3 with pip is on PATH (Debian: apt-get install python3-pip)',
  );
  const program = await findOnPath('python3', env);
  if (program === null) throw noPip;
  progress(`fetching ${wanted} with pip`);
  const { exitCode, stderr } = await runProcess(
    program,
    [
      ...['-m', 'pip', 'download', '--dest', folder, '--no-input'],
      ...['--only-binary=:all:', '--platform=any', `--python-version=${python}`],
      wanted,
      // Needed before Python 3.11.3; pip would decide that by its own Python, not the pod's.
      'async-timeout',
    ],
    { timeoutMs: fetchTimeoutMs, signal, env },
  );
  if (exitCode === 0) return;
  const text = stderr.toString();
  if (text.includes('No module named pip')) throw noPip;
  // An index that cannot be reached gives "from versions: none".
  if (/requirement redis==.*\(from versions: \d/.test(text)) {
    throw new UsageError(
      `pip knows no ${wanted} for Python ${python}; see: pip index versions redis`,
    );
  }
  throw new InfrastructureError(
    `pip could not fetch ${wanted} (exit code ${exitCode}); check the network and pip's index`,
  );
}
