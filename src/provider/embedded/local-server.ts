import { existsSync, realpathSync } from 'node:fs';
import { matchImage } from './agent/image/image-match.ts';
import { serverFile } from './agent/image/programs.ts';

/** The file that runs in place of a server's image, with links resolved; null when there is none. */
export function localServerOf(image: string): string | null {
  const match = matchImage(image);
  if (match === null) return null;
  const isServer = match.family === 'redis' || match.family === 'valkey';
  const file = isServer ? serverFile(match) : match.program;
  return file !== null && existsSync(file) ? realpathSync(file) : null;
}
