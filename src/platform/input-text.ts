import { isUtf8 } from 'node:buffer';
import { createReadStream } from 'node:fs';
import { readdir, readFile, stat } from 'node:fs/promises';
import { basename, dirname } from 'node:path';
import { addAbortSignal, type Readable } from 'node:stream';
import { describeError, UsageError } from '../model/errors.ts';
import { inputLimits, mebibytes } from '../model/input-limits.ts';
import { didYouMean } from '../model/text/suggestion.ts';

/** The path that stands for standard input. */
export const standardInput = '-';

export const tooLarge = `it is larger than the limit of ${mebibytes(inputLimits.fileBytes)} a file`;

/** What pipes have given, by their paths. A pipe gives its content once, and runs read their input often. */
export type PipedInputs = ReadonlyMap<string, Uint8Array>;
const piped = new Map<string, Promise<Buffer>>();

/** In another process, these lead to something else, even if here they lead to a file. */
const ownDescriptor = /^\/(dev\/(stdin$|fd\/)|proc\/self\/fd\/)/;

function readOnce(path: string, open: () => Readable, signal?: AbortSignal): Promise<Buffer> {
  return keptInput(path, () => readLimited(signal ? addAbortSignal(signal, open()) : open()));
}

export function forgetInput(path: string): void {
  piped.delete(path);
}

/** Keeps an input that cannot be read twice, for this process and its jobs. */
export function keptInput(path: string, read: () => Promise<Buffer>): Promise<Buffer> {
  const bytes = piped.get(path) ?? read();
  piped.set(path, bytes);
  return bytes.catch((error: unknown) => {
    piped.delete(path);
    throw error;
  });
}

/** The content of a pipe, such as the shell's `<(…)`; null for a file that anybody can read again. */
export async function readIfPipe(path: string, signal?: AbortSignal): Promise<Buffer | null> {
  const isPipe = piped.has(path) || ownDescriptor.test(path) || !(await stat(path)).isFile();
  return isPipe ? readOnce(path, () => createReadStream(path), signal) : null;
}

/** For another process that reads the same input. */
export async function pipedInputs(): Promise<PipedInputs> {
  const entries = [...piped].map(async ([path, bytes]) => [path, await bytes] as const);
  return new Map(await Promise.all(entries));
}

export function adoptPipedInputs(inputs: PipedInputs): void {
  for (const [path, bytes] of inputs) piped.set(path, Promise.resolve(Buffer.from(bytes)));
}

function openStandardInput(): Readable {
  if (process.stdin.isTTY) throw new Error('it is a terminal; pipe the text in');
  return process.stdin;
}

/** The name of an input in messages. */
export function inputLabel(path: string): string {
  return path === standardInput ? '<stdin>' : path;
}

/**
 * The text of a user's file, of a pipe, or of standard input (`-`), in UTF-8 or UTF-16.
 * @param what names the input in messages: `the plan`
 * @throws UsageError when it cannot be read, is larger than the limit, or is not text
 */
export async function readInputText(
  path: string,
  what: string,
  signal?: AbortSignal,
): Promise<string> {
  try {
    if (path === standardInput) return decodeText(await readOnce(path, openStandardInput, signal));
    const bytes = await readIfPipe(path, signal);
    if (bytes) return decodeText(bytes);
    const stream = createReadStream(path);
    return decodeText(await readLimited(signal ? addAbortSignal(signal, stream) : stream));
  } catch (cause) {
    signal?.throwIfAborted();
    const failure = `cannot read ${what} ${inputLabel(path)}`;
    if ((cause as NodeJS.ErrnoException).code === 'ENOENT')
      throw new UsageError(`${failure}: there is no such file${await similarFile(path)}`);
    throw new UsageError(`${failure}: ${describeError(cause)}`, { cause });
  }
}

async function similarFile(path: string): Promise<string> {
  const name = basename(path);
  return didYouMean(
    name,
    await readdir(dirname(path)).catch(() => []),
    path.slice(0, -name.length),
  );
}

/** The text of a YAML file that Helm or kustomize reads too. They report one that is unreadable. */
export async function readYamlOrEmpty(path: string): Promise<string> {
  const bytes = await readIfPipe(path)
    .then((ofPipe) => ofPipe ?? readFile(path))
    .catch(() => Buffer.alloc(0));
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

async function readLimited(stream: Readable): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > inputLimits.fileBytes) throw new Error(tooLarge);
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

/**
 * The text of a file in UTF-8 or UTF-16, without its byte order mark.
 * @throws Error when it is not text
 */
export function decodeText(bytes: Buffer): string {
  const encoding = encodingOf(bytes);
  const text = new TextDecoder(encoding).decode(bytes);
  if (text.includes('\0')) {
    throw new Error('it is not text in UTF-8 or UTF-16 (it has NUL characters); save it as UTF-8');
  }
  // Invalid bytes become a lone surrogate, which the parser allows in a comment and nowhere else.
  return encoding === 'utf-8' && !isUtf8(bytes) ? text.replaceAll('\ufffd', '\udc80') : text;
}

/** By the byte order mark, or else by the zero byte of a first character that is ASCII (YAML 1.2, 5.2). */
export function encodingOf([first, second]: Buffer): 'utf-8' | 'utf-16le' | 'utf-16be' {
  if ((first === 0xff && second === 0xfe) || second === 0) return 'utf-16le';
  return (first === 0xfe && second === 0xff) || first === 0 ? 'utf-16be' : 'utf-8';
}
