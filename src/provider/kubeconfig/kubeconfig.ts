import { demandRights } from '../../kube/client/access.ts';
import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { deleteObject } from '../../kube/client/delete.ts';
import { contextNames, currentContext, readKubeconfigs } from '../../kube/client/kubeconfig.ts';
import { knownResource, listObjects, serverVersion } from '../../kube/client/read.ts';
import { findResource } from '../../kube/client/resource.ts';
import { confinedLabel, confiningLabel } from '../../kube/egress.ts';
import { ownImage } from '../../kube/images.ts';
import { runLabel } from '../../kube/labels.ts';
import {
  describeError,
  ForeignObjectError,
  InfrastructureError,
  UsageError,
} from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { ReaperCutOffError } from '../../model/reaper.ts';
import { waitFor } from '../../platform/wait.ts';
import type { ProviderOptions, Undo } from '../provider.ts';
import { type AdmissionOptions, openAdmission } from './admission/admission.ts';
import { type ApiProvider, createApiProvider } from './api-provider.ts';
import { withConfinement } from './confinement.ts';
import { awaitEndpoint } from './load-balancer.ts';
import { ensureNamespace, removeWithNamespace } from './namespace.ts';
import { ownershipOf } from './ownership.ts';
import { createReaper } from './reaper.ts';
import { openReleases } from './releases.ts';
import { getAfterRemoval, type ObjectType, otherTypesOf, removeSelected } from './removal.ts';
import {
  helmRights,
  optionalRights,
  policyRights,
  runRights,
  withoutGenerators,
  withoutPolicies,
} from './run-rights.ts';
import { serviceForwards } from './service-forward.ts';
import { refuseTakeover } from './takeover.ts';

export interface KubeconfigOptions extends ProviderOptions {
  /** The kubeconfig file; null for `$KUBECONFIG` or `~/.kube/config`. */
  readonly kubeconfig: string | null;
  /** Null for the file's current context. */
  readonly context: string | null;
  /** The context that the user named with --allow-context. Any other is refused. */
  readonly allowContext: string | null;
  readonly runId: string;
  /** Prints a line that stays, whereas `log`, the default, only shows the current step. */
  readonly say?: (line: string) => void;
  /** Whether pods will be held down. */
  readonly holds?: boolean;
  /** Whether a Job sends the load. */
  readonly generators?: boolean;
  /** The image for our own pods; left out for the default. */
  readonly podImage?: string;
  /** Left out when every object is to be applied as it is. */
  readonly admission?: AdmissionOptions;
  /** Set to confine the user's pods. It tells our own pods and policies from theirs. */
  readonly confinesAllBut?: (object: KubeObject) => boolean;
  /**
   * How long the cluster may take to give a LoadBalancer an address, by default 5 minutes, because
   * clouds are slow.
   */
  readonly addressTimeoutMs?: number;
}

const defaultAddressTimeoutMs = 300_000;
const goneTimeoutMs = 60_000;

interface RunUndo extends Undo {
  readonly kind: 'kubeconfig-run';
  readonly kubeconfig: string | null;
  readonly context: string;
  readonly namespace: string;
  readonly runId: string;
  /** Missing in the journals of earlier versions. */
  readonly otherTypes?: readonly ObjectType[];
  readonly isConfined?: true;
}

/**
 * Works in one namespace on the user's cluster and touches only what has the run's label.
 * @throws UsageError for a context that --allow-context does not name, before anything is touched
 */
export async function openKubeconfig(options: KubeconfigOptions): Promise<ApiProvider> {
  const { namespace, runId, signal } = options;
  const context = await allowedContext(options);
  const target = { kubeconfig: options.kubeconfig, context };
  const connection = await connectKube({ ...target, deploys: true });
  try {
    const kubernetes = await serverVersion(connection, signal);
    const { applied, adopted, released, confinesAllBut: isOwn } = options;
    if (!adopted && applied) {
      const wanted = [
        ...(await runRights(connection, applied, signal)),
        ...(isOwn ? policyRights : []),
      ];
      const optional = [
        ...optionalRights({ holds: options.holds ?? false }),
        ...(released ? await helmRights(connection, released, signal) : []),
      ];
      const waysOut = {
        ...(options.generators && withoutGenerators),
        ...(isOwn && withoutPolicies),
      };
      await demandRights(connection, namespace, wanted, signal, optional, waysOut);
    }
    const ofRun = ownershipOf(connection, namespace, runId);
    const planned = [...(applied ?? []), ...(released ?? [])];
    // Now, so that an upgrade is not refused halfway through the run. `admit` sees what comes later.
    await refuseTakeover(connection, { namespace, runId, ofRun }, planned, signal);
    const otherTypes = otherTypesOf(planned);
    const record: RunUndo = {
      kind: 'kubeconfig-run',
      ...target,
      namespace,
      runId,
      otherTypes,
      ...(isOwn && { isConfined: true }),
    };
    const undoId = await options.undo.record(record);
    if (!adopted) await ensureNamespace(connection, namespace, runId, signal);
    const internal = serviceForwards(connection, namespace);
    const fidelity: string[] = [];
    const image = options.podImage ?? ownImage;
    const admission = openAdmission(connection, namespace, options.admission, (line) => {
      fidelity.push(line);
      (options.say ?? options.log)(line);
    });
    const reaper = createReaper(connection, {
      namespace,
      runId,
      image,
      admitted: admission.ownPods,
    });
    // The reaper starts while the set-up does. If it fails, the first hold reports that.
    if (options.holds) reaper.start(signal).catch(() => {});
    const addressTimeoutMs = options.addressTimeoutMs ?? defaultAddressTimeoutMs;
    const admit = async (objects: readonly KubeObject[], during: AbortSignal) => {
      await refuseForeign(connection, namespace, runId, objects, during);
      await refuseTakeover(connection, { namespace, runId, ofRun }, objects, during);
    };
    const { undo, log } = options;
    const releases = openReleases(connection, { ...target, namespace, runId, undo, log, admit });
    options.log(`using context ${context} (${kubernetes}), namespace ${namespace}`);
    const ending = new AbortController();
    const provider = createApiProvider({
      environment: {
        provider: 'kubeconfig',
        kubernetes,
        fidelity,
      },
      connection,
      target,
      namespace,
      undo: options.undo,
      reaper: {
        ...reaper,
        guard: (hold, during) =>
          reaper.guard(hold, during).catch((error: unknown) => {
            during.throwIfAborted();
            if (error instanceof ReaperCutOffError) throw error;
            const text = `no reaper is running, so if this process dies, a held pod stays down until \`redis-k8s-chaos clean\` releases it: ${describeError(error)}`;
            fidelity.push(text);
            options.log(text);
          }),
      },
      admit,
      releases,
      owns: async (pod, during) => (adopted?.breakable && adopted.has(pod)) || ofRun(pod, during),
      ...(adopted && { sees: adopted.has }),
      narrow: (selector) => `${selector},${runLabel}=${runId}${isOwn ? `,!${confiningLabel}` : ''}`,
      endpoint: async (service, during, servicePort) =>
        (await internal.open(service, during, servicePort)) ??
        awaitEndpoint(
          {
            connection,
            namespace,
            service,
            servicePort,
            timeoutMs: addressTimeoutMs,
            unreachable:
              'the load balancer may be internal or may not admit this host: see --service-annotation and --source-range, or leave out --expose app',
            assign: async () =>
              'the cluster has not given it an address: that takes a load balancer controller (a cloud, MetalLB, k3s); a run without --expose app needs none',
          },
          during,
        ),
      forwardService: internal.openAny,
      end: async (kept, during) => {
        ending.abort();
        await internal[Symbol.asyncDispose]();
        if (kept) return; // its undo stays in the journal
        await removeRun(connection, record, options.say ?? log, during, releases.uninstall);
        await options.undo.done(undoId);
      },
    });
    const admitting = admission.around(provider);
    if (!isOwn) return admitting;
    const place = { connection, namespace, runId, image, ownPods: admission.ownPods };
    return withConfinement(admitting, { ...place, planned, isOwn, ended: ending.signal });
  } catch (error) {
    await connection.close();
    throw error; // what was made stays in the journal for `clean`
  }
}

/** Deletes what a run from the journal left on the user's cluster. Idempotent. */
export async function undoKubeconfigRun(
  undo: Undo,
  signal: AbortSignal,
  say: (line: string) => void = () => {},
): Promise<void> {
  const { kind, kubeconfig, context } = undo as RunUndo;
  if (kind !== 'kubeconfig-run') {
    throw new InfrastructureError(`not a kubeconfig run: ${JSON.stringify(undo)}`);
  }
  const connection = await connectKube({ kubeconfig, context, deploys: true });
  try {
    await removeRun(connection, undo as RunUndo, say, signal);
  } finally {
    await connection.close();
  }
}

export async function allowedContext(
  options: Pick<KubeconfigOptions, 'kubeconfig' | 'context' | 'allowContext'>,
): Promise<string> {
  const files = readKubeconfigs(options.kubeconfig);
  const context = options.context ?? currentContext(files, true);
  const known = contextNames(files);
  if (!known.includes(context)) {
    throw new UsageError(
      `the kubeconfig has no context ${JSON.stringify(context)}; it has ${known.join(', ') || 'none'}`,
    );
  }
  if (options.allowContext !== context) {
    throw new UsageError(
      `context ${context} is not allowed: pods will be deleted there; if that is what you want, add --allow-context ${context}${options.allowContext === null ? '' : ` (allowed is ${options.allowContext})`}`,
    );
  }
  return context;
}

/**
 * Server-side apply would take over existing objects of others, and the end of the run would then
 * delete them.
 */
async function refuseForeign(
  connection: KubeConnection,
  namespace: string,
  runId: string,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<void> {
  await Promise.all(
    objects.map(async (object) => {
      const { kind, metadata } = object;
      if (metadata.labels?.[runLabel] !== runId) {
        throw new UsageError(
          `${kind} ${metadata.name} does not have this run's label ${runLabel}=${runId}, and nothing else may be created on this cluster`,
        );
      }
      const resource = await findResource(connection, object, signal);
      const found = await getAfterRemoval(
        connection,
        { namespace, runId },
        resource,
        metadata.name,
        signal,
      );
      if (!found || found.metadata.labels?.[runLabel] === runId) return;
      throw new ForeignObjectError(
        `${kind} ${metadata.name} exists already in namespace ${namespace} and does not belong to this run: choose another --namespace, or delete it`,
      );
    }),
  );
}

async function removeRun(
  connection: KubeConnection,
  { namespace, runId, otherTypes, isConfined }: RunUndo,
  say: (line: string) => void,
  signal: AbortSignal,
  uninstall?: (signal: AbortSignal) => Promise<void>,
): Promise<void> {
  const selector = `${runLabel}=${runId}`;
  const awaitGone = (pods: string, hurry = false) => {
    const what = `the run's pods in namespace ${namespace} to be gone`;
    return waitFor({ what, timeoutMs: goneTimeoutMs, everyMs: 250, signal }, async () => {
      const left = (await listObjects(connection, namespace, 'Pod', pods, signal)).map(
        ({ metadata: { name, uid = '' } }) => ({ name, uid }),
      );
      for (const pod of hurry ? left : [])
        await deleteObject(connection, namespace, knownResource('Pod'), pod, 1, signal);
      if (left.length === 0) return { done: true, value: null };
      return { done: false, seen: left.map(({ name }) => name).join(', ') };
    });
  };
  const removeObjects = async () => {
    await uninstall?.(signal);
    if (isConfined) {
      // A pod that is ending runs its preStop hook, so our policies must outlast it.
      const others = `${selector},!${confiningLabel}`;
      await removeSelected(connection, namespace, others, signal, otherTypes);
      await awaitGone(`${confinedLabel}=${runId}`, true);
    }
    await removeSelected(connection, namespace, selector, signal, otherTypes);
  };
  if (!(await removeWithNamespace(connection, { namespace, runId }, removeObjects, say, signal)))
    await awaitGone(selector);
}
