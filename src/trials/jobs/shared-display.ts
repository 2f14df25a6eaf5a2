import type { Progress } from '../../run/watch/progress.ts';

/** One display for runs that go side by side. Each line names its run, and the status lists their phases. */
export function shareDisplay(progress: Progress): { join(name: string): Progress } {
  const phases = new Map<string, string>();
  const showPhases = (): void =>
    progress.status([...phases].map(([name, label]) => `${name}: ${label}`).join('; '));
  return {
    join(name) {
      if (phases.size === 0) {
        progress.begin?.();
        progress.phase('running');
      }
      phases.set(name, 'starting');
      return {
        phase(label) {
          phases.set(name, label);
          showPhases();
        },
        say: (text, tone) => progress.say(`${name}: ${text}`, tone),
        status() {},
        end() {
          if (!phases.delete(name)) return;
          if (phases.size === 0) progress.end();
          else showPhases();
        },
      };
    },
  };
}
