// SPDX-License-Identifier: MPL-2.0
// The cluster of the scenario: its API, shells on its machines, and a visitor of its domains.
import {execFile, spawn} from 'node:child_process';
import {get} from 'node:https';
import {promisify} from 'node:util';

import {Agent, eventually} from '../agent.mjs';

export class Site extends Agent {
  constructor(given) {
    super();
    Object.assign(this, given, {url: `https://${given.address}:4646`});
  }
  ask(method, path, body) { return super.ask(method, path, body, this.token); }
  log() { return ''; }

  // Signs in as `nomad ui` does.
  async open(tab, path) {
    const {OneTimeToken: {OneTimeSecretID: secret}} = await this.ask('PUT', '/v1/acl/token/onetime');
    await tab.size(1280, 800);
    await tab.open(`${this.url}/ui/${path}${path.includes('?') ? '&' : '?'}ott=${secret}`);
  }

  // On the first machine, it runs in the project's folder.
  async shell(script, machine = 'one') {
    const [program, ...words] = this.shells[machine];
    return (await promisify(execFile)(program, [...words, `exec </dev/null; ${script}`])).stdout;
  }
  // It ends with the scenario.
  startOnSecond(script) {
    const [program, ...words] = this.shells.two;
    spawn(program, [...words, `exec >>${this.folder}/two.log 2>&1; ${script}`], {stdio: 'ignore'}).unref();
  }

  // "STATUS BODY"
  visit(host, path = '/') {
    const options = {
      host: this.address,
      path,
      servername: host,
      headers: {host},
      rejectUnauthorized: false,
      agent: false,
      timeout: 5000
    };
    return new Promise((resolve) => {
      const request = get(options, (answer) => {
        let body = '';
        answer.on('data', (part) => (body += part))
            .on('close', () => resolve(`${answer.statusCode} ${body}`));
      });
      request.on('timeout', () => request.destroy()).on('error', (error) => resolve(String(error)));
    });
  }
  serves(host, path, text) {
    return eventually(`${host}${path}`, () => this.visit(host, path), (seen) => seen.startsWith(text));
  }

  async version() { return (await this.ask('GET', '/v1/job/shop')).Version; }
}

// Waits for the row of the table that has this text, and presses its button.
export const pressIn = (tab, table, text, button) => tab.click(`!document.querySelector("dialog") &&
    [...[...document.querySelectorAll('table[aria-label="${table}"] tr')]
      .find(row => row.innerText.includes(${JSON.stringify(text)})).querySelectorAll("button")]
      .find(one => one.innerText === "${button}")`);

// The field of the open dialog whose label begins so.
const labelled = (label) => `[...document.querySelectorAll("dialog[open] label")]
    .find(one => one.innerText.trim().startsWith(${JSON.stringify(label)})).control`;
export const tick = (tab, label) => tab.click(labelled(label));
export const fill = (tab, label, value) => tab.act(labelled(label), `one => {
  const text = ${JSON.stringify(value)};
  one.value = one.options ? [...one.options].find(option => option.text.startsWith(text)).value : text;
  one.dispatchEvent(new Event(one.options ? "change" : "input"));
}`);

// Presses the dialog's main button, and waits until the agent has accepted that.
export async function agree(tab) {
  await tab.click('document.querySelector("dialog[open] button.main:enabled")');
  await tab.until('!document.querySelector("dialog")');
}
