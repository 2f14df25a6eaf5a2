import { faultClasses, faultNames } from '../../model/fault.ts';
import { checkIds } from '../../model/finding.ts';
import { providerNames, topologyNames } from '../../model/plan.ts';
import {
  count,
  flag,
  list,
  number,
  object,
  oneOf,
  orNull,
  type SchemaNode,
  text,
} from './nodes.ts';

const image = object('An image and its replacement', {
  from: text('Name in the manifests'),
  to: text('Name that runs instead'),
});

const passwordSource = (title: string) =>
  object(title, { kind: oneOf(['env', 'secret'], 'Kind of source') });

const certificate = (title: string) =>
  object(title, { kind: oneOf(['auto', 'secret', 'file'], 'Kind of source') });

const awaited = object('An object and its condition', {
  kind: text('Kind'),
  name: text('Name'),
  condition: text('Condition that is True'),
});

const setupStep = object(
  'Something installed before the set-up',
  {
    manifests: text('Path of manifests'),
    chart: text('Helm chart'),
    command: text('Command for a shell'),
    values: list(text('File'), 'Values of the chart'),
    set: list(text('KEY=VALUE'), 'Single values of the chart'),
    waitFor: list(awaited, 'What had to be ready before the next step'),
  },
  ['manifests', 'chart', 'command', 'values', 'set', 'waitFor'],
);

const setupProperties = {
  topology: orNull(oneOf(topologyNames, 'Topology; null: read from the servers')),
  manifests: orNull(text('Path of the user’s manifests; null: the shipped ones')),
  chart: orNull(text('Helm chart')),
  values: {
    anyOf: [list(text('File'), 'Files'), text('One file'), { type: 'null' }],
    description: 'Values of the chart; a list, except in reports of the first release',
  },
  set: list(text('KEY=VALUE'), 'Single values of the chart'),
  releaseName: text('Name of the chart’s release'),
  images: list(image, 'Replaced images'),
  nodeTimeoutMs: orNull(number('Node timeout of the shipped manifests, ms')),
  storageClass: text('StorageClass of the shipped manifests’ claims'),
  form: oneOf(['auto', 'tool', 'self'], 'Who forms the cluster'),
  auth: orNull(passwordSource('Where the password comes from, never the password')),
  authUser: orNull(text('ACL user to log in as; null: the default user')),
  sentinelAuth: orNull(passwordSource('Where the Sentinels’ own password comes from')),
  tls: orNull(certificate('Where the CA of the servers’ certificates is; null: no TLS')),
  tlsClient: orNull(certificate('Where our own certificate and key are; null: none')),
  selector: orNull(text('Label selector of the Redis pods')),
  container: orNull(text('Container of the Redis pods that runs the server; null: found')),
  port: orNull(count('Port of the Redis servers; null: found')),
  existing: flag('Whether the set-up existed already'),
  steps: list(setupStep, 'What was installed before it'),
};

const target = object(
  'The victim to choose',
  {
    kind: text('Form of the target, such as master-of'),
    key: text('Key of master-of and replica-of'),
    slot: count('Slot of master-of-slot and replica-of-slot, number'),
    name: text('Pod name of pod'),
  },
  ['key', 'slot', 'name'],
);

const step = object(
  'One fault of several',
  {
    fault: oneOf(faultNames, 'Fault'),
    target: orNull(target),
    hold: oneOf(['auto', 'none'], 'Whether a deleted pod is kept down until a promotion'),
    awayMs: orNull(number('How long a held pod stays down after the promotion, ms')),
    graceSeconds: orNull(number('Grace period of deletes, s; null: the pod’s own')),
    pauseMs: number('Pause before the fault, ms'),
    mustFail: list(oneOf(checkIds, 'Check'), 'Checks that must be red after it'),
    overlap: flag('Whether it began while the step before it was in force'),
  },
  ['overlap'],
);

const faultProperties = {
  name: oneOf(faultNames, 'Fault'),
  hold: oneOf(['auto', 'none'], 'Whether a deleted pod is kept down until a promotion'),
  awayMs: orNull(
    number('How long a held pod stays down after the promotion, ms; null: 5 s or the node timeout'),
  ),
  graceSeconds: orNull(number('Grace period of deletes, s; null: the pod’s own')),
  failovers: orNull(count('Faults, one after the other, number; null: as the topology needs')),
  assertOnly: flag('Whether the run only checks and changes nothing'),
  claims: list(oneOf(faultClasses, 'Fault class'), 'Classes that the set-up claims to survive'),
  target: orNull(target),
  steps: list(step, 'Faults done in turn; empty: the one above'),
  repetitions: count('How often the steps are done, number'),
  minutes: orNull(number('How long faults are injected, min')),
  jitterMs: number('Longest random wait before a fault, ms'),
  toImages: list(image, 'Images that an upgrade changes the servers to'),
  operator: orNull(text('Deployment of the operator; null: found')),
  keepGoing: flag('Whether faults go on after a contradiction'),
};

/** The plan as it was carried out, with all defaults filled in. */
export const resolvedPlanSchema: SchemaNode = object('The plan as carried out', {
  provider: object(
    'Where it ran',
    {
      name: oneOf([...providerNames, 'auto'], 'Provider asked for'),
      nodes: count('Nodes of the cluster, number'),
      notReadyAfterMs: orNull(number('Silence before a lost node is NotReady, ms; null: 40 s')),
      evictAfterMs: orNull(number('From NotReady to the deletion of its pods, ms; null: 300 s')),
      nodeImage: orNull(text('kind node image')),
      kindVersion: orNull(text('kind version')),
      kubeconfig: orNull(text('Path of the kubeconfig')),
      context: orNull(text('Context used')),
      allowContext: orNull(text('Context that the user allowed')),
      namespace: orNull(text('Namespace worked in')),
      loadImages: list(text('Image name'), 'Local images loaded into the nodes'),
      expose: list(text('app or redis'), 'What was given a LoadBalancer on request'),
      sourceRanges: list(text('CIDR'), 'Addresses that the added LoadBalancers admit'),
      serviceAnnotations: list(text('KEY=VALUE'), 'Annotations of the added LoadBalancers'),
    },
    ['expose', 'sourceRanges', 'serviceAnnotations'],
  ),
  setup: object('What was deployed', setupProperties, [
    'set',
    'releaseName',
    'storageClass',
    'authUser',
    'sentinelAuth',
    'tls',
    'tlsClient',
    'container',
    'port',
    'existing',
    'steps',
  ]),
  faults: object('What was broken', faultProperties, [
    'awayMs',
    'target',
    'steps',
    'repetitions',
    'minutes',
    'jitterMs',
    'toImages',
    'operator',
    'keepGoing',
  ]),
  load: object(
    'The load',
    {
      rate: number('Requests over all keys, 1/s'),
      requestTimeoutMs: number('Timeout of a request, ms'),
      maxInFlight: count('Highest number of requests in flight, number'),
      service: orNull(text('LoadBalancer Service of the user’s app')),
      pattern: orNull(text('Regular expression for the number on the user’s page')),
      port: orNull(text('Port of that Service, name or number; null: found')),
      path: orNull(text('Path of the user’s page; null: /')),
      key: orNull(text('Key that the user’s page counts under; null: found')),
      through: text('Service at which our own app is a plain client'),
      waitReplicas: count('Replicas that our own app waits for, number'),
      pods: count('Pods of our own app, number'),
    },
    ['port', 'path', 'key', 'through', 'waitReplicas', 'pods'],
  ),
  assert: object(
    'What had to hold',
    {
      outageBudgetMs: orNull(
        number('Longest outage allowed, ms; null: the prediction’s upper end + 3 s'),
      ),
      greenWithinMs: orNull(
        number('Longest time until all is green, ms; null: 60 s and what the pods’ probes allow'),
      ),
      loss: oneOf(['strict', 'window'], 'Whether any acknowledged write may be lost'),
      mustFail: list(oneOf(checkIds, 'Check'), 'Checks that must be red for the run to pass'),
    },
    ['greenWithinMs', 'mustFail'],
  ),
  seed: number('Seed of all choices'),
  reportDir: text('Report folder'),
  keep: oneOf(['always', 'on-failure', 'never'], 'When the set-up is kept'),
});
