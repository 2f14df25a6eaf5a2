import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { familyOf } from '../test/support/process-family.ts';

/** What a process has used so far. */
export interface Usage {
  readonly cpuMs: number;
  readonly peakMib: number;
}

export interface Sample {
  /** Since the tool was started. */
  readonly atMs: number;
  readonly tool: Usage;
  readonly observer: Usage;
}

const cli = join(import.meta.dirname, '..', 'src', 'cli.ts');
const timeoutMs = 15 * 60_000;
const everyMs = 100;
/** USER_HZ is 100 on every Linux that Node supports. */
const tickMs = 10;
const none: Usage = { cpuMs: 0, peakMib: 0 };

/** Runs the tool and samples its process and, on the embedded provider, the observer's. */
export async function runSampled(args: readonly string[]) {
  const startMs = performance.now();
  const tool = spawn(process.execPath, [cli, ...args], { timeout: timeoutMs });
  let output = '';
  for (const stream of [tool.stdout, tool.stderr]) stream.on('data', (text) => (output += text));
  const samples: Sample[] = [];
  let observerPid: number | undefined;
  const sampling = setInterval(() => {
    const pid = tool.pid ?? 0;
    observerPid ??= familyOf(pid).find((one) =>
      /^\S*node\0[^\0]*pod\.cjs\0observer\0$/.test(procFile(one.pid, 'cmdline')),
    )?.pid;
    const last = samples.at(-1);
    samples.push({
      atMs: performance.now() - startMs,
      tool: usageOf(pid) ?? last?.tool ?? none,
      observer: usageOf(observerPid ?? 0) ?? last?.observer ?? none,
    });
  }, everyMs);
  const [exitCode] = await once(tool, 'close').finally(() => clearInterval(sampling));
  const total = samples.at(-1) ?? { atMs: 0, tool: none, observer: none };
  return { exitCode: exitCode as number | null, output, samples, total };
}

/** Null for a process that has ended. */
function usageOf(pid: number): Usage | null {
  const peakKib = /VmHWM:\s*(\d+)/.exec(procFile(pid, 'status'))?.[1];
  const stat = procFile(pid, 'stat');
  if (peakKib === undefined || stat === '') return null;
  // utime and stime are fields 14 and 15 of proc(5); the name before them may contain spaces.
  const fields = stat.slice(stat.lastIndexOf(')') + 2).split(' ');
  const ticks = Number(fields[11]) + Number(fields[12]);
  return { cpuMs: ticks * tickMs, peakMib: Number(peakKib) / 1024 };
}

export function procFile(pid: number, name: string): string {
  try {
    return readFileSync(`/proc/${pid}/${name}`, 'utf8');
  } catch {
    return '';
  }
}
