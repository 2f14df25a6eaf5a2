/** Remedies for Sentinels, and for the names by which they know the servers. */
import { majorityOf, type ServerFacts } from '../model/server-facts.ts';
import { sentinelConf, shell } from '../model/verdict/fix.ts';
import { directives, ownValue, settingGoal } from './directives.ts';
import { fields } from './fields.ts';
import { dataServerOf, podsOf } from './forms.ts';
import type { Goal } from './goal.ts';
import { type Correction, type Hazard, type OwnSetup, remedy, together } from './remedy.ts';
import { atStart, headlessNote, monitoredPod } from './script-forms.ts';
import { asStatefulSet, namedNamespace, replicasOf } from './workload.ts';

/** @param grows the patch adds Sentinels, of which the old quorum would be a minority */
function majorityQuorum(server: ServerFacts, majority: number, grows: boolean): Correction {
  const shown = ownValue(server, 'sentinel monitor')?.split(' ');
  const words = shown ?? server.script?.monitor ?? [];
  // The goal keeps a word that a script computes, whatever stands for it here.
  const kept = words.slice(0, 3).map((word) => word ?? 'COMPUTED');
  const line = `sentinel monitor ${kept.join(' ')} ${majority}`;
  const quorum = Number(words[3]);
  if (quorum === majority || (quorum < majority && !grows))
    return { inForce: `a quorum of ${quorum}` };
  if (shown?.length === 4) return directives(server, line);
  return {
    caveat: `the quorum is the last word of sentinel monitor, and ${majority} is a majority here`,
    ...(quorum > 0 && { goals: [settingGoal(server, line)] }),
  };
}

export const quorumOfTwo = remedy(
  { id: 'majority-quorum', title: 'Set the quorum to a majority of the Sentinels' },
  sentinelConf(
    '# three Sentinels, the same name in each',
    'sentinel monitor mymaster redis-0.redis 6379 2',
  ),
  (setup) => {
    const { server } = setup;
    const pods = podsOf(setup, 'sentinel');
    if (server.kind !== 'sentinel' || Number.isNaN(pods)) return null;
    const quorum = majorityQuorum(server, majorityOf(Math.max(3, pods)), pods < 3);
    if (pods >= 3) return quorum;
    const { goals } = replicasOf(server, Number(server.replicas) + 3 - pods);
    const three: Correction = {
      title: 'Run three Sentinels',
      goals,
      ...(server.mustBeApart && { caveat: 'their anti-affinity needs room for three pods' }),
    };
    return together(three, quorum, 'set the quorum to 2');
  },
);

const resolveLine = 'sentinel resolve-hostnames yes';
const hostNameLines = [resolveLine, 'sentinel announce-hostnames yes'];

/** The Sentinels give clients host names already, so the owner has chosen their form. */
function announcesNames({ servers }: OwnSetup): boolean {
  return servers.some((one) => ownValue(one, 'sentinel announce-hostnames') === 'yes');
}

/**
 * The domain of the monitored pod, in a form that resolves wherever the Sentinels' answers do today.
 * Null if that takes a namespace which the manifests do not name.
 */
function resolvableDomain(domain: string, server: ServerFacts, setup: OwnSetup): string | null {
  if (domain.includes('.') || announcesNames(setup)) return domain;
  const namespace = namedNamespace(server.workload.namespace);
  return namespace && `${domain}.${namespace}.svc`;
}

/**
 * The name has the form of that in `sentinel monitor`, because a Sentinel compares the texts.
 * @param isFull a run has seen the fully qualified form, where a script computes that name
 */
function announcedName(server: ServerFacts, setup: OwnSetup, isFull: boolean): Correction | null {
  if (server.podDomain === null) return null;
  const [monitored] = setup.servers.flatMap((one) => monitoredPod(one, server) ?? []);
  const monitorsFullName = setup.servers.some(
    ({ script }) => (script?.monitor?.[1]?.split('.').length ?? 0) > 2,
  );
  const domain = monitored
    ? (resolvableDomain(monitored.domain, server, setup) ?? monitored.domain)
    : announcesNames(setup) && !isFull && !monitorsFullName && server.podDomain.name;
  return atStart(server, {
    lines: headlessNote(server),
    flags: `--replica-announce-ip "${domain ? `$HOSTNAME.${domain}` : '$(hostname -f)'}"`,
    overrides: 'replica-announce-ip',
  });
}

/** Adds the namespace to the name in a Sentinel's monitor line; null where that is needed and unknown. */
function monitorGoals(sentinel: ServerFacts, setup: OwnSetup): readonly Goal[] | null {
  for (const server of setup.servers) {
    const monitored = monitoredPod(sentinel, server);
    if (monitored === null) continue;
    const domain = resolvableDomain(monitored.domain, server, setup);
    if (domain === monitored.domain) return [];
    const [master, , port, quorum] = sentinel.script?.monitor ?? [];
    if (domain === null || !quorum) return null;
    const words = [master ?? 'COMPUTED', `${monitored.pod}.${domain}`, port ?? 'COMPUTED', quorum];
    return [settingGoal(sentinel, `sentinel monitor ${words.join(' ')}`)];
  }
  return [];
}

const whichNamespace =
  'In which namespace does it run? Clients would be given host names, so add it to the name in sentinel monitor, as in POD.SERVICE.NAMESPACE.svc';

/** The servers and the Sentinels change together, or the Sentinels would list a server twice. */
function byHostNames(setup: OwnSetup, isFull = false): Correction {
  const data = setup.servers.filter(({ kind }) => kind === 'data');
  const sentinels = setup.servers.filter(({ kind }) => kind === 'sentinel');
  const watches = (sentinel: ServerFacts, server: ServerFacts) =>
    sentinel.script?.monitor?.[1] === null || monitoredPod(sentinel, server) !== null;
  const canUseNames = (sentinel: ServerFacts) =>
    (!sentinel.mayPredate62 || ownValue(sentinel, 'sentinel resolve-hostnames') === 'yes') &&
    data.some((server) => watches(sentinel, server));
  const byIp = data.filter(
    (server) =>
      server.script?.isKnownByIp &&
      ('replicaof' in server.settings || sentinels.some((one) => watches(one, server))),
  );
  // Such a server may go on announcing its IP address.
  if (data.some((one) => one.hidesSettings && !byIp.includes(one)))
    return { goals: [], showsExample: true };
  const haveNames = byIp.every((one) => one.podDomain?.isHeadless && one.script?.hasPodHostName);
  const announced = byIp.map((one) => announcedName(one, setup, isFull));
  if (
    sentinels.length === 0 ||
    !sentinels.every(canUseNames) ||
    !haveNames ||
    announced.includes(null)
  )
    return { goals: [], showsExample: true };
  const monitors = sentinels.map((one) => monitorGoals(one, setup));
  const goals = [
    ...monitors.flatMap((own) => own ?? []),
    ...sentinels.flatMap((one) => directives(one, ...hostNameLines).goals ?? []),
    ...announced.flatMap((one) => one?.goals ?? []),
  ];
  if (monitors.includes(null)) return { goals, question: whichNamespace };
  return { goals, inForce: 'host names for the servers and in the Sentinels' };
}

const byHostName = 'Let the Sentinels know each server by its host name alone';

const forgettingAddresses: Hazard = {
  kind: 'other',
  reason: "running Sentinels keep the servers' IP addresses beside their new names",
  trap: 'Each Sentinel lists the servers twice until it gets SENTINEL RESET, and no failover can begin while a majority has just been reset',
};

export const sentinelHostNames = remedy(
  { id: 'sentinel-host-names', title: byHostName },
  sentinelConf(
    '# needs Redis 6.2; each server sets replica-announce-ip to its host name too',
    ...hostNameLines,
    'sentinel monitor mymaster redis-0.redis 6379 2',
  ),
  (setup) => {
    const { server } = setup;
    if (server.kind !== 'sentinel') return null;
    const first = dataServerOf(setup);
    const host = first?.podDomain && `${first.workload.name}-0.${first.podDomain.name}`;
    return {
      caveat: `sentinel monitor must name a pod${host ? `, such as ${host},` : ''} and come after resolve-hostnames`,
      ...byHostNames(setup),
      migration: forgettingAddresses,
    };
  },
);

export const announceHostName = remedy(
  { id: 'announce-host-name', title: byHostName },
  shell(
    '# needs Redis 6.2, and a StatefulSet whose headless Service has publishNotReadyAddresses: true',
    `# each Sentinel needs ${hostNameLines.join(' and ')}`,
    'exec redis-server /conf/redis.conf --replica-announce-ip "$HOSTNAME.redis"',
  ),
  (setup) => announcing(setup, false),
);

export const announceFullName = remedy(
  { id: 'announce-full-name', title: byHostName },
  shell('exec redis-server /conf/redis.conf --replica-announce-ip "$(hostname -f)"'),
  (setup) => announcing(setup, true),
);

function announcing(setup: OwnSetup, isFull: boolean): Correction | null {
  const own = announcedName(setup.server, setup, isFull);
  return own && { ...own, ...byHostNames(setup, isFull), migration: forgettingAddresses };
}

const whetherAnnounced =
  'Can each server announce a host name of its own, and sentinel monitor name one of those? With this setting alone, the Sentinels may list a server twice';

export const resolveHostNames = remedy(
  { id: 'resolve-host-names', title: 'Let the Sentinel resolve host names' },
  sentinelConf('# needs Redis 6.2', resolveLine),
  (setup) => {
    if (setup.server.kind !== 'sentinel') return null;
    const alone = directives(setup.server, resolveLine);
    const { goals = [], question } = byHostNames(setup);
    if (!alone.goals || (goals.length === 1 && !question)) return alone;
    if (goals.length === 0) {
      const mayUseIp = setup.servers.some(
        ({ kind, script, hidesSettings }) =>
          kind === 'data' && (script?.isKnownByIp || hidesSettings),
      );
      return { ...alone, ...(mayUseIp && { question: whetherAnnounced }) };
    }
    const caveat =
      "with sentinel announce-hostnames yes, and each server's host name as its replica-announce-ip, it knows each under one name";
    return { ...alone, goals, caveat, title: byHostName, ...(question && { question }) };
  },
);

const stateFolder = '/run/sentinel';
const stateFile = `${stateFolder}/sentinel.conf`;
const stateVolume = 'sentinel-state';

/** Each start copies the file anew, so that changes arrive. Unlike cp, cat copies no read-only mode. */
function fromCopy(server: ServerFacts, lines: readonly string[]): Correction | null {
  const { configPath, start } = server;
  if (configPath === null || start === null) return null;
  const command = (start.form === 'script' ? start.line : start.command?.join(' ')) ?? '';
  const mayChangeUser = ['entrypoint', 'gosu', 'su-exec', 'setpriv', '"$@"'].some((word) =>
    command.includes(word),
  );
  const copy = [
    `cat ${configPath} > ${stateFile}`,
    ...(mayChangeUser ? [`chmod a+w ${stateFile}`] : []),
  ];
  const change = { lines: [...copy, ...lines], configPath: stateFile };
  const copied = atStart(server, change);
  const entry = (of: 'pod' | 'container', field: string, more: object) =>
    fields(server, { of }, { kind: 'entry', path: [field], value: { name: stateVolume, ...more } });
  return (
    copied && {
      goals: [
        ...entry('pod', 'volumes', { emptyDir: {} }).goals,
        ...entry('container', 'volumeMounts', { mountPath: stateFolder }).goals,
        { kind: 'script', server, lines: copy, configPath: stateFile },
        ...(lines.length > 0 ? [{ kind: 'script', server, lines } as const] : []),
      ],
    }
  );
}

export const writableSentinelConf = remedy(
  { id: 'writable-sentinel-conf', title: 'Start the Sentinel from a writable copy of its file' },
  shell(
    '# in place of the command that starts the Sentinel',
    `# add to the pod's volumes: { name: ${stateVolume}, emptyDir: {} }`,
    `# add to the container's volumeMounts: { name: ${stateVolume}, mountPath: ${stateFolder} }`,
    `cat /conf/sentinel.conf > ${stateFile}`,
    `exec redis-sentinel ${stateFile}`,
  ),
  ({ server }) =>
    server.kind === 'sentinel' && server.script?.isConfigReadOnly ? fromCopy(server, []) : null,
);

/** Runs commands that add to a Sentinel's file, or to a copy where that is read-only. */
export function addingToConf(
  server: ServerFacts,
  lines: (path: string) => readonly string[],
): Correction | null {
  if (server.script?.isConfigReadOnly) return fromCopy(server, lines(stateFile));
  return server.configPath === null ? null : atStart(server, { lines: lines(server.configPath) });
}

const idLine = (configPath: string) =>
  String.raw`printf '\nsentinel myid %s\n' "$(echo "$HOSTNAME" | sha1sum | cut -c 1-40)" >> ${configPath}`;

const idFromName = "Derive the Sentinel's id from the name of its pod";

export const stableSentinelId = remedy(
  { id: 'stable-sentinel-id', title: idFromName },
  shell(
    '# when sentinel.conf is written; the pod of a StatefulSet keeps its name',
    idLine('/data/sentinel.conf'),
  ),
  ({ server, servers }) => {
    const { kind, configPath, workload, script, settings } = server;
    if (kind !== 'sentinel' || configPath === null) return null;
    const derived = addingToConf(server, (path) => [idLine(path)]);
    // An id that is not known is one that a script works out already.
    const goals = settings['sentinel myid']?.value === null ? [] : (derived?.goals ?? []);
    const title = script?.isConfigReadOnly
      ? `${writableSentinelConf.title}, with an id from the name of its pod`
      : idFromName;
    if (workload.kind === 'StatefulSet') return derived && { ...derived, goals, title };
    const caveat = `run the Sentinels as a StatefulSet, because the pods of a ${workload.kind} change their names`;
    const hasData = servers.some(
      (one) => one.kind === 'data' && one.workload.name === workload.name,
    );
    if (workload.kind !== 'Deployment' || hasData || goals.length === 0)
      return { showsExample: true, caveat };
    const named = asStatefulSet(server);
    return {
      ...named,
      caveat,
      title: `${title}, in a StatefulSet`,
      goals: [...goals, ...(named.goals ?? [])],
    };
  },
);
