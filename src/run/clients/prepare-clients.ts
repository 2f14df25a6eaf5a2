import { mapImages } from '../../kube/images.ts';
import { clientLibraries, unknownOptionText } from '../../model/client/catalogue.ts';
import { type ClientName, clientModes, clientNames } from '../../model/client/library.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import type { ClientPlan, Plan } from '../../model/plan.ts';
import type { Setup } from '../../source/setup.ts';
import type { ClientPackage, PackageContext } from '../client-package/client-package.ts';
import { packageClient } from '../client-package/package-client.ts';
import { clientWorkload, type PackedClient } from './client-objects.ts';

/** The clients that take part in a run. */
export interface PreparedClients {
  readonly clients: readonly PackedClient[];
  /** One line for each client that was left out, with the reason. */
  readonly leftOut: readonly string[];
}

/** One library of the plan; `isOptional` when the user did not ask for it by name. */
type WantedClient = ClientPlan & { readonly name: ClientName; readonly isOptional: boolean };

/**
 * Packs the app of each client, before anything starts.
 * @throws UsageError for a named client that cannot run, and for an option that its mode lacks
 */
export async function prepareClients(
  plan: Plan,
  setup: Pick<Setup, 'clientAccess'>,
  context: PackageContext,
  pack = packageClient,
): Promise<PreparedClients> {
  const wanted = wantedClients(plan.load.clients ?? []);
  const mode = clientModes.find((one) => one === setup.clientAccess?.connection.REDIS_MODE) ?? null;
  for (const { name, options = {} } of wanted) {
    const unknown = unknownOptionText(name, mode, options);
    if (unknown !== null) throw new UsageError(unknown);
  }
  const packages = new Map<string, Promise<ClientPackage>>();
  const clients: PackedClient[] = [];
  const leftOut = new Set<string>();
  for (const { isOptional, ...client } of wanted) {
    const { name, version = null, informational } = client;
    const key = `${name}@${version}`;
    const packing = packages.get(key) ?? packFor(plan, { name, version }, context, pack);
    packages.set(key, packing);
    try {
      clients.push({ ...client, id: freeId(client, clients), app: await packing });
    } catch (error) {
      context.signal.throwIfAborted();
      if (!informational && !(isOptional && error instanceof UsageError)) throw error;
      leftOut.add(`left out client ${name}: ${describeError(error)}`);
    }
  }
  // These were let through for the clients' sake, and may be mistyped.
  const { unusedImages = [] } = setup.clientAccess ?? {};
  if (unusedImages.length > 0) {
    mapImages(
      clients.flatMap((client) => clientWorkload(client, {}, context.provider)),
      unusedImages,
    );
  }
  return { clients, leftOut: [...leftOut] };
}

async function packFor(
  { load: { workload } }: Plan,
  request: Parameters<typeof packageClient>[0],
  context: PackageContext,
  pack: typeof packageClient,
): Promise<ClientPackage> {
  const { language } = clientLibraries[request.name];
  if (workload !== undefined && language !== 'node' && language !== 'python') {
    throw new UsageError(
      `client ${request.name} only counts; --workload ${workload} runs with the Node and Python clients`,
    );
  }
  return pack(request, context);
}

/** Replaces `all` by the libraries that are not listed in the same form already. */
function wantedClients(planned: readonly ClientPlan[]): readonly WantedClient[] {
  return planned.flatMap((client) => {
    const isListed = (name: ClientName) =>
      planned.some(
        (one) => one.name === name && one.tuned === client.tuned && !one.version && !one.options,
      );
    const isOptional = client.name === 'all';
    return clientNames
      .filter((name) => (isOptional ? !isListed(name) : name === client.name))
      .map((name) => ({ ...client, name, isOptional }));
  });
}

/** `ioredis`, `ioredis-tuned`, `ioredis-custom`; with a number from the second of a kind on. */
function freeId({ name, tuned, options }: ClientPlan, taken: readonly PackedClient[]): string {
  const base = `${name}${options ? '-custom' : tuned ? '-tuned' : ''}`;
  let id = base;
  for (let number = 2; taken.some((other) => other.id === id); number++) id = `${base}-${number}`;
  return id;
}

/** Whether packing depends on the provider; a Node app is the same for all. */
export function packingNeedsProvider({ load: { clients = [] } }: Plan): boolean {
  return wantedClients(clients).some(({ name }) => clientLibraries[name].language !== 'node');
}

/** The images that were built for the clients, which kind has to load. */
export function builtImages(clients: readonly PackedClient[]): readonly string[] {
  return [...new Set(clients.flatMap(({ app }) => (app.load?.kind === 'image' ? app.image : [])))];
}
