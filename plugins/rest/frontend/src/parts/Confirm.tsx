import { useContext, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Values } from '../api';
import { useReview } from '../assessment';
import { withoutSecrets, type Signature } from '../commandModel';
import { useSectionNote } from '../configSections';
import { consequenceOf, type Consequence } from '../consequences';
import { HostContext, isHeld } from '../moduleHost';
import { maskedIf, useSensitive } from '../optionCheck';
import { NoteView, WrappedTable } from './Findings';
import { CommandLine, useHints } from './Notes';

export interface Change extends Signature {
  values: Values;
  help?: string;
  /** For a page that knows more about the effect than the values show. */
  consequence?: Consequence;
  /** Why the console cannot run it. The dialog then only shows the line for a shell. */
  obstacle?: string;
}

interface Props { change: Change; onAnswer: (isMeant: boolean) => void }

/** Asks before a change, and shows its assessment. The focus is on Cancel: Enter, pressed twice, changes nothing. */
export function Confirm({ change, onAnswer }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const host = useContext(HostContext);
  const observing = `The console is in observe mode. To allow changes, run: ${host.cli} module mode rest act`;
  const { prefix, obstacle = isHeld(host, 'rest') ? observing : undefined } = change;
  const isSensitive = useSensitive(prefix, change.values);
  const shown = maskedIf(isSensitive, change);
  const values = withoutSecrets(shown, change.values);
  const { text, removes, destroys } = change.consequence ?? consequenceOf(prefix, values, change.help);
  const effect = useHints(`${text} ${useSectionNote(prefix, values, isSensitive)}`.trim());
  const { note, comparison, override, isRefused } = useReview(change, change.values, removes, change.obstacle !== undefined);
  const [agreedKey, setAgreedKey] = useState<string>();
  const isBlocked = override !== undefined && override.key !== agreedKey;
  const isHarmful = destroys || note.severity === 'unsafe';
  const warning = destroys ? 'This cannot be undone' : 'Change the cluster?';
  // A dry run is confirmed too, because only the command's own code keeps it from making changes.
  const question = values.dry_run === true ? 'Start a dry run?' : warning;
  // Next to a command that cancels something, 'Cancel' would have two meanings.
  const dismissal = /\bcancel\b/.test(prefix) ? 'Go back' : 'Cancel';
  useLayoutEffect(() => dialog.current!.showModal(), []);
  // A dialog tells of its closing with the next frame, when the page may be another: a yes does not wait for that.
  function agree() {
    dialog.current!.close('yes');
    onAnswer(true);
  }
  return (
    <dialog ref={dialog} onClose={({ currentTarget }) => currentTarget.returnValue === 'yes' || onAnswer(false)} aria-labelledby="question">
      <h2 id="question">{obstacle ? 'Run this in a shell' : question}</h2>
      {effect && <p class="sentence">{effect}</p>}
      <CommandLine command={shown} values={change.values} />
      {obstacle && <p class="note warn">{obstacle}</p>}
      {!change.obstacle && (
        <section class="stack assessment" aria-label="Assessment" aria-live="polite" tabIndex={0}>
          <NoteView note={note} />
          {comparison && <WrappedTable label="Before and after" table={comparison} />}
        </section>
      )}
      {override && !obstacle && (
        <label class="tick" key={override.key}>
          <input type="checkbox" checked={!isBlocked} onChange={() => setAgreedKey(isBlocked ? override.key : undefined)} />{override.text}
        </label>
      )}
      <div class="bar end">
        <button autofocus onClick={() => dialog.current!.close()}>{obstacle ? 'Close' : dismissal}</button>
        {!obstacle && (
          <button class={isHarmful ? 'main bad' : 'main'} disabled={isBlocked || isRefused} onClick={agree}>Run {prefix}</button>
        )}
      </div>
    </dialog>
  );
}
