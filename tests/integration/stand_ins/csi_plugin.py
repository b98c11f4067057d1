#!/usr/bin/python3
# SPDX-License-Identifier: MPL-2.0
"""A storage plugin (CSI) for tests: its volumes are directories, and to mount one is to bind it elsewhere.

csi_plugin.py STORE: volumes are below STORE/volumes, STORE/calls says what was asked, one call a line. It listens on
CSI_ENDPOINT. Needs Debian's python3-grpcio and python3-protobuf, and root."""

import os
import signal
import subprocess
import sys
from concurrent import futures

import grpc
from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

TEXT, BOOL, NUMBER, LONG, MAP = "text", "bool", "number", "long", "map"
# Message -> (field, number, type); "[T]" is a list. Names and numbers are those of the specification.
MESSAGES = {
    "Empty": [],
    "Bool": [("value", 1, BOOL)],
    "Kind": [("type", 1, NUMBER)],
    "Capability": [("rpc", 1, "Kind")],
    "Capabilities": [("capabilities", 1, "[Capability]")],
    "PluginInfo": [("name", 1, TEXT), ("vendor_version", 2, TEXT)],
    "Probed": [("ready", 1, "Bool")],
    "Mount": [("fs_type", 1, TEXT), ("mount_flags", 2, "[text]")],
    "AccessMode": [("mode", 1, NUMBER)],
    "VolumeCapability": [("block", 1, "Empty"), ("mount", 2, "Mount"), ("access_mode", 3, "AccessMode")],
    "Volume": [("capacity_bytes", 1, LONG), ("volume_id", 2, TEXT), ("volume_context", 3, MAP)],
    "Range": [("required_bytes", 1, LONG), ("limit_bytes", 2, LONG)],
    "Create": [("name", 1, TEXT), ("capacity_range", 2, "Range"), ("volume_capabilities", 3, "[VolumeCapability]"),
               ("parameters", 4, MAP), ("secrets", 5, MAP)],
    "Created": [("volume", 1, "Volume")],
    "Delete": [("volume_id", 1, TEXT), ("secrets", 2, MAP)],
    "Attach": [("volume_id", 1, TEXT), ("node_id", 2, TEXT), ("volume_capability", 3, "VolumeCapability"),
               ("readonly", 4, BOOL), ("secrets", 5, MAP), ("volume_context", 6, MAP)],
    "Attached": [("publish_context", 1, MAP)],
    "Detach": [("volume_id", 1, TEXT), ("node_id", 2, TEXT), ("secrets", 3, MAP)],
    "Validate": [("volume_id", 1, TEXT), ("volume_context", 2, MAP), ("volume_capabilities", 3, "[VolumeCapability]")],
    "Confirmed": [("volume_capabilities", 2, "[VolumeCapability]")],
    "Validated": [("confirmed", 1, "Confirmed"), ("message", 2, TEXT)],
    "List": [("max_entries", 1, NUMBER), ("starting_token", 2, TEXT)],
    "Entry": [("volume", 1, "Volume")],
    "Listed": [("entries", 1, "[Entry]"), ("next_token", 2, TEXT)],
    "NodeInfo": [("node_id", 1, TEXT), ("max_volumes_per_node", 2, LONG)],
    "Stage": [("volume_id", 1, TEXT), ("publish_context", 2, MAP), ("staging_target_path", 3, TEXT),
              ("volume_capability", 4, "VolumeCapability"), ("secrets", 5, MAP), ("volume_context", 6, MAP)],
    "Unstage": [("volume_id", 1, TEXT), ("staging_target_path", 2, TEXT)],
    "Publish": [("volume_id", 1, TEXT), ("publish_context", 2, MAP), ("staging_target_path", 3, TEXT),
                ("target_path", 4, TEXT), ("volume_capability", 5, "VolumeCapability"), ("readonly", 6, BOOL),
                ("secrets", 7, MAP), ("volume_context", 8, MAP)],
    "Unpublish": [("volume_id", 1, TEXT), ("target_path", 2, TEXT)],
}


def classes():
    """The messages as protobuf's own library makes them."""
    kinds = descriptor_pb2.FieldDescriptorProto
    plain = {TEXT: kinds.TYPE_STRING, BOOL: kinds.TYPE_BOOL, NUMBER: kinds.TYPE_INT32, LONG: kinds.TYPE_INT64}
    file = descriptor_pb2.FileDescriptorProto(name="csi.proto", package="csi.v1", syntax="proto3")
    for name, fields in MESSAGES.items():
        message = file.message_type.add(name=name)
        for field, number, kind in fields:
            made = message.field.add(name=field, number=number, label=kinds.LABEL_OPTIONAL)
            if kind.startswith("[") or kind == MAP:
                made.label = kinds.LABEL_REPEATED
            kind = kind.strip("[]")
            if kind == MAP:
                entry = message.nested_type.add(name="".join(w.title() for w in field.split("_")) + "Entry")
                entry.options.map_entry = True
                for part, at in (("key", 1), ("value", 2)):
                    entry.field.add(name=part, number=at, label=kinds.LABEL_OPTIONAL, type=kinds.TYPE_STRING)
                made.type, made.type_name = kinds.TYPE_MESSAGE, f".csi.v1.{name}.{entry.name}"
            elif kind in plain:
                made.type = plain[kind]
            else:
                made.type, made.type_name = kinds.TYPE_MESSAGE, ".csi.v1." + kind
    pool = descriptor_pool.DescriptorPool()
    pool.Add(file)
    factory = message_factory.MessageFactory(pool)
    return {name: factory.GetPrototype(pool.FindMessageTypeByName("csi.v1." + name)) for name in MESSAGES}


M = classes()
STORE = sys.argv[1]
VOLUMES = STORE + "/volumes"


class Refused(Exception):
    def __init__(self, code, text):
        super().__init__(text)
        self.code = code


def run(*command):
    done = subprocess.run(command, capture_output=True, text=True, check=False)
    if done.returncode != 0:
        raise Refused(grpc.StatusCode.INTERNAL, " ".join(command) + ": " + done.stderr.strip())


def place(volume_id):
    path = VOLUMES + "/" + volume_id
    if not os.path.isdir(path):
        raise Refused(grpc.StatusCode.NOT_FOUND, "no volume " + volume_id)
    return path


def mounted(path):
    """os.path.ismount() does not see what is bound from the same file system."""
    with open("/proc/self/mountinfo", encoding="utf-8") as mounts:
        return any(line.split()[4] == os.path.realpath(path) for line in mounts)


def bind(source, target, read_only=False):
    os.makedirs(target, exist_ok=True)
    if not mounted(target):
        run("mount", "--bind", source, target)
        if read_only:
            run("mount", "-o", "remount,bind,ro", target)


def unbind(target, remove):
    while mounted(target):
        run("umount", target)
    if remove and os.path.isdir(target):
        os.rmdir(target)


def can(*kinds):
    return M["Capabilities"](capabilities=[M["Capability"](rpc=M["Kind"](type=kind)) for kind in kinds])


def create(ask):
    os.makedirs(VOLUMES + "/" + ask.name, exist_ok=True)
    os.chmod(VOLUMES + "/" + ask.name, 0o777)  # tasks run as nobody
    return M["Created"](volume=M["Volume"](volume_id=ask.name, capacity_bytes=ask.capacity_range.required_bytes,
                                           volume_context={"made": "yes"}))


def delete(ask):
    if os.path.isdir(VOLUMES + "/" + ask.volume_id):
        run("rm", "-r", VOLUMES + "/" + ask.volume_id)


def attach(ask):
    place(ask.volume_id)
    return M["Attached"](publish_context={"attached_to": ask.node_id})


def stage(ask):
    if os.environ.get("NEEDS_ATTACHING") and "attached_to" not in ask.publish_context:
        raise Refused(grpc.StatusCode.FAILED_PRECONDITION, "the volume is not attached")
    bind(place(ask.volume_id), ask.staging_target_path)


def publish(ask):
    if not mounted(ask.staging_target_path):
        raise Refused(grpc.StatusCode.FAILED_PRECONDITION, "the volume is not staged")
    bind(ask.staging_target_path, ask.target_path, ask.readonly)


def listed(_):
    return M["Listed"](entries=[M["Entry"](volume=M["Volume"](volume_id=v)) for v in sorted(os.listdir(VOLUMES))])


METHODS = {
    "Identity": {
        "GetPluginInfo": ("Empty", lambda _: M["PluginInfo"](name="test.directories", vendor_version="1.0")),
        "GetPluginCapabilities": ("Empty", lambda _: can(1)),
        "Probe": ("Empty", lambda _: M["Probed"](ready=M["Bool"](value=True))),
    },
    "Controller": {
        "ControllerGetCapabilities": ("Empty", lambda _: can(1, 2, 3)),
        "CreateVolume": ("Create", create),
        "DeleteVolume": ("Delete", delete),
        "ControllerPublishVolume": ("Attach", attach),
        "ControllerUnpublishVolume": ("Detach", lambda _: None),
        "ValidateVolumeCapabilities": ("Validate", lambda ask: place(ask.volume_id) and M["Validated"](
            confirmed=M["Confirmed"](volume_capabilities=ask.volume_capabilities))),
        "ListVolumes": ("List", listed),
    },
    "Node": {
        "NodeGetInfo": ("Empty", lambda _: M["NodeInfo"](node_id="host-1", max_volumes_per_node=8)),
        "NodeGetCapabilities": ("Empty", lambda _: can(1)),
        "NodeStageVolume": ("Stage", stage),
        "NodeUnstageVolume": ("Unstage", lambda ask: unbind(ask.staging_target_path, False)),
        "NodePublishVolume": ("Publish", publish),
        "NodeUnpublishVolume": ("Unpublish", lambda ask: unbind(ask.target_path, True)),
    },
}


def handler(name, kind, act):
    def handle(ask, context):
        if name != "Probe":
            with open(STORE + "/calls", "a", encoding="utf-8") as calls:
                calls.write(name + (" " + ask.volume_id if hasattr(ask, "volume_id") else "") + "\n")
        try:
            return act(ask) or M["Empty"]()
        except Refused as refused:
            return context.abort(refused.code, str(refused))

    return grpc.unary_unary_rpc_method_handler(handle, request_deserializer=M[kind].FromString,
                                               response_serializer=lambda answer: answer.SerializeToString())


def main():
    os.makedirs(VOLUMES, exist_ok=True)
    server = grpc.server(futures.ThreadPoolExecutor(max_workers=4))
    for service, methods in METHODS.items():
        handlers = {name: handler(name, kind, act) for name, (kind, act) in methods.items()}
        server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler("csi.v1." + service, handlers),))
    server.add_insecure_port(os.environ["CSI_ENDPOINT"])
    server.start()
    signal.sigwait({signal.SIGTERM, signal.SIGINT})
    server.stop(0).wait()


main()
