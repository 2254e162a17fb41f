import type { ComponentChildren } from 'preact';
import { useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, run, sentence, type Values } from '../api';
import { useReview } from '../assessment';
import { consequenceOf } from '../consequences';
import { shellLine } from '../format';
import { NoteView, WrappedTable } from './Findings';
import { Problem, ShellLine } from './Notes';

interface Change { prefix: string; values: Values; line: string; help?: string }

/** Asks before a change, and shows its assessment. The focus is on Cancel: Enter, pressed twice, changes nothing. */
export function Confirm({ change, onAnswer }: { change: Change; onAnswer: (isMeant: boolean) => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  const { text, destroys } = consequenceOf(change.prefix, change.values, change.help);
  const { note, comparison, override } = useReview(change.line, change.values, destroys);
  const [agreedKey, setAgreedKey] = useState<string>();
  const isBlocked = override !== undefined && override.key !== agreedKey;
  const isHarmful = destroys || note.severity === 'unsafe';
  useLayoutEffect(() => dialog.current!.showModal(), []);
  // A dialog tells of its closing with the next frame, when the page may be another: a yes does not wait for that.
  function agree() {
    dialog.current!.close('yes');
    onAnswer(true);
  }
  return (
    <dialog ref={dialog} onClose={({ currentTarget }) => currentTarget.returnValue === 'yes' || onAnswer(false)} aria-labelledby="question">
      <h2 id="question">{destroys ? 'This cannot be undone' : 'Change the cluster?'}</h2>
      {text && <p>{text}</p>}
      <ShellLine line={change.line} />
      <section class="stack assessment" aria-label="Assessment" aria-live="polite" tabIndex={0}>
        <NoteView note={note} />
        {comparison && <WrappedTable label="Before and after" table={comparison} />}
      </section>
      {override && (
        <label class="tick" key={override.key}>
          <input type="checkbox" checked={!isBlocked} onChange={() => setAgreedKey(isBlocked ? override.key : undefined)} />{override.text}
        </label>
      )}
      <div class="bar end">
        <button autofocus onClick={() => dialog.current!.close()}>Cancel</button>
        <button class={isHarmful ? 'main bad' : 'main'} disabled={isBlocked} onClick={agree}>Run {change.prefix}</button>
      </div>
    </dialog>
  );
}

/** Without a line, the values are shown by position. */
export type Ask = (prefix: string, values: Values, shown?: Pick<Change, 'line' | 'help'>) => void;

/** Returns a function that runs a command once it is confirmed, and the elements that show the question and the result. */
export function useChange(): [Ask, ComponentChildren] {
  const [change, setChange] = useState<Change>();
  const [outcome, setOutcome] = useState<{ said?: string; failure?: string }>();
  const ask: Ask = (prefix, values, shown) => {
    setChange({ prefix, values, line: shellLine(['ceph', ...prefix.split(' '), ...Object.values(values).map(String)]), ...shown });
  };
  async function carryOut(isMeant: boolean) {
    setChange(undefined);
    if (isMeant && change) {
      setOutcome({ said: `${change.prefix}…` });
      setOutcome(await run(change.prefix, change.values).then(
        ({ stdout, stderr }) => ({ said: `${stdout.trim()}\n${stderr}`.trim() || `Done: ${change.line}` }),
        (error) => ({ failure: sentence(error) })));
      events.dispatchEvent(new Event('changed'));
    }
  }
  return [ask, (
    <>
      {outcome && (
        <div class="toast"><Problem text={outcome.failure} />{outcome.said && <p class="note good" role="status">{outcome.said}</p>}</div>
      )}
      {change && <Confirm change={change} onAnswer={carryOut} />}
    </>
  )];
}
