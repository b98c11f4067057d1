// SPDX-License-Identifier: MPL-2.0
#include "cli/call.h"
#include "cli/command.h"
#include "cli/commands.h"
#include "cli/common/job_file.h"
#include "core/hcl/spec.h"
#include "core/model/settings/pool_settings.h"

namespace cli {
namespace {

using core::model::NodePool;

constexpr std::string_view kPools = "Error retrieving node pools";

// node_pool "gpu" { description = "..." }
core::Result<NodePool> pool_in(const std::string& text, const std::string& filename) {
  NodePool out;
  std::size_t pools = 0;
  TRY(core::hcl::read_spec(text, filename, [&](core::hcl::BodyReader& in) {
    in.labelled("node_pool", [&](const core::hcl::Label& label, core::hcl::BodyReader& block) {
      ++pools;
      out.name = label.text;
      block.attribute("description", out.description);
      block.map("meta", out.meta);
      block.block("scheduler_config", [&](core::hcl::BodyReader& config) {
        core::model::PoolScheduling scheduling;
        config.attribute("scheduler_algorithm", scheduling.algorithm);
        config.attribute("memory_oversubscription_enabled", scheduling.memory_oversubscription);
        out.scheduler = {core::to_json(scheduling)};
      });
    });
  }));
  if (pools != 1)
    return core::Error{core::Errc::invalid, filename + ": the file must contain exactly one node_pool block"};
  return out;
}

core::Result<int> apply_pool(Call& call) {
  const auto path = call.word(0);
  TRY(const auto text, read_file(path));
  NodePool pool;
  if (call.has("json")) {
    TRY(pool, core::from_json<NodePool>(text));
  } else {
    TRY(pool, pool_in(text, path == "-" ? "stdin" : path));
  }
  TRY(call.put("Error applying node pool", "/v1/node/pools", core::to_json(pool)));
  call.out("Successfully applied node pool \"" + pool.name + "\"!");
  return 0;
}

core::Result<int> delete_pool(Call& call) {
  const auto deleted = call.api.remove("/v1/node/pool/" + path_id(call.word(0)));
  if (!deleted.ok()) return core::within("Error deleting node pool", deleted.error());
  call.out("Successfully deleted node pool \"" + call.word(0) + "\"!");
  return 0;
}

core::Result<int> list_pools(Call& call) {
  TRY(const auto reply, call.page(kPools, "/v1/node/pools", call.choice()));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<NodePool>>(kPools, reply.body.root()));
  std::vector<Row> rows{{"Name", "Description"}};
  for (const auto& pool : all) rows.push_back({pool.name, pool.description});
  call.out(call.table(std::move(rows)));
  return 0;
}

core::Result<std::string> scheduling_text(const Call& call, const NodePool& pool) {
  TRY(const auto own, core::model::scheduling_of(pool));
  std::vector<std::pair<std::string, std::string>> lines;
  if (!own.algorithm.empty()) lines.emplace_back("Scheduler Algorithm", own.algorithm);
  if (own.memory_oversubscription)
    lines.emplace_back("Memory Oversubscription Enabled", *own.memory_oversubscription ? "true" : "false");
  return lines.empty() ? std::string("No scheduler configuration") : call.key_values(lines);
}

core::Result<int> show_pool(Call& call) {
  TRY(const auto reply, call.get(kPools, "/v1/node/pool/" + path_id(call.word(0))));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto pool, call.shown<NodePool>(kPools, reply.body.root()));
  std::vector<std::pair<std::string, std::string>> lines(pool.meta.begin(), pool.meta.end());
  call.out(call.key_values({{"Name", pool.name}, {"Description", pool.description}}));
  call.out("\nMetadata\n" + (lines.empty() ? "No metadata" : call.key_values(lines)));
  TRY(const auto scheduling, scheduling_text(call, pool));
  call.out("\nScheduler Configuration\n" + scheduling);
  return 0;
}

struct PooledNode {
  std::string id, name, datacenter, node_class, eligibility, status;
  bool drains = false;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PooledNode::id);
    visit("Name", &PooledNode::name);
    visit("Datacenter", &PooledNode::datacenter);
    visit("NodeClass", &PooledNode::node_class);
    visit("SchedulingEligibility", &PooledNode::eligibility);
    visit("Status", &PooledNode::status);
    visit("Drain", &PooledNode::drains);
  }
};

core::Result<int> nodes_of_pool(Call& call) {
  constexpr auto kFailing = "Error querying nodes";
  TRY(const auto reply,
      call.page(kFailing, "/v1/node/pool/" + path_id(call.word(0)) + "/nodes", call.choice()));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<PooledNode>>(kFailing, reply.body.root()));
  if (all.empty()) return call.out("No nodes"), 0;
  std::vector<Row> rows{{"ID", "DC", "Name", "Class", "Drain", "Eligibility", "Status"}};
  for (const auto& node : all)
    rows.push_back({call.id(node.id), node.datacenter, node.name, node.node_class,
                    node.drains ? "true" : "false", node.eligibility, node.status});
  call.out(call.table(std::move(rows)));
  return 0;
}

struct PooledJob {
  std::string id, ns, type, status;
  std::int64_t priority = 0;
  core::WallTime submitted;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &PooledJob::id);
    visit("Namespace", &PooledJob::ns);
    visit("Type", &PooledJob::type);
    visit("Status", &PooledJob::status);
    visit("Priority", &PooledJob::priority);
    visit("SubmitTime", &PooledJob::submitted);
  }
};

core::Result<int> jobs_of_pool(Call& call) {
  constexpr auto kFailing = "Error querying jobs";
  TRY(const auto reply,
      call.page(kFailing, "/v1/node/pool/" + path_id(call.word(0)) + "/jobs", call.choice()));
  if (call.as_data()) return call.show_data(reply.body.root());
  TRY(const auto all, call.shown<std::vector<PooledJob>>(kFailing, reply.body.root()));
  if (all.empty()) return call.out("No jobs"), 0;
  std::vector<Row> rows{{"ID", "Namespace", "Type", "Priority", "Status", "Submit Date"}};
  for (const auto& job : all)
    rows.push_back(
        {job.id, job.ns, job.type, std::to_string(job.priority), job.status, absolute_time(job.submitted)});
  call.out(call.table(std::move(rows)));
  return 0;
}

constexpr std::string_view kPoolExample =
    R"(# A node pool. `nomad node pool apply pool.nomad.hcl` makes it or changes it.
# Agents join it with client { node_pool = "example" }, jobs choose it with node_pool = "example".
node_pool "example" {
  description = "What these nodes are for"

  meta {
    owner = "team"
  }

  # What is left out here is as in the cluster's scheduler configuration.
  # scheduler_config {
  #   scheduler_algorithm             = "spread"
  #   memory_oversubscription_enabled = false
  # }
}
)";
constexpr std::string_view kPoolExampleJson = R"({
  "Name": "example",
  "Description": "What these nodes are for",
  "Meta": {
    "owner": "team"
  }
}
)";

core::Result<int> init_pool(Call& call) {
  const auto format = call.has("out") ? call.text("out") : std::string("hcl");
  if (format != "hcl" && format != "json") return core::invalid("-out must be hcl or json");
  const auto path = call.words.empty() ? "pool.nomad." + format : call.word(0);
  TRY(create_file(path, format == "hcl" ? kPoolExample : kPoolExampleJson, "File " + core::quoted(path)));
  if (!call.has("quiet")) call.out("Example node pool specification written to " + path);
  return 0;
}

std::vector<Flag> paged(std::vector<Flag> flags) {
  flags.insert(flags.begin(), {kFilter, kPerPage, kPageToken});
  return flags;
}

}  // namespace

Commands node_pool_commands() {
  return {
      {{"node pool apply",
        "Creates or updates a node pool",
        {"file"},
        {flag("json", "Read the file as JSON, in the format of the API.")},
        "Creates or updates a node pool from a file (or '-'): node_pool \"name\" { description = \"...\" }. "
        "A node sets its pool in its configuration. A job selects a pool with node_pool. A scheduler_config "
        "block sets scheduler_algorithm and memory_oversubscription_enabled for the jobs of the pool."},
       apply_pool},
      {{"node pool delete",
        "Deletes a node pool",
        {"pool"},
        {},
        "Deletes a node pool. The pool must have no nodes and no running jobs."},
       delete_pool},
      {{"node pool info", "Shows a node pool", {"pool"}, {kJson, kTemplate}}, show_pool},
      {{"node pool init",
        "Writes an example node pool specification",
        {"[file]"},
        {option("out", "format", "The format: hcl or json."), flag("quiet", "Print no message.")},
        {},
        {},
        {},
        Asks::no_agent},
       init_pool},
      {{"node pool jobs", "Lists the jobs of a node pool", {"pool"}, paged({kJson, kTemplate})},
       jobs_of_pool},
      {{"node pool list", "Lists node pools", {}, paged({kJson, kTemplate})}, list_pools},
      {{"node pool nodes", "Lists the nodes of a node pool", {"pool"}, paged({kVerbose, kJson, kTemplate})},
       nodes_of_pool}};
}

}  // namespace cli
