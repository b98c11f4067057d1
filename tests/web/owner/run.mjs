// SPDX-License-Identifier: MPL-2.0
// The everyday tasks of an application's owner, on the cluster of
// tests/scenarios/features/compose/web_tasks.py ($SITE). Each test begins where the one before has left the
// project.
import {Browser} from '../browser.mjs';
import {finish, runTests} from '../runner.mjs';

import data from './data_test.mjs';
import project from './project_test.mjs';
import {Site} from './site.mjs';

const site = new Site(JSON.parse(process.env.SITE));
// The browser knows neither the cluster's CA nor that of the domains.
const browser = new Browser(process.env.CHROMIUM, [
  '--ignore-certificate-errors', '--no-proxy-server',
  `--host-resolver-rules=MAP *.example.com ${site.address}`
]);
runTests(browser, {...project, ...data}, {site}).finally(() => browser.close()).then(finish);
