/** The third stage: hands the recorded evidence to the checker. */
import {
  type Evaluation,
  type JoinedEvidence,
  joinEvidence,
  judge,
} from '../../checker/evaluate.ts';
import type { History } from '../../checker/history.ts';
import { describeError } from '../../model/errors.ts';
import type { EventBody } from '../../model/event.ts';
import { hideChartSecrets } from '../../redact/chart-secrets.ts';
import { eventLinesIn } from '../../stored/read-event-lines.ts';
import { readClients } from '../../stored/stored-evidence.ts';
import type { Records } from '../evidence/records.ts';
import { topologyNow } from '../setup/start/detect-topology.ts';
import type { Execution } from './2-execute.ts';

/** The verdict on everything recorded so far. */
export interface Judgement {
  /** The present verdict; computed again only when an event was added since. */
  now(): Evaluation;
  /** Records another event that counts for the verdict. */
  record(body: EventBody): void;
  /** What the present verdict was decided from. */
  evidence(): JoinedEvidence;
}

/**
 * Ends the recording and hands the evidence to the checker. A file of the run that could not be
 * written counts for the verdict too.
 */
export function judgeRun({ plan: given, setup }: Execution, records: Records): Judgement {
  // Results quote the plan, so the checker gets it as it is stored.
  const plan = hideChartSecrets(given, records.redact);
  const { recorder, folder, history, disk } = records;
  // A sample that arrives after the verdict would describe the time before it, and `check` would
  // then judge by more than the run did.
  records.stopHostSampling();
  // The verdict counts everything recorded up to here and nothing after it.
  recorder.record({ kind: 'phase', name: 'report', edge: 'begin' });
  let finished: History | null = null;
  let clients: ReturnType<typeof readClients> | null = null;
  let lines: ReturnType<typeof eventLinesIn> | null = null;
  let joined: JoinedEvidence | null = null;
  let judged: Evaluation | null = null;
  let diskErrorRecorded = false;
  const finishedHistory = () => {
    finished ??= history.finish(); // the load ended with the scenario
    return finished;
  };
  const record = (body: EventBody) => {
    recorder.record(body);
    joined = null;
    judged = null;
  };
  const evidence = () => {
    const { events } = recorder;
    const topology = topologyNow(setup.topology, events);
    clients ??= readClients(folder.path, plan, events); // their files were closed with the scenario
    lines ??= eventLinesIn(folder.path);
    const operations = finishedHistory();
    joined ??= joinEvidence({ plan, events, operations, topology, clients, ...lines });
    return joined;
  };
  return {
    now() {
      if (disk.aborted && !diskErrorRecorded) {
        diskErrorRecorded = true;
        record({ kind: 'infrastructure', message: describeError(disk.reason) });
      }
      judged ??= judge(evidence());
      return judged;
    },
    record,
    evidence,
  };
}
