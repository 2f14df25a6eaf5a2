/** Remedies for a server's probes. None makes a probe less patient than it is. */
import type { ServerFacts } from '../model/server-facts.ts';
import { exampleLines, fields } from './fields.ts';
import { cliFor, inContainer, loginNote, whichLogin } from './forms.ts';
import { type Hazard, nothingToChange, type Remedy, remedy } from './remedy.ts';

interface Probe {
  readonly field: string;
  script(cli: string, server: ServerFacts | null): string;
  /** The least of each number. */
  timing(server: ServerFacts | null): Readonly<Record<string, number>>;
  /** Whether `now` has what the server lacked. */
  isThere(now: ServerFacts, server: ServerFacts): boolean;
  /** Without any of these probes, the server does not have the mistake. */
  readonly corrects?: readonly string[];
  migration?(server: ServerFacts): Hazard | undefined;
}

function probeValue({ field, script, timing }: Probe, server: ServerFacts | null) {
  const own = server?.probes.timing?.[field] ?? {};
  const raised = Object.entries(timing(server)).map(([key, least]) => [
    key,
    Math.max(least, own[key] ?? 0),
  ]);
  const command = ['sh', '-c', script(server ? cliFor(server) : 'redis-cli', server)];
  return { path: [field], value: { exec: { command }, ...own, ...Object.fromEntries(raised) } };
}

function probeRemedy(id: string, title: string, probe: Probe): Remedy {
  const example = inContainer(
    '# with a password, set REDISCLI_AUTH in env',
    ...exampleLines(probeValue(probe, null)),
  );
  return remedy({ id, title }, example, ({ server }) => {
    const isAlsoMet = (now: ServerFacts) => probe.isThere(now, server);
    if (isAlsoMet(server)) return nothingToChange;
    const field = { ...probeValue(probe, server), isAlsoMet };
    const question = doubtAbout(probe, server);
    if (probe.corrects?.every((name) => !server.fields.includes(`container.${name}`)))
      return { showsExample: true };
    const migration = probe.migration?.(server);
    return {
      ...fields(server, { of: 'container' }, field),
      ...(migration && { migration }),
      ...(question && { question }),
    };
  });
}

/** Why the probe might fail for ever, or drop a check of the owner's. */
function doubtAbout({ field }: Probe, server: ServerFacts): string | null {
  const { password, probes } = server;
  const hasAcl = server.login === 'user' || server.login === 'aclfile';
  if (server.hasOwnLogin || hasAcl || (server.mayHideLogin && !password))
    return 'How should the probe connect and log in, and may it run PING and INFO?';
  if (loginNote(server).length > 0) return whichLogin;
  if (server.mayLackShell) return 'Does the image have sh and grep? The probe needs both';
  if (server.renamesChecks) return 'Under which names may the probe run PING and INFO?';
  return probes.checksMore?.[field] ? `Which of its other checks must the ${field} keep?` : null;
}

/** A password may come later, or with a chart's other values. The probe must not fail for ever then. */
const orNoAuth = (server: ServerFacts | null) => (server && !server.password ? '|NOAUTH' : '');

const liveness = {
  field: 'livenessProbe',
  script: (cli: string, server: ServerFacts | null) =>
    `${cli} ping | grep -qE "PONG|LOADING|MASTERDOWN|MISCONF${orNoAuth(server)}"`,
  timing: () => ({ timeoutSeconds: 5, failureThreshold: 6 }),
  corrects: ['livenessProbe'],
};

export const livenessOnFullDisk = probeRemedy(
  'liveness-on-full-disk',
  'Let the liveness probe accept MISCONF',
  { ...liveness, isThere: () => false },
);

export const patientLiveness = probeRemedy(
  'patient-liveness',
  'Let the liveness probe outlast a stall',
  {
    ...liveness,
    script: (cli, server) =>
      `${cli} ping | grep -qE "PONG|LOADING|MASTERDOWN|MISCONF|BUSY${orNoAuth(server)}"`,
    isThere: () => false,
  },
);

/** Changes only the timing, which needs no login and which most charts expose as values. */
export const slowerLiveness = remedy(
  { id: 'slower-liveness', title: 'Let the liveness probe wait 30 s for a stalled server' },
  inContainer(
    'livenessProbe:',
    '  exec: { command: [redis-cli, ping] } # keep your own command',
    '  timeoutSeconds: 5',
    '  failureThreshold: 6',
  ),
  ({ server }) => {
    const own = server.probes.timing?.livenessProbe ?? {};
    const raised = Object.entries(liveness.timing()).filter(
      ([key, least]) => (own[key] ?? 0) < least,
    );
    return fields(
      server,
      { of: 'container' },
      ...raised.map(([key, value]) => ({ path: [liveness.field, key], value })),
    );
  },
);

export const tolerantLiveness = probeRemedy(
  'tolerant-liveness',
  'Let the liveness probe ask only whether this server answers',
  {
    ...liveness,
    isThere: ({ probes }) => probes.livenessAcceptsLoading,
  },
);

const startupSecondsFor = (server: ServerFacts | null) =>
  Math.max(600, 2 * (server?.probes.startupSeconds ?? 0));

export const patientStartup = probeRemedy(
  'patient-startup',
  'Give the server a startup probe that outlasts the load of its data',
  {
    field: 'startupProbe',
    script: (cli, server) => `${cli} ping | grep -qE "PONG|MASTERDOWN${orNoAuth(server)}"`,
    timing: (server) => ({
      periodSeconds: 5,
      timeoutSeconds: 5,
      failureThreshold: Math.ceil(startupSecondsFor(server) / 5),
    }),
    isThere: (now, server) => now.probes.startupSeconds >= startupSecondsFor(server),
    corrects: ['livenessProbe', 'startupProbe'],
  },
);

/**
 * A replica whose link was up before stays ready, or a master's failure would take the other pods out
 * of their Services, and a rollout would delete them. The 999 s outlast three elections with Sentinel's
 * default timers. Without such a link the number is -1, and before 6.2 the Unix time.
 */
const hasData = 'role:master|master_link_status:up|master_link_down_since_seconds:[0-9]{1,3}[^0-9]';
/** In an ordered start the master may be a later pod, so a replica waits a minute for a sync to begin. */
const waitsInVain = 'master_sync_in_progress:0|uptime_in_seconds:([6-9][0-9]|[0-9]{3})';

const readiness: Omit<Probe, 'isThere'> = {
  field: 'readinessProbe',
  script(cli, server) {
    const synced = `${cli} info replication | grep -qE "^(${hasData}${orNoAuth(server)})"`;
    const orLate = `(${synced} || ${cli} info | grep -cE "^(${waitsInVain})" | grep -q 2)`;
    // A master that loads its data has the role already, and only PING says LOADING.
    return `${cli} ping | grep -qE "PONG|MASTERDOWN${orNoAuth(server)}" && ${server?.startsInOrder ? orLate : synced}`;
  },
  timing: () => ({ periodSeconds: 2, timeoutSeconds: 3 }),
  migration: ({ workload, startsInOrder, probes }) =>
    workload.kind === 'StatefulSet' && !startsInOrder && probes.readinessNeedsMaster
      ? {
          kind: 'pods-go-together',
          reason: 'the old pods have the old probe, so this rollout may delete them all at once',
        }
      : undefined,
};

export const readyInSync = probeRemedy(
  'ready-in-sync',
  'Make a replica ready only once it has the data',
  { ...readiness, isThere: ({ probes }) => probes.readinessWaitsForSync },
);

/** Publishing unready pods instead could send a start script that tries one address to its own pod. */
export const readyWithoutMaster = probeRemedy(
  'ready-without-master',
  'Keep a replica that has synced ready while its master is down',
  {
    ...readiness,
    isThere: ({ probes }) => probes.readinessWaitsForSync && !probes.readinessNeedsMaster,
    corrects: ['readinessProbe'],
  },
);
