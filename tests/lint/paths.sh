#!/bin/sh
# SPDX-License-Identifier: MPL-2.0
# Paths that a job or a task can influence are resolved only in agent/client/paths. Elsewhere in the client no call
# takes a path, except in the files listed here, and on lines that name the agent's control directory.
bad=0
client="agent/client agent/features/*/client agent/features/network/probe.* agent/features/volumes/volume_transfer.*"
client="$client agent/http/node/client_fs.cpp agent/http/node/client_snapshot.cpp agent/http/streaming/file_source.cpp agent/http/streaming/file_stream.cpp"

# These use only paths of the system (/proc, /sys, /etc, /dev), of the operator, or below the client's state_dir.
trusted='fingerprint/[a-z_]*|usage/(host_use|process_use|process_list)|orphans|strays|link/home_cluster|grant_folder|posix'
trusted="$trusted|executor/(cgroup|inherited|trial|executor|attended|inside|interruption)|networks/[a-z_]*"
trusted="$trusted|drivers/supervised|drivers/docker/(images/logins|use|health|container_session|shutdown_notes)|services/consul_tokens"
trusted="$trusted|logs/(kept_logs|log_tails)|state/reserve|executor/own_process"
in_features='network/client/(cluster_link|mesh/(mesh_role|tunnel_host|wireguard_userspace))'
in_features="$in_features|volumes/client/(volume_[a-z]*|shutdown_file|backups/(confined|pauses|repository))"

# The hosts files and the blobs of pushed and kept images are in directories of the state that only the agent can change.
trusted="$trusted|drivers/docker/images/(saved_archive|engine_export)|drivers/images/export"
in_features="$in_features|network/client/names/(hosts_files|names_role)|images/client/blob_store"

# Imports and staged copies are collected in directories that only the agent can enter.
in_features="$in_features|volumes/client/transfer/(node_end|stager)"

# These use the store of images and containers' own directories, whose links they do not follow.
trusted="$trusted|drivers/oci/images/(files|image_store|layer|layer_parents|order|process|registry|registry_sources)"
trusted="$trusted|executor/(container|rootfs)|drivers/oci/(runtime|runtime_host|apparmor|containers)|artifacts/confinement"
# Single calls in files that also handle the paths of tasks, each as FILE:TEXT.
allowed='alloc_dir/alloc_dir.cpp:.*(make_directories\((root|path_),|::stat\(directory|::statvfs\(path)'     # alloc_dir and its entries
allowed="$allowed|alloc_dir/host_mounts.cpp:.*\"/proc/|executor/supervisor.cpp:.*(\"/proc/|\"/dev/null\"|chdir\(\"/\"\)|read_file\(path\))"
allowed="$allowed|executor/isolation.cpp:.*(::open\(file|::mount\(nullptr, \"/\"|umount2\(\"\.\"|chdir\(\"/\"\))"
allowed="$allowed|executor/child.cpp:.*(\"/dev/null\"|::stat\(path|::access\(candidate|::chdir\(directory)" # only looks, or as the task's user
allowed="$allowed|client_role_node.cpp:.*::stat\(state_dir"
allowed="$allowed|disk_survey.cpp:.*::stat\(a.c_str" # only compares two entries of /proc
allowed="$allowed|executor/lease/[a-z]*.cpp:.*\"/proc/"
allowed="$allowed|executor/supervisor.cpp:.*::open\(begun|(executor/lease/|drivers/docker/lease_)guard.cpp:.*\(mark" # in the control directory
allowed="$allowed|artifacts/authorities.h:"
allowed="$allowed|drivers/docker/images/images.cpp:.*(\(path\)|\(access_file_)" # images-access.json in the state_dir
allowed="$allowed|drivers/oci/engine_choice.cpp:.*(kind.endpoint|\"/etc/docker/)|drivers/qemu.cpp:.*kKvm|csi/mount_records.cpp:.*(\((file|folder|mounts)|records\(\))"
allowed="$allowed|csi/plugin_role.cpp:.*(\(path, mode\)|\(socket|places_.plugins\(\)|list\(all\))"
allowed="^agent/client/($allowed)"
allowed="$allowed|^agent/features/volumes/client/backups/(steps|volume_files).cpp:.*(make_directories\((state|volumes_)|open_directory\(paths::through)"
trusted="^agent/(client/($trusted)|features/($in_features))\.(cpp|h):"

found() { grep -rnE "$1" $client --include='*.h' --include='*.cpp' | grep -vE '^[^:]+:[0-9]+: *//|^agent/client/paths/'; }

calls='open|creat|opendir|fopen|l?stat|statv?fs|access|l?chown|chmod|mkdir|rmdir|unlink|rename|symlink|link|readlink|realpath'
calls="$calls|truncate|mknod|mkfifo|chdir|mount|umount2?"
wrappers='posix::(read_file|write_file|replace_file|open_directory|make_directories|exists|list)\('
if found "(^|[^A-Za-z0-9_>])::($calls)\(|std::(remove|rename|fopen)\([^,]*c_str|$wrappers|std::filesystem|std::[io]?fstream" |
  grep -vE "$trusted|$allowed|control(_dir)?_?\b"; then
  echo "^ a task may be able to redirect this path: open it with agent/client/paths/beneath.h"; bad=1
fi
# These follow links in the directory of a task, or resolve paths by other rules.
if found 'openat2?\(|SYS_openat2|fchmodat\(|::(open_tree|move_mount|linkat)\(|AT_FDCWD'; then
  echo "^ only agent/client/paths resolves paths from descriptors"; bad=1
fi
if found 'dirs\.(shared|task|local|secrets|logs)\b' | grep -E "$trusted"; then
  echo "^ this file is listed as one that uses no paths of tasks"; bad=1
fi
exit $bad
