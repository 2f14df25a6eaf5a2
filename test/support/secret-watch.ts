import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { watchCommandLines } from './command-lines.ts';

/** The files below the folder are read at every fifth look at the processes, four times a second. */
const filesEvery = 5;

/** Where a secret was seen while something ran, with how often anybody looked at the files. */
export interface SecretWatch extends Disposable {
  /** `process: redis-server …`, `file …`; empty where it was nowhere. */
  readonly found: ReadonlySet<string>;
  readonly looks: number;
  /** To be called when what is watched begins. */
  readonly begin: () => void;
}

/** A secret as it is, as JSON and redis.conf escape it, and as a Secret holds it. */
export function formsOf(secret: string): readonly string[] {
  return [secret, JSON.stringify(secret).slice(1, -1), Buffer.from(secret).toString('base64')];
}

/** Looks for secrets in the arguments of every process of this machine and in every file below a folder. */
export function watchForSecrets(folder: string, secrets: readonly string[]): SecretWatch {
  const found = new Set<string>();
  const forms = secrets.flatMap(formsOf);
  const holds = (text: string) => forms.some((form) => text.includes(form));
  let turns = 0;
  const lines = watchCommandLines((young) => {
    for (const line of young) if (holds(line)) found.add(`process: ${line.slice(0, 40)}`);
    if (turns++ % filesEvery > 0) return;
    for (const file of filesBelow(folder))
      if (holds(readOrNothing(file))) found.add(`file ${file}`);
  });
  return {
    found,
    get looks() {
      return Math.ceil(turns / filesEvery);
    },
    begin: lines.begin,
    [Symbol.dispose]: () => lines[Symbol.dispose](),
  };
}

function filesBelow(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { recursive: true, withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map((entry) => join(entry.parentPath, entry.name));
  } catch {
    return []; // a run makes and removes folders as it goes
  }
}

function readOrNothing(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return ''; // gone since it was listed
  }
}
