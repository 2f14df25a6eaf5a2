/** The Kubernetes objects of a design. */
import type { Design } from './bases.ts';
import {
  addressOf,
  clientTopology,
  configFile,
  masterName,
  namesOf,
  password,
  proxyConfig,
  sentinelPort,
  sentinelStart,
  serverProbes,
  serverStart,
  serviceOf,
} from './servers.ts';

const metricsPort = 9121;
const otherPassword = 'of-another-store';
const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } };

export function objectsOf(design: Design): object[] {
  const { name } = namesOf(design);
  const secret = object('v1', 'Secret', `${name}-auth`, {
    stringData: {
      REDIS_PASSWORD: password,
      ...(design.hasSharedSecret && { DATABASE_PASSWORD: otherPassword }),
    },
  });
  return [
    ...when(hasSecret(design), secret),
    ...services(design),
    ...redisWorkload(design, 'server'),
    ...when(design.hasReplicaWorkload, ...redisWorkload(design, 'replica')),
    ...when(
      design.topology === 'sentinel' && !design.hasSidecarSentinels,
      ...redisWorkload(design, 'sentinel'),
    ),
    ...when(design.proxyPort, ...proxy(design)),
    ...when(design.hasPolicy, policy(design)),
    ...when(design.hasWorker, ...worker(design)),
    ...when(design.web, web(design), service('web', { app: 'web' }, 'http', 80)),
    ...when(
      design.hasUnrelated,
      unrelated(design),
      service('archive', { app: 'archive' }, 'sql', 5432),
    ),
  ];
}

function hasSecret({ passwordIn }: Design): boolean {
  return passwordIn !== undefined && passwordIn !== 'literal';
}

function when(condition: unknown, ...items: object[]): object[] {
  return condition ? items : [];
}

function object(apiVersion: string, kind: string, name: string, body: object): object {
  return { apiVersion, kind, metadata: { name }, ...body };
}

function service(name: string, selector: object, target: string, port: number, more = {}): object {
  const ports = [{ name: target, port, targetPort: target }];
  return object('v1', 'Service', name, { spec: { selector, ports, ...more } });
}

function workload(kind: string, name: string, labels: object, pod: object, more = {}): object {
  const template = { metadata: { labels }, spec: pod };
  return object('apps/v1', kind, name, {
    spec: { selector: { matchLabels: labels }, template, ...more },
  });
}

type Component = 'server' | 'replica' | 'sentinel';

function labelsOf(design: Design, component?: Component): object {
  return { [design.labelKey]: namesOf(design).name, component };
}

function services(design: Design): object[] {
  const { topology, port, hasReplicaWorkload, hasSidecarSentinels } = design;
  const { name, headless, sentinels } = namesOf(design);
  const address = serviceOf(design);
  const wrongTarget = { ports: [{ name: 'redis', port: address.port, targetPort: port + 1 }] };
  const isSentinel = topology === 'sentinel';
  const servers = labelsOf(design, hasReplicaWorkload ? undefined : 'server');
  const role = (component: Component, ordinal: number): object => {
    if (topology !== 'replicated') return servers;
    const pod = { 'statefulset.kubernetes.io/pod-name': `${name}-${ordinal}` };
    return hasReplicaWorkload ? labelsOf(design, component) : pod;
  };
  const sentinelPods = hasSidecarSentinels ? servers : labelsOf(design, 'sentinel');
  const ofPods = { clusterIP: 'None', publishNotReadyAddresses: true };
  return [
    isSentinel
      ? service(address.host, sentinelPods, 'sentinel', address.port)
      : service(
          address.host,
          role('server', 0),
          'redis',
          address.port,
          design.hasWrongTargetPort && wrongTarget,
        ),
    ...when(hasHeadless(design), service(headless, servers, 'redis', port, ofPods)),
    ...when(
      isSentinel && !hasSidecarSentinels,
      service(sentinels, sentinelPods, 'sentinel', sentinelPort, ofPods),
    ),
    ...when(
      design.readSuffix,
      service(`${name}-${design.readSuffix}`, role('replica', 1), 'redis', port),
    ),
    ...when(
      design.hasPinnedService,
      service(
        `${name}-writer`,
        { 'statefulset.kubernetes.io/pod-name': `${name}-0` },
        'redis',
        port,
      ),
    ),
    ...when(design.hasExporter, service(`${name}-metrics`, servers, 'metrics', metricsPort)),
  ];
}

function hasHeadless({ topology, headlessSuffix }: Design): boolean {
  return headlessSuffix !== undefined || topology === 'replicated' || topology === 'sentinel';
}

function passwordVariable(design: Design): object[] {
  const name = 'REDIS_PASSWORD';
  const secretKeyRef = { name: `${namesOf(design).name}-auth`, key: name };
  const source =
    design.passwordIn === 'literal' ? { value: password } : { valueFrom: { secretKeyRef } };
  return when(design.passwordIn, { name, ...source });
}

/** The pod of servers or Sentinels, and the files of its ConfigMap. */
function redisPod(
  design: Design,
  component: Component,
  name: string,
): { pod: object; files: object } {
  const { image, passwordIn, settingsIn } = design;
  const secretName = `${namesOf(design).name}-auth`;
  const hasServer = component !== 'sentinel';
  const hasConfig = hasServer && (settingsIn === 'config-map' || settingsIn === 'init-container');
  const files: Record<string, string> = hasConfig ? { 'redis.conf': configFile(design) } : {};
  const volumes = Object.entries({
    ...(design.isDeployment && { data: { persistentVolumeClaim: { claimName: name } } }),
    ...(design.storage === 'empty-dir' && { data: { emptyDir: {} } }),
    ...((hasConfig || design.hasScriptFile) && { conf: { configMap: { name } } }),
    ...(passwordIn === 'file' && { secret: { secret: { secretName } } }),
    work: { emptyDir: {} },
  }).map(([name, source]) => ({ name, ...source }));
  const mounted = new Set(['data', ...volumes.map(({ name }) => name)]);
  const volumeMounts = [...mounted].map((name) => ({ name, mountPath: `/${name}` }));
  const field = (name: string, fieldPath: string): object => ({
    name,
    valueFrom: { fieldRef: { fieldPath } },
  });
  const container = (
    name: string,
    port: number,
    start: string[] | string,
    probes: object,
  ): object => {
    if (design.hasScriptFile) files[`${name}.sh`] = String(start);
    const command = design.hasScriptFile ? ['sh', `/conf/${name}.sh`] : ['sh', '-c', start];
    return {
      name,
      image,
      ...(Array.isArray(start) ? { args: start } : { command }),
      env: [
        ...when(passwordIn === 'variable', ...passwordVariable(design)),
        ...when(design.podName === '$POD_NAME', field('POD_NAME', 'metadata.name')),
        ...when(design.topology === 'cluster', field('POD_IP', 'status.podIP')),
      ],
      envFrom: when(passwordIn === 'env-from', { secretRef: { name: secretName } }),
      ports: [{ name, containerPort: port }],
      volumeMounts,
      ...probes,
    };
  };
  const containers = when(hasServer && design.hasExporter, exporter(design));
  if (hasServer) {
    const start = serverStart(design, component === 'replica');
    containers.push(container('redis', design.port, start, serverProbes(design)));
  }
  if (!hasServer || design.hasSidecarSentinels) {
    const readinessProbe = { tcpSocket: { port: sentinelPort }, periodSeconds: 2 };
    containers.push(container('sentinel', sentinelPort, sentinelStart(design), { readinessProbe }));
  }
  const copy = {
    name: 'config',
    image,
    command: ['cp', '/conf/redis.conf', '/work/'],
    volumeMounts,
  };
  const apart = {
    topologyKey: 'kubernetes.io/hostname',
    labelSelector: { matchLabels: labelsOf(design, component) },
  };
  const pod = {
    initContainers: when(hasServer && settingsIn === 'init-container', copy),
    containers,
    volumes,
    ...(design.lacksExec && { terminationGracePeriodSeconds: 5 }),
    ...(design.isNonRootPod && { securityContext: { runAsUser: 1001, fsGroup: 1001 } }),
    ...(design.topology === 'sentinel' && {
      dnsConfig: { options: [{ name: 'ndots', value: '2' }] },
    }),
    ...(/^(node|zone)-/.test(design.row) && {
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [apart] } },
    }),
  };
  return { pod, files };
}

function redisWorkload(design: Design, component: Component): object[] {
  const names = namesOf(design);
  const name = component === 'server' ? names.name : `${names.name}-${component}`;
  const labels = labelsOf(design, component);
  const { pod, files } = redisPod(design, component, name);
  const configMap = when(
    Object.keys(files).length,
    object('v1', 'ConfigMap', name, { data: files }),
  );
  const hasClaim = design.storage !== 'empty-dir';
  if (design.isDeployment) {
    return [
      ...configMap,
      ...when(hasClaim, object('v1', 'PersistentVolumeClaim', name, { spec: claim })),
      // A rolling update runs two servers on one claim.
      workload('Deployment', name, labels, pod, {
        strategy: { type: design.hasRollingUpdate ? 'RollingUpdate' : 'Recreate' },
      }),
    ];
  }
  const counts = {
    single: 1,
    replicated: design.hasReplicaWorkload ? 1 : 2,
    sentinel: 3,
    cluster: 6,
  };
  const ofServers = hasHeadless(design) ? names.headless : names.service;
  const statefulSet = workload('StatefulSet', name, labels, pod, {
    serviceName: component === 'sentinel' ? names.sentinels : ofServers,
    replicas: counts[design.topology],
    podManagementPolicy: 'Parallel',
    volumeClaimTemplates: when(hasClaim, { metadata: { name: 'data' }, spec: claim }),
  });
  return [...configMap, statefulSet];
}

function exporter(design: Design): object {
  const address = { name: 'REDIS_ADDR', value: `redis://localhost:${design.port}` };
  return {
    name: 'metrics',
    image: 'oliver006/redis_exporter:v1',
    env: [address, ...passwordVariable(design)],
    ports: [{ name: 'metrics', containerPort: metricsPort }],
  };
}

function policy(design: Design): object {
  const podSelector = { matchLabels: labelsOf(design) };
  const from = [{ podSelector }, { podSelector: { matchLabels: { tier: 'backend' } } }];
  const ports = [design.port, design.port + 10_000, sentinelPort].map((port) => ({ port }));
  const ingress = [{ from, ports }, { ports: [{ port: metricsPort }] }];
  return object('networking.k8s.io/v1', 'NetworkPolicy', namesOf(design).name, {
    spec: { podSelector, ingress },
  });
}

function app(name: string, container: object, more = {}): object {
  const pod = { terminationGracePeriodSeconds: 1, containers: [{ name, ...container }], ...more };
  return workload('Deployment', name, { app: name, tier: 'backend' }, pod);
}

function proxy(design: Design): object[] {
  const { host: name, port } = addressOf(design);
  const container = {
    image: 'haproxy:3.0',
    command: ['haproxy', '-db', '-f', '/conf/haproxy.cfg'],
    env: passwordVariable(design),
    volumeMounts: [{ name: 'conf', mountPath: '/conf' }],
  };
  const logs = { name: 'logs', image: 'python:3.13', command: ['sleep', '86400'] };
  const containers = design.hasProxySidecar
    ? [{ name, ...container }, logs]
    : [{ name, ...container, ports: [{ name: 'redis', containerPort: port }] }];
  return [
    object('v1', 'ConfigMap', name, { data: { 'haproxy.cfg': proxyConfig(design) } }),
    app(name, container, { containers, volumes: [{ name: 'conf', configMap: { name } }] }),
    service(name, { app: name }, 'redis', port, design.hasProxySidecar && { ports: [{ port }] }),
  ];
}

function clientVariables(design: Design): object[] {
  const { host, port } = addressOf(design);
  return [
    { name: 'REDIS_HOST', value: host },
    { name: 'REDIS_PORT', value: String(port) },
    ...passwordVariable(design),
  ];
}

/** How a container gets a setting, and the shell expression that reads it there. */
interface Given {
  readonly read: string;
  readonly env?: object[];
  /** The content of the worker's ConfigMap. */
  readonly data?: object;
}

function workerAddress(design: Design, asksSentinels: boolean): Given {
  const { host, port } = design.hasPinnedService
    ? { host: `${namesOf(design).name}-writer`, port: design.port }
    : addressOf(design);
  const login = design.passwordIn && design.loginIn === 'url' ? ':$(TOKEN)@' : '';
  const url = asksSentinels
    ? `redis+sentinel://${login}${host}:${port}/${masterName}`
    : `redis://${login}${host}:${port}/0`;
  const data = { REDIS_HOST: host, REDIS_PORT: String(port) };
  const read = '$REDIS_HOST:$REDIS_PORT';
  return {
    variables: { read, env: Object.entries(data).map(([name, value]) => ({ name, value })) },
    'env-from': { read, data },
    'host-and-port': {
      read: '$REDIS_ADDR',
      env: [{ name: 'REDIS_ADDR', value: `${host}:${port}` }],
    },
    url: {
      read: '$(echo "$BROKER_URL" | cut -d/ -f3 | cut -d@ -f2)',
      env: [{ name: 'BROKER_URL', value: url }],
    },
    file: {
      read: `$(sed -n 's/.*: //p' /settings/app.yaml | paste -sd:)`,
      data: { 'app.yaml': `redis:\n  host: ${host}\n  port: ${port}\n` },
    },
  }[login ? 'url' : (design.addressIn ?? 'variables')];
}

function workerLogin(design: Design): Given {
  const { loginIn } = design;
  if (loginIn === 'file' && hasSecret(design)) return { read: '$(cat /secret/REDIS_PASSWORD)' };
  const name = loginIn ? 'TOKEN' : 'REDIS_PASSWORD';
  return { read: `$${name}`, env: passwordVariable(design).map((one) => ({ ...one, name })) };
}

/** Connects anew for each write, so it survives every fault that its route does. */
function worker(design: Design): object[] {
  const name = 'worker';
  const asksSentinels = clientTopology(design) === 'sentinel' && !design.hasPinnedService;
  const [address, login] = [workerAddress(design, asksSentinels), workerLogin(design)];
  const cli = `timeout 2 ${namesOf(design).cli}`;
  const given = `-h "\${at%:*}" -p "\${at#*:}"`;
  const asked = `-h "$(${cli} ${given} sentinel get-master-addr-by-name ${masterName} | head -n 1)" -p ${design.port}`;
  const auth = design.passwordIn ? `REDISCLI_AUTH="${login.read}" ` : '';
  const write = `${auth}${cli} -c ${asksSentinels ? asked : given} set heartbeat "$(date)"`;
  const volumes = Object.entries({
    ...(address.data && design.addressIn === 'file' && { settings: { configMap: { name } } }),
    ...(!login.env && { secret: { secret: { secretName: `${namesOf(design).name}-auth` } } }),
  }).map(([name, source]) => ({ name, ...source }));
  const container = {
    image: design.image,
    command: ['sh', '-c', `at=${address.read}\nwhile true; do ${write}; sleep 1; done`],
    env: [...(login.env ?? []), ...(address.env ?? [])],
    envFrom: when(address.data && design.addressIn === 'env-from', { configMapRef: { name } }),
    volumeMounts: volumes.map(({ name }) => ({ name, mountPath: `/${name}` })),
  };
  return [
    ...when(address.data, object('v1', 'ConfigMap', name, { data: address.data })),
    ...when(design.hasPodRights, ...podRights(name)),
    app(name, container, { volumes, ...(design.hasPodRights && { serviceAccountName: name }) }),
  ];
}

function podRights(name: string): object[] {
  const apiGroup = 'rbac.authorization.k8s.io';
  const rules = [{ apiGroups: [''], resources: ['pods'], verbs: ['create', 'patch', 'delete'] }];
  return [
    object('v1', 'ServiceAccount', name, {}),
    object(`${apiGroup}/v1`, 'Role', name, { rules }),
    object(`${apiGroup}/v1`, 'RoleBinding', name, {
      roleRef: { apiGroup, kind: 'Role', name },
      subjects: [{ kind: 'ServiceAccount', name }],
    }),
  ];
}

/** A page that writes to Redis over a connection that it keeps. */
function web(design: Design): object {
  const program = `import http.server, os, socket
link = None
def send(command):
    link.sendall(command.encode() + b"\\r\\n")
    if link.recv(512) != b"+OK\\r\\n": raise OSError("not written")
class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        global link
        try:
            if not link:
                link = socket.create_connection((os.environ["REDIS_HOST"], os.environ["REDIS_PORT"]), 0.1)
                link.settimeout(5)
                if "REDIS_PASSWORD" in os.environ: send("AUTH " + os.environ["REDIS_PASSWORD"])
            send("SET visited yes")
            self.send_response(200)
        except OSError:
            ${design.web === 'reconnects' ? 'link = None' : 'pass'}
            self.send_response(503)
        self.end_headers()
http.server.HTTPServer.request_queue_size = 128
http.server.HTTPServer(("", 8000), Page).serve_forever()
`;
  return app('web', {
    image: 'python:3.13',
    command: ['python3', '-c', program],
    env: clientVariables(design),
    ports: [{ name: 'http', containerPort: 8000 }],
    readinessProbe: { tcpSocket: { port: 8000 }, periodSeconds: 2 },
  });
}

function unrelated(design: Design): object {
  const name = 'DATABASE_PASSWORD';
  const secretKeyRef = { name: `${namesOf(design).name}-auth`, key: name };
  const isShared = design.hasSharedSecret && hasSecret(design);
  return app('archive', {
    image: 'node:26-slim',
    command: ['sleep', '86400'],
    env: [{ name, ...(isShared ? { valueFrom: { secretKeyRef } } : { value: otherPassword }) }],
    ports: [{ name: 'sql', containerPort: 5432 }],
  });
}
