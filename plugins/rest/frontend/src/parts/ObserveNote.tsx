import { useContext } from 'preact/hooks';
import { commandLine } from '../commandLine';
import { argumentsOf } from '../commandModel';
import { HostContext, isHeld } from '../moduleHost';
import { AddressedLine } from './Notes';

/** Shown while observe mode holds back the changes of the console, or of the module whose page is open. */
export function ObserveNote({ module = 'rest' }: { module?: string }) {
  const host = useContext(HostContext);
  const held = [...new Set(['rest', module])].filter((name) => isHeld(host, name));
  const lines = held.map((name) => ({ module: name, mode: 'act' }))
    .map((values) => commandLine(host, { prefix: 'module mode', arguments: argumentsOf(values) }, values));
  const effect = held.includes('rest') ? 'the console cannot change anything' : `the changes of ${module} are recorded and not sent`;
  return held.length === 0 ? null : (
    <aside aria-label="Observe mode">
      <details class="note info">
        <summary>Observe mode: {effect}. <u>Allow changes</u></summary>
        <AddressedLine line={lines.join(' && ')} />
      </details>
    </aside>
  );
}
