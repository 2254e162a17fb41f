import { createHash } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import express from 'express';
import { body, matchedData, param, query, validationResult } from 'express-validator';
import multer from 'multer';

export const app = express();

function validate(...rules) {
  return [...rules, (req, res, next) => {
    const result = validationResult(req);
    return result.isEmpty() ? next() : res.status(400).json({ errors: result.array() });
  }];
}

const id = param('id').isInt().toInt();
const item = [express.json(), body('name').isString().isLength({ min: 1, max: 20 }), body('gib').isInt({ min: 1, max: 100 }).toInt()];
const flush = (res, text) => new Promise((resolve, reject) => { res.write(text, (error) => (error ? reject(error) : resolve())); });

app.get('/ping', (req, res) => res.json({ ok: true }));

app.get('/items', validate(query('limit').optional().isInt({ min: 1, max: 100 }).toInt()), (req, res) => {
  const { limit = 10 } = matchedData(req);
  res.links({ next: `${req.baseUrl}/items?limit=${limit}&page=2` }).json({ limit, tag: [req.query.tag ?? []].flat() });
});

app.post('/items', validate(...item), (req, res) => {
  res.status(201).location(`${req.baseUrl}/items/7`).json({ id: 7, ...matchedData(req) });
});

app.route('/items/:id')
  .get(validate(id), (req, res) => {
    const { id: number } = matchedData(req);
    return number > 100 ? res.status(404).json({ error: 'no such item' }) : res.json({ id: number, name: `item ${number}`, gib: 1 });
  })
  .put(validate(id, ...item), (req, res) => res.json(matchedData(req)))
  .patch(validate(id, express.json()), (req, res) => res.json({ ...matchedData(req), ...req.body }))
  .delete(validate(id), (req, res) => res.sendStatus(204));

app.post('/form', multer().single('file'), (req, res) => {
  if (req.file === undefined) {
    return res.status(400).json({ error: 'the file is missing' });
  }
  const { originalname: filename, size: length, buffer } = req.file;
  return res.json({ note: req.body.note, filename, length, sha256: createHash('sha256').update(buffer).digest('hex') });
});

app.post('/fields', express.urlencoded(), (req, res) => res.json(req.body ?? {}));

app.put('/upload', async (req, res) => {
  const hash = createHash('sha256');
  let length = 0;
  for await (const chunk of req) {
    hash.update(chunk);
    length += chunk.length;
  }
  res.json({ length, sha256: hash.digest('hex') });
});

app.get('/echo/{*rest}', (req, res) => res.json({ rest: req.params.rest, query: req.query }));

app.get('/redirect', (req, res) => res.redirect('/items/1'));
app.get('/redirect-relative', (req, res) => res.redirect('items/2'));
app.get('/redirect-url', (req, res) => res.redirect(`${req.protocol}://${req.host}${req.baseUrl}/items/3`));

app.get('/stream', async (req, res) => {
  res.type('text');
  for (let part = 1; part <= Number(req.query.parts ?? 3); part++) {
    await flush(res, `part ${part}\n`);
  }
  res.end();
});

app.get('/events', async (req, res) => {
  res.type('text/event-stream').flushHeaders();
  for (const tick of [1, 2, 3]) {
    await flush(res, `id: ${tick}\ndata: tick ${tick}\n\n`);
  }
  res.end();
});

app.get('/large', (req, res) => res.send(Buffer.alloc(Number(req.query.bytes ?? 0), 'x')));

app.get('/fail', () => {
  throw new Error('the handler has failed');
});

app.get('/fail-late', async (req, res) => {
  await flush(res.type('text'), 'part 1\n');
  await setTimeout(200); // An abort may overtake a part that is not sent yet.
  throw new Error('the handler has failed after its first part');
});

app.get('/cached', (req, res) => res.set('ETag', '"v1"').json({ version: 1 }));

app.get('/headers', (req, res) => {
  const note = req.get('X-Module-Note') ?? '';
  res.set('X-Module-Note', note).cookie('session', 'abc').json({ note });
});
