// SPDX-License-Identifier: MPL-2.0
// A service's `volumes`, `volumes_from` and `tmpfs`. A mount becomes a host volume, an attachment, a path of
// the node, or a volume of the node's engine.
#include <algorithm>

#include "core/base/text/ascii.h"
#include "core/base/text/integer.h"
#include "core/container/policy.h"
#include "core/features/compose/job/draft.h"
#include "core/features/compose/job/folders.h"
#include "core/features/compose/job/volume_names.h"

namespace core::compose::drafting {
namespace {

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

class Mounts {
 public:
  Mounts(Draft& draft, Service& service)
      : draft_(draft),
        service_(service),
        group_(service.group),
        folders_(draft, draft.is_legacy(service.name)) {}

  void run() {
    add_all(service_.node, false);
    auto tmpfs = draft_.texts(service_["tmpfs"]);
    for (const auto& text : tmpfs) targets_.insert(volume_target(text.substr(0, text.find(':'))));
    for (const auto& [entry, path] : nested_)
      if (targets_.insert(entry.target).second) add_folder_volume(entry, path, path);
    // As in Docker, a volume from `volumes_from` overrides a VOLUME of the service's own image at the same
    // path.
    for (auto one = visited_.rbegin(); one != visited_.rend(); ++one)
      add_image_volumes(*one->first, one->second);
    service_.config.list("volumes", binds_).list("tmpfs", tmpfs);
  }

 private:
  struct Entry {
    const Node& mount;
    const Node& service;  // the service that declares the mount
    std::string target;
    bool read_only = false;
  };

  // The service's own mounts come first, and win.
  void add_all(const Node& service, bool read_only) {
    if (std::ranges::any_of(visited_, [&](const auto& one) { return one.first == &service; })) return;
    visited_.emplace_back(&service, read_only);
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

  // Adds a `volume` block to the group. Returns null if the group has the volume already.
  Block* declare(const std::string& name, const std::string& source = "") {
    const auto [at, fresh] = group_.volumes.try_emplace(name, "volume", name);
    return fresh ? &at->second.text("type", "host").text("source", source.empty() ? name : source) : nullptr;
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
      if (draft_.facts.volumes && !draft_.has_volume(name) && !draft_.has_volume(name + "[0]"))
        draft_.refuse(volume["external"], "there is no host volume " + quoted(name) +
                                              "; create it with `nomad volume create`, or remove `external`");
      declare(name);
      mount_volume(entry, name, draft_.take(subpath).text, copies);
    } else {
      if (auto* declared = declare(name)) draft_protections(draft_, volume, create(*declared, "0755"));
      attach_backup_values(draft_, service_, name, volume["x-backup"]);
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

  // ---- volumes of one instance

  bool is_declared(const std::string& name) const {
    for (const auto& service : draft_.project.inactive.children)
      for (const auto& mount : service["volumes"].children)
        if (draft_.project.name + "_" + mount["source"].text == name) return true;
    return std::ranges::any_of(draft_.project.root["volumes"].children,
                               [&](const Node& volume) { return volume["name"].text == name; });
  }

  bool is_lent(const Node& service) const {
    for (const auto* all : {&draft_.project.root["services"], &draft_.project.inactive})
      for (const auto& other : all->children)
        for (const auto& from : other["volumes_from"].children)
          if (from.text.substr(0, from.text.find(':')) == service.key) return true;
    return false;
  }

  // Mounts a per-instance volume. The first is "NAME[0]" for any count, and `volumes_from` shares it.
  void add_indexed(const Entry& entry, const std::string& name, bool populate) {
    const bool global = entry.service["deploy"]["mode"].text.starts_with("global") ||
                        (group_.every_node && &entry.service == &service_.node);
    const bool own =
        !global && &entry.service == &service_.node && (group_.count > 1 || !is_lent(entry.service));
    if (const auto other = global ? name + "[0]" : name;
        draft_.has_volume(other) && !is_declared(other) && !draft_.has_volume(global ? name : name + "[0]"))
      draft_.warn(entry.mount, "in another deploy.mode " + entry.target +
                                   " starts empty; its data stays in the volume " + other);
    const auto label = is_declared(name) ? name + ".anonymous" : name;
    group_.own_volumes = group_.own_volumes || own;
    if (auto* declared = declare(label, own || global ? name : name + "[0]"))
      create(declared->flag("per_alloc", own), "0755");
    mount_volume(entry, label, "", populate);
  }

  // Release 0.4 gave the volume of a single instance no index.
  void add_anonymous(const Entry& entry) {
    const auto name = anonymous_volume_name(draft_.project.name, entry.service.key, entry.target);
    const auto of_image = image_volume_name(draft_.project.name, entry.service.key, entry.target);
    const bool copies = !draft_.take(entry.mount["volume"]["nocopy"]).is_true();
    const bool indexed = draft_.has_volume(name + "[0]");
    if (!indexed && draft_.has_volume(of_image + "[0]")) return add_indexed(entry, of_image, copies);
    const bool plain = draft_.has_volume(name) && !(indexed && is_declared(name));
    if (!plain && draft_.facts.volumes && !draft_.is_legacy(service_.name))
      return add_indexed(entry, name, copies);
    const bool own = group_.count > 1 && &entry.service == &service_.node;
    if (own && plain && !indexed)
      draft_.warn(entry.mount,
                  "the replicas start empty; the data of the single instance stays in the volume " + name);
    group_.own_volumes = group_.own_volumes || own;
    if (auto* declared = declare(name)) create(declared->flag("per_alloc", own), "0755");
    mount_volume(entry, name, "", copies);
  }

  void add_image_volumes(const Node& service, bool read_only) {
    const auto& wanted = draft_.take(service["x-image-volumes"]);
    if (wanted.text != "true" && wanted.text != "false") draft_.refuse(wanted, "must be true or false");
    const auto* image = draft_.image_of(service.key);
    if (image == nullptr || wanted.text == "false" || draft_.is_legacy(service_.name) ||
        (draft_.facts.one_off && !draft_.facts.one_off->scheduled && &service == &service_.node))
      return;
    for (const auto& path : image->volumes) {
      const Entry entry{service, service, volume_target(path), read_only};
      if (entry.target.empty() || !targets_.insert(entry.target).second) continue;
      const auto name = image_volume_name(draft_.project.name, service.key, entry.target);
      // If an earlier version of the file had an anonymous volume at this path, keep using it.
      const auto earlier = anonymous_volume_name(draft_.project.name, service.key, entry.target);
      if (draft_.has_volume(earlier + "[0]") ||
          (draft_.has_volume(earlier) && !is_declared(earlier) && !draft_.has_volume(name + "[0]"))) {
        add_anonymous(entry);
        continue;
      }
      if (!draft_.has_volume(name) && !draft_.has_volume(name + "[0]"))
        draft_.warn(
            service[is_given(service["image"]) ? "image" : "build"],
            "its VOLUME " + entry.target + " becomes the host volume " + name +
                ", which moves with its instance in a drain, and once written holds it on a dead node; set "
                "`x-image-volumes: false` if it holds no data");
      add_indexed(entry, name, true);
    }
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
    if (folders_.is_lone_database(path))
      draft_.warn(entry.mount,
                  "a write-ahead log beside this file ends with the container; mount its folder");
    const auto root = folders_.root_of(path);
    root.empty() ? add_upload(entry, path) : add_folder_volume(entry, path, root);
    for (const auto& inner : folders_.roots_below(path)) {
      const auto shown = draft_.short_path(inner), volume = folders_.volume_of(inner);
      // A volume can be mounted inside a read-only mount only if its mount point exists there.
      if (entry.read_only && !(has_upload(path) && folders_.has_entry(path, inner))) {
        draft_.warn(entry.mount, "does not show " + shown + ", which is in the volume " + volume +
                                     "; create it here, or mount it by itself");
        continue;
      }
      if (!folders_.seeds(inner))
        draft_.warn(entry.mount, shown + " is the volume " + volume +
                                     " of an earlier mount; your files there are not uploaded");
      nested_.emplace_back(
          Entry{entry.mount, entry.service, entry.target + inner.substr(path.size()), entry.read_only},
          inner);
    }
  }

  // True if the path is uploaded. An empty folder is, if it has mount points for nested volumes.
  bool has_upload(const std::string& path) const {
    return !folders_.is_empty(path) || (folders_.content_at(path) != nullptr && !folders_.is_written(path) &&
                                        !folders_.roots_below(path).empty());
  }

  void add_folder_volume(const Entry& entry, const std::string& path, const std::string& root) {
    const auto name = folders_.volume_of(root), shown = draft_.short_path(path);
    const auto* content = folders_.content_at(path);
    if (!has_upload(path)) {
      if (content == nullptr && !draft_.has_volume(name) &&
          shown.find('.', shown.rfind('/') + 2) != std::string::npos)
        draft_.warn(entry.mount, shown + " does not exist, so the service gets an empty directory there");
    } else if (folders_.seeds(path) && (content->ok() || !draft_.has_volume(name))) {
      attach(entry, path, literal(entry.target), true);
      if (!draft_.has_volume(name) && !entry.read_only)
        draft_.warn(entry.mount,
                    "is writable, so it seeds a host volume, which keeps the service on one node; add :ro if "
                    "the service only reads it");
    } else {
      draft_.warn(entry.mount, "the files in " + shown + " are not uploaded: the host volume " + name +
                                   " is mounted, as before" +
                                   (content->ok() ? "" : "; " + content->error().detail));
    }
    if (auto* declared = declare(name)) {
      // An empty folder is meant for the container's user, whom only the image may know. So all may write.
      const bool prepared =
          folders_.content_at(root) != nullptr && (folders_.is_empty(root) || !folders_.seeds(root));
      auto& created = create(*declared, prepared ? "0777" : "0755");
      std::set<std::string_view> seen;
      each_mount([&](const Node&, const Node& mount) {
        const auto is_first_with = [&](const char* key) {
          return !mount[key].is_null() && project_path(draft_.project, mount) == root &&
                 seen.insert(key).second;
        };
        if (is_first_with("x-backup")) draft_backup(draft_, name, mount["x-backup"], created);
        if (is_first_with("x-standby")) draft_standby(draft_, mount, created);
        if (is_first_with("x-snapshots")) draft_snapshots(draft_, mount, created);
      });
    }
    attach_backup_values(draft_, service_, name, folder_backup(draft_.project, root));
    mount_volume(entry, name, folders_.subpath_of(path, root), false);
  }

  void attach(const Entry& entry, const std::string& path, const std::string& destination, bool writable) {
    const auto name = draft_.attach_path(path, entry.mount);
    if (name.empty()) return;
    auto& block = service_.add("attach", name).text("destination", destination).flag("writable", writable);
    if (const auto owner = draft_.facts.owners.find(path); owner != draft_.facts.owners.end())
      block.number("uid", owner->second.first).number("gid", owner->second.second);
    give_to_user(service_, block);
  }

  void add_upload(const Entry& entry, const std::string& path) {
    attach(entry, path, entry.target, !entry.read_only);
    if (!entry.read_only && !draft_.facts.one_off)
      draft_.warn(entry.mount, draft_.short_path(path) +
                                   " is only uploaded, as by release 0.4: what the service writes there ends "
                                   "with its container; `nomad compose cp` saves it");
  }

  // ---- paths of the node

  void add_node_path(const Entry& entry, const std::string& path) {
    const auto& bind = entry.mount["bind"];
    if (!path.starts_with('/')) return draft_.refuse(entry.mount, "a path of the node must be absolute");
    if (shows_time_zone(entry, path)) {
      draft_.warn(bind["selinux"], "has no effect: the node's time zone keeps its label");
      return binds_.push_back(path + ":" + literal(entry.target) + ":ro");
    }
    need_socket(entry, path);
    group_.need_volumes(entry.mount, path + " is a path of the node");
    keep_on_node(entry, path);
    // The driver would take these paths for the task's own directories. The prefix "/." prevents that.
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

  // True for a read-only mount of time zone files.
  bool shows_time_zone(const Entry& entry, const std::string& path) const {
    const auto& bind = entry.mount["bind"];
    return container::is_time_zone_file(path) && entry.read_only &&
           entry.target.find(':') == std::string::npos && !is_given(bind["propagation"]);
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
      group_.needs.push_back({"attr.driver.DRIVER.allows", "set_contains_any", "socket:" + name, &entry.mount,
                              lack, true, "volumes"});
    draft_.warn(entry.mount, "the engine knows only the containers of its own node, and not their networks");
  }

  void pin(const Node& service) {
    if (auto* declared = declare(pin_volume_name(draft_.project.name, service.key)))
      declared->add("create").flag("pinned");
  }

  // Includes inactive services, so that a group does not change with the services that `up` selects.
  template <class Shares>
  void pin_sharers(const Shares& shares) {
    const auto look = [&](const Node& services) {
      for (const auto& service : services.children)
        if (!service["deploy"]["mode"].text.starts_with("global") &&
            std::ranges::any_of(service["volumes"].children, shares))
          pin(service);
    };
    look(draft_.project.root["services"]);
    if (!draft_.is_legacy(service_.name)) look(draft_.project.inactive);
  }

  // Keeps all services that mount the same volume of the engine on one node.
  void keep_with_users(const Entry& entry) {
    if (group_.every_node) return;
    pin_sharers([&](const Node& mount) {
      return mount["type"].text == "volume" && mount["source"].text == entry.mount["source"].text;
    });
  }

  // The command of a backup runs in one service, so `task` must name it if the choice is ambiguous.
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

  // Pins the service to its node with an empty volume that cannot move and that outlasts `down`. Services
  // that share a path, which one of them may write to, also request each other's pin volumes.
  void keep_on_node(const Entry& entry, const std::string& path) {
    if (group_.every_node) return;
    if (group_.host_path == nullptr) group_.host_path = &entry.mount;
    pin(entry.service);
    pin_sharers([&](const Node& mount) {
      const auto other = node_path(draft_.project, mount);
      const bool overlaps = !other.empty() && (is_below(path, other) || is_below(other, path));
      return overlaps && !path.ends_with(".sock") && (!entry.read_only || !mount["read_only"].is_true());
    });
  }

  Draft& draft_;
  Service& service_;
  Group& group_;
  Folders folders_;
  std::vector<std::pair<Entry, std::string>> nested_;  // volumes below mounted folders, with their paths
  Texts binds_;
  std::set<std::string> targets_;
  std::vector<std::pair<const Node*, bool>> visited_;  // services, and whether they are mounted read-only
};

}  // namespace

void draft_volumes(Draft& draft, Service& service) { Mounts(draft, service).run(); }

}  // namespace core::compose::drafting
