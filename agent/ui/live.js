// SPDX-License-Identifier: MPL-2.0
// Keeps the data of a page up to date. The event stream says that something changed, and the page's requests
// are then repeated. Where there is no stream (it is disabled, or the token may not listen), a blocking query
// waits for a change of the first request's answer instead.
import m from 'mithril';

import {change, request} from './api.js';

const kNewestEvent = Number.MAX_SAFE_INTEGER;
const kRetry = {
  first: 1000,
  most: 10000
};

export const pause = (ms, signal) => new Promise((resolve) => {
  const timer = setTimeout(resolve, ms);
  signal?.addEventListener('abort', () => (clearTimeout(timer), resolve()));
});

// Calls `each` with every line of a stream, or every piece if `lines` is false. Returns when it ends.
export async function readStream(answer, each, lines = true) {
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const {done, value} = await reader.read();
    if (done) return;
    if (!lines) {
      each(value);
      continue;
    }
    const parts = (rest + value).split('\n');
    rest = parts.pop();
    parts.forEach(each);
  }
}

// paths: {name: path}; the answers are in data[name], errors in errors[name]. The first one is what the page
// is about: without it there is no page. topics: of the event stream, "Job" or "Job:web". every: milliseconds
// between reads where the agent cannot tell of changes; otherwiseEvery: the same where the first path cannot
// block, for want of a stream. patience: milliseconds after which a reading that hangs counts as a lost
// connection.
export class Live {
  constructor(paths, {topics, namespace = '*', every, otherwiseEvery, patience}) {
    Object.assign(this, {paths, topics, namespace, every, otherwiseEvery, patience});
    this.main = Object.keys(paths)[0];
    this.data = {};
    this.errors = {};
    this.ready = false;
    this.asked = this.answered = 0;
    this.connected = true;
    this.seen = () => (document.hidden ? this.rest() : this.begin());
    document.addEventListener('visibilitychange', this.seen);
    this.begin();
  }

  // A tab in the background asks nothing: browsers allow only six connections to an agent, for all tabs
  // together.
  begin() {
    if (this.stopping) return;
    this.stopping = new AbortController();
    this.follow(this.stopping.signal);
  }
  rest() {
    this.stopping?.abort();
    this.stopping = null;
  }
  stop() {
    document.removeEventListener('visibilitychange', this.seen);
    this.rest();
  }

  async follow(signal) {
    let wait = kRetry.first;
    while (!signal.aborted) {
      try {
        const connected = () => (wait = kRetry.first);
        await (this.every ? this.readEvery(signal, connected) : this.listen(signal, connected));
      } catch (error) {
        if (signal.aborted) return;
      }
      this.show(signal, {connected: false});
      await pause(wait, signal);
      wait = Math.min(wait * 2, kRetry.most);
    }
  }

  async listen(signal, connected) {
    const topics = this.topics.map((topic) => 'topic=' + encodeURIComponent(topic)).join('&');
    const path =
        `/v1/event/stream?${topics}&namespace=${encodeURIComponent(this.namespace)}&index=${kNewestEvent}`;
    let stream;
    try {
      stream = await request('GET', path, {signal});
    } catch (error) {
      if (!error.status) throw error;
      return this.otherwiseEvery ? this.readEvery(signal, connected) : this.watch(signal, connected);
    }
    // Reading begins after the stream did, so that no change is missed between them.
    await this.load(signal);
    connected();
    await readStream(stream, (line) => line.length > 2 && this.changed(signal).catch(() => {}));
  }

  async watch(signal, connected) {
    for (;;) {
      await this.load(signal);
      const {index, errors} = this;
      if (errors[this.main]) throw errors[this.main];
      connected();
      const path = this.paths[this.main];
      for (let now = index; now <= index && !signal.aborted;) {
        const answer = await request('GET', `${path}${joint(path)}index=${index}&wait=5m`, {signal});
        now = indexOf(answer);
        await answer.arrayBuffer();
        if (now < index) break;  // the servers' state was restored from a backup
      }
    }
  }

  async readEvery(signal, connected) {
    while (!signal.aborted) {
      await this.load(signal);
      connected();
      await pause(this.every ?? this.otherwiseEvery, signal);
    }
  }

  // A burst of changes is one reload. Long lists are read less often: at most a tenth of the time.
  async changed(signal) {
    if (this.due) return;
    this.due = true;
    await pause(Math.max(300, this.took * 9), signal);
    this.due = false;
    if (!signal.aborted) await this.load(signal);
  }
  reload() { return this.stopping && this.load(this.stopping.signal); }
  // Sends a change, and reads again. `warnings` has those of the last one.
  async change(method, path, body) {
    this.warnings = (await change(method, path, body))?.Warnings;
    await this.reload();
  }

  async load(signal) {
    const begun = performance.now(), turn = ++this.asked;
    const data = {}, errors = {};
    let index = 0;
    const late = this.patience && setTimeout(() => this.show(signal, {connected: false}), this.patience);
    await Promise.all(
        Object.entries(this.paths).map(async ([name, path]) => {
          try {
            const answer = await request('GET', `${path}${joint(path)}stale=true`, {signal});
            if (name === this.main) index = indexOf(answer);
            data[name] = await answer.json();
          } catch (error) {
            errors[name] = error;
          }
        }),
    );
    clearTimeout(late);
    this.took = performance.now() - begun;
    const lost = errors[this.main];
    if (lost && !lost.status) throw lost;  // the page keeps what it has
    if (turn < this.answered) return;      // a later reading has overtaken this one
    this.answered = turn;
    this.show(signal, {data, errors, index, ready: true, connected: true, readAt: Date.now()});
  }

  show(signal, news) {
    if (signal.aborted) return;
    Object.assign(this, news);
    m.redraw();
  }
}

// For a topic: events of this object only. Addresses may have only the beginning of an id, or a node's name.
export const keyOf = (id) => (id.length === 36 ? `:${id}` : '');
// At least 1: a query with index 0 would not wait.
const indexOf = (answer) => Number(answer.headers.get('X-Nomad-Index')) || 1;
const joint = (path) => (path.includes('?') ? '&' : '?');
