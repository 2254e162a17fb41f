import { createReadStream, createWriteStream } from 'node:fs';
import { open } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { setInterval } from 'node:timers/promises';
import { EventStream, RouteResponse, type ServerEvent, defineModule } from 'mgrp';

async function* ticks(signal: AbortSignal): AsyncGenerator<ServerEvent> {
  for await (const event of setInterval(1000, 'tick', { signal })) {
    yield { event, data: { now: Date.now() } };
  }
}

export default defineModule({
  routes: {
    'GET /handle': { handler: () => open('file') },
    'GET /stream': { handler: () => new RouteResponse(createReadStream('file'), { headers: { etag: '"1"' } }) },
    'GET /events': { handler: ({ signal }) => new EventStream(ticks(signal)) },
    'PUT /file': { maxBodyBytes: 2 ** 32, handler: ({ stream }) => pipeline(stream, createWriteStream('file')) },
    // @ts-expect-error A value must be the `data` of an event.
    'GET /wrong': { handler: () => new EventStream([{ pool: 'rbd' }]) },
  },
});
