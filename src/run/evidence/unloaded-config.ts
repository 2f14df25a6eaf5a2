import { placeOf } from '../../kube/place.ts';
import { type ServerSettings, secretValues } from '../../model/event/settings.ts';
import { configBytes } from '../../model/server-facts.ts';
import type { Server } from '../../source/server/server.ts';
import { canonical, wordsOf } from '../../source/server/settings.ts';
import { isSentinelConfig, unmountedConfigs, withoutComments } from '../../source/server/texts.ts';

/**
 * Adds a configuration that no container mounts, or the mounted one of a server that reports no file.
 * A server also reads its standard input and `--include`, so a setting must differ too, and for a
 * mounted file nothing else may explain that.
 */
export function withUnloadedConfig(
  reported: ServerSettings,
  declared: readonly Server[],
): ServerSettings {
  if (reported.role === 'sentinel') return reported;
  const server = declared.find(
    ({ kind, workload }) => kind === 'data' && workload.metadata.name === reported.workload,
  );
  if (server === undefined) return reported;
  const unmounted = unmountedConfigs(server.containers);
  const mounted = reported.configFile === null ? server.container.files : [];
  for (const [path, { text, origin }] of [...unmounted, ...mounted]) {
    const isUnmounted = unmounted.has(path);
    if (isSentinelConfig.test(text) || server.settings.sources.includes(origin)) continue;
    if (mayBeTemplate(server, path)) continue;
    const names = differingSettings(text, reported.settings).filter(
      // Redis lowers maxclients to fit the limit of open files (server.c, adjustOpenFilesLimit).
      (name) => name !== 'maxclients' && (isUnmounted || !isSetElsewhere(server, name)),
    );
    if (names.length > 0)
      return {
        ...reported,
        unloaded: {
          path,
          names,
          place: placeOf(origin.object, origin.path),
          ...(isUnmounted && { isUnmounted }),
        },
      };
  }
  return reported;
}

/** Whether the start uses the file, and runs a script of the image, which may change any setting. */
function mayBeTemplate({ start }: Server, path: string): boolean {
  return !start.isComplete && start.steps.some(({ words }) => words.includes(path));
}

/** Whether a flag, another file or a script may have overridden the setting. */
function isSetElsewhere(server: Server, name: string): boolean {
  const setting = server.setting(canonical(name));
  return setting.state !== 'default' && setting.origin !== null;
}

/** None unless the server knows most of the lines as settings. */
function differingSettings(text: string, settings: ServerSettings['settings']): readonly string[] {
  const lines = withoutComments(text)
    .split('\n')
    .map(wordsOf)
    .filter(({ length }) => length > 0);
  const known = lines.filter(([name = '']) => Object.hasOwn(settings, name));
  if (known.length * 2 <= lines.length) return [];
  const hidden: readonly unknown[] = Object.values(secretValues);
  const last = new Map(known.map(([name = '', ...words]) => [name, words]));
  return [...last].flatMap(([name, [value = '', ...more]]) => {
    // The server rewrites lists and paths, and a script may fill in variables.
    const isComparable =
      more.length === 0 && !/[$./]/.test(value) && !hidden.includes(settings[name]);
    return isComparable && String(configBytes(value) ?? value) !== settings[name] ? name : [];
  });
}
