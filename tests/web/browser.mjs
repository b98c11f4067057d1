// SPDX-License-Identifier: MPL-2.0
// Chromium without a window. It is driven through a pipe, with the messages of its DevTools protocol.
import {spawn} from 'node:child_process';
import {accessSync, constants, mkdtempSync, rmSync} from 'node:fs';
import {tmpdir} from 'node:os';
import {delimiter, join} from 'node:path';

const kPatience = 60000;
const kFlags = [
  '--headless', '--disable-gpu', '--disable-quic', '--no-first-run', '--disable-background-networking',
  '--disable-component-update', '--disable-sync', '--remote-debugging-pipe'
];

// The path of a program on PATH, or undefined.
export function onPath(name) {
  return (process.env.PATH || '').split(delimiter).map((folder) => join(folder, name)).find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });
}

export class Browser {
  constructor(program, more = []) {
    this.profile = mkdtempSync(join(tmpdir(), 'nomad-web-'));
    const flags = [...kFlags, ...more, `--user-data-dir=${this.profile}`];
    if (process.getuid() === 0) flags.push('--no-sandbox');  // as root it does not start with one
    this.process =
        spawn(program, [...flags, 'about:blank'], {stdio: ['ignore', 'ignore', 'ignore', 'pipe', 'pipe']});
    this.ended = new Promise((resolve) => this.process.once('exit', resolve));
    this.waiting = new Map();
    this.listeners = new Map();
    this.number = 0;
    let rest = '';
    this.process.stdio[4].setEncoding('utf8').on('data', (text) => {
      const messages = (rest + text).split('\0');
      rest = messages.pop();
      messages.forEach((message) => this.receive(JSON.parse(message)));
    });
  }

  receive({id, result, error, method, params, sessionId}) {
    if (!id) return this.listeners.get(sessionId)?.(method, params);
    const {resolve, reject} = this.waiting.get(id);
    this.waiting.delete(id);
    error ? reject(new Error(error.message)) : resolve(result);
  }
  send(method, params = {}, sessionId = undefined) {
    const id = ++this.number;
    this.process.stdio[3].write(JSON.stringify({id, method, params, sessionId}) + '\0');
    return new Promise((resolve, reject) => this.waiting.set(id, {resolve, reject}));
  }

  async tab() {
    const {targetId} = await this.send('Target.createTarget', {url: 'about:blank'});
    const {sessionId} = await this.send('Target.attachToTarget', {targetId, flatten: true});
    const tab = new Tab(this, targetId, sessionId);
    await tab.begin();
    return tab;
  }
  async close() {
    this.send('Browser.close').catch(() => {});
    await this.ended;
    // Its helpers may still write to the profile.
    rmSync(this.profile, {recursive: true, force: true, maxRetries: 20, retryDelay: 100});
  }
}

const kDialog = 'document.querySelector("dialog[open]")';
const named = (text, within) => `[...${within}.querySelectorAll("button, a, summary")]
  .find(one => one.innerText.trim() === ${JSON.stringify(text)} && !one.disabled)`;

// Runs in the page: {value} once that is true, else after two seconds how the last look ended.
async function lookAWhile(look) {
  const end = Date.now() + 2000;
  for (;;) {
    const seen = {};
    try {
      seen.value = look();
    } catch (error) {
      seen.error = String(error);
    }
    if (seen.value || Date.now() > end) return seen;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

class Tab {
  constructor(browser, target, session) {
    Object.assign(this, {browser, target, session, complaints: [], requested: [], answers: []});
    browser.listeners.set(session, (method, params) => this.hear(method, params));
  }
  send(method, params) { return this.browser.send(method, params, this.session); }
  async begin() {
    for (const domain of ['Page', 'Runtime', 'Log', 'Network']) await this.send(`${domain}.enable`);
  }

  hear(method, params) {
    if (method === 'Runtime.exceptionThrown')
      this.complaints.push(params.exceptionDetails.exception?.description || params.exceptionDetails.text);
    if (method === 'Log.entryAdded' && params.entry.level === 'error')
      this.complaints.push(`${params.entry.text} ${params.entry.url || ''}`);
    if (method === 'Network.requestWillBeSent') this.requested.push(params.request.url);
    if (method === 'Fetch.requestPaused') this.answer(params);
  }

  // Requests whose address contains `part` get this JSON instead of the agent's answer.
  pretend(part, json, status) { return this.serve(part, JSON.stringify(json), 'application/json', status); }
  async serve(part, text, type, status = 200) {
    this.answers.unshift({part, type, status, body: Buffer.from(text).toString('base64')});
    await this.send(
        'Fetch.enable',
        {patterns: this.answers.map((one) => ({urlPattern: `*${one.part.replace('?', '\\?')}*`}))});
  }
  answer({requestId, request}) {
    const {body, type, status} = this.answers.find(({part}) => request.url.includes(part));
    const responseHeaders = [{name: 'Content-Type', value: type}, {name: 'X-Nomad-Index', value: '1'}];
    // The page may have given the request up.
    this.send('Fetch.fulfillRequest', {requestId, responseCode: status, body, responseHeaders})
        .catch(() => {});
  }

  async size(width, height, dark = false) {
    await this.send(
        'Emulation.setDeviceMetricsOverride', {width, height, deviceScaleFactor: 1, mobile: width < 600});
    await this.send(
        'Emulation.setEmulatedMedia',
        {features: [{name: 'prefers-color-scheme', value: dark ? 'dark' : 'light'}]});
  }
  // Returns once the page before is gone, so that nothing is looked for there.
  async open(url) {
    await this.value('window.left = true');
    await this.send('Page.navigate', {url});
    await this.until('!window.left');
  }
  async close() { await this.browser.send('Target.closeTarget', {targetId: this.target}); }
  async picture() {
    const {data} = await this.send('Page.captureScreenshot', {format: 'png', captureBeyondViewport: false});
    return Buffer.from(data, 'base64');
  }

  async value(expression) {
    const {result, exceptionDetails: problem} = await this.send(
        'Runtime.evaluate', {expression, awaitPromise: true, returnByValue: true, userGesture: true});
    if (problem) throw new Error(`${problem.exception?.description || problem.text} in: ${expression}`);
    return result.value;
  }
  // Waits until the expression is true in the page, and returns its value of that moment. One that throws is
  // not true yet.
  async until(expression) {
    const end = Date.now() + kPatience;
    let last = {};
    while (Date.now() < end) {
      try {
        last = await this.value(`(${lookAWhile})(() => (${expression}))`);
        if (last.value) return last.value;
      } catch (error) {
        if (!/context|navigat/i.test(error.message)) throw error;  // a new page came meanwhile
      }
    }
    const page = await this.value('location.href + "\\n" + document.body.innerText.slice(0, 3000)');
    throw new Error(`not in time: ${expression}\n${last.error || ''}\n${page}`);
  }
  matches(pattern) { return this.until(`${pattern}.test(document.body.innerText)`); }
  shows(text) { return this.until(`document.body.innerText.includes(${JSON.stringify(text)})`); }

  // Waits for an element, and does something with it. Both are one step in the page, which could else be
  // drawn again between them.
  act(element, deed) { return this.until(`(one => one && ((${deed})(one), true))(${element})`); }
  click(element) { return this.act(element, 'one => one.click()'); }
  // Presses the button or link with exactly this text, the topmost dialog's if one is open.
  press(text) { return this.click(named(text, `(${kDialog} || document)`)); }
  // Presses a tab of a job's page, and waits until that is shown.
  async turnTo(text) {
    await this.click(named(text, 'document.querySelector(".tabs")'));
    await this.until(
        `document.querySelector(".tabs [aria-current=page]").innerText === ${JSON.stringify(text)}`);
  }
  // Presses an action's button once no dialog is open, and the same in the dialog that asks.
  async confirm(text) {
    await this.click(`!${kDialog} && ${named(text, 'document')}`);
    await this.click(named(text, kDialog));
  }
  // Presses a key that writes nothing.
  async key(key, {shift = false} = {}) {
    const code = {Tab: 9, Enter: 13, Escape: 27, ArrowRight: 39}[key];
    const event = {key, code: key, windowsVirtualKeyCode: code, modifiers: shift ? 8 : 0};
    await this.send('Input.dispatchKeyEvent', {...event, type: 'keyDown', text: key === 'Enter' ? '\r' : ''});
    await this.send('Input.dispatchKeyEvent', {...event, type: 'keyUp'});
  }
  // Presses the keys that write the text; "\r" is Enter.
  async keys(text) {
    for (const key of text) {
      await this.send(
          'Input.dispatchKeyEvent', {type: 'keyDown', text: key, key: key === '\r' ? 'Enter' : key});
      await this.send('Input.dispatchKeyEvent', {type: 'keyUp', key: key === '\r' ? 'Enter' : key});
    }
  }
  // Only the page's own handler inserts the text: a browser does not act on an event that a script has made.
  paste(selector, text) {
    return this.act(`document.querySelector(${JSON.stringify(selector)})`, `one => {
      const clipboardData = new DataTransfer();
      clipboardData.setData("text/plain", ${JSON.stringify(text)});
      one.dispatchEvent(new ClipboardEvent("paste", {clipboardData, bubbles: true, cancelable: true}));
    }`);
  }
  // Replaces the text of a field. Behind an open dialog a field takes no focus, and is waited for.
  type(selector, text) {
    const focused = `[document.querySelector(${JSON.stringify(selector)})]
      .find(one => (one.focus(), one === document.activeElement))`;
    return this.act(
        focused,
        `one => { one.select(); document.execCommand("insertText", false, ${JSON.stringify(text)}); }`);
  }
}
