// SPDX-License-Identifier: MPL-2.0
// A Compose project: its traffic, values, domains, certificates and images.
import assert from 'node:assert/strict';
import {readFileSync} from 'node:fs';

import {lookAt} from '../everywhere_test.mjs';

import {agree, fill, pressIn, tick} from './site.mjs';

const kShop = 'shop.example.com', kAdmin = 'admin.example.com';

export default {
  async 'the overview has the application, its requests and errors, and leads to its site'({tab, site}) {
    await site.serves(kShop, '/', '200 Hello');
    await site.until('/v1/ingress', (all) => all.Certificates?.[0].State === 'valid');
    await site.serves(kShop, '/cgi-bin/broken', '500');
    await site.until('/v1/usage?only_routes=true', (all) => all.Routes?.[0].Traffic.Errors > 0);
    await site.open(tab, '');
    await tab.matches(
        /shop\s+healthy\s+\d of \d\s+https:\/\/shop.example.com\S*\s+\d+ requests,\s+\d+ errors?\s+\d+ \w+ ago/);
    await lookAt(tab, 'owner-overview');
    await tab.open(await tab.value('document.querySelector(".applications a[target]").href'));
    await tab.shows('Hello red');
  },

  async 'a project shows its services, output and charts, and names the command that deploys it'(
      {tab, site}) {
    await site.open(tab, 'jobs/shop');
    await tab.matches(/migrate\s+complete\s+0 of 1\s+shop:1/);
    await tab.matches(/web\s+healthy\s+1 of 1\s+shop:1/);
    await tab.shows(
        'To deploy or edit this project, run this in the folder of its Compose file: nomad compose up');
    await lookAt(tab, 'owner-project');
    await tab.turnTo('Usage');
    await tab.shows('nomad job usage -since 1h shop');
    for (const name of ['Requests of https://shop', 'Errors of https://shop', 'Peak memory of web'])
      await tab.until(`document.querySelector('[aria-label^="${name}"] polyline').points.length >= 2`);
    assert.deepEqual(
        await tab.value(
            '[...document.querySelectorAll(".chart.fault svg")].map(one => one.ariaLabel.split(" ")[0])'),
        ['Errors']);
    await lookAt(tab, 'owner-usage');
    await tab.turnTo('Logs');
    await tab.shows('web is <i>open</i>');
    assert.deepEqual(
        await tab.value('[...document.querySelectorAll("a[target]")].map(one => one.host)'), [kShop]);
    await tab.press('Jobs');
    await tab.press('Run a job');
    await tab.type('textarea', await site.shell('cat compose.yaml'));
    await tab.press('Plan');
    await tab.shows('This is a Compose file. To deploy it, run "nomad compose up" in its folder.');
    await site.open(tab, 'jobs/shop/definition');
    const text = await tab.until('document.querySelector("textarea").value');
    await tab.type('textarea', text.replace('$${PASSWORD}', 'another'));
    await tab.press('Plan');
    await tab.shows('The attachment "web/PASSWORD" cannot be changed here.');
  },

  async 'a value of .env is changed and stays hidden, until compose up brings the old one back'({tab, site}) {
    const before = await site.version();
    await site.open(tab, 'jobs/shop?tab=environment');
    await pressIn(tab, 'environment', 'web\tGREETING', 'Change');
    await tab.shows('The next "nomad compose up" brings back what the project\'s files say');
    await fill(tab, 'New value', 'Grüß ${dich}');
    await tick(tab, 'Also for admin');
    await lookAt(tab, 'owner-value');
    await agree(tab);
    await site.serves(kShop, '/', '200 Grüß ${dich} <b>red</b>');
    await site.deployed('shop');
    assert.equal(await site.version(), before + 1);
    const {Meta: ended} =
        (await site.ask('GET', '/v1/job/shop')).TaskGroups.find((one) => one.Name === 'migrate');
    assert.equal(ended.compose_nodes, (await site.running('shop')).NodeID);
    assert.equal(
        await site.shell('nomad compose exec -T admin sh -c \'echo "$GREETING"\''), 'Grüß ${dich}\n');
    assert.equal(
        await site.shell('nomad compose exec -T web sh -c \'echo "$PASSWORD"; cat /data/migrations\''),
        'hunter2\nran\n');

    await site.open(tab, 'jobs/shop?tab=versions');
    await tab.matches(new RegExp(`Check of the release[^]*web\\s+${before + 1}\\s+passed`));
    await lookAt(tab, 'owner-versions');
    await tab.turnTo('Usage');
    await tab.until(
        `document.querySelector(".chart line.mark:last-of-type").textContent.startsWith("version ${
            before + 1}")`);
    await tab.turnTo('Environment');
    await tab.press('Show the values of the Compose file');
    await tab.shows('<b>red</b>');
    assert.doesNotMatch(await tab.value('document.body.outerHTML'), /hunter2|Hello|dich/);
    await pressIn(tab, 'environment', 'COLOUR', 'Change');
    await fill(tab, 'New value', '${node.datacenter} $&');
    await agree(tab);
    await site.serves(kShop, '/', '200 Grüß ${dich} ${node.datacenter} $&');
    await tab.shows('${node.datacenter} $&');

    // The version that a dialog was opened on is not put over a newer one.
    await pressIn(tab, 'environment', 'PASSWORD', 'Change');
    await fill(tab, 'New value', 'late');
    await site.shell('nomad compose up');
    await site.serves(kShop, '/', '200 Hello <b>red</b>');
    await tab.press('Change');
    await tab.until('/modify index/i.test(document.querySelector("dialog [role=alert]").innerText)');
  },

  async 'a domain is added, gets a certificate, is found and is removed'({tab, site}) {
    await site.open(tab, 'jobs/shop?tab=domains');
    await tab.press('Add a domain');
    await fill(tab, 'Domain', kShop);
    await tab.press('Add a domain');
    await tab.shows(`shop has the domain ${kShop} already.`);
    await fill(tab, 'Domain', 'Admin.example.com');
    await fill(tab, 'Service', 'admin');
    await tab.shows(`x-ingress: { host: ${kAdmin}, port: 8000 }`);
    await lookAt(tab, 'owner-add-domain');
    await agree(tab);
    await site.serves(kAdmin, '/', '200 Hello');
    await site.open(tab, 'search/admin.ex');
    await tab.shows(`https://${kAdmin}`);
    await tab.press('Domains');
    await tab.matches(/admin.example.com\/?\s+shop\s+routed/);
    await tab.matches(/admin.example.com\s+valid\s+.*Pebble.*\s+in \d+ h/);
    await tab.press('shop');
    await tab.turnTo('Domains');
    await pressIn(tab, 'domains', kAdmin, 'Remove');
    await tab.shows(`Visitors no longer reach shop at ${kAdmin}`);
    await agree(tab);
    await site.serves(kAdmin, '/', '404');
  },

  async 'an own certificate is added and removed'({tab, site}) {
    await site.open(tab, 'domains');
    await tab.press('Add your own certificate');
    await fill(tab, 'The certificate', readFileSync(`${site.folder}/own.crt`, 'utf8'));
    await fill(tab, 'Its key', 'none');
    await tab.press('Add your own certificate');
    await tab.until('/key/.test(document.querySelector("dialog [role=alert]").innerText)');
    await fill(tab, 'Its key', readFileSync(`${site.folder}/own.key`, 'utf8'));
    await agree(tab);
    await tab.matches(/own.example.com\s+valid\s+.*\(your own\)\s+in \d+ d/);
    await lookAt(tab, 'owner-domains');
    await pressIn(tab, 'certificates', 'own.example.com', 'Remove');
    await tab.shows('and its key are deleted for good');
    await agree(tab);
    await site.until('/v1/ingress', (all) => !all.Certificates.some((one) => one.Own));
  },

  async 'a service is scaled'({tab, site}) {
    await site.deployed('shop');
    await site.open(tab, 'jobs/shop');
    await pressIn(tab, 'services', 'admin', 'Scale');
    await fill(tab, 'Containers', '2');
    await tab.shows('nomad compose scale admin=2');
    await agree(tab);
    await tab.matches(/admin\s+healthy\s+2 of 2/);
  },

  async 'images are listed and deleted, and a login is stored and removed'({tab, site}) {
    await site.open(tab, 'images');
    await tab.matches(/shop:1\s+[\d.]+ MB\s+\d+ \w+ ago\s+shop\s+one/);
    await pressIn(tab, 'images', 'spare:1', 'Delete');
    await tab.shows('Only a new push brings it back');
    await agree(tab);
    assert.doesNotMatch(await site.shell('nomad image list'), /spare/);
    await tab.press('Add a login');
    await fill(tab, 'Registry', 'registry.example.com:5000');
    await fill(tab, 'User', 'anna');
    await fill(tab, 'Password', 'sesame');
    await tab.shows('nomad registry login -username=anna registry.example.com:5000');
    await agree(tab);
    await tab.shows('registry.example.com:5000\tdefault');
    const [{Path: path}] = await site.ask('GET', '/v1/vars?prefix=nomad/registries/');
    assert.deepEqual(
        Object.values((await site.ask('GET', `/v1/var/${path}`)).Items).sort(), ['anna', 'sesame']);
    await lookAt(tab, 'owner-images');
    await pressIn(tab, 'logins', 'registry.example.com', 'Remove');
    await agree(tab);
    assert.equal(await site.shell('nomad registry list'), 'No logins\n');
  },

  async 'a token gets no policy that does not exist'({tab, site}) {
    await site.open(tab, 'access-control');
    await tab.press('Create a token');
    await fill(tab, 'Name', 'mistyped');
    await fill(tab, 'Policies', 'raeder');
    await tab.press('Create a token');
    await tab.shows('There is no policy "raeder".');
    assert.doesNotMatch(await site.shell('nomad acl token list'), /mistyped/);
  },
};
