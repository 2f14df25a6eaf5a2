import { hash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { root } from './tool-program.ts';

/** The manual's commands that create the least user: for a server, and then for a Sentinel. */
export function leastUser(password: string): string[][] {
  const manual = readFileSync(join(root, 'docs', 'reference', 'live.md'), 'utf8');
  return (manual.match(/^ACL SETUSER .*/gm) ?? []).map((line) =>
    line.replace('HASH', hash('sha256', password)).split(' '),
  );
}
