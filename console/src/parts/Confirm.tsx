import { useLayoutEffect, useRef } from 'preact/hooks';
import type { Values } from '../api';
import { consequenceOf } from '../consequences';
import { ShellLine } from './Notes';

export interface Change { prefix: string; values: Values; line: string; help?: string }

/** Asks before a change. The focus is on Cancel: Enter, pressed twice, changes nothing. */
export function Confirm({ change, onAnswer }: { change: Change; onAnswer: (isMeant: boolean) => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const { text, destroys } = consequenceOf(change.prefix, change.values, change.help);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  // A dialog tells of its closing with the next frame, when the page may be another: a yes does not wait for that.
  function agree() {
    dialog.current!.close('yes');
    onAnswer(true);
  }
  return (
    <dialog ref={dialog} onClose={({ currentTarget }) => currentTarget.returnValue === 'yes' || onAnswer(false)} aria-labelledby="question">
      <h2 id="question">{destroys ? 'This cannot be undone' : 'Change the cluster?'}</h2>
      <p>{text}</p>
      <ShellLine line={change.line} />
      <div class="bar end">
        <button autofocus onClick={() => dialog.current!.close()}>Cancel</button>
        <button class={destroys ? 'main bad' : 'main'} onClick={agree}>Run {change.prefix}</button>
      </div>
    </dialog>
  );
}
