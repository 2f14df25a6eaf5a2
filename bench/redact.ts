/** The CPU time of finding a Secret's passwords and hiding them in a log, beside 1.8.0. */
import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { release180 } from './release.ts';

const root = join(import.meta.dirname, '..');
const [secretBytes, logBytes] = [100_000, 2_600_000];
const [minSpeedUp, maxGrowth] = [20, 12];
const rounds = 3;

function passwordOf(index: number): string {
  const text = createHash('sha256').update(`made up ${index}`).digest('base64url');
  return `${text.slice(0, 12)}${'!#%-'[index % 4]}${text.slice(12, 23)}`;
}

function linesUpTo(bytes: number, lineOf: (index: number) => string): string {
  let text = '';
  for (let index = 0; text.length < bytes; index++) text += `${lineOf(index)}\n`;
  return Buffer.from(text).toString(); // in one piece, as a text that was read
}

/** Redis's lines and an app's JSON. One line in a hundred has a password. */
function logLine(index: number): string {
  if (index % 100 === 0) return `login of tenant ${index} failed with ${passwordOf(index % 1000)}`;
  return index % 2 === 0
    ? `1:M 04 Jan 2027 10:00:00.${index % 1000} * Synchronization with replica 10.0.0.${index % 250}:6379 succeeded`
    : `{"level":"info","msg":"GET /orders/${index}?q=a%20b \\"ok\\"","ms":${index % 97}}`;
}

async function cpuSeconds(folder: string, ofSecret: number, ofLog: number): Promise<number> {
  const { redactor } = await import(join(folder, 'src/redact/redact.ts'));
  const { secretsOf } = await import(join(folder, 'src/redact/secrets.ts'));
  const file = linesUpTo(ofSecret, (index) => `TENANT_${index}_PASSWORD=${passwordOf(index)}`);
  const secret = {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'a' },
    stringData: { file },
  };
  const log = linesUpTo(ofLog, logLine);
  const before = process.cpuUsage();
  const shown: string = redactor(secretsOf([secret], []))(log);
  const { user, system } = process.cpuUsage(before);
  if (/failed with (?!\*{6}$)/m.test(shown)) throw new Error('a password is shown');
  return (user + system) / 1e6;
}

/** The median of fresh processes, so that neither side profits from an earlier round. */
function measured(folder: string, ofSecret: number, ofLog: number): number {
  const args = [import.meta.filename, folder, `${ofSecret}`, `${ofLog}`];
  const once = () => Number(execFileSync(process.execPath, args, { timeout: 600_000 }));
  return Array.from({ length: rounds }, once).sort((a, b) => a - b)[rounds >> 1] ?? Number.NaN;
}

function compare(): void {
  const earlier = mkdtempSync(join(tmpdir(), 'rkc-bench-'));
  try {
    const archive = join(earlier, 'source.tar');
    const options = { cwd: root, timeout: 60_000 };
    execFileSync(
      'git',
      ['archive', '--output', archive, release180, 'src', 'package.json'],
      options,
    );
    execFileSync('tar', ['-xf', archive, '-C', earlier], options);
    symlinkSync(join(root, 'node_modules'), join(earlier, 'node_modules'));
    const own = measured(root, secretBytes, logBytes);
    console.log(`100 kB of passwords, 2.6 MB of log: ${own.toFixed(2)} s`);
    const ratioOf = (what: string, seconds: number): number => {
      console.log(`${what}: ${seconds.toFixed(2)} s, ${(seconds / own).toFixed(1)} times as long`);
      return seconds / own;
    };
    const growths = [
      ratioOf('ten times the secrets', measured(root, 10 * secretBytes, logBytes)),
      ratioOf('ten times the log', measured(root, secretBytes, 10 * logBytes)),
    ];
    const speedUp = ratioOf(release180, measured(earlier, secretBytes, logBytes));
    if (!(speedUp >= minSpeedUp && Math.max(...growths) <= maxGrowth)) process.exitCode = 1;
  } finally {
    rmSync(earlier, { recursive: true, force: true });
  }
}

const [folder, ofSecret, ofLog] = process.argv.slice(2);
if (folder === undefined) compare();
else console.log(await cpuSeconds(folder, Number(ofSecret), Number(ofLog)));
