import { InfrastructureError } from '../../../../model/errors.ts';
import {
  type LogPart,
  type LogPosition,
  type LogRead,
  logBeginning,
  splitLog,
} from '../../../../model/kube/log-read.ts';
import type { ContainerLog } from './container-log.ts';

/** The logs that the node has of one container. */
export interface KeptLogs {
  readonly current: ContainerLog | null;
  readonly previous: ContainerLog | null;
}

/** Reads what is new in a container's logs. A position's mark is a byte offset. */
export function readLogSince({ current, previous }: KeptLogs, given: LogPosition | null): LogRead {
  const after = given ?? logBeginning;
  const parts: LogPart[] = [];
  let position = after;
  let missed = false;
  for (const log of [previous, current]) {
    if (log === null || log.restarts < after.restarts) continue;
    const { restarts } = log;
    const offset = restarts === after.restarts ? Number(after.mark) : 0;
    const bytes = log.bytesFrom(offset);
    const wholeBytes = bytes.lastIndexOf('\n') + 1;
    if (log.isCutOff && log === current && wholeBytes === 0) {
      throw new InfrastructureError('the log has reached the size limit of the embedded provider');
    }
    missed ||= log.isCutOff || (parts.length === 0 && restarts > after.restarts);
    parts.push({ restarts, ...splitLog(bytes.toString()) });
    position = { restarts, mark: String(offset + wholeBytes) };
  }
  if (parts.length === 0 && after.mark !== '') {
    throw new InfrastructureError('the node no longer has the log');
  }
  return { parts, missed, position };
}
