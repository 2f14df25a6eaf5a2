import { formatBytes } from '../../model/size.ts';
import { firstFew, quantity } from '../../model/text/quantity.ts';
import type { LiveResult, LiveRow } from '../result.ts';
import { clientText } from './rules.ts';

const answers = {
  yes: 'yes',
  no: 'NO',
  unread: 'unread',
  none: 'it has no failover',
  'not-judged': 'not judged',
} as const;

/** One block for each Redis, because a reason and a command are too long for a table's cell. */
export function rowsText({ context, redises }: LiveResult): string {
  return [
    `Context ${context} has ${quantity(redises.length, 'Redis set-up')}.`,
    ...redises.map((row) => rowLines(row).join('\n')),
    "No answer judges the clients' own logins, NetworkPolicies or the DNS servers.",
    "To confirm a finding with a run, use the plan that its set-up's rehearse command writes.",
    '',
  ].join('\n\n');
}

function rowLines(row: LiveRow): readonly string[] {
  const { failover, dataBytes, limitBytes, clients } = row;
  const sentinels = row.sentinels > 0 ? `, ${quantity(row.sentinels, 'Sentinel')}` : '';
  const limit = limitBytes === null ? ', no limit' : ` of ${formatBytes(limitBytes)}`;
  const named = clients?.map((one) => `${clientText(one)} (${one.connections})`);
  const open = failover.notJudged
    ? `, but it is not judged ${failover.notJudged.join('; nor ')}`
    : '';
  return [
    `${row.namespace}: ${row.operatorResource ?? row.workloads.join(', ')}`,
    `  topology:       ${row.topology}, ${quantity(row.dataServers, 'server')}${sentinels}`,
    `  data:           ${dataBytes === null ? 'unread' : `${formatBytes(dataBytes)}${limit}`}`,
    `  clients:        ${named ? firstFew(named, 8) || 'none connected' : 'unread'}`,
    `  can fail over:  ${answers[failover.answer]}${failover.reason === null ? '' : `; ${failover.reason}`}${open}`,
    ...(row.rolling ? ['  rolling:        yes, so this answer may soon change'] : []),
    `  rehearse:       ${row.rehearse}`,
  ];
}
