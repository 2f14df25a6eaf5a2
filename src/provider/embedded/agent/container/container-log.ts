import { closeSync, openSync, readFileSync, readSync, rmSync, statSync, writeSync } from 'node:fs';

/** The most output that is kept of a container; the log then says so and ends. */
const limitBytes = 64 * 1024 * 1024;
/** Enough for a server's last words. */
const tailLength = 4000;

/**
 * The output of one container instance: stdout and stderr in the order of writing. It is stored in
 * a file on the node's tmpfs and not in memory.
 */
export class ContainerLog {
  /** How often the container had restarted before this instance. */
  readonly restarts: number;
  readonly #file: string;
  #fd: number | null;
  #written = 0;
  #tail = '';
  /** Called with the tail whenever a line is complete. */
  onLine: ((tail: string) => void) | undefined;

  constructor(file: string, restarts: number) {
    this.restarts = restarts;
    this.#file = file;
    this.#fd = openSync(file, 'a');
  }

  append(chunk: Buffer): void {
    if (this.#fd === null || this.#written > limitBytes) return;
    this.#written += writeSync(this.#fd, chunk);
    this.#tail = (this.#tail + chunk.toString('utf8')).slice(-tailLength);
    if (chunk.includes('\n')) this.onLine?.(this.#tail.slice(0, this.#tail.lastIndexOf('\n') + 1));
    if (this.#written > limitBytes) {
      writeSync(this.#fd, `\n(log cut off at ${limitBytes} bytes)\n`);
    }
  }

  /** Call it when the instance has ended. */
  end(): void {
    if (this.#fd !== null) closeSync(this.#fd);
    this.#fd = null;
  }

  /** Deletes the log, when nobody will ask for it any more. */
  remove(): void {
    this.end();
    rmSync(this.#file, { force: true });
  }

  get tail(): string {
    return this.#tail;
  }

  get isCutOff(): boolean {
    return this.#written > limitBytes;
  }

  bytesFrom(offset: number): Buffer {
    const bytes = Buffer.allocUnsafe(Math.max(0, statSync(this.#file).size - offset));
    const fd = openSync(this.#file, 'r');
    try {
      return bytes.subarray(0, readSync(fd, bytes, 0, bytes.length, offset));
    } finally {
      closeSync(fd);
    }
  }

  text(): string {
    return readFileSync(this.#file, 'utf8');
  }
}
