import { randomUUID } from 'node:crypto';
import { chmod, mkdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type Dispatcher, EnvHttpProxyAgent, request } from 'undici';
import { InfrastructureError } from '../model/errors.ts';
import { systemClock } from './clock.ts';
import { sha256 } from './sha256.ts';

/** What to download for, and where to. */
export interface DownloadOptions {
  /** The folder for downloads. */
  readonly folder: string;
  readonly platform: NodeJS.Platform;
  readonly arch: string;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
  /** The address of the releases, for a mirror and for tests. */
  readonly releases?: string;
}

interface ProgramDownload {
  /** For messages: `kind v0.33.0`. */
  readonly what: string;
  /** The name of the program that users can put on PATH instead: `kind`. */
  readonly program: string;
  /** The address of the file to download: the program itself, or an archive that contains it. */
  readonly source: string;
  /** The address of the published SHA-256 sums; if there are several lines, each names its file. */
  readonly checksums: string;
  /**
   * The SHA-256 that we expect, with which the published one must agree; null to trust the
   * published one.
   */
  readonly known: string | null;
  /** Where to store the program. */
  readonly target: string;
  /** Extracts the program from the downloaded archive. */
  readonly unpack?: (archive: Buffer, signal: AbortSignal) => Promise<Buffer>;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
  readonly timeoutMs?: number;
}

const redirects = 5;
const retries = 4;
const firstRetryMs = 500;
const maxRetryMs = 60_000;

/**
 * Downloads a program, checks its SHA-256, and puts it in place with a rename, so that the file is
 * either complete or missing. Honours `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY`. A program that is
 * already there unchanged is not downloaded again.
 * @throws InfrastructureError
 */
export async function downloadProgram(options: ProgramDownload): Promise<void> {
  const { source, target, program } = options;
  const cached = await readOrNull(target);
  const cachedSum = (await readOrNull(`${target}.sha256`))?.toString('utf8').trim();
  if (cached && cachedSum === recordOf(options.known, sha256(cached))) return;
  options.log(`downloading ${options.what}`);
  const dispatcher = new EnvHttpProxyAgent();
  const timeout = AbortSignal.timeout(options.timeoutMs ?? 120_000);
  const signal = AbortSignal.any([options.signal, timeout]);
  try {
    const expected = await expectedSum(options, dispatcher, signal);
    const file = await fetchWhole(source, dispatcher, signal);
    const sum = sha256(file);
    if (sum !== expected) {
      throw new InfrastructureError(
        `${source} has SHA-256 ${sum}, expected is ${expected} (${file.length} bytes received), so it was not used; try again, or put ${program} on PATH`,
      );
    }
    const whole = options.unpack ? await options.unpack(file, signal) : file;
    await install(target, whole, recordOf(options.known, sha256(whole)));
  } catch (error) {
    if (options.signal.aborted) throw options.signal.reason;
    if (error instanceof InfrastructureError && !timeout.aborted) throw error;
    const reason = timeout.aborted ? 'timed out' : reasonOf(error);
    throw new InfrastructureError(
      `cannot download ${options.what} from ${source}: ${reason}; put ${program} on PATH, or set HTTPS_PROXY`,
      { cause: error },
    );
  } finally {
    await dispatcher.destroy();
  }
}

/**
 * The note that is kept next to a program: the sums of the program and of what it was made from, so
 * that a change of either is noticed.
 */
function recordOf(known: string | null, sum: string): string {
  return known === null || known === sum ? sum : `${known} ${sum}`;
}

async function expectedSum(
  { source, checksums, known }: ProgramDownload,
  dispatcher: EnvHttpProxyAgent,
  signal: AbortSignal,
): Promise<string> {
  const published = (await fetchWhole(checksums, dispatcher, signal)).toString('utf8');
  const name = decodeURIComponent(source.split('/').at(-1) ?? '');
  const lines = published.split('\n');
  const line =
    lines.find((one) => one.trim().endsWith(name)) ?? (lines.length <= 2 ? lines[0] : '');
  const expected = /\b[0-9a-f]{64}\b/i.exec(line ?? '')?.[0]?.toLowerCase();
  if (!expected) throw new InfrastructureError(`${checksums} contains no SHA-256 of ${name}`);
  if (known !== null && known !== expected) {
    throw new InfrastructureError(
      `${checksums} says ${expected}, but the known checksum of ${name} is ${known}, so it was not used`,
    );
  }
  return expected;
}

/**
 * @param signal the deadline, which also ends the retries
 * @param credentials headers that no redirect takes to another origin
 */
export async function fetchWhole(
  from: string,
  dispatcher: EnvHttpProxyAgent,
  signal: AbortSignal,
  credentials?: Readonly<Record<string, string>>,
): Promise<Buffer> {
  let url = from;
  for (let hop = 0; hop <= redirects; hop++) {
    const headers = (new URL(url).origin === new URL(from).origin && credentials) || {};
    const { answer, body } = await requestWithRetries(url, { dispatcher, signal, headers });
    const { location } = answer.headers;
    if (answer.statusCode >= 300 && answer.statusCode < 400 && typeof location === 'string') {
      url = new URL(location, url).href;
      continue;
    }
    if (answer.statusCode === 200) return body;
    throw new InfrastructureError(
      `cannot download ${from}: HTTP ${answer.statusCode}${answer.statusCode === 404 && !credentials ? '; is there such a version?' : ''}`,
    );
  }
  throw new InfrastructureError(`cannot download ${from}: more than ${redirects} redirects`);
}

/** Repeats a request after a 429 or a 5xx, and no sooner than Retry-After asks. */
async function requestWithRetries(
  url: string,
  options: { dispatcher: Dispatcher; signal: AbortSignal; headers: Record<string, string> },
): Promise<{ readonly answer: Dispatcher.ResponseData; readonly body: Buffer }> {
  for (let retry = 0; ; retry++) {
    const answer = await request(url, options);
    const body = Buffer.from(await answer.body.arrayBuffer()); // a short body is an error of undici's
    const askedMs = Number(answer.headers['retry-after']) * 1000;
    const waitMs = askedMs >= 0 ? askedMs : firstRetryMs * 2 ** retry;
    const isTransient = answer.statusCode === 429 || answer.statusCode >= 500;
    if (!isTransient || retry === retries || waitMs > maxRetryMs) return { answer, body };
    await systemClock.sleep(waitMs, options.signal);
  }
}

async function install(target: string, program: Buffer, record: string): Promise<void> {
  const part = `${target}.${randomUUID()}.part`;
  await mkdir(dirname(target), { recursive: true });
  try {
    await writeFile(part, program);
    await chmod(part, 0o755);
    await rename(part, target);
    await writeFile(part, `${record}\n`);
    await rename(part, `${target}.sha256`);
  } finally {
    await rm(part, { force: true });
  }
}

async function readOrNull(path: string): Promise<Buffer | null> {
  return readFile(path).catch(() => null);
}

function reasonOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.message || (error as NodeJS.ErrnoException).code || error.name;
}
