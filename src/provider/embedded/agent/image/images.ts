import { existsSync, mkdirSync, openSync, realpathSync, writeFileSync } from 'node:fs';
import { Socket } from 'node:net';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { mappedImageText } from '../../../../model/report.ts';
import { runCommand } from '../container/command.ts';
import { folders, mountAll } from '../kubelet/node-files.ts';
import { bitnamiFiles, missingInLog, needsImageText } from './bitnami.ts';
import { featureMissingIn, lacksPipefail } from './build-features.ts';
import { failurePipe, toolFailures } from './busybox.ts';
import { missesSourcedFile, writeBusyboxShell } from './busybox-shell.ts';
import { exporterFiles } from './exporter-stand-in.ts';
import { type Account, accountsOf, type ImageFacts } from './image-facts.ts';
import { type ImageBase, type Match, matchImage, whyUnknown } from './image-match.ts';
import { launcherScript } from './launcher.ts';
import { foldersNeededBy } from './package-root.ts';
import { type Programs, programsFor } from './programs.ts';
import { type Refusal, refusalInLog, refusalMessage } from './refusals.ts';
import { initProcess, keepingOwner } from './stand-ins.ts';
import { findProgram, type Tools } from './tools.ts';
import type { YoungerOptions } from './younger-options.ts';

/** Local programs that replace a container image. */
export interface Image {
  /** For example `redis:8.0 is the local Redis 7.0.15`. */
  readonly description: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly workingDir: string;
  /** Set for a server's official image. Without root, the owner of its folders is null. */
  readonly server?: ImageFacts & { readonly owner: Account | null };
  readonly accounts: readonly Account[];
  readonly user: Programs['user'];
  readonly stopSignal: NodeJS.Signals;
  /** The folder that becomes /usr/local in the container. */
  readonly localFolder: string;
  /** The texts of further scripts, by their path in the container. */
  readonly files?: Readonly<Record<string, string>>;
  /**
   * The folders of a program that was given by its path, each mounted at that same path.
   */
  readonly ownFolders: readonly string[];
  /**
   * For a server: options that its configuration may contain and that the local program does not
   * know.
   */
  readonly younger: YoungerOptions | null;
  readonly base: ImageBase | null;
  /** The program that becomes `sh`, if the image has BusyBox's shell and this machine has it too. */
  readonly shell: string | null;
  /** Takes a command that failed, and ends the run if it may be a script that the wrong shell ran. */
  readonly commandFailed: (argv?: readonly string[]) => void;
  /** Its program is our own imitation, so how it ends says nothing about the set-up. */
  readonly isImitation?: boolean;
  /** Set for a server that is not, or may not be, of the image's version, or lacks its modules. */
  readonly standIn?: {
    /** `Redis 7.0.15 runs in place of redis:8.0`. */
    readonly text: string;
  };
  /**
   * Takes a container's last output as it grows, and ends the run if only the local server refuses
   * to start. A container may outlive its server, or hide the exit code.
   */
  readonly watch?: (log: string) => void;
  /** Takes the last output of a container that failed, and ends the run if a local program is why. */
  readonly inspect: (log: string, mounts: readonly { mountPath: string }[]) => void;
}

interface ImageOptions {
  readonly tools: Tools;
  readonly rootless: boolean;
  /** Called when a pod uses a tool, an option or a command that this machine cannot provide. */
  readonly onToolFailure: (message: string) => void;
}

/** Prepares each image once and remembers it, also when its program cannot be found. */
export class ImageStore {
  readonly #options: ImageOptions;
  readonly #images = new Map<string, Promise<Image | string>>();

  constructor(options: ImageOptions) {
    this.#options = options;
  }

  /** The image, or the reason (for an ErrImagePull) why there is none. */
  get(reference: string): Promise<Image | string> {
    let image = this.#images.get(reference);
    if (!image) {
      image = this.#prepare(reference, this.#images.size).catch((error: Error) => error.message);
      this.#images.set(reference, image);
    }
    return image;
  }

  async #prepare(reference: string, serial: number): Promise<Image | string> {
    const match = matchImage(reference);
    if (!match) return `failed to pull image "${reference}": ${whyUnknown(reference)}`;
    const programs = await programsFor(match, this.#options.rootless);
    if (typeof programs === 'string') return `failed to pull image "${reference}": ${programs}`;
    const localFolder = join(folders.images, String(serial));
    const bin = join(localFolder, 'bin');
    const own = join(localFolder, 'libexec/image');
    for (const folder of [bin, own, join(localFolder, 'lib')])
      mkdirSync(folder, { recursive: true });
    const binds: string[] = existsSync('/usr/local/lib')
      ? [`/usr/local/lib ${join(localFolder, 'lib')} none rbind,ro 0 0`]
      : [];
    for (const [name, { file, script }] of Object.entries(programs.files)) {
      const target = join(script ? own : bin, name);
      if (script) writeFileSync(join(bin, name), script, { mode: 0o755 });
      writeFileSync(target, '');
      binds.push(`${fstabPath(realpathSync(file))} ${target} none bind,ro 0 0`);
    }
    const { standIn, version, facts } = programs;
    const base = baseOf(match);
    const shell = base === 'busybox' ? writeBusyboxShell(findProgram('busybox'), own) : null;
    const lacksShell = base === 'busybox' && shell === null;
    const description = `${reference} is the local ${version}${lacksShell ? ", with Bash in place of BusyBox's shell" : ''}`;
    const refused = (refusal: Refusal | null) => {
      const message =
        standIn && refusal && refusalMessage(standIn, refusal, description, match.bitnami);
      if (message) this.#options.onToolFailure(message);
    };
    const missed = (what: string) =>
      this.#options.onToolFailure(`${description}, and ${needsImageText(what)}`);
    if (match.busybox || match.bitnami || standIn)
      await this.#watchToolFailures(join(own, failurePipe), refused, missed);
    const launcher = launcherScript(programs.entrypoint, !this.#options.rootless);
    writeFileSync(join(bin, 'docker-entrypoint.sh'), launcher, { mode: 0o755 });
    if (facts?.hasInit) writeFileSync(join(own, 'tini'), initProcess, { mode: 0o755 });
    if (this.#options.rootless)
      for (const name of ['chown', 'chgrp'])
        writeFileSync(join(bin, name), keepingOwner(name), { mode: 0o755 });
    await mountAll(this.#options.tools, binds);
    const accounts = accountsOf(match);
    const serverUser = accounts.find(({ name }) => name === programs.entrypoint.server?.user);
    const owner = this.#options.rootless ? null : (serverUser ?? null);
    return {
      description,
      entrypoint: [
        ...(facts?.hasInit ? ['/usr/local/libexec/image/tini'] : []),
        'docker-entrypoint.sh',
      ],
      command: programs.command,
      workingDir: programs.workingDir,
      ...(facts && { server: { ...facts, owner } }),
      user: programs.user,
      accounts,
      stopSignal: programs.stopSignal,
      localFolder,
      ...(match.bitnami && { files: bitnamiFiles }),
      ownFolders: match.program === null ? [] : foldersOf(match.program),
      younger: programs.younger,
      base,
      shell,
      commandFailed: ([first = ''] = []) => {
        // An entry point passes an option or a configuration on to the image's program.
        const isProgram = /^$|^-|\.conf$/.test(first) || basename(first) in programs.files;
        if (!lacksShell || isProgram) return;
        this.#options.onToolFailure(
          `a script failed in ${reference}, where Bash stands in for BusyBox's shell, so the set-up may not be at fault; install busybox (Debian: apt-get install busybox-static), or run with --provider kind`,
        );
      },
      ...(match.family === 'exporter' && { isImitation: true, files: exporterFiles }),
      ...(standIn && {
        standIn: {
          text: `${version} runs in place of ${standIn.chosen ? `${mappedImageText} ${reference}` : reference}`,
        },
      }),
      ...(programs.younger && {
        watch: (log: string) => {
          const feature = featureMissingIn(log);
          if (feature !== null) {
            this.#options.onToolFailure(
              `${description}, which was built without ${feature}. The public images have it, so the set-up is not at fault; name another build with --image NAME=/PATH/redis-server, or run with --provider kind`,
            );
          } else if (standIn) refused(refusalInLog(standIn, log));
        },
      }),
      inspect: (log, mounts) => {
        const missing = match.bitnami && missingInLog(log, mounts);
        if (lacksPipefail(log)) {
          this.#options.onToolFailure(
            `a script in ${reference} sets pipefail, which this machine's sh lacks and that of newer images has; run with --provider kind`,
          );
        } else if (shell !== null && missesSourcedFile(log)) {
          this.#options.onToolFailure(
            `a script in ${reference} sources a file by its bare name, which Alpine's sh also seeks in the working folder and this machine's does not; write ./NAME, or run with --provider kind`,
          );
        } else if (missing) missed(missing);
      },
    };
  }

  /** A named pipe can be written on a read-only mount, and by any user of the container. */
  async #watchToolFailures(
    pipe: string,
    refused: (refusal: Refusal) => void,
    missed: (command: string) => void,
  ): Promise<void> {
    await runCommand(this.#options.tools.mkfifo, ['-m', '622', pipe]);
    // Opened for writing too, so that it does not end when a writer closes it.
    const input = new Socket({ fd: openSync(pipe, 'r+'), writable: false });
    createInterface({ input }).on('line', (line) => {
      const failure = Object.entries(toolFailures).find(([key]) => line === key);
      if (failure) this.#options.onToolFailure(failure[1]);
      const [, kind, name = ''] = /^(flag|command|ignored|missing) ([\w .*-]+)$/.exec(line) ?? [];
      if (kind === 'flag' || kind === 'command' || kind === 'ignored') refused({ kind, name });
      if (kind === 'missing') missed(name);
    });
  }
}

/**
 * A program that was named by its path may need any tool, and images of programming languages
 * contain half a system. The tools in Bitnami's images differ from tag to tag.
 */
function baseOf({ family, program, busybox, bitnami }: Match): ImageBase | null {
  if (program !== null || bitnami) return null;
  if (busybox) return 'busybox';
  return family === 'redis' || family === 'valkey' || family === 'shell' ? 'debian' : null;
}

/**
 * A program given by its path may need files next to it (libraries, a loader, other scripts), so
 * its folder is mounted too, read-only. Anything in /usr is there already, and / would expose
 * everything.
 */
function foldersOf(program: string): readonly string[] {
  return foldersNeededBy(program).filter(
    (folder) => folder !== '/' && !/^\/(usr|bin|sbin|proc|sys|dev|run|etc)(\/|$)/.test(folder),
  );
}

/**
 * fstab separates its fields by blanks, so blanks in paths are written as octal escapes (fstab(5)).
 */
export function fstabPath(path: string): string {
  return path
    .replace(/\\/g, '\\134')
    .replace(/ /g, '\\040')
    .replace(/\t/g, '\\011')
    .replace(/\n/g, '\\012');
}
