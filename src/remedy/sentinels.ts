/** Remedies for Sentinels. */
import { majorityOf } from '../model/server-facts.ts';
import { sentinelConf } from '../model/verdict/fix.ts';
import { directives, ownValue } from './directives.ts';
import { dataServerOf, inSpecOf, into, podsOf } from './forms.ts';
import { nothingToPaste, template } from './remedy.ts';

export const quorumOfTwo = template(
  sentinelConf(
    '# three Sentinels, the same name in each',
    'sentinel monitor mymaster redis-0.redis 6379 2',
  ),
  (setup) => {
    const { server } = setup;
    const pods = podsOf(setup, 'sentinel');
    if (server.kind !== 'sentinel' || Number.isNaN(pods)) return null;
    const words = ownValue(server, 'sentinel monitor')?.split(' ') ?? [];
    const majority = majorityOf(Math.max(3, pods));
    if (pods < 3) {
      const replicas = `replicas: ${Number(server.replicas) + 3 - pods}`;
      return { snippet: into(server, 'workload', inSpecOf(server.workload.kind, replicas)) };
    }
    if (words.length !== 4) {
      const caveat = `the quorum is the last word of sentinel monitor, and ${majority} is a majority here`;
      return { snippet: null, caveat };
    }
    if (Number(words[3]) <= majority) return nothingToPaste;
    return directives(server, `sentinel monitor ${words.slice(0, 3).join(' ')} ${majority}`);
  },
);

const hostNameLines = [
  '# needs Redis 6.2; each server sets replica-announce-ip to its host name too',
  'sentinel resolve-hostnames yes',
  'sentinel announce-hostnames yes',
];

export const sentinelHostNames = template(
  sentinelConf(...hostNameLines, 'sentinel monitor mymaster redis-0.redis 6379 2'),
  (setup) => {
    const { server } = setup;
    if (server.kind !== 'sentinel') return null;
    const first = dataServerOf(setup);
    const host = first?.podDomain && `${first.workload.name}-0.${first.podDomain.name}`;
    const caveat = `sentinel monitor must name a pod${host ? `, such as ${host},` : ''} and come after resolve-hostnames`;
    return { ...directives(server, ...hostNameLines), caveat };
  },
);
