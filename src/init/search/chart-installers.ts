/** The files that may install a chart with production's values, whatever their format. */
import { posix } from 'node:path';
import { typeOfKind } from '../../kube/api-schema.ts';
import { withoutComments } from '../../source/server/texts.ts';
import type { Charts } from './charts.ts';
import { foldersAbove, type Repository } from './repository.ts';
import { chartNameOf, wordsIn } from './signs.ts';
import { stageOf } from './stage.ts';

/**
 * The files outside all charts that mention Helm or a chart, and have this chart's name in their
 * path or text. The other files of their folders with that name follow, such as a role's variables.
 * @param chart a folder of the repository, or a reference
 */
export function chartInstallers(repository: Repository, charts: Charts, chart: string): string[] {
  const spaced = (text: string) => ` ${wordsIn(text).join(' ')} `;
  const declared = repository.map(posix.join(chart, 'Chart.yaml')).name ?? '';
  const names = [chartNameOf(chart), String(declared)].map(spaced).filter((name) => name.trim());
  const hasName = (text: string) => names.some((name) => spaced(text).includes(name));
  // A rendered object names its chart in a label.
  const isRendered = (file: string) =>
    repository.objects(file)?.every((one) => typeOfKind(one.apiVersion, one.kind) !== null);
  const mayInstall = (file: string) =>
    !charts.owns(file) && stageOf(repository, file) !== 'test-data' && !isRendered(file);
  const installers = repository.files.filter((file) => {
    const text = withoutComments(repository.text(file));
    return /helm|chart/i.test(text) && hasName(`${file} ${text}`) && mayInstall(file);
  });
  const folders = new Set(
    installers.flatMap(
      (file) => foldersAbove(file).find((one) => hasName(posix.basename(one))) ?? [],
    ),
  );
  const beside = [...folders].flatMap((folder) => repository.filesBelow(folder));
  return [...new Set([...installers, ...beside.filter(mayInstall)])];
}
