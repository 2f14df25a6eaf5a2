import { mapImages, mappedOwnImage, ownImage } from '../../kube/images.ts';
import { addRunLabels } from '../../kube/labels.ts';
import { withoutSidecars } from '../../kube/no-sidecars.ts';
import { ownPod } from '../../kube/own-pods/own-pod.ts';
import { clientLibraries } from '../../model/client/catalogue.ts';
import type { ClientName } from '../../model/client/library.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { ClientPlan, Plan, ProviderName } from '../../model/plan.ts';
import { providerTraits } from '../../model/provider-traits.ts';
import { withPassword, withTls } from '../../source/login/credentials.ts';
import { clientLabel, withPartLabel } from '../../source/parts/part.ts';
import type { Setup } from '../../source/setup.ts';
import { type ClientPackage, clientFolder } from '../client-package/client-package.ts';
import { withAccess } from '../setup/harness/access.ts';
import { awayFromLostNodes } from '../setup/harness/control-plane.ts';
import { renamedForExisting } from '../setup/harness/existing-names.ts';
import { memoryLimitsMib } from '../setup/harness/pod-memory.ts';

/** A client of the plan with its app. */
export interface PackedClient extends ClientPlan {
  readonly name: ClientName;
  /** Unique in the run, and a DNS label. */
  readonly id: string;
  readonly app: ClientPackage;
}

type Variables = Readonly<Record<string, string>>;

const port = 5000;

/**
 * The embedded provider applies no limits, so this binds the command after it to the last CPU that it
 * may use. A lower priority could starve the client itself, unnoticed, and so fail it.
 */
const onOneCpu = [
  'sh',
  '-c',
  'exec taskset -c "$(sed -n "s/^Cpus_allowed_list:.*[^0-9]//p" /proc/self/status)" "$@"',
  'sh',
];

/** A client's ConfigMap, Service and Deployment, without credentials. */
export function clientWorkload(
  { id, app, name: library }: PackedClient,
  variables: Variables,
  provider: ProviderName,
): KubeObject[] {
  const name = `rkc-client-${id}`;
  const labels = { [clientLabel]: name };
  const metadata = { name, labels };
  const { busyWaits } = clientLibraries[library];
  const traits = providerTraits[provider];
  const prefix = busyWaits && !traits.enforcesLimits ? onOneCpu : [];
  const container = {
    name: 'client',
    image: app.load?.kind === 'program' ? app.load.path : app.image,
    ...(app.command.length > 0 && { command: [...prefix, ...app.command] }),
    env: Object.entries({ ...app.env, PORT: String(port), ...variables }).map(([key, value]) => ({
      name: key,
      value: value.replaceAll('$', () => '$$'), // Kubernetes would expand $(NAME)
    })),
    ports: [{ name: 'http', containerPort: port }],
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
    resources: {
      requests: { cpu: '10m', memory: '64Mi' },
      ...(busyWaits && { limits: { cpu: '1' } }),
    },
    // Practically only for the start: a client whose threads all wait must still get its load.
    readinessProbe: { tcpSocket: { port: 'http' }, periodSeconds: 1, failureThreshold: 60 },
    volumeMounts: [
      { name: 'app', mountPath: clientFolder, readOnly: true },
      { name: 'tmp', mountPath: '/tmp' },
    ],
  };
  const spec = {
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    terminationGracePeriodSeconds: 1,
    securityContext: {
      runAsNonRoot: true,
      runAsUser: 1000,
      runAsGroup: 1000,
      seccompProfile: { type: 'RuntimeDefault' },
    },
    containers: [container],
    volumes: [
      { name: 'app', configMap: { name } },
      { name: 'tmp', emptyDir: {} },
    ],
  };
  return [
    { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: app.files, binaryData: app.binaryFiles },
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: {
        // On the user's cluster a LoadBalancer costs money and may be public, so a port-forward.
        type: traits.isUsersCluster ? 'ClusterIP' : 'LoadBalancer',
        selector: labels,
        ports: [{ name: 'http', port: 80, targetPort: 'http' }],
      },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata,
      spec: {
        replicas: 1,
        selector: { matchLabels: labels },
        template: { metadata: { labels }, spec },
      },
    },
  ];
}

interface ClientPlace {
  readonly plan: Plan;
  readonly runId: string;
  readonly provider: ProviderName;
  readonly setup: Pick<Setup, 'namespace' | 'existing' | 'podPatch'>;
  readonly access: NonNullable<Setup['clientAccess']>;
}

/**
 * The objects to apply for a client. Its pod counts as our app, so it is admitted by the same
 * NetworkPolicies and reads the Secrets that were applied with the observer.
 */
export function clientObjects(
  client: PackedClient,
  variables: Variables,
  { plan, runId, provider, setup, access: { access, credentials } }: ClientPlace,
): KubeObject[] {
  const placed = awayFromLostNodes(clientWorkload(client, variables, provider), plan);
  const withToken = withAccess(withPartLabel(placed, 'app'), access);
  const ours = withTls(withPassword(withToken, credentials), credentials.tls).map(withoutSidecars);
  const named = setup.existing ? renamedForExisting(ours, null, runId) : ours;
  const { images } = plan.setup;
  const pairs =
    client.app.image === ownImage ? [{ from: ownImage, to: mappedOwnImage(images) }] : images;
  const settings = { patch: setup.podPatch ?? {}, memoryMib: memoryLimitsMib(plan.load, []) };
  const { objects } = mapImages(
    named.filter(({ kind }) => kind !== 'Secret').map((object) => ownPod(object, settings)),
    pairs,
    { allowUnused: true },
  );
  return addRunLabels(objects, { runId, namespace: setup.namespace, clusterScoped: 'refuse' });
}
