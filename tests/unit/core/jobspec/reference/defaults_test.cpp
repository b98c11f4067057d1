// SPDX-License-Identifier: MPL-2.0
// The defaults that the reference states, against the jobs that the decoders and canonicalize() produce.
#include "core/model/alloc/absence.h"
#include "core/model/job/connect/connect.h"
#include "core/model/job/resources/csi.h"
#include "core/model/job/resources/device.h"
#include "core/model/job/service.h"
#include "tests/unit/core/jobspec/jobs.h"
#include "tests/unit/core/jobspec/reference/examples.h"

namespace {

namespace model = core::model;
namespace reference = core::jobspec::reference;
using Leaves = std::map<std::string, std::string>;

// Some blocks are stored as they were written, and get their defaults when they are used.
template <class T>
void fill_in(core::Verbatim<T>& block) {
  if (block.given()) block = core::to_json(*block.decoded());
}

void fill_in(std::vector<model::Service>& services) {
  for (auto& service : services) {
    fill_in(service.connect);
    for (auto& check : service.checks) fill_in(check.check_restart);
  }
}

void fill_in(std::vector<model::NetworkResource>& networks) {
  for (auto& network : networks)
    if (network.is_host()) network.mode = model::NetworkMode::host;
}

void fill_in(model::TaskGroup& group) {
  const auto absence = model::absence(group);
  group.disconnect = {absence.lost_after, absence.stop_after, absence.replace,
                      std::string(core::to_word(absence.stays))};
  fill_in(group.services);
  fill_in(group.networks);
  for (auto& task : group.tasks) {
    fill_in(task.vault);
    fill_in(task.csi_plugin_config);
    fill_in(task.services);
    fill_in(task.resources->networks);
    task.resources->devices.text = core::to_json(*model::device_requests(*task.resources));
  }
}

// Adds the values by their paths, except those that are empty, false or zero.
void add_leaves(core::json::Value value, const std::string& path, Leaves& out) {
  if (value.kind() == core::json::Kind::object) {
    for (std::size_t i = 0; i < value.size(); ++i)
      add_leaves(value.member(i), path + "." + std::string(value.name(i)), out);
  } else if (value.kind() == core::json::Kind::array) {
    for (std::size_t i = 0; i < value.size(); ++i)
      add_leaves(value.element(i), path + "." + std::to_string(i), out);
  } else if (const auto text = value.text();
             text != "null" && text != "false" && text != "0" && text != "\"\"") {
    out[path] = text;
  }
}

// One block in an otherwise empty job.
struct Scene {
  std::string path;  // of the schema, with a final dot
  bool batch = false;

  Leaves with(const std::string& content) const {
    std::string file;
    if (const auto proxy = path.find("sidecar_task.");
        proxy != path.npos)  // the task is added only for a proxy
      file = test::jobspec::nested("job.NAME.group.NAME.",
                                   "network {}\nservice {\nconnect {\nsidecar_service {}\n" +
                                       test::jobspec::nested(path.substr(proxy), content) + "\n}\n}");
    else
      file = test::jobspec::nested(path, content, batch ? "type = \"batch\"" : "");
    auto job = test::jobspec::parsed(file);
    model::canonicalize(job, "global");
    job.update = {};  // the groups have it
    for (auto& group : job.groups) {
      if (path.find("sidecar_task.") != path.npos) group.services.clear();
      fill_in(group);
    }
    const auto document = core::json::parse(core::to_json(job));
    Leaves out;
    add_leaves(document->root(), "", out);
    return out;
  }
};

// A value of the type that is not empty, false or zero.
std::string some_value(std::string_view type) {
  if (type == "boolean") return "true";
  if (type == "duration") return "\"77s\"";
  return type == "map" ? "{ namespace = \"77\" }" : "77";
}

// `fallback` is the text of a value, or empty for no value.
void check_default(const Scene& scene, const std::string& key, std::string_view type,
                   const std::string& fallback) {
  const auto absent = scene.with("");
  if (!fallback.empty()) CHECK(scene.with(key + " = " + fallback) == absent);
  // Zero often selects the default, so the check above would accept it for any default. If the default really
  // is zero, another value fills a member that was empty.
  const bool zero = fallback.empty() || fallback == "0" || fallback == "false" || fallback == "\"0s\"";
  if (!zero) return;
  const auto given = scene.with(key + " = " + some_value(type));
  const bool fills =
      std::any_of(given.begin(), given.end(), [&](const auto& leaf) { return !absent.contains(leaf.first); });
  // A key may also have no effect, or add to another one.
  CHECK((fills || given == absent || key == "disk"));
}

}  // namespace

TEST_CASE("a key that is left out has the default that the reference states", "[jobspec][reference]") {
  const auto schema = core::jobspec::job_file_schema();
  std::map<const reference::BlockText*, std::string> paths;  // the first path of each block
  for (const auto& [path, form] : schema.blocks)
    paths.emplace(reference::block_at(path), path + (form.ends_with("label") ? ".NAME." : "."));
  paths[reference::block_at("resources")] = "job.NAME.task.NAME.resources.";  // not the proxy's
  paths[reference::block_at("device")] = "job.NAME.task.NAME.resources.device.NAME.";
  std::size_t checked = 0;
  for (const auto& [block, path] : paths) {
    REQUIRE(block != nullptr);
    if (!path.starts_with("job.")) continue;    // variables are not part of the job
    if (block->name == "attachment") continue;  // nor are attachments
    for (const auto& key : block->keys) {
      const std::string name(key.name);
      CAPTURE(path, name, key.fallback);
      const auto type = schema.keys.at(path + name);
      if (type == "any") continue;  // not supported
      if (!key.fallback.empty() && !key.fallback.starts_with('`')) {
        CHECK(key.fallback.find_first_of("`\"0123456789") == key.fallback.npos);  // a value must be testable
        continue;
      }
      const auto parts = core::ascii::split(key.fallback, '`');  // "", value, "; batch: ", value, ""
      const std::string usual(parts.size() > 1 ? parts[1] : "");
      check_default({path, false}, name, type, usual);
      if (block->name != "job")
        check_default({path, true}, name, type, parts.size() > 3 ? std::string(parts[3]) : usual);
      ++checked;
    }
  }
  CHECK(checked > 200);
}
