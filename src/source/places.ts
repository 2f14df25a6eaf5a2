import { posix } from 'node:path';
import { anchorsInUse } from '../checker/advice-catalogue.ts';
import { isMasterServiceName } from '../expectations/master-service.ts';
import { objectName } from '../kube/manifest-source.ts';
import { placeOf } from '../kube/place.ts';
import { podTemplatePath } from '../kube/pod-template.ts';
import { containersIn } from '../kube/resolved/containers.ts';
import { mountAt } from '../kube/resolved/mounts.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { below, linesBelow } from '../kube/resolved/origin.ts';
import type { Anchor, AnchoredPlace } from '../model/event/places.ts';
import { asMap, fieldAt, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceSelects } from '../model/kube/label-selector.ts';
import type { Place } from '../model/verdict/fix.ts';
import { isDirective } from '../redis/directive-names.ts';
import { partLabel } from './parts/part.ts';
import { roleServices } from './parts/services/role-services.ts';
import { workloadsOf } from './parts/wanted-pods.ts';
import { spelledOut } from './server/likely.ts';
import {
  addressRewrites,
  crlfFiles,
  ephemeralFolder,
  ephemeralNodesConf,
  lacksMasterauth,
} from './server/mistakes.ts';
import { type Server, serversOf, settingValue } from './server/server.ts';
import { exporterPorts } from './server/signs.ts';
import { isSentinelConfig } from './server/texts.ts';
import type { Setup } from './setup.ts';

type Deployed = Pick<Setup, 'objects' | 'before' | 'owners' | 'selector' | 'app' | 'shipped'>;
type AnchorCandidate = readonly [Anchor, Origin | null | undefined];

/** Where an anchor is in the objects: the path and line that an edit would start from. */
interface AnchoredOrigin {
  readonly anchor: Anchor;
  readonly workload: string;
  readonly origin: Origin;
}

/** The evidence from which the checker gives each fix its place. */
export function placesOf(setup: Deployed): readonly AnchoredPlace[] {
  const placeAt = ({ object, path, line }: Origin): Place => {
    // The shipped manifests are no files of the user's.
    if (setup.shipped) return { object: objectName(object) };
    return resourcePlace(setup, objectName(object)) ?? placeOf(object, path, line);
  };
  const all = originsOf(setup).map(({ origin, ...rest }) => ({ ...rest, place: placeAt(origin) }));
  return [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
}

/** An operator would undo a change to an object that it made, so the place is its custom resource. */
export function resourcePlace(
  { before, owners }: Pick<Setup, 'before' | 'owners'>,
  name: string,
): Place | null {
  const owner = owners?.get(name);
  if (owner === undefined) return null;
  const resource = before?.find((one) => objectName(one) === owner);
  return resource ? placeOf(resource) : { object: owner };
}

/** The servers that the run tests, and their Sentinels. */
export function serversUnderTest({ objects, selector }: Pick<Setup, 'objects' | 'selector'>) {
  const workloads = workloadsOf({ objects, selector });
  return serversOf(objects).filter(
    ({ kind, workload, labels }) =>
      workloads.includes(workload) || (kind === 'sentinel' && labels[partLabel] !== 'other'),
  );
}

/** Every anchor that a fix may ask for and that the set-up has. */
function originsOf(setup: Deployed): readonly AnchoredOrigin[] {
  // After steps the objects come from the cluster, and only those that were applied have a file.
  const applied = new Map(setup.before?.map((object) => [objectName(object), object]));
  const objects = setup.objects.map((object) => applied.get(objectName(object)) ?? object);
  const workloads = workloadsOf({ objects, selector: setup.selector });
  const servers = serversUnderTest({ objects, selector: setup.selector });
  const exporters = exporterPorts(workloads);
  const ofRole = roleServices(objects, setup.selector);
  const named = ({ metadata }: KubeObject, found: readonly AnchorCandidate[]) =>
    found.flatMap(([anchor, origin]) =>
      origin && (anchorsInUse.has(anchor) || anchor.startsWith('directive '))
        ? { anchor, workload: metadata.name, origin }
        : [],
    );
  return [
    ...workloads.flatMap((object) =>
      named(object, [
        ['server-workload', { object, path: [] }],
        ['server-replicas', field({ object, path: [] }, 'spec', 'replicas')],
        ...containersIn(object)
          .filter(({ name }) => exporters.has(`${object.metadata.name}/${name}`))
          .map(({ origin }): AnchorCandidate => ['exporter', origin]),
      ]),
    ),
    ...servers.flatMap((server) =>
      named(server.workload, [
        ...settings(server),
        // Redis may refuse any directive at start-up. A line without a value may be a misplaced password.
        ...server.settings.directives
          .filter(
            ({ name, words }) => isDirective(name) || (words.length > 0 && /^[\w. -]+$/.test(name)),
          )
          .map((one): AnchorCandidate => [`directive ${one.name}`, spelledOut(one, server)]),
        ...(server.kind === 'data' ? ofDataServer(server) : ofSentinel(server)),
      ]),
    ),
    ...objects
      .filter(({ kind, metadata: { name } }) => kind === 'Service' && ofRole.has(name))
      .filter(({ metadata }) => isMasterServiceName(metadata.name))
      .flatMap((object) =>
        named(object, [['master-service', { object, path: ['spec', 'selector'] }]]),
      ),
    ...objects
      .filter(({ kind }) => kind === 'Service')
      .flatMap((object) => named(object, [['service', { object, path: ['spec', 'selector'] }]])),
    ...appWorkloads(objects, setup.app).flatMap((object) => named(object, ofApp(object))),
    ...objects
      .filter((object) => isOtherWorkload(object, setup) && !workloads.includes(object))
      .filter((object) => !servers.some(({ workload }) => workload === object))
      .flatMap((object) => named(object, [['other-workload', { object, path: [] }]])),
  ];
}

/** The origin of a field, if the object has it. */
function field(parent: Origin, ...steps: readonly string[]): Origin | null {
  const origin = below(parent, ...steps);
  return fieldAt(origin.object, origin.path) === undefined ? null : origin;
}

function commandOf(container: Origin): Origin {
  return field(container, 'args') ?? field(container, 'command') ?? container;
}

/** A text as a whole, where no single line of it is meant. */
function whole(origin: Origin | null | undefined): Origin | null {
  return origin ? { object: origin.object, path: origin.path } : null;
}

/** Directives that add up, so that the last one is not the only one in force. */
const repeatable = /^(rename-command$|sentinel )/;
/** Commands that write a directive, as opposed to those that only have its name in them. */
const writers = /^(echo|printf|cat|sed|awk|set|\w+-(server|sentinel))$/;

/** Each place that may set a directive. More than one means that the place is not known. */
function settings(server: Server): readonly AnchorCandidate[] {
  const prefix = server.kind === 'data' ? 'setting ' : 'sentinel ';
  return [...anchorsInUse]
    .filter((anchor) => anchor.startsWith(prefix))
    .flatMap((anchor) => {
      const name = anchor.replace(/^setting /, '');
      return settingOrigins(server, name).map((origin): AnchorCandidate => [anchor, origin]);
    });
}

export function settingOrigins(server: Server, name: string): readonly Origin[] {
  const setting = server.setting(name);
  if (setting.state === 'default') return [];
  if (setting.state === 'set' && !repeatable.test(name)) return [spelledOut(setting, server)];
  const written = server.settings.directives.filter((one) => one.name === name);
  const directive = new RegExp(String.raw`(^|[\s"'/^]|--|\\n)${name}\s`);
  const scripted = server.beforeStart.steps.filter(
    ({ program, text }) =>
      setting.state === 'hidden' && writers.test(program) && directive.test(text),
  );
  const known = written.map((one) => spelledOut(one, server));
  return [
    ...(known.length > 0 ? known : inCopiedFiles(server, name)),
    ...scripted.map(({ origin }) => origin),
  ];
}

/** The directive's lines in files that the start names, where it is not known how they are used. */
function inCopiedFiles({ kind, containers, beforeStart }: Server, name: string): readonly Origin[] {
  return containers
    .flatMap(({ files }) => [...files.values()])
    .filter(({ key }) => key.endsWith('.conf') && beforeStart.text.includes(key))
    .filter(({ text }) => isSentinelConfig.test(text) === (kind === 'sentinel'))
    .flatMap(({ text, origin }) =>
      text
        .split('\n')
        .flatMap((line, index) =>
          line.trimStart().startsWith(`${name} `) ? linesBelow(origin, index) : [],
        ),
    );
}

function ofDataServer(server: Server): readonly AnchorCandidate[] {
  const { container, launch, settings } = server;
  const { origin, podOrigin } = container;
  const set = (name: string) => {
    const setting = server.setting(name);
    return setting.state === 'set' ? { ...setting, origin: spelledOut(setting, server) } : null;
  };
  const folder = ephemeralFolder(server);
  const nodesConf = set('cluster-config-file');
  const nodesPath = nodesConf?.words[0] ?? '';
  return [
    ['server-config', whole(settings.fileOrigin)],
    ['server-script', whole(launch?.origin)],
    ['server-liveness-probe', field(origin, 'livenessProbe')],
    ['server-readiness-probe', field(origin, 'readinessProbe')],
    ['server-startup-probe', field(origin, 'startupProbe')],
    ['server-readiness-delay', longestProbeWait(server)],
    ['server-pre-stop-hook', field(origin, 'lifecycle', 'preStop')],
    ['server-memory-limit', field(origin, 'resources', 'limits', 'memory')],
    ['server-grace-period', field(podOrigin, 'terminationGracePeriodSeconds')],
    ['ephemeral-data-volume', folder === null ? null : mountAt(container, folder)?.origin],
    [
      'ephemeral-nodes-conf',
      posix.isAbsolute(nodesPath) && ephemeralNodesConf(server) !== null ? nodesConf?.origin : null,
    ],
    [
      'appendonly-off',
      settingValue(server, 'appendonly') === false ? set('appendonly')?.origin : null,
    ],
    [
      'requirepass-without-masterauth',
      lacksMasterauth(server) ? set(server.login().by)?.origin : null,
    ],
    ...addressRewrites(server).map((step): AnchorCandidate => ['address-rewrite', step.origin]),
    ...server.containers
      .flatMap(crlfFiles)
      .map((file): AnchorCandidate => ['crlf-script', whole(file.origin)]),
  ];
}

/** Any container's probe keeps the pod from being ready. The defaults are those of core/v1 Probe. */
function longestProbeWait({ containers }: Server): Origin | undefined {
  const waits = containers
    .flatMap(({ origin }) =>
      ['readinessProbe', 'startupProbe'].flatMap((name) => field(origin, name) ?? []),
    )
    .flatMap((probe) =>
      Object.entries({ initialDelaySeconds: 0, periodSeconds: 10 }).map(([name, usual]) => ({
        origin: field(probe, name) ?? probe,
        seconds: Number(fieldAt(probe.object, [...probe.path, name]) ?? usual),
      })),
    );
  return waits.sort((a, b) => b.seconds - a.seconds)[0]?.origin;
}

function ofSentinel({ workload, container, launch, settings }: Server): readonly AnchorCandidate[] {
  return [
    ['sentinel-workload', { object: workload, path: [] }],
    ['sentinel-config', whole(settings.fileOrigin)],
    ['sentinel-script', whole(launch?.origin)],
    ['sentinel-command', commandOf(container.origin)],
  ];
}

function ofApp(object: KubeObject): readonly AnchorCandidate[] {
  return [
    ['app-workload', { object, path: [] }],
    ...containersIn(object).flatMap(({ origin }): AnchorCandidate[] => [
      ['app-liveness-probe', field(origin, 'livenessProbe')],
      ['app-readiness-probe', field(origin, 'readinessProbe')],
    ]),
  ];
}

/** The workloads that we add carry a part label. */
function isOtherWorkload(object: KubeObject, { shipped }: Deployed): boolean {
  const path = podTemplatePath(object);
  if (shipped || path === null) return false;
  const part = asMap(valueAt(object, [...path, 'metadata', 'labels']))[partLabel];
  return part === undefined || part === 'other';
}

/** The user's workloads behind the Service that the load goes to. */
function appWorkloads(objects: readonly KubeObject[], app: Setup['app']): readonly KubeObject[] {
  const service = objects.find(
    ({ kind, metadata }) => kind === 'Service' && metadata.name === app.service,
  );
  if (app.own || !service) return [];
  return objects.filter((object) => {
    const path = podTemplatePath(object);
    const labels = asMap(path && valueAt(object, [...path, 'metadata', 'labels']));
    return serviceSelects(service, labels);
  });
}
