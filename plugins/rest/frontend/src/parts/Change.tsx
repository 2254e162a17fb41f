// A change that a button starts: its confirmation, and the message about its result.
import type { ComponentChildren } from 'preact';
import { useContext, useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import { events, run, sentence, type Values } from '../api';
import { commandLine } from '../commandLine';
import { argumentsOf } from '../commandModel';
import { HostContext } from '../moduleHost';
import { messageOfFailure, messageOfReply, watchReply, type Message } from '../outcome';
import { Confirm, type Change } from './Confirm';
import { MessageView } from './Notes';

const SUCCESS_SECONDS = 10;
const PROBLEM_SECONDS = 60;

interface Request extends Change {
  /** Reports the state after the command has succeeded, if its reply does not. */
  readResult?: () => Promise<Message>;
}

/** By default, the values are the command's required arguments, in their order. */
export type Ask = (prefix: string, values: Values, details?: Partial<Omit<Request, 'prefix' | 'values'>>) => void;

/** A message stays while its command is pending. */
interface Result extends Message { isPending?: boolean }

function Toast({ result, onClose }: { result: Result; onClose: () => void }) {
  useEffect(() => {
    const seconds = result.mood === 'good' ? SUCCESS_SECONDS : PROBLEM_SECONDS;
    const timer = result.isPending ? undefined : setTimeout(onClose, 1000 * seconds);
    return () => clearTimeout(timer);
  }, [result]);
  return (
    <div class={`toast ${result.mood}`}>
      <MessageView message={result} />
      <button aria-label="Close the message" onClick={onClose}>×</button>
    </div>
  );
}

async function addState(reply: Message, readResult?: Request['readResult']): Promise<Message> {
  const state = await readResult?.().catch((error): Message => (
    { text: `The command was accepted, but the state afterwards is unknown. ${sentence(error)}`, mood: 'warn' }));
  return state ? { text: `${state.text}\n${reply.text}`.trim(), mood: state.mood === 'good' ? reply.mood : state.mood } : reply;
}

/** A change can remove the button that started it. Returns a function that notes that button, so that its section gets the focus. */
function useFocusKeeper(): () => void {
  const origin = useRef<{ button: Element; place: HTMLElement }>(undefined);
  useLayoutEffect(() => {
    if (origin.current && !origin.current.button.isConnected) {
      const { place } = origin.current;
      origin.current = undefined;
      if (document.activeElement === document.body) {
        place.tabIndex = -1;
        place.focus({ preventScroll: true });
      }
    }
  });
  return () => {
    const button = document.activeElement;
    const place = button?.closest<HTMLElement>('section, main');
    origin.current = button && place ? { button, place } : undefined;
  };
}

/** Returns a function that runs a command once it is confirmed, and the elements that show the question and the result. */
export function useChange(): [Ask, ComponentChildren] {
  const host = useContext(HostContext);
  const [asked, setAsked] = useState<Request>();
  const [result, setResult] = useState<Result>();
  const latest = useRef<Request>(undefined);
  const noteFocus = useFocusKeeper();
  const ask: Ask = (prefix, values, details) => {
    noteFocus();
    setAsked({ prefix, values, arguments: argumentsOf(values), ...details });
  };
  async function carryOut(request: Request) {
    const { prefix, values, readResult } = (latest.current = request);
    const line = commandLine(host, request, values) ?? prefix;
    // A late success must not replace the message about a newer change, but a failure must not be missed.
    const report = (next: Result) => (latest.current === request || next.mood === 'bad') && setResult(next);
    report({ text: `Running: ${line}`, mood: 'info', isPending: true });
    try {
      const reply = await watchReply(run(prefix, values), true, (message) => report({ ...message, isPending: true }));
      const { text, mood } = await addState(messageOfReply(reply), readResult);
      report({ text: text || `Done: ${line}`, mood });
    } catch (error) {
      report(messageOfFailure(error, true));
    }
    events.dispatchEvent(new Event('changed'));
  }
  return [ask, (
    <>
      {result && <Toast result={result} onClose={() => setResult(undefined)} />}
      {asked && <Confirm change={asked} onAnswer={(isMeant) => (setAsked(undefined), isMeant && carryOut(asked))} />}
    </>
  )];
}
