/** The settings that decide which files a server keeps. */
export interface Persistence {
  readonly appendOnly: boolean;
  /** Whether it has a `save` rule. */
  readonly snapshots: boolean;
}

export interface DiskNeed {
  /** The files right after a rewrite, when they are smallest. */
  readonly filesBytes: number;
  /** The files together with the new one that a rewrite or a snapshot writes. */
  readonly peakBytes: number;
}

/**
 * The least space that a server needs when one copy of its data takes `copyBytes` on disk. Redis
 * completes a new file before it deletes the old one, and writes only one at a time.
 */
export function diskNeed(copyBytes: number, { appendOnly, snapshots }: Persistence): DiskNeed {
  const filesBytes = copyBytes * (Number(appendOnly) + Number(snapshots));
  return { filesBytes, peakBytes: filesBytes === 0 ? 0 : filesBytes + copyBytes };
}

/**
 * The size to advise for the claim, in whole GiB. By default the append-only file doubles before it
 * is rewritten, and a tenth is added for the file system.
 */
export function advisedClaimGib(copyBytes: number, persistence: Persistence): number {
  const growthBytes = persistence.appendOnly ? copyBytes : 0;
  return Math.ceil((1.1 * (diskNeed(copyBytes, persistence).peakBytes + growthBytes)) / 2 ** 30);
}
