import { spreadKeysOf } from '../../kube/pod-template.ts';
import { keepsRunning } from '../../kube/resolved/containers.ts';
import { isPersistent, mountAt } from '../../kube/resolved/mounts.ts';
import type { Container } from '../../kube/resolved/pod.ts';
import { fieldOf } from '../../kube/resolved/value.ts';
import { portNumber, portsOf } from '../../kube/service-ports.ts';
import { memoryLimitBytes } from '../../kube/validation/quantity.ts';
import { defaultWord, usualSpelling } from '../../model/directives.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { graceSecondsOf, replicasOf } from '../../model/kube/workload.ts';
import {
  type DataFacts,
  recordedSettings,
  type ServerFacts,
  type SettingFacts,
  secretSettings,
} from '../../model/server-facts.ts';
import { plainWord } from '../../model/text/shell-word.ts';
import { cliCall } from '../../redis/cli.ts';
import { mayClearData, mayRestoreData } from './data-at-start.ts';
import { likelyDataFolder, likelyLines, likelyNumber } from './likely.ts';
import { addressRewrites, getsNoPassword, nodesConfOf } from './mistakes.ts';
import { probesOf, probeWords } from './probe-facts.ts';
import { scriptFacts } from './script-facts.ts';
import { type Server, settingValue } from './server.ts';
import { fileName, hasShell, passwordFacts, startFacts } from './start-facts.ts';
import { isAfterArrivalOf, needsSaveFlags } from './version.ts';

const requiredAntiAffinity = [
  'affinity',
  'podAntiAffinity',
  'requiredDuringSchedulingIgnoredDuringExecution',
];

/**
 * `services` are those that select the server's pods. Null for a server whose names Kubernetes
 * would refuse.
 */
export function factsOf(
  server: Server,
  services: readonly KubeObject[],
  exporter: Container | undefined,
): ServerFacts | null {
  const { kind, workload, container, settings } = server;
  const [name, containerName] = [plainWord(workload.metadata.name), plainWord(container.name)];
  if (name === null || containerName === null) return null;
  const { port, cli } = clientOf(server);
  const nodesConf = plainWord(nodesConfOf(server));
  const announced = server.setting('cluster-announce-ip');
  const exporterName = plainWord(exporter?.name);
  return {
    kind,
    workload: { kind: workload.kind, name, namespace: plainWord(workload.metadata.namespace) },
    replicas: server.replicas,
    labels: selectingLabels(server),
    podDomain: podDomainOf(workload, services),
    service: plainWord(services.find((one) => leadsTo(one, port, container))?.metadata.name),
    container: containerName,
    fields: [
      ...fieldsOf('container', container.spec),
      ...fieldsOf('container.resources.requests', asMap(asMap(container.spec.resources).requests)),
      ...fieldsOf('pod', container.pod),
      ...fieldsOf('pod.securityContext', asMap(container.pod.securityContext)),
      ...fieldsOf('workload', asMap(workload.spec)),
    ],
    port,
    cli,
    login: server.login().by,
    password: passwordFacts(server),
    podIpVariable: plainWord(podIpVariableOf(container)),
    announcesPodIp: announced.state === 'set' && announced.isPodAddress,
    start: startFacts(server),
    configPath: plainWord(settings.file),
    configFile: settings.fileOrigin && fileName(settings.fileOrigin),
    settings: settingsOf(server),
    masterName: kind === 'sentinel' ? masterNameOf(server) : null,
    data: dataOf(server),
    hasClaim: claimNames(server).length > 0,
    nodesConf:
      nodesConf === null
        ? null
        : {
            path: nodesConf,
            isPersistent: isPersistent(container, nodesConf),
            isRewritten: addressRewrites(server).length > 0,
          },
    memoryLimitBytes: memoryLimitBytes(container.spec) || null,
    maxmemoryBytes: settingValue(server, 'maxmemory') || null,
    runAs: { user: idOf(container, 'runAsUser'), group: idOf(container, 'runAsGroup') },
    spreadKeys: spreadKeysOf(container.pod),
    gracePeriodSeconds: graceSecondsOf(container.pod),
    setsNdots: asList(asMap(container.pod.dnsConfig).options).some(
      (one) => asMap(one).name === 'ndots',
    ),
    mustBeApart: asList(valueAt(container.pod, requiredAntiAffinity)).length > 0,
    probes: probesOf(container),
    mayPredate62: !isAfterArrivalOf(server, 'resolve-hostnames'),
    needsSaveFlags: needsSaveFlags(server),
    mayHideLogin: mayHideLogin(server),
    hasOwnLogin: probeWords(container).some((word) => ['--user', '-u', '-s'].includes(word)),
    mayLackShell: !hasShell(container),
    needsHost:
      likelyLines(server, 'bind')
        .at(-1)
        ?.words.every((word) => !/^-?(\*|0\.0\.0\.0|127\.0\.0\.1|localhost)$/.test(word ?? '')) ??
      false,
    renamesChecks: likelyLines(server, 'rename-command').some(({ words }) =>
      /^(ping|info)$/i.test(words[0] ?? ''),
    ),
    hidesSettings: settings.isOpaque,
    startsInOrder:
      workload.kind === 'StatefulSet' && asMap(workload.spec).podManagementPolicy !== 'Parallel',
    script: scriptFacts(server),
    exporter:
      exporter && exporterName
        ? {
            container: exporterName,
            hasEnv: 'env' in exporter.spec,
            hasPassword: !getsNoPassword(exporter),
          }
        : null,
  };
}

/** The container's variable that has status.podIP. */
export function podIpVariableOf(container: Container): string | null {
  const all = [...container.variables.values()];
  return all.find(({ value }) => fieldOf(value) === 'status.podIP')?.name ?? null;
}

function mayHideLogin(server: Server): boolean {
  const hasAcl = ['aclfile', 'user'].some((name) => likelyLines(server, name).length > 0);
  return hasAcl || server.setting('requirepass').state === 'hidden';
}

function claimNames({ container, workload }: Server): readonly string[] {
  const templates = asList(asMap(workload.spec).volumeClaimTemplates).map(
    (one) => asMap(one).metadata,
  );
  const volumes = asList(container.pod.volumes).filter((one) => asMap(one).persistentVolumeClaim);
  // Several pods would share a claim that is not made from a template.
  return [...templates, ...(replicasOf(workload) === 1 ? volumes : [])].flatMap(
    (one) => plainWord(asMap(one).name) ?? [],
  );
}

function claimsOf(server: Server): readonly string[] {
  const { container, containers } = server;
  const inSidecars = containers
    .filter((other) => other !== container && keepsRunning(other))
    .flatMap(({ mounts }) => mounts);
  return claimNames(server)
    .filter((claim) => !inSidecars.some(({ name, readOnly }) => name === claim && !readOnly))
    .filter(
      (claim) =>
        container.mounts.some(
          ({ name, readOnly, subPath }) => name === claim && !readOnly && !subPath,
        ) || !containers.flatMap(({ mounts }) => mounts).some(({ name }) => name === claim),
    );
}

function fieldsOf(prefix: string, map: JsonMap): readonly string[] {
  return Object.keys(map).map((key) => `${prefix}.${key}`);
}

/** The workload's selector, because other labels of the template may change with each release. */
function selectingLabels({ workload, labels }: Server): Readonly<Record<string, string>> {
  const selected = Object.entries(asMap(valueAt(workload, ['spec', 'selector', 'matchLabels'])));
  return Object.fromEntries(
    (selected.length > 0 ? selected : Object.entries(labels))
      .filter(([key, value]) => plainWord(key) && (value === '' || plainWord(value)))
      .map(([key, value]) => [key, String(value)]),
  );
}

function podDomainOf({ kind, spec }: KubeObject, services: readonly KubeObject[]) {
  const name = kind === 'StatefulSet' ? plainWord(asMap(spec).serviceName) : null;
  const service = services.find(({ metadata }) => metadata.name === name);
  const { clusterIP, publishNotReadyAddresses } = asMap(service?.spec);
  return name === null
    ? null
    : {
        name,
        isHeadless: clusterIP === 'None',
        publishesUnready: publishNotReadyAddresses === true,
      };
}

function leadsTo(service: KubeObject, port: number, { origin }: Container): boolean {
  return portsOf(service).some(
    (one) => one.port === port && portNumber(origin.object, one.targetPort) === port,
  );
}

const tlsOptions = { cacert: 'tls-ca-cert-file', cert: 'tls-cert-file', key: 'tls-key-file' };

function clientOf(server: Server): Pick<ServerFacts, 'port' | 'cli'> {
  const [plain, secure] = ['port', 'tls-port'].map((name) => likelyNumber(server, name));
  const [family = 'redis'] = /^(valkey|keydb)/.exec(server.launch?.program ?? '') ?? [];
  if (plain !== 0 || typeof secure !== 'number') {
    const usual = Number(defaultWord('port', server.kind));
    return { port: typeof plain === 'number' && plain > 0 ? plain : usual, cli: `${family}-cli` };
  }
  const files = Object.entries(tlsOptions).map(([option, name]) => {
    // The server's own certificate may not be valid for a client.
    const ofProbe = probeWords(server.container).find(
      (_, at, all) => all[at - 1] === `--${option}`,
    );
    const path = plainWord(ofProbe) ?? plainWord(likelyLines(server, name).at(-1)?.words[0]);
    return [option, path];
  });
  return { port: secure, cli: cliCall(`${family}-cli`, Object.fromEntries(files)) };
}

function settingsOf(server: Server): Readonly<Record<string, SettingFacts>> {
  const entries = recordedSettings.flatMap((name): [string, SettingFacts][] => {
    const setting = server.setting(name);
    const isForSentinels = name.startsWith('sentinel ');
    if (setting.state === 'default' || (isForSentinels && server.kind === 'data')) return [];
    if (setting.state === 'hidden') {
      // A password that nothing names is taken to be missing.
      const isMissing = secretSettings.includes(name) && setting.origin === null;
      return isMissing ? [] : [[name, { value: null, isInFile: false }]];
    }
    const { words, origin } = setting;
    const isShown = !secretSettings.includes(name) && words.every((word) => plainWord(word));
    const file = server.settings.fileOrigin;
    const isInFile = file?.object === origin.object && file.path.join() === origin.path.join();
    return [[name, { value: isShown ? usualSpelling(name, words.join(' ')) : null, isInFile }]];
  });
  return Object.fromEntries(entries);
}

function masterNameOf(server: Server): string | null {
  const names = ['monitor', 'down-after-milliseconds', 'failover-timeout']
    .flatMap((name) => {
      const setting = server.setting(`sentinel ${name}`);
      return [
        ...likelyLines(server, `sentinel ${name}`),
        ...(setting.state === 'set' ? [setting] : []),
      ];
    })
    .flatMap(({ words }) => plainWord(words[0]) ?? []);
  if (names.length > 0) return names[0] ?? null;
  const written = [...server.container.files.values()].map(({ text }) => text).join('\n');
  return /^\s*sentinel (?:monitor|down-after-milliseconds) ([\w.-]+) /m.exec(written)?.[1] ?? null;
}

function dataOf(server: Server): DataFacts | null {
  const { container } = server;
  const folder = plainWord(likelyDataFolder(server));
  if (!folder?.startsWith('/')) return null;
  const mount = mountAt(container, folder);
  const name = plainWord(mount?.name);
  const size = mount && asMap(mount.volume.emptyDir).sizeLimit;
  return {
    folder,
    isPersistent: isPersistent(container, folder),
    volume: name === null ? null : { name, size: plainWord(size) },
    claims: claimsOf(server),
    mayBeCleared: mayClearData(server, folder),
    mayBeRestored: mayRestoreData(server, folder),
  };
}

function idOf({ spec, pod }: Container, field: string): number | null {
  const id = asMap(spec.securityContext)[field] ?? asMap(pod.securityContext)[field];
  return typeof id === 'number' ? id : null;
}
