// SPDX-License-Identifier: MPL-2.0
// Addresses of Nomad's own pages, as bookmarks and other tools have them, and the page that shows the same
// here.
import m from 'mithril';

import {address} from './api.js';

const kElsewhere = {
  '/jobs/:id/:rest...': ({id, namespace, rest}) =>
      address`/jobs/${namespace && !id.includes('@') ? `${id}@${namespace}` : id}` +
      (['versions', 'deployments'].includes(rest) ? '?tab=versions' : ''),
  '/exec/:id/:rest...': ({id}) => address`/jobs/${id}?tab=shell`,
  '/exec/:id': ({id, allocation}) =>
      (allocation ? address`/allocations/${allocation}` : address`/jobs/${id}?tab=shell`),
  '/allocations/:id/:rest...': ({id}) => address`/allocations/${id}`,
  '/clients/:id/:rest...': ({id}) => address`/clients/${id}`,
  '/servers/:rest...': () => '/servers',
  '/topology': () => '/',
  '/storage/:rest...': () => '/storage',
  '/csi/:rest...': () => '/storage',
  '/csi': () => '/storage',
  '/variables/path/:rest...': () => '/variables',
  '/administration/policies/:id': ({id}) => address`/access-control/policies/${id}`,
  '/administration/:rest...': () => '/access-control',
  '/administration': () => '/access-control',
  '/access-control/:rest...': () => '/access-control',
  '/settings/:rest...': () => '/access-control',
};

// Routes that belong behind those of the pages, since the first that matches counts.
export const deepLinks =
    Object.entries(kElsewhere)
        .map(([route,
               page]) => [route, {onmatch: (given) => m.route.set(page(given), null, {replace: true})}]);
