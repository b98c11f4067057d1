// SPDX-License-Identifier: MPL-2.0
// The state of a translation in progress, and its steps. Each step translates some keys of a service.
#pragma once

#include <list>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "core/features/compose/job/block.h"
#include "core/features/compose/job/translate.h"

namespace core::compose::drafting {

// Holds the project, tracks which of its keys have been translated, and collects warnings and refusals.
class Draft {
 public:
  Draft(const Project& of, const Facts& known);

  const Project& project;
  const Facts& facts;

  // Marks the key and all keys below it as handled.
  const Node& take(const Node& node);
  // Both also call take(). They report nothing unless is_given(node).
  void warn(const Node& node, std::string_view what);
  void refuse(const Node& node, std::string_view what);
  // Refuses each key below `node` that take() has not marked.
  void refuse_rest(const Node& node);

  // The value of a string, or the elements of a list, each escaped with literal().
  Texts texts(const Node& node);
  TextMap text_map(const Node& node);
  // Like texts(), but a word that contains the value of a variable is passed as an attachment of the task.
  Texts command_words(const Node& node, const std::string& name, Block& task);
  Duration time(const Node& node, Duration usual);

  // Adds an attachment that contains the node's text. If the node is an entry of `environment`, `variable` is
  // its name.
  void attach_value(const std::string& name, const Node& node, const std::string& variable = "");
  // Adds an attachment with the file or folder at `path`, and returns its name. On failure it refuses `at`,
  // and returns an empty name.
  std::string attach_path(const std::string& path, const Node& at);
  // The path relative to the project's directory.
  std::string short_path(const std::string& path) const;

  // Null if the service's image has not been looked up.
  const ServiceImage* image_of(const std::string& service) const;
  bool is_legacy(const std::string& service) const { return facts.images.legacy.contains(service); }
  bool has_volume(const std::string& name) const { return facts.volumes && facts.volumes->contains(name); }
  // The same warning about the same key is reported once, however many services cause it.
  std::vector<std::string> warnings() const;

  std::vector<std::string> refusals;
  // By node name: the grants of `nomad node allow` that would resolve refusals.
  std::map<std::string, std::set<std::string>> missing_grants;
  model::AttachmentContents attachments;
  std::map<std::string, Block> sources;               // the `attachment` blocks
  std::map<std::string, std::string> attached_paths;  // by the name of the attachment

 private:
  void note_paths(const Node& node, const std::string& path);
  void say(const Node& node, std::string_view what, std::vector<std::string>& lines);
  void store(const std::string& name, model::Attachment content, const Node& at);
  std::string with_variables(const Node& node) const;

  std::map<const Node*, std::string> paths_;
  std::set<const Node*> taken_;
  // Pairs of "KEY: warning" and the full message for each place where it occurs.
  std::vector<std::pair<std::string, std::vector<std::string>>> warnings_;
  std::size_t attached_bytes_ = 0;
};

// True unless the value is null, false, or an empty string, list or map.
bool is_given(const Node& node);
// Keeps letters, digits and the characters in `others`, and replaces the rest with '-'. A text of more than
// `most` bytes is truncated and ends in a digest.
std::string plain_name(std::string_view text, std::string_view others, std::size_t most);
std::string short_digest(std::string_view text);

// A requirement that a node must meet. "DRIVER" in `attribute` stands for the driver's name.
struct Need {
  std::string attribute, operation, value;  // as in a constraint, without ${}
  const Node* at = nullptr;
  std::string lack;        // the error message if no node meets it, with the remedy
  bool constrains = true;  // false: the scheduler enforces it without a constraint
  std::string grant = {};  // the argument of `nomad node allow` that satisfies it, if any
};

struct Group;
struct Service {
  Service(const Node& of, Group& in) : node(of), name(of.key), group(in), task("task", name) {}

  const Node& node;
  std::string name;
  Group& group;
  Block task, config{"config"};
  std::list<Block> parts;              // the task's blocks after `config`
  std::vector<Block*> checked_blocks;  // the `service` blocks among them that have the health check
  TextMap meta;
  std::set<std::string> backed_volumes;  // those for which attach_backup_values() is done
  bool may_complete = false, restarts = false, checked = false;

  const Node& operator[](std::string_view key) const { return node[key]; }
  Block& add(std::string_view type, std::string_view label = {}) { return parts.emplace_back(type, label); }
};

// A service, and those that use its network.
struct Group {
  explicit Group(const std::string& called) : name(called), block("group", name) {}

  std::string name;
  Block block;
  std::list<Service> services;  // the first one owns the network
  std::vector<Need> needs;
  std::vector<NodeId> nodes;  // the nodes that meet `needs`
  std::map<std::string, Block> volumes;
  std::int64_t count = 1, log_mb = 0;
  bool every_node = false, own_volumes = false, on_host = false, routed = false;
  bool scheduled = false;            // a placeholder for a periodic job, with the count 0
  const Node* fixed_port = nullptr;  // the first port that is published on a fixed number
  const Node* host_path = nullptr;   // the first mount of a path of the node
  Duration start_period{};           // the longest start period of its checks

  Service& owner() { return services.front(); }
  void need_engine(const Node& at);
  void need_volumes(const Node& at, const std::string& what);
  // Requires one of `words` in the node's attribute driver.DRIVER.allows. The first word is suggested as the
  // grant.
  void need_permission(const Node& at, const std::string& words, const std::string& setting);
};

// The services of the job, by the name of each.
using Services = std::map<std::string, Service*>;

// network.cpp: the service whose network this one uses, itself if it has its own.
const Node& network_owner(const Draft& draft, const Node& service);

// The steps of the translation, in the order in which they run.
void draft_count(Draft& draft, Group& group);                     // rollout.cpp
void draft_schedule(Draft& draft, Group& group);                  // schedule.cpp
void draft_container(Draft& draft, Service& service);             // container.cpp
void draft_limits(Draft& draft, Service& service);                // limits.cpp
void draft_volumes(Draft& draft, Service& service);               // volumes.cpp
void draft_secrets(Draft& draft, Service& service);               // secrets.cpp
void draft_restart(Draft& draft, Service& service);               // rollout.cpp
void draft_network(Draft& draft, Group& group);                   // network.cpp
void draft_services(Draft& draft, Service& service);              // services.cpp
void draft_update(Draft& draft, Group& group);                    // rollout.cpp
void draft_placement(Draft& draft, Group& group);                 // placement.cpp
void draft_dependencies(Draft& draft, const Services& services);  // rollout.cpp
// services.cpp. It comes last, so that the times do not count as a change for `depends_on` with `restart`.
void draft_check_times(Draft& draft, Service& service);

// schedule.cpp: makes the job a periodic one.
void draft_periodic(const Node& service, Block& job, TextMap& meta);
// backups.cpp: adds an `x-backup`, which may be null, to the `create` block of a volume.
void draft_backup(Draft& draft, const std::string& volume, const Node& asked, Block& create);
// The words of its commands that hold the value of a variable are attachments. This gives them to a service
// that mounts the volume.
void attach_backup_values(Draft& draft, Service& service, const std::string& volume, const Node& asked);
// The `x-backup` of the first mount of that project folder that has one.
const Node& folder_backup(const Project& project, const std::string& root);
// As draft_backup(), for the `x-standby` and `x-snapshots` of a volume or a mount.
void draft_standby(Draft& draft, const Node& volume, Block& create);
void draft_snapshots(Draft& draft, const Node& volume, Block& create);
// All three, for a volume.
void draft_protections(Draft& draft, const Node& volume, Block& create);
// folders.cpp: the path on the user's machine that an entry of `volumes` mounts; empty for other entries.
std::string project_path(const Project& project, const Node& mount);
// folders.cpp: reads `x-data`, and returns Translation::folders.
std::map<std::string, ProjectFolder> draft_folders(Draft& draft);
// container.cpp: the file that an entry of `security_opt` names; empty for other entries.
std::string seccomp_path(const Project& project, const Node& option);
// secrets.cpp: makes the service's user the owner of the files of an `attach` block, if `user` is numeric.
void give_to_user(const Service& service, Block& attach);

}  // namespace core::compose::drafting
