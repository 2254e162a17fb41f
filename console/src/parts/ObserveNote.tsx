import { useContext } from 'preact/hooks';
import { HostContext } from '../moduleHost';
import { AddressedLine } from './Notes';

/** Shown while observe mode holds back the changes of the console, or of the module whose page is open. */
export function ObserveNote({ module = 'rest' }: { module?: string }) {
  const { observed, reading, cli } = useContext(HostContext);
  const held = [...new Set(['rest', module])].filter((name) => observed.includes(name) && !reading.includes(name));
  const effect = held.includes('rest') ? 'the console cannot change anything' : `the changes of ${module} are recorded and not sent`;
  return held.length === 0 ? null : (
    <aside aria-label="Observe mode">
      <details class="note info">
        <summary>Observe mode: {effect}. <u>Allow changes</u></summary>
        <AddressedLine line={held.map((name) => `${cli} module mode ${name} act`).join(' && ')} />
      </details>
    </aside>
  );
}
