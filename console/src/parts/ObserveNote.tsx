import { useContext } from 'preact/hooks';
import { HostContext } from '../moduleHost';
import { ShellLine } from './Notes';

/** Shown while the module is in observe mode. */
export function ObserveNote({ module, effect }: { module: string; effect: string }) {
  const { observed } = useContext(HostContext);
  return !observed.includes(module) ? null : (
    <aside class="stack" aria-label={`Observe mode of ${module}`}>
      <p class="note warn">Module {module} is in observe mode, so {effect}. To allow changes, run:</p>
      <ShellLine line={`ceph module mode ${module} act`} />
    </aside>
  );
}
