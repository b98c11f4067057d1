// SPDX-License-Identifier: MPL-2.0
// A service's `volumes`, `volumes_from` and `tmpfs`. A mount becomes a host volume, an attachment, a path of
// the node, or a volume of the node's engine.
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/compose/job/draft.h"
#include "core/compose/job/volume_names.h"
#include "core/container/policy.h"
#include "core/model/settings/cluster_level.h"

namespace core::compose::drafting {
namespace {

bool is_below(const std::string& path, const std::string& above) {
  return above == "/" || (path + "/").starts_with(above + "/");
}

// Git keeps no empty folders, so people put such files into them.
bool holds_nothing(const model::Attachment& content) {
  return std::ranges::all_of(content, [](const model::AttachedFile& file) {
    const auto name = file.path.substr(file.path.rfind('/') + 1);
    return file.folder || name == ".gitkeep" || name == ".keep" || name == ".gitignore";
  });
}

// The path of the node that a named volume stands for; empty if it is not one that binds a path.
std::string bound_device(const Node& volume) {
  const auto options = ascii::split(volume["driver_opts"]["o"].text, ',');
  const bool binds = std::ranges::count(options, "bind") + std::ranges::count(options, "rbind") > 0;
  return binds && (!is_given(volume["driver"]) || volume["driver"].text == "local")
             ? volume["driver_opts"]["device"].text
             : "";
}

// The path of the node that the entry mounts; empty for other entries.
std::string node_path(const Project& project, const Node& mount) {
  if (mount["type"].text == "volume") return bound_device(project.root["volumes"][mount["source"].text]);
  return mount["type"].text == "bind" && project_path(project, mount).empty() ? mount["source"].text : "";
}

// Whether the engine keeps the volume's data on the node, as for tmpfs or a disk.
bool is_local_device(const Node& volume) {
  const auto& type = volume["driver_opts"]["type"].text;
  return (!is_given(volume["driver"]) || volume["driver"].text == "local") && !type.starts_with("nfs") &&
         !type.starts_with("smb") && type != "cifs" && type != "ceph";
}

void draft_backup(Draft& draft, const Node& asked, Block& create) {
  if (asked.is_null()) return;
  if (!draft.take(asked).is_map())
    return draft.refuse(asked, "must be a map with `to`, and such keys as `every` and `keep`");
  auto& backup = create.add("backup");
  for (const auto& member : asked.children) {
    const auto& key = member.key;
    Texts words;
    for (const auto& word : member.children) words.push_back(word.text);
    const auto has_variable = [](const Node& text) { return text.source != Source::file; };
    if (key.ends_with("command") &&
        (has_variable(member) || std::ranges::any_of(member.children, has_variable)))
      draft.warn(member,
                 "the value of a variable becomes part of the job's text; write $$NAME to use the service's "
                 "environment");
    if (key == "every")
      backup.time(key, draft.time(member, 24h));
    else if (key == "keep")
      backup.number(key, member.integer());
    else if (key == "command" || key == "restore_command")
      backup.text(key, member.text).list(key, words);
    else if (key == "to" || key == "task" || key == "quiesce" || key == "credentials")
      backup.text(key, member.text);
    else
      draft.refuse(member,
                   "is not one of every, keep, to, command, restore_command, task, quiesce and credentials");
  }
}

class Mounts {
 public:
  Mounts(Draft& draft, Service& service) : draft_(draft), service_(service), group_(service.group) {}

  void run() {
    add_all(service_.node, false);
    auto tmpfs = draft_.texts(service_["tmpfs"]);
    service_.config.list("volumes", binds_).list("tmpfs", tmpfs);
  }

 private:
  struct Entry {
    const Node& mount;
    const Node& service;  // that has written it
    std::string target;
    bool read_only = false;
  };

  // The service's own mounts come first, and win.
  void add_all(const Node& service, bool read_only) {
    if (!visited_.insert(&service).second) return;
    for (const auto& mount : service["volumes"].children) {
      auto target = draft_.take(mount["target"]).text;
      while (target.size() > 1 && target.ends_with('/')) target.pop_back();
      const bool own_read_only = draft_.take(mount["read_only"]).is_true();
      if (!target.starts_with('/') || target == "/")
        draft_.refuse(mount, "the target must be an absolute path below /");
      else if (targets_.insert(target).second)
        add({mount, service, target, read_only || own_read_only});
      else
        draft_.take(mount);
    }
    for (const auto& from : draft_.take(service["volumes_from"]).children) {
      const auto parts = ascii::split(from.text, ':');
      const auto& other = draft_.project.root["services"][parts[0]];
      if (other.is_map())
        add_all(other, read_only || parts.back() == "ro");
      else
        draft_.refuse(from, "names no service of this project; mount the same named volumes instead");
    }
  }

  void add(const Entry& entry) {
    const auto& mount = entry.mount;
    const auto& type = draft_.take(mount["type"]).text;
    draft_.take(mount["source"]);
    draft_.take(mount["consistency"]);  // means nothing on Linux
    draft_.take(mount["bind"]["create_host_path"]);
    if (draft_.take(mount["bind"]["recursive"]).text != "enabled")
      draft_.refuse(mount["bind"]["recursive"],
                    "is not supported; remove it to mount all that is below the path");
    if (type == "volume") draft_.take(mount["bind"]["selinux"]);  // the node labels its volumes
    draft_.warn(mount["volume"]["labels"], "has no effect");
    if (const auto path = project_path(draft_.project, mount); !path.empty())
      add_project_path(entry, path);
    else if (type == "bind")
      add_node_path(entry, mount["source"].text);
    else if (type == "volume" && is_given(mount["source"]))
      add_named(entry, draft_.project.root["volumes"][mount["source"].text]);
    else if (type == "volume")
      add_anonymous(entry);
    else if (type == "tmpfs")
      add_tmpfs(entry);
    else
      draft_.refuse(mount, "the type " + type + " is not supported; use volume, bind or tmpfs");
  }

  // Null if the group has the volume already.
  Block* declare(const std::string& name) {
    const auto [at, fresh] = group_.volumes.try_emplace(name, "volume", name);
    return fresh ? &at->second.text("type", "host").text("source", name) : nullptr;
  }

  void mount_volume(const Entry& entry, const std::string& name, const std::string& subpath, bool populate) {
    service_.add("volume_mount")
        .text("volume", name)
        .text("destination", literal(entry.target))
        .text("subpath", subpath)
        .flag("read_only", entry.read_only)
        .flag("populate", populate && subpath.empty() && !entry.read_only);
  }

  void add_named(const Entry& entry, const Node& volume) {
    const auto& name = draft_.take(volume["name"]).text;
    const auto& driver = draft_.take(volume["driver"]);
    const auto& subpath = entry.mount["volume"]["subpath"];
    const bool copies = !draft_.take(entry.mount["volume"]["nocopy"]).is_true();
    draft_.warn(volume["labels"], "has no effect");
    if (const auto device = bound_device(volume); !device.empty()) {
      for (const auto* key : {"o", "type", "device"}) draft_.take(volume["driver_opts"][key]);
      auto bound = entry;
      for (const auto option : ascii::split(volume["driver_opts"]["o"].text, ','))
        if (option == "ro")
          bound.read_only = true;
        else if (option != "bind" && option != "rbind" && option != "rw")
          draft_.refuse(volume["driver_opts"]["o"],
                        "a volume that binds a path takes only the options bind, ro and rw");
      add_node_path(bound, device);
    } else if (is_given(volume["driver_opts"]) || (is_given(driver) && driver.text != "local")) {
      add_engine_volume(entry, volume, copies);
    } else if (draft_.take(volume["external"]).is_true()) {
      if (draft_.facts.volumes && !draft_.facts.volumes->contains(name))
        draft_.refuse(volume["external"], "there is no host volume " + quoted(name) +
                                              "; create it with `nomad volume create`, or remove `external`");
      declare(name);
      mount_volume(entry, name, draft_.take(subpath).text, copies);
    } else {
      if (auto* declared = declare(name)) draft_backup(draft_, volume["x-backup"], create(*declared, "0755"));
      check_backup_task(entry, volume["x-backup"]);
      mount_volume(entry, name, draft_.take(subpath).text, copies);
    }
    draft_.refuse_rest(volume);
  }

  static Block& create(Block& volume, const char* mode) {
    return volume.add("create").map("parameters", {{"mode", mode}});
  }

  void add_engine_volume(const Entry& entry, const Node& volume, bool copies) {
    const auto& at = is_given(volume["driver_opts"]) ? volume["driver_opts"] : volume["driver"];
    group_.need_engine(at);
    group_.need_volumes(at, "this is a volume of the node's engine");
    if (is_local_device(volume)) keep_with_users(entry);
    auto& mount =
        service_.config.add("mount").text("type", "volume").text("source", literal(volume["name"].text));
    mount.text("target", literal(entry.target)).flag("readonly", entry.read_only);
    mount.add("volume_options")
        .flag("no_copy", !copies)
        .add("driver_config")
        .text("name", is_given(volume["driver"]) ? literal(volume["driver"].text) : "local")
        .map("options", draft_.text_map(volume["driver_opts"]));
  }

  void add_anonymous(const Entry& entry) {
    const auto name = anonymous_volume_name(draft_.project.name, entry.service.key, entry.target);
    const bool own = group_.count > 1 && &entry.service == &service_.node;
    group_.own_volumes = group_.own_volumes || own;
    if (auto* declared = declare(name)) create(declared->flag("per_alloc", own), "0755");
    mount_volume(entry, name, "", !draft_.take(entry.mount["volume"]["nocopy"]).is_true());
  }

  void add_tmpfs(const Entry& entry) {
    auto& mount = service_.config.add("mount").text("type", "tmpfs").text("target", literal(entry.target));
    mount.flag("readonly", entry.read_only);
    if (!is_given(entry.mount["tmpfs"])) return;
    auto& options = mount.add("tmpfs_options");
    for (const auto* key : {"size", "mode"})
      if (const auto value = draft_.take(entry.mount["tmpfs"][key]).integer(); value > 0)
        options.number(key, value);
  }

  // ---- paths of the project

  std::string folder_volume(const std::string& path) const {
    return folder_volume_name(draft_.project.name, draft_.short_path(path));
  }
  bool has_volume(const std::string& path) const {
    return draft_.facts.volumes && draft_.facts.volumes->contains(folder_volume(path));
  }
  // Null if there is nothing at the path.
  const Result<model::Attachment>* content_at(const std::string& path) const {
    const auto found = draft_.facts.paths.find(path);
    const bool absent = found == draft_.facts.paths.end() ||
                        (!found->second.ok() && found->second.error().code == Errc::not_found);
    return absent ? nullptr : &found->second;
  }
  bool is_empty(const std::string& path) const {
    const auto* content = content_at(path);
    return content == nullptr || (content->ok() && holds_nothing(**content));
  }

  // The folder whose volume holds the path: the path itself, or one above it that is mounted too. A volume
  // that exists comes first, so that an edit of the project hides no data.
  std::string volume_root(const std::string& path) const {
    for (auto above = path; above.find('/') != std::string::npos; above.erase(above.rfind('/')))
      if (has_volume(above) && (above == path || is_empty(path))) return above;
    if (!is_empty(path)) return "";
    auto root = path;
    each_mount([&](const Node&, const Node& mount) {
      const auto other = project_path(draft_.project, mount);
      if (!other.empty() && is_below(root, other) && is_empty(other)) root = other;
    });
    return root;
  }

  template <class Visit>
  void each_mount(const Visit& visit) const {
    for (const auto& service : draft_.project.root["services"].children)
      for (const auto& mount : service["volumes"].children) visit(service, mount);
  }

  void add_project_path(const Entry& entry, const std::string& path) {
    const auto& bind = entry.mount["bind"];
    draft_.warn(bind["selinux"], "has no effect on files of the project");
    if (!draft_.take(bind["propagation"]).text.ends_with("private"))
      draft_.refuse(bind["propagation"],
                    "needs a path of the node; write an absolute path outside the project");
    const auto root = volume_root(path);
    if (root.empty()) return add_upload(entry, path);
    const auto name = folder_volume(root), shown = draft_.short_path(path);
    if (!is_empty(path))
      draft_.warn(entry.mount, "the files in " + shown + " are not uploaded: the host volume " + name +
                                   " is mounted, as before");
    else if (content_at(path) == nullptr && !has_volume(root) &&
             shown.find('.', shown.rfind('/') + 2) != std::string::npos)
      draft_.warn(entry.mount, shown + " does not exist, so the service gets an empty directory there");
    if (auto* declared = declare(name)) {
      // Users make the folder beforehand to give it to the container's user, whom only the image may know.
      auto& created = create(*declared, content_at(root) == nullptr ? "0755" : "0777");
      bool first = true;
      each_mount([&](const Node&, const Node& mount) {
        if (mount["x-backup"].is_null() || project_path(draft_.project, mount) != root || !first) return;
        first = false;
        draft_backup(draft_, mount["x-backup"], created);
      });
    }
    mount_volume(entry, name, path == root ? "" : path.substr(root.size() + 1), false);
  }

  void add_upload(const Entry& entry, const std::string& path) {
    const auto name = draft_.attach_path(path, entry.mount);
    if (name.empty()) return;
    auto& attach =
        service_.add("attach", name).text("destination", entry.target).flag("writable", !entry.read_only);
    if (const auto owner = draft_.facts.owners.find(path); owner != draft_.facts.owners.end())
      attach.number("uid", owner->second.first).number("gid", owner->second.second);
    give_to_user(service_, attach);
    each_mount([&](const Node& service, const Node& mount) {
      const auto other = project_path(draft_.project, mount);
      if (!entry.read_only && &service != &service_.node && !other.empty() && !is_empty(other) &&
          (is_below(path, other) || is_below(other, path)))
        draft_.warn(entry.mount, "the service " + service.key +
                                     " gets a copy of its own, and does not see what this one writes; share "
                                     "a named volume for that");
    });
    if (!entry.read_only)
      draft_.warn(entry.mount,
                  draft_.short_path(path) +
                      " is uploaded, and what the service writes there is lost when it is updated or "
                      "moved; add :ro, or keep data in a named volume");
  }

  // ---- paths of the node

  void add_node_path(const Entry& entry, const std::string& path) {
    const auto& bind = entry.mount["bind"];
    if (!path.starts_with('/')) return draft_.refuse(entry.mount, "a path of the node must be absolute");
    if (shows_time_zone(entry, path)) return binds_.push_back(path + ":" + literal(entry.target) + ":ro");
    need_socket(entry, path);
    group_.need_volumes(entry.mount, path + " is a path of the node");
    keep_on_node(entry, path);
    // The driver takes these for the directories of the task.
    const bool taken = is_below(path, "/alloc") || is_below(path, "/local") || is_below(path, "/secrets");
    const auto source = literal(taken ? "/." + path : path), target = literal(entry.target);
    const auto& propagation = draft_.take(bind["propagation"]).text;
    if (bind["create_host_path"].is_true() && (source + target).find(':') == std::string::npos) {
      auto text = source + ":" + target + (entry.read_only ? ":ro" : ":rw");
      for (const auto& option : {propagation, draft_.take(bind["selinux"]).text})
        if (!option.empty()) text += "," + option;
      return binds_.push_back(std::move(text));
    }
    draft_.warn(bind["selinux"], "has no effect without create_host_path");
    auto& mount =
        service_.config.add("mount").text("type", "bind").text("source", source).text("target", target);
    mount.flag("readonly", entry.read_only);
    if (!propagation.empty()) mount.add("bind_options").text("propagation", propagation);
  }

  // Nodes of release 0.4 take these files for any other path.
  bool shows_time_zone(const Entry& entry, const std::string& path) const {
    const auto& bind = entry.mount["bind"];
    const auto is_old = [](const NodeFacts& node) {
      const auto level = node.attributes.find(model::kLevelAttribute);
      return level == node.attributes.end() || parse_integer<std::uint64_t>(level->second) < kLevel5.value;
    };
    return container::is_time_zone_file(path) && entry.read_only &&
           entry.target.find(':') == std::string::npos && !is_given(bind["selinux"]) &&
           !is_given(bind["propagation"]) &&
           !(draft_.facts.nodes && std::ranges::any_of(*draft_.facts.nodes, is_old));
  }

  void need_socket(const Entry& entry, const std::string& path) {
    const auto name = path.substr(path.rfind('/') + 1);
    if (name != "docker.sock" && name != "podman.sock") return;
    const auto lack = path +
                      " is the socket of a container engine, and no node offers one; remove this mount, or "
                      "install the engine on a node and set volumes { enabled = true } in its plugin block. "
                      "For Traefik, use `nomad ingress enable` instead: it reads the same labels";
    group_.needs.push_back({"attr.driver.DRIVER.engine", "!=", "builtin", &entry.mount, lack});
    if (path == "/var/run/docker.sock" || path == "/run/docker.sock" || path == "/run/podman/podman.sock")
      group_.needs.push_back(
          {"attr.driver.DRIVER.allows", "set_contains_any", "socket:" + name, &entry.mount, lack});
    draft_.warn(entry.mount, "the engine knows only the containers of its own node, and not their networks");
  }

  void pin(const Node& service) {
    if (auto* declared = declare(pin_volume_name(draft_.project.name, service.key)))
      declared->add("create").flag("pinned");
  }

  // For a volume of the engine: all services that mount it stay on one node.
  void keep_with_users(const Entry& entry) {
    each_mount([&](const Node& service, const Node& mount) {
      if (!group_.every_node && mount["type"].text == "volume" &&
          mount["source"].text == entry.mount["source"].text &&
          !service["deploy"]["mode"].text.starts_with("global"))
        pin(service);
    });
  }

  // The command of a backup runs in one service.
  void check_backup_task(const Entry& entry, const Node& backup) {
    std::set<std::string> users, writers;
    each_mount([&](const Node& service, const Node& mount) {
      if (mount["source"].text != entry.mount["source"].text) return;
      users.insert(service.key);
      if (!mount["read_only"].is_true()) writers.insert(service.key);
    });
    if (is_given(backup["task"]) && !users.contains(backup["task"].text) &&
        !is_given(draft_.project.root["services"][backup["task"].text]["volumes_from"]) &&
        !draft_.project.inactive[backup["task"].text].is_map())
      draft_.refuse(backup["task"], "names no service that mounts the volume");
    else if (!is_given(backup["task"]) && (writers.empty() ? users : writers).size() > 1)
      draft_.refuse(backup["command"],
                    "several services mount the volume; add `task` with the one that runs this");
  }

  // An empty volume that cannot move keeps the service on the node, also after `down`. Services that share a
  // path, which one of them may change, ask for each other's.
  void keep_on_node(const Entry& entry, const std::string& path) {
    if (group_.every_node) return;
    if (group_.host_path == nullptr) group_.host_path = &entry.mount;
    pin(entry.service);
    each_mount([&](const Node& service, const Node& mount) {
      const auto other = node_path(draft_.project, mount);
      const bool overlaps = !other.empty() && (is_below(path, other) || is_below(other, path));
      if (overlaps && !path.ends_with(".sock") && (!entry.read_only || !mount["read_only"].is_true()) &&
          !service["deploy"]["mode"].text.starts_with("global"))
        pin(service);
    });
  }

  Draft& draft_;
  Service& service_;
  Group& group_;
  Texts binds_;
  std::set<std::string> targets_;
  std::set<const Node*> visited_;
};

}  // namespace

std::string project_path(const Project& project, const Node& mount) {
  const auto& source = mount["source"];
  const bool ours =
      source.relative ||
      (project.directory != "/" && is_below(source.text, project.directory) && source.source != Source::file);
  if (mount["type"].text != "bind" || !ours) return "";
  auto path = source.text;
  while (path.size() > 1 && path.ends_with('/')) path.pop_back();
  return path;
}

void draft_volumes(Draft& draft, Service& service) { Mounts(draft, service).run(); }

}  // namespace core::compose::drafting
