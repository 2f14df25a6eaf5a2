import { maxZones } from '../model/kube/placement.ts';
import { exposables, providerNames } from '../model/plan.ts';
import { choice, duration, flag, integer, listOf, text } from './codec/codec.ts';
import { annotations, sourceRange } from './codec/services.ts';
import { dnsLabel, isDnsLabel } from './codec/setup.ts';
import { field } from './field.ts';
import { matching } from './reach.ts';

/** A node is a privileged container, and kind's version becomes part of the URL of a program. */
const foreignNodeImage = matching(/^(?!kindest\/node[:@])/, 'program');
const oddVersion = matching(/^(?!v?[\d.]+$)/, 'program');

/** The plan's settings for where it runs. */
export const providerFields = {
  provider: field(matching(/^kubeconfig$/, 'host'), {
    path: 'provider.name',
    flag: 'provider',
    placeholder: 'NAME',
    codec: choice(['auto', ...providerNames]),
    defaultText: 'auto',
    description:
      'the Kubernetes to run on (auto: embedded if this machine can run it, otherwise kind)',
    of: (plan) => plan.provider.name,
  }),
  nodes: field('nothing', {
    path: 'provider.nodes',
    flag: 'nodes',
    placeholder: 'N',
    codec: integer(1, 50),
    defaultText:
      'one more than zones; without zones 1, or on a new kind cluster the fewest that fit the pods',
    description:
      'nodes of the kind cluster or of embedded; the first of several is the control plane',
    of: ({ provider: { nodes, singleNode } }) => (nodes > 1 || singleNode ? nodes : null),
  }),
  zones: field('nothing', {
    path: 'provider.zones',
    flag: 'zones',
    placeholder: 'N',
    codec: integer(1, maxZones),
    defaultText: 'none',
    description:
      'availability zones of the kind cluster or of embedded; the workers get their labels in turn',
    of: (plan) => plan.provider.zones ?? null,
  }),
  notReadyAfterMs: field('nothing', {
    path: 'provider.notReadyAfter',
    flag: 'not-ready-after',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: '50s, as on a real cluster',
    description: 'embedded: how long a lost node is silent before it is NotReady',
    of: (plan) => plan.provider.notReadyAfterMs,
  }),
  evictAfterMs: field('nothing', {
    path: 'provider.evictAfter',
    flag: 'evict-after',
    placeholder: 'DURATION',
    codec: duration(),
    defaultText: '5m, as on a real cluster',
    description: 'embedded: from NotReady to the deletion of its pods',
    of: (plan) => plan.provider.evictAfterMs,
  }),
  nodeImage: field(foreignNodeImage, {
    path: 'provider.nodeImage',
    flag: 'node-image',
    placeholder: 'IMAGE',
    codec: text(),
    defaultText: "kind's own",
    description: 'node image of the kind cluster',
    of: (plan) => plan.provider.nodeImage,
  }),
  kindVersion: field(oddVersion, {
    path: 'provider.kindVersion',
    flag: 'kind-version',
    placeholder: 'VERSION',
    codec: text({ expected: 'a version such as v0.30.0', test: (v) => /^v?\d+\.\d+\.\d+/.test(v) }),
    defaultText: 'the one on PATH',
    description: 'version of kind to use',
    of: (plan) => plan.provider.kindVersion,
  }),
  reuseCluster: field('host', {
    path: 'provider.reuseCluster',
    flag: 'reuse-cluster',
    placeholder: 'NAME',
    // A node's host name is `rkc-NAME-control-plane`, in at most 63 characters.
    codec: text({
      expected: 'a name of at most 40 lower-case letters, digits and dashes',
      test: (name) => isDnsLabel(name) && name.length <= 40,
    }),
    defaultText: null,
    description:
      'kind cluster to create once and keep for later runs, each in a fresh namespace; `clean` removes it',
    of: (plan) => plan.provider.reuseCluster ?? null,
  }),
  confine: field(matching(/^false$/, 'host'), {
    path: 'provider.confine',
    flag: 'confine',
    placeholder: null,
    codec: flag(),
    defaultText:
      'true on kind, and for your files on your cluster; a restore drill is always confined',
    description:
      'refuse every connection from a pod to an address outside the test cluster, or on your cluster outside the run; false allows them',
    of: (plan) => plan.provider.confine ?? null,
  }),
  kubeconfig: field('program', {
    path: 'provider.kubeconfig',
    flag: 'kubeconfig',
    placeholder: 'FILE',
    codec: text(),
    defaultText: "kubectl's",
    description: 'kubeconfig file of the cluster to use',
    of: (plan) => plan.provider.kubeconfig,
  }),
  context: field('host', {
    path: 'provider.context',
    flag: 'context',
    placeholder: 'NAME',
    codec: text(),
    defaultText: 'the current one',
    description: 'context in the kubeconfig',
    of: (plan) => plan.provider.context,
  }),
  allowContext: field('host', {
    path: 'provider.allowContext',
    flag: 'allow-context',
    placeholder: 'NAME',
    codec: text(),
    defaultText: null,
    description: 'the context in which faults may be injected; required with kubeconfig',
    of: (plan) => plan.provider.allowContext,
  }),
  namespace: field('nothing', {
    path: 'provider.namespace',
    flag: 'namespace',
    placeholder: 'NAME',
    codec: dnsLabel,
    defaultText: null,
    description: 'the one namespace to work in',
    of: (plan) => plan.provider.namespace,
  }),
  loadImages: field('container', {
    path: 'provider.loadImages',
    flag: 'load-image',
    input: 'load-images',
    placeholder: 'IMAGE',
    codec: listOf(text()),
    defaultText: null,
    description: 'local image to load into the kind nodes (repeatable)',
    of: (plan) => plan.provider.loadImages,
  }),
  podPatch: field('file', {
    path: 'provider.podPatch',
    flag: 'pod-patch',
    placeholder: 'FILE',
    codec: text(),
    defaultText: null,
    description:
      'YAML to merge into our pods: resources, tolerations, pull secrets, labels, annotations',
    of: (plan) => plan.provider.podPatch ?? null,
  }),
  sourceRanges: field('host', {
    path: 'provider.sourceRanges',
    flag: 'source-range',
    input: 'source-ranges',
    placeholder: 'CIDR',
    codec: listOf(sourceRange),
    defaultText: 'every address',
    description: 'kubeconfig: addresses that the LoadBalancers we add admit (repeatable)',
    of: (plan) => plan.provider.sourceRanges ?? [],
  }),
  serviceAnnotations: field('host', {
    path: 'provider.serviceAnnotations',
    flag: 'service-annotation',
    input: 'service-annotations',
    placeholder: 'KEY=VALUE',
    codec: annotations(),
    defaultText: null,
    description: 'kubeconfig: annotation for the LoadBalancers we add (repeatable)',
    of: (plan) => plan.provider.serviceAnnotations ?? [],
  }),
  expose: field('host', {
    path: 'provider.expose',
    flag: 'expose',
    placeholder: 'WHAT',
    codec: listOf(choice(exposables)),
    defaultText: null,
    description:
      'kubeconfig: app sends the load through a LoadBalancer and opens the built-in page; redis lets every other Service be a LoadBalancer or NodePort; hosts deploys Ingresses, routes, externalIPs and external DNS names (repeatable)',
    of: (plan) => plan.provider.expose ?? [],
  }),
};
