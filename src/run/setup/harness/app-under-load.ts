import { UsageError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { defaultAppService, type Plan } from '../../../model/plan.ts';
import { hasClosedPage } from './access.ts';
import { asInternal, mayExpose } from './exposure.ts';
import { loadEntry, userAppService } from './load-entry.ts';

interface AppUnderLoad {
  /** Whether we add our own, because the manifests contain none. */
  readonly own: boolean;
  /** The Service that the load goes through. */
  readonly service: string;
  /** The Service that we add where the load cannot use the app's own: one, or none. */
  readonly entry: readonly KubeObject[];
  /** The LoadBalancer of the user's app, if we may admit the load through their NetworkPolicies. */
  readonly admitted: KubeObject | null;
  readonly remarks: readonly string[];
}

/**
 * Whose app gets the load, and through which Service.
 * @throws UsageError for flags of the built-in app when the manifests have their own
 */
export function appUnderLoad(plan: Plan, userObjects: readonly KubeObject[]): AppUnderLoad {
  const { load, faults, provider } = plan;
  const service = load.service ?? defaultAppService;
  // The app that `--keep` has left cannot take the load, so this run brings its own.
  const isKept = plan.setup.existing && load.service === null && hasClosedPage(userObjects);
  const userApp = isKept ? null : userAppService(userObjects, service, load);
  if (userApp !== null && (load.through ?? load.waitReplicas ?? load.pods) !== undefined) {
    throw new UsageError(
      `--through, --wait-replicas and --load-pods apply to the built-in app, but the load goes to yours (Service ${service}); set it there`,
    );
  }
  if (userApp !== null && load.workload !== undefined) {
    throw new UsageError(
      `--workload ${load.workload} needs the built-in app, but the manifests have an app behind Service ${service}; leave that app out of them, or use the counter workload`,
    );
  }
  const unchanged = { own: userApp === null, service, entry: [], admitted: null, remarks: [] };
  if (userApp === null || faults.assertOnly) return unchanged;
  const entry = loadEntry(userApp);
  if (!mayExpose(provider, 'app')) {
    // A headless Service has no address of its own.
    if (entry === null || asMap(userApp.spec).clusterIP !== 'None') return unchanged;
    return { ...unchanged, service: entry.metadata.name, entry: [asInternal(entry)] };
  }
  if (entry === null) {
    const selectsPods = Object.keys(asMap(asMap(userApp.spec).selector)).length > 0;
    return { ...unchanged, admitted: selectsPods ? userApp : null };
  }
  const { name } = entry.metadata;
  const remark = `Service ${service} is not a LoadBalancer, so the load goes through ${name}, which leads to the same pods`;
  return { own: false, service: name, entry: [entry], admitted: entry, remarks: [remark] };
}
