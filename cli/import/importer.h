// SPDX-License-Identifier: MPL-2.0
// Compares the objects of two clusters, and writes those that differ.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "cli/api.h"

namespace cli::takeover {

// A JSON object: its members as JSON text.
class Object {
 public:
  Object() = default;
  explicit Object(core::json::Value value);

  // The member if it is a string, else its JSON; empty if it is missing or null.
  std::string text(const std::string& name) const;
  Object object(const std::string& name) const;
  std::vector<Object> list(const std::string& name) const;
  void set(const std::string& name, std::string json) { members_[name] = std::move(json); }
  void erase(const std::string& name) { members_.erase(name); }
  // `names` are separated by spaces.
  Object only(std::string_view names) const;
  std::string json() const;
  // The comparison ignores the order of members, and how each side spells an empty value.
  bool is_equivalent(const Object& other) const;

 private:
  std::map<std::string, std::string> members_;
};

enum class Outcome { imported, updated, same, left_out, waits, refused };

struct Item {
  std::string kind, name;
  Outcome outcome = Outcome::imported;
  std::string note = {};
};

// An object of the source, as it is to be written to the target.
struct Wanted {
  std::string kind, name;
  Object object;
  std::optional<Object> present;  // the same members of the target's object
  std::string path;
  Api::Parameters parameters = {};
  std::string body = {};  // empty: the object
  std::string note = {};  // describes the parts that the import changes or drops
};

// The major and minor number of a release of Nomad.
using Release = std::pair<std::uint64_t, std::uint64_t>;
// The release of the agent; unset if it does not tell.
std::optional<Release> release_of_agent(const Api& api);

class Importer {
 public:
  // With `dry`, nothing is written.
  Importer(Api source, Api target, bool dry)
      : source_(std::move(source)),
        target_(std::move(target)),
        dry_(dry),
        release_(release_of_agent(source_)) {}

  // Whether the source runs at least this release. An older one takes the path of a list that it lacks for
  // another route, and answers with an error of that route.
  bool source_has(Release since) const { return !release_ || *release_ >= since; }
  // The parameter that lists the objects of all namespaces.
  Api::Parameters::value_type all_namespaces() const {
    return {"namespace", source_has({1, 0}) ? "*" : "default"};
  }

  // All pages of a list; empty if the source has no such route, or has ACLs turned off.
  core::Result<std::vector<Object>> list_in_source(const std::string& path,
                                                   Api::Parameters parameters = {}) const;
  core::Result<std::vector<Object>> list_in_target(const std::string& path,
                                                   Api::Parameters parameters = {}) const;
  // Unset if the object does not exist.
  core::Result<std::optional<Object>> find_in_source(const std::string& path,
                                                     Api::Parameters parameters = {}) const;
  core::Result<std::optional<Object>> find_in_target(const std::string& path,
                                                     Api::Parameters parameters = {}) const;

  // A refusal becomes an item. Only a cluster that does not answer is an error.
  core::Status import_object(const Wanted& wanted);
  void note(Item item) { items_.push_back(std::move(item)); }

  const Api& target() const { return target_; }
  bool dry() const { return dry_; }
  const std::vector<Item>& items() const { return items_; }

 private:
  Api source_, target_;
  bool dry_;
  std::optional<Release> release_;
  std::vector<Item> items_;
};

// Call these functions in this order: later objects depend on earlier ones.
core::Status import_settings(Importer& importer);
core::Status import_volumes(Importer& importer);

struct JobChoice {
  std::string ns;
  std::vector<std::string> start;  // ids
  bool overlap = false;            // they may start while they run in the source
};
core::Status import_jobs(Importer& importer, const JobChoice& choice);

}  // namespace cli::takeover
