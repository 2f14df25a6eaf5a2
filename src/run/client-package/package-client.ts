import { clientLibraries } from '../../model/client/catalogue.ts';
import type { ClientLibrary } from '../../model/client/library.ts';
import type { ClientPackage, ClientRequest, PackageContext } from './client-package.ts';
import { packageNodeClient } from './node-package.ts';
import { packageBuilt } from './package-built.ts';
import { packagePythonClient } from './python-package.ts';

type Packager = (client: ClientRequest, context: PackageContext) => Promise<ClientPackage>;

const packagers: Readonly<Record<ClientLibrary['language'], Packager>> = {
  node: packageNodeClient,
  python: packagePythonClient,
  go: packageBuilt,
  java: packageBuilt,
};

/**
 * Fetches, builds and packs a client's app. It runs before anything starts.
 * @throws UsageError for an unknown version, a missing toolchain, or a provider that cannot run it
 */
export async function packageClient(
  client: ClientRequest,
  context: PackageContext,
): Promise<ClientPackage> {
  return packagers[clientLibraries[client.name].language](client, context);
}
