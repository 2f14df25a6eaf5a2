import { describeError, InfrastructureError } from '../../model/errors.ts';
import type { NodeView } from '../../model/view.ts';
import type { Clock } from '../../platform/clock.ts';
import { parseAddress } from '../../redis/address.ts';
import type { Connection, Reply } from '../../redis/connection.ts';
import { openConnection } from '../../redis/open-connection.ts';
import { classify, NotSentError, serversWord } from '../../redis/outcome.ts';
import type { Logins } from '../logins.ts';
import type { Examination, ServerOffset } from './examination.ts';
import type { Target } from './observer-protocol.ts';
import { examineSentinel } from './sentinel-look.ts';
import { examineDataServer } from './server-view.ts';

export interface WatchOptions {
  readonly logins: Logins;
  readonly pollMs: number;
  readonly clock: Clock;
}

/**
 * Times are on the observer's clock: for `view` when it was known, for `offset` when it was asked.
 */
interface WatchListeners {
  view(view: NodeView, atUs: number): void;
  offset(offset: ServerOffset, atUs: number): void;
  /** Called when a look ended long after the previous one. */
  late(): void;
}

const nothing = { server: null } as const;
/** A busy server gets this long before it counts as unreachable, ms. */
const patienceMs = 2000;
/** If looks are further apart than this, the server or this process was slow, ms. */
const lateMs = 500;

/**
 * Looks at one server every `pollMs` on its own connection, never twice at a time. A view is
 * reported when it differs from the previous one. A dropped connection is reported at once, because
 * that is when the container ended.
 */
export class TargetWatch {
  readonly target: Target;
  view: NodeView | null = null;
  readonly #options: WatchOptions;
  readonly #on: WatchListeners;
  #polledUs: number | null = null;
  readonly #stop = new AbortController();
  #connection: Connection | null = null;
  #examination: Examination | null = null;
  /** The latest answered look; null once its offset was reported. */
  #newest: {
    readonly examination: Examination;
    readonly replies: readonly Reply[];
    readonly atUs: number;
  } | null = null;
  /**
   * The digest of the look from which the view was made; null when the view comes from no answered
   * look.
   */
  #digest: string | null = null;
  #told = '';

  constructor(target: Target, options: WatchOptions, on: WatchListeners) {
    this.target = target;
    this.#options = options;
    this.#on = on;
    void this.#run();
  }

  stop(): void {
    this.#stop.abort();
    this.#drop();
  }

  /** Reports the replication offset of the latest look, unless that was already done. */
  tellOffset(): void {
    const newest = this.#newest;
    if (newest === null) return;
    this.#newest = null;
    const offset = newest.examination.offset(newest.replies);
    if (offset !== null) this.#on.offset(offset, newest.atUs);
  }

  /** When the latest look ended, whatever it saw; null when there was none since the last call. */
  takePolledUs(): number | null {
    const polledUs = this.#polledUs;
    this.#polledUs = null;
    return polledUs;
  }

  async #run(): Promise<void> {
    const { clock, pollMs } = this.#options;
    let endedUs = clock.nowUs();
    while (!this.#stop.signal.aborted) {
      const startUs = clock.nowUs();
      await this.#look();
      this.#polledUs = clock.nowUs();
      const apartMs = (this.#polledUs - endedUs) / 1000;
      endedUs = this.#polledUs;
      if (apartMs > pollMs + lateMs && !this.#stop.signal.aborted) this.#on.late();
      const leftMs = pollMs - (clock.nowUs() - startUs) / 1000;
      await clock.sleep(Math.max(1, leftMs), this.#stop.signal).catch(() => {}); // told to stop
    }
  }

  async #look(): Promise<void> {
    try {
      const connection = await this.#connect();
      this.#examination ??= await (this.target.kind === 'sentinel'
        ? examineSentinel(connection)
        : examineDataServer(connection));
      const examination = this.#examination;
      // Everything that was acknowledged before this moment is included in the offset that a master
      // then reports.
      const atUs = this.#options.clock.nowUs();
      const replies = await examination.ask();
      const digest = examination.digest(replies);
      const isNew = digest === null || digest !== this.#digest;
      const seen = isNew ? examination.read(replies) : null;
      this.#newest = { examination, replies, atUs };
      if (seen === null) return; // the view that was told last is still what the server says
      this.#tell('ok', null, seen);
      this.#digest = digest;
    } catch (error) {
      this.#failed(error);
    }
  }

  async #connect(): Promise<Connection> {
    if (this.#connection?.isReady) return this.#connection;
    this.#drop();
    const connection = await openConnection({
      ...this.#options.logins[this.target.kind ?? 'data'],
      address: parseAddress(this.target.address),
      connectTimeoutMs: patienceMs,
      commandTimeoutMs: patienceMs,
      signal: this.#stop.signal,
    });
    this.#connection = connection;
    connection.onClose((error) => {
      if (this.#connection !== connection) return;
      const said = serversWord(error);
      this.#tell(said ? 'refused' : 'unreachable', said?.message ?? 'closed', nothing);
    });
    return connection;
  }

  #failed(error: unknown): void {
    const said = serversWord(error);
    const { errorClass } = classify(error, !(error instanceof NotSentError));
    if (errorClass === 'LOADING' && said !== null) {
      this.#tell('loading', said.message, nothing);
    } else if (said !== null) {
      // It may hang up now (protected mode), which is no news after what it said.
      this.#drop();
      this.#tell('refused', said.message, nothing);
    } else if (error instanceof InfrastructureError) {
      // It answers in a way that we do not understand, which is different from "cannot be reached".
      this.#tell('unreadable', describeError(error), nothing);
    } else {
      this.#drop();
      this.#tell('unreachable', errorClass, nothing);
    }
  }

  #drop(): void {
    const connection = this.#connection;
    this.#connection = null;
    this.#examination = null;
    connection?.close();
  }

  #tell(
    status: NodeView['status'],
    error: string | null,
    seen: Pick<NodeView, 'server' | 'sentinel'>,
  ): void {
    this.#digest = null;
    if (this.#stop.signal.aborted) return;
    const view: NodeView = { ...this.target, status, error, ...seen };
    const text = JSON.stringify(view);
    if (text === this.#told) return;
    this.#told = text;
    this.view = view;
    // How much data it had when it went, or when its link went, decides what may be lost.
    this.tellOffset();
    this.#on.view(view, this.#options.clock.nowUs());
  }
}
