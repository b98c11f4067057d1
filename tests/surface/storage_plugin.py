#!/usr/bin/env python3
# SPDX-License-Identifier: MPL-2.0
"""A storage plugin (CSI) that runs as a task. Its volumes and snapshots are only names, and it mounts nothing.

A node never finishes unmounting a volume before the controller has detached it, so each use ends with an operator's
`detach`. The numbers are those of the fields in the specification's csi.proto."""
import os
import sys
import threading

sys.dont_write_bytecode = True
import grpc_server

CONTROLLER_SERVICE = 1
CREATE_DELETE, ATTACH_DETACH, LIST, SNAPSHOT, LIST_SNAPSHOTS = 1, 2, 3, 5, 6
BYTES, TAKEN_AT = 1 << 20, 1_700_000_000
volumes, snapshots, detached = {}, {}, {}


def can(*kinds):
    return {1: [{1: {1: kind}} for kind in kinds]}


def create_volume(asked):
    volumes[asked[1]] = {1: BYTES, 2: asked[1], 3: {1: b'tier', 2: b'fast'}}
    return {1: volumes[asked[1]]}


def create_snapshot(asked):
    snapshots[asked[2]] = {1: BYTES, 2: asked[2], 3: asked[1], 4: {1: TAKEN_AT}, 5: True}
    return {1: snapshots[asked[2]]}


def delete(among, asked):
    among.pop(asked[1], None)


def attach(asked):
    detached[asked[1]] = threading.Event()


def unmount(asked):
    detached[asked[1]].wait()


grpc_server.serve(os.environ['CSI_ENDPOINT'].removeprefix('unix://'), {
    'Probe': lambda _: None,
    'GetPluginInfo': lambda _: {1: b'test.names', 2: b'1.0'},
    'GetPluginCapabilities': lambda _: can(CONTROLLER_SERVICE),
    'ControllerGetCapabilities': lambda _: can(CREATE_DELETE, ATTACH_DETACH, LIST, SNAPSHOT, LIST_SNAPSHOTS),
    'CreateVolume': create_volume,
    'DeleteVolume': lambda asked: delete(volumes, asked),
    'ValidateVolumeCapabilities': lambda asked: {1: {2: asked[3]}},
    'ListVolumes': lambda _: {1: [{1: volume} for volume in volumes.values()]},
    'ControllerPublishVolume': attach,
    'ControllerUnpublishVolume': lambda asked: detached[asked[1]].set(),
    'CreateSnapshot': create_snapshot,
    'DeleteSnapshot': lambda asked: delete(snapshots, asked),
    'ListSnapshots': lambda _: {1: [{1: snapshot} for snapshot in snapshots.values()]},
    'NodeGetInfo': lambda _: {1: b'host-1', 2: 8},
    'NodeGetCapabilities': lambda _: None,
    'NodePublishVolume': lambda _: None,
    'NodeUnpublishVolume': unmount,
})
