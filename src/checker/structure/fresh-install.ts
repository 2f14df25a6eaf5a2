/** The checks that hold an upgrade against a fresh install of its new set-up, which another run made. */

import {
  compareSettings,
  type KeptSetting,
  type SettingSides,
} from '../../expectations/kept-settings.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { serversBehind } from '../../topology/behind-service.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { operatorRollout } from './rollout.ts';
import { routesToReplicas } from './service-routes.ts';

/** Null without a fresh install, and unless the upgrade was applied. */
function settingSides({ events, faults }: RunIndex): SettingSides | null {
  const [fresh] = ofKind(events, 'fresh-install');
  if (!fresh || !ofKind(events, 'rollout').some(({ refusal }) => refusal === null)) return null;
  const at = (stage: string) =>
    ofKind(events, 'server-settings').findLast((one) => one.stage === stage)?.servers ?? [];
  // A pod that the rollout did not reach has its old settings for that reason.
  const last = faults.at(-1);
  const isWhole = last?.targets.every(({ uid }) => last.confirmed.has(uid));
  const { end, outdated = [] } = (last && operatorRollout({ events }, last)) ?? {};
  const reached = isWhole && end !== 'stalled' ? at('upgraded') : [];
  const upgraded = reached.filter(({ pod }) => !outdated.includes(pod));
  return { base: at('installed'), upgraded, fresh: fresh.servers };
}

/** `settings-applied`; null where nothing can be compared, which `uncomparedSettings` says. */
export function settingsFinding(run: RunIndex, hasRecovered: boolean): Finding | null {
  const sides = settingSides(run);
  const fault = run.faults.at(-1);
  if (sides === null || !fault) return null;
  const { kept, compared, undecided, secret } = compareSettings(sides);
  const result = (
    verdict: Finding['verdict'],
    observed: string,
    lines: readonly string[],
  ): Finding => ({
    id: 'settings-applied',
    verdict,
    expected: "no server or Sentinel keeps a base's setting that a fresh install changes",
    observed,
    evidence: shortened(lines),
    faultId: fault.id,
  });
  const lines = [...Map.groupBy(kept, keptText)].map(
    ([text, same]) => `on ${same.map(({ server }) => server.pod).join(', ')}, ${text}`,
  );
  if (lines[0] !== undefined) {
    if (untriedHooks(run).length > 0) return null;
    const kind = operatorRollout(run, fault) ? 'change-ignored' : 'setting-kept';
    return { ...result('fail', lines[0], lines), symptoms: [{ kind }] };
  }
  const silent = Object.values(sides)
    .flat()
    .find(({ unread }) => unread?.isRefused === false);
  // Without a recovery, another check has the reason for the silence.
  if (silent) {
    const observed = `${silent.pod} did not answer when it was asked for its settings`;
    return hasRecovered ? result('inconclusive', observed, undecided) : null;
  }
  if (compared.length === 0) return null;
  return result(
    'pass',
    `no old setting was found on ${compared.length} of ${sides.upgraded.length} servers and Sentinels`,
    [...undecided, ...secret.map((name) => `${name} is secret, so its value was not compared`)],
  );
}

function keptText({ server: { configFile }, name, value, freshValue }: KeptSetting): string {
  const source =
    configFile === null
      ? 'no configuration file is in use'
      : `the configuration file is ${configFile}`;
  return `${name} is still ${value || 'empty'} after the upgrade, but ${freshValue || 'empty'} on a fresh install; ${source}`;
}

/** What `settings-applied` had to leave out. */
export function uncomparedSettings(run: RunIndex): readonly string[] {
  const sides = settingSides(run);
  if (sides === null) return [];
  const { kept, undecided } = compareSettings(sides);
  const hooks = untriedHooks(run).join('; ');
  const unproven = hooks === '' ? [] : [...new Set(kept.map(keptText))];
  return [...unproven.map((text) => `${text}. A hook may change that. ${hooks}`), ...undecided];
}

/** In production, a hook that the run left out may bring the new value. */
function untriedHooks({ events }: RunIndex): readonly string[] {
  return ofKind(events, 'server-settings').flatMap(({ untried = [] }) => untried);
}

/**
 * `service-keeps-master`; null unless a plain client names a Service that led only to the master in the
 * base. The fresh install decides, because a failover during the rollout may move the master away from
 * a Service without any change to it.
 */
export function masterServiceFinding({ events, faults, topology }: RunIndex): Finding | null {
  const [fault] = faults;
  if (!fault || topology === topologyOf('cluster')) return null;
  const routes = ofKind(events, 'fresh-install').flatMap((fresh) => fresh.routes);
  const judged = routes.filter((route) => {
    const { masters, replicas } = serversBehind(fault.before, route.service);
    const leadsToServer = route.masters.length + route.replicas.length > 0;
    return leadsToServer && masters.length > 0 && replicas.length === 0;
  });
  if (judged.length === 0) return null;
  const lines = routesToReplicas(routes)
    .filter((route) => judged.includes(route))
    .map(
      ({ workload, service, replicas }) =>
        `Service ${service} led only to the master in the base and now leads to replicas (${replicas.join(', ')}), and ${workload} names no Service of the master alone`,
    );
  return {
    id: 'service-keeps-master',
    verdict: lines.length > 0 ? 'fail' : 'pass',
    expected:
      "a plain client's only Service leads to no replica, if it led only to the master in the base",
    observed: lines[0] ?? 'each such client still has a Service of the master alone',
    evidence: shortened(
      lines.length > 0
        ? lines
        : judged.map((one) => `${one.workload} names Service ${one.service}`),
    ),
    // The first fault may be a failover of the base, whose findings do not count.
    faultId: (faults.at(-1) ?? fault).id,
    ...(lines.length > 0 && { symptoms: [{ kind: 'replicas-behind-service' }] }),
  };
}
