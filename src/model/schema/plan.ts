import type { TargetSpec } from '../target.ts';
import { checkIds } from '../verdict/checks.ts';
import {
  exposables,
  faultClasses,
  faultNames,
  providerNames,
  returnTimes,
  topologyNames,
  triggers,
} from './names.ts';
import {
  count,
  dictionary,
  flag,
  list,
  migrated,
  migratedList,
  number,
  object,
  oneOf,
  openUnion,
  optional,
  orNull,
  text,
} from './nodes.ts';
import { probePlan } from './probe-plan.ts';
import { workloadKinds } from './workloads.ts';

/** Where to find a password. */
type PasswordSource =
  | { readonly kind: 'env'; readonly variable: string }
  | { readonly kind: 'secret'; readonly name: string; readonly key: string };

/**
 * Where to find a certificate: in a Secret that the servers mount (`auto`), a key in one of the
 * manifests' Secrets, or a file.
 */
export type CertificateSource =
  | { readonly kind: 'auto' }
  | { readonly kind: 'secret'; readonly name: string; readonly key: string }
  | { readonly kind: 'file'; readonly path: string };

/** Where to find a certificate and its private key: two keys in a Secret, or two files. */
export type KeyPairSource =
  | {
      readonly kind: 'secret';
      readonly name: string;
      readonly certificate: string;
      readonly key: string;
    }
  | { readonly kind: 'file'; readonly certificate: string; readonly key: string };

const image = object('An image and its replacement', {
  from: text('Name in the manifests'),
  to: text('Name that runs instead'),
});

const passwordSource = (title: string) =>
  openUnion<PasswordSource>(object(title, { kind: oneOf(['env', 'secret'], 'Kind of source') }));

const passwordPlace = object('Where a password is, never the password', {
  place: text('Object, with its key or variable'),
  index: count('Which of the possible passwords there, number'),
});

const foundLogin = object('The login that the servers accepted, where no flag gave it', {
  user: orNull(text('ACL user; null: the default user')),
  servers: orNull(passwordPlace),
  sentinels: orNull(passwordPlace),
  sentinelUser: optional(text('ACL user of the Sentinels’ own password; absent: the default user')),
});

const certificate = (title: string) =>
  object(title, { kind: oneOf(['auto', 'secret', 'file'], 'Kind of source') });

const awaited = object('An object and its condition', {
  kind: text('Kind'),
  name: text('Name'),
  condition: text('Condition that is True'),
});

const chartOptions = {
  repo: optional(text('URL of the chart’s repository')),
  chartVersion: optional(text('Version of the chart that was asked for')),
  set: optional(list(text('KEY=VALUE'), 'Single values of the chart')),
  setString: optional(list(text('KEY=VALUE'), 'Single values that stay strings')),
  setFile: optional(list(text('KEY=FILE'), 'Single values read from files')),
  releaseName: optional(text('Name of the chart’s release')),
};

const setupStep = object('Something installed before the set-up', {
  manifests: optional(text('Path of manifests')),
  chart: optional(text('Helm chart')),
  command: optional(text('Command for a shell')),
  namespace: optional(text('Namespace of the step')),
  values: optional(list(text('File'), 'Values of the chart')),
  ...chartOptions,
  waitFor: optional(list(awaited, 'What had to be ready before the next step')),
});

const target = openUnion<TargetSpec>(
  object('The victim to choose', {
    kind: text('Form of the target, such as master-of'),
    key: optional(text('Key of master-of and replica-of')),
    slot: optional(count('Slot of master-of-slot and replica-of-slot, number')),
    name: optional(text('Pod name of pod')),
  }),
);

const render = object('The command that prints the manifests', {
  command: text('Command for a shell'),
  watch: list(text('File, folder or glob'), 'What decides how production runs Redis'),
  sha256: optional(text('Digest of the rendering of the run that is replayed')),
  folder: optional(text('The base’s checkout, if the command ran there')),
});

const step = object('One fault of several', {
  fault: oneOf(faultNames, 'Fault'),
  target: orNull(target),
  hold: oneOf(['auto', 'none'], 'Whether a deleted pod is kept down until a promotion'),
  awayMs: orNull(number('How long a held pod stays down after the promotion, ms')),
  graceSeconds: orNull(number('Grace period of deletes, s; null: the pod’s own')),
  strength: optional(text('Strength with its unit, such as 200ms or 30%; absent: the fault’s own')),
  durationMs: optional(number('How long the fault lasts, ms; absent: the fault’s own')),
  return: optional(oneOf(returnTimes, 'When the killed or deleted master comes back')),
  pauseMs: number('Pause before the fault, ms'),
  mustFail: list(oneOf(checkIds, 'Check'), 'Checks that must fail after it'),
  overlap: optional(flag('Whether it began while the step before it was in force')),
  when: optional(oneOf(triggers, 'The state of the steps before it for which it waited')),
  crash: optional(
    flag('Whether it counts as a crash, after which a lone server may return to its last snapshot'),
  ),
  forcesElection: optional(
    flag('True when it decides only the promotion, the built-in load’s outage and lost data'),
  ),
  byDefault: optional(
    flag('True when the run chose it, and so may adapt its hold or leave it out after a failure'),
  ),
});

export const faultList = object('The faults that the plan stands for on this set-up', {
  steps: list(step, 'The faults, done in turn'),
  repetitions: count('How often at least the steps are done, number'),
  minutes: orNull(number('How long they are repeated, min')),
});

const client = object('A client library under load', {
  name: text('Library; all: every one that can run'),
  tuned: flag('Whether it has the proven options in place of its defaults'),
  version: optional(text('Version; absent: the pinned one')),
  options: optional(dictionary('The user’s own options, by the library’s names')),
  informational: optional(flag('True when it does not count for the verdict')),
});

/** The plan as it was carried out, with all defaults filled in. */
export const plan = object('The plan as carried out', {
  provider: object('Where it ran', {
    name: oneOf([...providerNames, 'auto'], 'Provider asked for'),
    nodes: count('Nodes of the cluster, number'),
    singleNode: optional(flag('True when one node was asked for, so that kind gets no more')),
    zones: optional(count('Zones over which the workers are labelled, number')),
    notReadyAfterMs: orNull(number('Silence before a lost node is NotReady, ms; null: 50 s')),
    evictAfterMs: orNull(number('From NotReady to the deletion of its pods, ms; null: 300 s')),
    nodeImage: orNull(text('kind node image')),
    kindVersion: orNull(text('kind version')),
    reuseCluster: optional(text('Name of the kind cluster that is kept for later runs')),
    confine: optional(flag('Whether the pods were to stay inside the test cluster')),
    kubeconfig: orNull(text('Path of the kubeconfig')),
    context: orNull(text('Context used')),
    allowContext: orNull(text('Context that the user allowed')),
    namespace: orNull(text('Namespace worked in')),
    loadImages: list(text('Image name'), 'Local images loaded into the nodes'),
    expose: optional(
      list(
        oneOf(
          exposables,
          'The user’s internal app, the other Services, or outside names and addresses',
        ),
        'What was exposed on request',
      ),
    ),
    sourceRanges: optional(list(text('CIDR'), 'Addresses that the added LoadBalancers admit')),
    serviceAnnotations: optional(list(text('KEY=VALUE'), 'Annotations of the added LoadBalancers')),
    podPatch: optional(text('Path of the patch for the pods that the run adds')),
  }),
  setup: object('What was deployed', {
    topology: orNull(oneOf(topologyNames, 'Topology; null: read from the servers')),
    manifests: orNull(
      text('Path of the user’s manifests; null: the shipped ones; <rendering>: see render'),
    ),
    render: optional(render),
    runRender: optional(flag('Whether the command may run; never stored')),
    assumes: optional(list(text('Assumption'), 'What the plan’s author assumed about production')),
    chart: orNull(text('Helm chart')),
    values: migratedList(
      text('File'),
      'Values of the chart; a list, except in reports of the first release',
    ),
    ...chartOptions,
    site: optional(text('Folder from which a cluster gets the GitOps release')),
    runHelmfile: optional(flag('Whether helmfile was allowed to evaluate a templated Helmfile')),
    helmfileEnvironment: optional(text('Environment for which a Helmfile was read')),
    onlyRedis: optional(flag('Whether only Redis and what it depends on was deployed')),
    dropFields: optional(list(text('PARENT.FIELD'), 'Unknown fields that the test drops')),
    include: optional(list(text('KIND/NAME'), 'Objects that were deployed with it on request')),
    exclude: optional(list(text('KIND/NAME'), 'Workloads that were left out on request')),
    mayLackExcluded: optional(flag('Whether exclude may name a workload of another set-up')),
    images: list(image, 'Replaced images'),
    nodeTimeoutMs: orNull(number('Node timeout of the shipped manifests, ms')),
    storageClass: optional(text('StorageClass of the shipped manifests’ claims')),
    form: oneOf(['auto', 'tool', 'self'], 'Who forms the cluster'),
    clusterReplicas: optional(count('Replicas of each master when the tool forms it, number')),
    auth: orNull(passwordSource('Where the password comes from, never the password')),
    authUser: optional(orNull(text('ACL user to log in as; null: the default user'))),
    sentinelAuth: optional(orNull(passwordSource('Where the Sentinels’ own password comes from'))),
    foundLogin: optional(foundLogin),
    tls: optional(
      orNull(
        openUnion<CertificateSource>(
          certificate('Where the CA of the servers’ certificates is; null: no TLS'),
        ),
      ),
    ),
    tlsClient: optional(
      orNull(
        openUnion<KeyPairSource>(certificate('Where our own certificate and key are; null: none')),
      ),
    ),
    selector: orNull(text('Label selector of the Redis pods')),
    container: optional(
      orNull(text('Container of the Redis pods that runs the server; null: found')),
    ),
    port: optional(orNull(count('Port of the Redis servers; null: found'))),
    existing: optional(flag('Whether the set-up existed already')),
    steps: optional(list(setupStep, 'What was installed before it')),
    drill: optional(
      object('Present for the set-up of a restore drill, whatever the faults of this run', {
        held: list(text('KIND/NAME'), 'The Jobs and CronJobs that only the run may start'),
      }),
    ),
  }),
  faults: object('The faults to inject', {
    name: oneOf(faultNames, 'Fault'),
    hold: oneOf(['auto', 'none'], 'Whether a deleted pod is kept down until a promotion'),
    awayMs: migrated(
      orNull(
        number(
          'How long a held pod stays down after the promotion, ms; null: 5 s or the node timeout',
        ),
      ),
    ),
    graceSeconds: orNull(number('Grace period of deletes, s; null: the pod’s own')),
    failovers: orNull(count('Faults, one after the other, number; null: as the topology needs')),
    assertOnly: flag('Whether the run only checks, with no fault and no load'),
    claims: list(oneOf(faultClasses, 'Fault class'), 'Classes that the set-up claims to survive'),
    target: optional(orNull(target)),
    steps: optional(list(step, 'Faults done in turn; empty: the one above')),
    repetitions: optional(count('How often the steps are done, number')),
    minutes: optional(orNull(number('How long faults are injected, min'))),
    jitterMs: optional(number('Longest random wait before a fault, ms')),
    toImages: optional(list(image, 'Images that an upgrade changes the servers to')),
    toManifests: optional(text('Path of the manifests that upgrade rolls out')),
    toChart: optional(text('Helm chart that upgrade rolls out')),
    toChartVersion: optional(text('Version of the chart that upgrade rolls out')),
    toValues: optional(list(text('File'), 'Values of the chart after the upgrade')),
    toSet: optional(list(text('KEY=VALUE'), 'Single values that the upgrade adds')),
    toSteps: optional(list(setupStep, 'The set-up’s steps after the upgrade')),
    fromBase: optional(flag('Whether the Action added this upgrade from a pull request’s base')),
    isControl: optional(flag('Whether this restart of the base is compared with that upgrade')),
    endsAtFailureFrom: optional(
      count('For a repeat: the number of the fault from which on a failure ends the faults'),
    ),
    skipsOwnRestart: optional(
      flag('Whether that upgrade restarts no server that it does not affect'),
    ),
    toRender: optional(render),
    toLogin: optional(
      object('The login after that upgrade, for a base that needs none', {
        auth: optional(passwordSource('Where the password comes from')),
        authUser: optional(text('ACL user to log in as')),
        sentinelAuth: optional(passwordSource('Where the Sentinels’ own password comes from')),
        foundLogin: optional(foundLogin),
      }),
    ),
    operator: optional(orNull(text('Deployment of the operator; null: found'))),
    backup: optional(text('CronJob that makes the backup')),
    restore: optional(text('Job that restores the backup')),
    named: optional(
      flag('Whether the user asked for master-delete by name, where that changes the run'),
    ),
    attempts: optional(count('Most attempts at an undecided fault, number; absent: 1')),
    crash: optional(
      flag('What the user wrote: true makes every sudden death a crash; false adds none'),
    ),
    defaultCrash: optional(flag('True when the default faults end with a crash that nobody wrote')),
    defaultClaims: optional(
      flag('True when nobody wrote the claims, so that a suite may add to them'),
    ),
    keepGoing: optional(flag('Whether faults go on after a contradiction')),
  }),
  load: object('The load', {
    workload: optional(oneOf(workloadKinds, 'What the requests do; absent: counter')),
    rate: number('Requests over all keys, 1/s'),
    requestTimeoutMs: number('Timeout of a request, ms'),
    maxInFlight: count('Highest number of requests in flight, number'),
    service: orNull(text('LoadBalancer Service of the user’s app')),
    pattern: orNull(text('Regular expression for the number on the user’s page')),
    port: migrated(orNull(text('Port of that Service, name or number; null: found'))),
    path: migrated(orNull(text('Path of the user’s page; null: /'))),
    key: migrated(orNull(text('Key that the user’s page counts under; null: found'))),
    generators: optional(count('Pods that send the load, number; absent: the run sends it')),
    through: optional(text('Service at which our own app is a plain client')),
    waitReplicas: optional(count('Replicas that our own app waits for, number')),
    pods: optional(count('Pods of our own app, number')),
    clients: optional(list(client, 'Client libraries that ran beside the app')),
    dataBytes: optional(count('Data written before the load, bytes; absent: the default set')),
    dataChurn: optional(number('Keys of that data that are rewritten, 1/s')),
  }),
  probes: optional(list(probePlan, 'What was tried again and again through the faults')),
  assert: object('What had to hold', {
    outageBudgetMs: orNull(
      number('Longest outage allowed, ms; null: the prediction’s upper end + 3 s'),
    ),
    greenWithinMs: optional(
      orNull(
        number(
          'Longest time until the set-up is healthy, ms; null: 60 s and what the pods’ probes allow',
        ),
      ),
    ),
    subscribers: optional(
      list(text('Channel, or prefix with *'), 'Subscriptions that must resume'),
    ),
    projectToBytes: optional(count('Size of the data to project the measured rates to, bytes')),
    loss: oneOf(['strict', 'window', 'any'], 'Which acknowledged writes may be lost'),
    restoreLossMs: optional(number('Most that a restore may lose of the latest writes, ms')),
    blockRegressions: optional(
      flag('Only in reports of 1.8.0: whether its required check blocked a worse failover'),
    ),
    acceptRegression: optional(text('Why one change may make the failover worse')),
    mustFail: optional(list(oneOf(checkIds, 'Check'), 'Checks that must fail for the run to pass')),
  }),
  seed: number('Seed of all choices'),
  reportDir: text('Report folder'),
  compress: optional(flag('Whether histories are stored with gzip')),
  keep: oneOf(['always', 'on-failure', 'never'], 'When the set-up is kept'),
});
