/** What the image's version does to a set-up that works on others. Each effect has a rule. */
import { redisConf, sentinelConf } from '../../model/verdict/fix.ts';
import {
  type ChangedDefault,
  changedDefaults,
  effects,
  hasDefault,
} from '../../redis/changed-defaults.ts';
import {
  exposureTo,
  imageVersionOf,
  isUnknownRelease,
  newestVersionOf,
} from '../../source/server/version.ts';
import { type LintRule, originOf } from '../rule.ts';
import type { Subject } from '../subject.ts';

export const stoppingDefaultRuleId = 'default-stops-server';

function metDefault(server: Subject, effect: ChangedDefault['effect']) {
  const [image, version] = [imageVersionOf(server), newestVersionOf(server)];
  if (image === null || version === null) return undefined;
  // A tag that moves may still give an earlier release, and a release after the table may differ.
  const isPinned = `${image.oldest}` === `${image.newest}` && !isUnknownRelease(image);
  for (const change of changedDefaults.filter((one) => one.effect === effect)) {
    const has = hasDefault(version, change);
    const exposure = has !== false && exposureTo(server, change, { watched: server.watched });
    if (!exposure || exposure.certainty === 'open') continue;
    const isSure = isPinned && has === true && exposure.certainty === 'sure';
    const title = version.family === 'redis' ? 'Redis' : 'Valkey';
    const end = change.endedIn?.[version.family].find(
      (one) => one.localeCompare(`${version.version}`, 'en', { numeric: true }) > 0,
    );
    const releases = end ? `${title} before ${end}` : `${title} since ${change[version.family]}`;
    return { change, origin: exposure.origin, isSure, releases };
  }
  return undefined;
}

function checkOf(effect: ChangedDefault['effect']): LintRule['check'] {
  return (server) => {
    const met = metDefault(server, effect);
    if (!met) return null;
    const { when, because, cure, optOut, cureLine = optOut?.join(' ') } = met.change;
    const [who, conf] = server.kind === 'data' ? ['server', redisConf] : ['Sentinel', sentinelConf];
    return {
      origin: met.origin ?? originOf(server, when?.[0] ?? ''),
      message: `on ${met.releases}, the ${who} ${met.isSure ? 'will' : 'may'} ${effects[effect]}, because ${because}`,
      summary: cure,
      snippet: cureLine === undefined ? null : conf(cureLine),
    };
  };
}

function whenSure(effect: ChangedDefault['effect']): LintRule['severity'] {
  return {
    errorWhen: 'the tag pins a version that this tool knows, and the manifests leave no doubt',
    isError: (server) => metDefault(server, effect)?.isSure === true,
  };
}

export const changedDefaultRules: readonly LintRule[] = [
  {
    id: stoppingDefaultRuleId,
    description:
      "a default of the image's version stops the server: Redis 8.12 demands TLS on the cluster bus, and Valkey 9.2 a writable folder for a Sentinel's file",
    severity: whenSure('exit'),
    fix: { summary: 'Meet the demand of that version, or opt out of it' },
    confirm: '--provider kind --fault noop',
    of: 'both',
    check: checkOf('exit'),
  },
  {
    id: 'sentinel-refuses-certificate',
    description:
      'a Sentinel of Redis 8.12 dials its peers by IP address over TLS, and their certificate does not carry that address',
    severity: whenSure('refuse-peers'),
    fix: { summary: 'Set tls-expected-peer-name, or set sentinel tls-verify-hostnames no' },
    confirm: '--provider kind --fault noop',
    of: 'sentinel',
    check: checkOf('refuse-peers'),
  },
  {
    id: 'acl-drops-transactions',
    description:
      "the default user lacks rights, and the image's version replays the transactions of its append-only file as that user",
    severity: 'warning',
    fix: { summary: 'Give the default user every right while it stays off, or upgrade' },
    confirm: '--provider kind --fault rolling-restart',
    of: 'data',
    check: checkOf('drop-transactions'),
  },
];
