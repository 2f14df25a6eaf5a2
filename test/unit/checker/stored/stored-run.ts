import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import { judgeStored } from '../../../../src/cli/check-command.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Operation } from '../../../../src/model/operation.ts';
import type { Report } from '../../../../src/model/report.ts';
import { migrateEvents } from '../../../../src/stored/migrate.ts';
import { withFaultList } from '../../../../src/stored/stored-fault-list.ts';

/**
 * Passing runs of the embedded provider (seed 7, 40 requests a second), whole report folders each: two failovers
 * of `sentinel` and of `cluster`, `standalone`, and `two-masters` of `cluster`. `starved-sentinel` is none of them: on two
 * cores with sixty programs that wanted them the others took the new master for dead as well (118.8 s), and while it
 * was watched a manual failover was requested (SENTINEL FAILOVER, 151.2 s). `partition` (of `cluster`) and
 * `wiped-sentinel` (all its servers deleted at once) lost writes, as such faults do. `starved-kind` is the shipped
 * cluster on kind under a CPU pressure of 0.9 and more, which an early version judged a failure. `clients` has
 * ioredis 6.2.0 and redis-py 8.2.1 beside the reference client of `cluster`, in a delete, a blackhole and a stall.
 * In `repeated` (seed 3, 60 a second) all processes were stopped for 7 s during the failover, and the run repeated it.
 * In `stale-replicas` (without its history) the same stop put the Sentinels into TILT, after which they found no replica recent enough.
 * `starved-masterauth` is the known-bad masterauth-missing beside eight busy loops; it never got to a load.
 * Neither did `ready-as-master`, whose readiness probe passes only on the master that the Sentinels chose.
 * In `no-quorum`, the known-bad sentinel-quorum-of-all never gets a master again, so its replication fails too.
 */
export type RunName =
  | 'sentinel'
  | 'standalone'
  | 'cluster'
  | 'two-masters'
  | 'starved-sentinel'
  | 'starved-kind'
  | 'starved-masterauth'
  | 'ready-as-master'
  | 'no-quorum'
  | 'clients'
  | 'repeated'
  | 'stale-replicas'
  | 'partition'
  | 'wiped-sentinel';

const folder = join(import.meta.dirname, '..', '..', '..', 'fixtures', 'stored-runs');

export interface StoredRun {
  readonly files: Readonly<Record<string, string>>;
  readonly report: Report;
  readonly events: RunEvent[];
  readonly operations: Operation[];
}

/** A new copy each time: it may be changed. */
export function storedRun(name: RunName): StoredRun {
  return unpacked(join(folder, `${name}.json.br`));
}

/** The recording of a known-bad set-up or of its control. */
export function knownBadRun(name: string): StoredRun {
  return unpacked(join(folder, '..', 'known-bad', `${name}.json.br`));
}

function unpacked(file: string): StoredRun {
  const packed = brotliDecompressSync(readFileSync(file));
  return runOfFiles(JSON.parse(packed.toString('utf8')) as StoredRun['files']);
}

export function runOfFiles(files: StoredRun['files']): StoredRun {
  const report = withFaultList(JSON.parse(files['report.json'] ?? '') as Report);
  return {
    files,
    report,
    events: [...migrateEvents(report, lines<RunEvent>(files['events.ndjson']))],
    operations: lines<Operation>(files['history.ndjson']),
  };
}

function lines<T>(text = ''): T[] {
  return text
    .split('\n')
    .filter((line) => line !== '')
    .map((line) => JSON.parse(line) as T);
}

export function evidenceOf({ report, events, operations }: StoredRun): Evidence {
  return { plan: report.plan, topology: report.environment.topology, events, operations };
}

/** What `check` says of the folder with this evidence in it. */
export function checked({ files, events, operations }: StoredRun): Report {
  const dir = mkdtempSync(join(tmpdir(), 'rkc-edited-'));
  const ndjson = (all: readonly unknown[]) => all.map((one) => `${JSON.stringify(one)}\n`).join('');
  const edited = {
    ...files,
    'events.ndjson': ndjson(events),
    'history.ndjson': ndjson(operations),
  };
  try {
    for (const [file, text] of Object.entries(edited)) {
      mkdirSync(dirname(join(dir, file)), { recursive: true });
      writeFileSync(join(dir, file), text);
    }
    return judgeStored(dir);
  } finally {
    rmSync(dir, { recursive: true, force: true });
  }
}
