# SPDX-License-Identifier: MPL-2.0
"""The cluster's copies of images from registries."""
import base64
import urllib.request
from typing import Any

from features.images.pushing import NO_NETWORK, TOKEN, client, on
from harness import host, registry
from harness.client import await_state
from harness.fleet import Fleet, Member, running, submit
from harness.registry import Proxy, Relay, entry, layer
from harness.scenario import Results, Scenario
from kernel.containers import NEEDS, container, events

BASIC = 'Basic ' + base64.b64encode(b'me:hush-hush').decode()


def serve(api: Member, name: str, image: str, node: Member, namespace: str = 'default') -> None:
    submit(api, container(name, 'cat /edition; echo; trap exit TERM; sleep 1000 & wait', NO_NETWORK, image, top=f'namespace = "{namespace}"',
                          group=on(node) + 'update { min_healthy_time = "1ms" }'))


def runs_on(api: Member, name: str, node: Member) -> bool:
    return [api.logs(one, 't').strip() for one in running(api, name) if one['NodeName'] == node.name] == [name]


def kept(api: Member, namespace: str = 'default') -> list[Any]:
    return list(api.get(f'/v1/images/kept?namespace={namespace}'))


def kept_images(results: Results) -> None:
    """Docker gets the image that the built-in runtime has pulled, and the reverse, after the login has expired."""
    registry.start()
    host.start_dockerd()
    logins = [BASIC]

    def refuse(asked: Relay) -> bool:
        return asked.headers['Authorization'] not in logins and asked.answer(401, WWW_Authenticate='Basic realm="r"')
    guarded = Proxy(refuse)
    api = Fleet(1, 0, token=TOKEN).api
    builtin, engine = client(api, 0), client(api, 1, settings=f'endpoint = "{host.DOCKER}"')
    api.command('registry', 'login', '-u', 'me', '-p', 'hush-hush', guarded.address)
    images = {}
    for name, node in (('left', builtin), ('right', engine)):
        registry.push(name, [registry.base(), layer([entry('edition', name)])])
        with registry.OPENER.open(urllib.request.Request(f'http://{registry.ADDRESS}/v2/{name}/manifests/1',
                                                                  headers={'Accept': f'{registry.OCI}.index.v1+json'})) as index:
            images[name] = f'{guarded.address}/{name}@{registry.digest(index.read())}'
        serve(api, name, images[name], node)
    await_state('both images are kept on both nodes', lambda: [[copy['State'] for copy in one['Copies'] or []] for one in kept(api)] == [['complete'] * 2] * 2)
    results.equal('the requests for manifests, which are those of one pull',
                  sum('/left/manifests/' in path and 'Authorization' in headers for path, headers in guarded.asked), 2)
    results.equal('the pushed images', api.command('image', 'list'), (0, 'No images\n'))

    # Docker has the image, but not for a namespace without the login.
    api.command('namespace', 'apply', 'other')
    serve(api, 'right', images['right'], engine, 'other')
    await_state('the other namespace is refused', lambda: 'Failed to pull' in str(api.get('/v1/job/right/allocations?namespace=other')))
    results.equal('the copies of the other namespace', [one for one in kept(api, 'other') if one['Copies']], [])

    logins.clear()
    for name, node in (('left', engine), ('right', builtin)):
        serve(api, name, images[name], node)
        host.until(f'{name} runs on the other node', lambda name=name, node=node: runs_on(api, name, node))
        results.check("Using the cluster's copy" in events(api, name), events(api, name))
    serve(api, 'late', images['left'], engine, 'other')
    await_state('the other namespace fails to pull', lambda: 'Failed to pull' in str(api.get('/v1/job/late/allocations?namespace=other')))

    results.equal('the new budget', api.command('image', 'budget', '1KiB')[0], 0)
    await_state('the images are over the budget', lambda: [one['State'] for one in kept(api)] == ['over-budget'] * 2)


SCENARIOS = [Scenario('kept-images', [*NEEDS, 'dockerd'], kept_images)]
