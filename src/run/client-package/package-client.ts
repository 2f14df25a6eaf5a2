import { clientLibraries } from '../../model/client/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import type { ClientPackage, ClientRequest, PackageContext } from './client-package.ts';
import { packageNodeClient } from './node-package.ts';
import { packagePythonClient } from './python-package.ts';

type Packager = (client: ClientRequest, context: PackageContext) => Promise<ClientPackage>;

const packagers: Readonly<Record<string, Packager>> = {
  node: packageNodeClient,
  python: packagePythonClient,
};

/**
 * Fetches, builds and packs a client's app. It runs before anything starts.
 * @throws UsageError for an unknown version, a missing toolchain, or a provider that cannot run it
 */
export async function packageClient(
  client: ClientRequest,
  context: PackageContext,
): Promise<ClientPackage> {
  const packager = packagers[clientLibraries[client.name].language];
  if (!packager) throw new UsageError(`client ${client.name} cannot be packed`);
  return packager(client, context);
}
