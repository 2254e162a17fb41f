// What the console reports about a command that it has sent.
import { NoReplyError, sentence, type Reply } from './api';

const OVERDUE_SECONDS = 20;
const POLL_MS = 250;
const POLLS = 40;

export interface Message { text: string; mood: 'info' | 'good' | 'warn' | 'bad' }

const UNKNOWN = 'The outcome is unknown: the command may have run, or may still run. Check its effect before you repeat it.';

/** The request is not aborted, because that would not stop the command, and a late reply still shows the outcome. */
export async function watchReply(reply: Promise<Reply>, isChange: boolean, onOverdue: (message: Message) => void): Promise<Reply> {
  const text = `No reply has arrived for ${OVERDUE_SECONDS} s.${isChange ? ` ${UNKNOWN}` : ''}`;
  const timer = setTimeout(onOverdue, 1000 * OVERDUE_SECONDS, { text, mood: 'warn' });
  return reply.finally(() => clearTimeout(timer));
}

/** Ceph's monitors name the C++ function that could not parse a number. */
export function explainRefusal(text: string): string {
  return text
    .replace(/strict_iec\w+: (illegal|unit) prefix.*/, 'it is not a size. Enter a whole number with an optional unit, such as 512M or 4G.')
    .replace(/strict_si\w+: (illegal|unit) prefix.*/, 'it is not a count. Enter a whole number with an optional unit, such as 10K or 2M.')
    .replace(/strict_(iec|si|strto)\w+: /, '');
}

export function messageOfFailure(error: unknown, isChange: boolean): Message {
  return isChange && error instanceof NoReplyError
    ? { text: `${UNKNOWN}\n${error.message}`, mood: 'warn' }
    : { text: explainRefusal(sentence(error)), mood: 'bad' };
}

export function messageOfReply({ stdout, stderr }: Reply): Message {
  const text = `${stdout.trim()}\n${stderr}`.trim();
  return { text, mood: /\bwarning:/i.test(text) ? 'warn' : 'good' };
}

/** The manager applies some changes after the monitors have replied. Returns the last state, even if it has not settled in 10 s. */
export async function readSettled<T>(read: () => Promise<T>, isSettled: (state: T) => boolean): Promise<T> {
  let state = await read();
  for (let polls = 0; polls < POLLS && !isSettled(state); polls++) {
    await new Promise((resolve) => setTimeout(resolve, POLL_MS));
    state = await read();
  }
  return state;
}
