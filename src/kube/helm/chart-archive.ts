/** Reads a chart's archive in memory. */
import { gunzipSync } from 'node:zlib';

/** Helm's own limit for an unpacked chart. */
const maxArchiveBytes = 100 * 2 ** 20;
const blockBytes = 512;

export interface ChartArchive {
  /** By their paths, which begin with the chart's folder. */
  readonly files: readonly (readonly [path: string, content: Buffer])[];
  /**
   * The archive has only files and folders with short names, which every reader of tar sees alike.
   */
  readonly isPlain: boolean;
}

/** @throws Error for what is no gzipped tar, or too large */
export function readChartArchive(archive: Buffer): ChartArchive {
  const files: [string, Buffer][] = [];
  let rest = gunzipSync(archive, { maxOutputLength: maxArchiveBytes });
  let isPlain = true;
  let longName: string | undefined;
  while (rest.some((byte) => byte !== 0)) {
    const bytes = Number(`0o${/^ *([0-7]+)[ \0]*$/.exec(rest.toString('latin1', 124, 136))?.[1]}`);
    if (Number.isNaN(bytes)) throw new Error("the chart's archive has a damaged entry");
    const field = (from: number, to: number) => readTarString(rest.subarray(from, to));
    const [type, content] = [field(156, 157), rest.subarray(blockBytes, blockBytes + bytes)];
    const name = [field(345, 500), field(0, 100)].filter(Boolean).join('/');
    if (type === '0' || type === '') files.push([longName ?? name, content]);
    isPlain &&= type === '0' || (type === '5' && bytes === 0);
    // PAX and GNU tar put a long name into an entry before its file.
    if (type === 'x') longName = /^\d+ path=(.*)/m.exec(content.toString())?.[1];
    else longName = type === 'L' ? readTarString(content) : undefined;
    rest = rest.subarray(blockBytes * (1 + Math.ceil(bytes / blockBytes)));
  }
  return { files, isPlain };
}

function readTarString(field: Buffer): string {
  return field.toString().replace(/\0.*/s, '');
}
