// SPDX-License-Identifier: MPL-2.0
// `doctor`: asks the agents for their facts, and prints what core/server/cluster/diagnosis.h finds in them.
#include "cli/cluster/doctor.h"

#include <algorithm>
#include <format>

#include "agent/run.h"
#include "cli/call.h"
#include "cli/cluster/doctor_table.h"
#include "cli/cluster/requests.h"
#include "cli/common/problems.h"
#include "cli/feature.h"
#include "cli/volume/host_volume_data.h"
#include "core/base/limits/lost_machines.h"
#include "core/model/job/resources/backup_policy.h"
#include "core/server/cluster/diagnosis.h"
#include "core/server/cluster/readiness.h"
#include "core/server/queries/losses.h"
#include "core/server/queries/rebalancing.h"

namespace cli::enroll {
namespace {

using core::server::Finding;
using core::server::Verdict;

constexpr core::Duration kDoctorTimeout = std::chrono::seconds(10);

struct Report {
  Verdict verdict = Verdict::ok;
  std::vector<Finding> findings;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Verdict", &Report::verdict);
    visit("Findings", &Report::findings);
  }
};

// A host volume. The list says whether it has a backup block, and only the volume itself has that block.
struct ExaminedVolume {
  std::string id, ns, name;
  bool has_backups = false;
  core::model::BackupPolicy backup;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ID", &ExaminedVolume::id);
    visit("Namespace", &ExaminedVolume::ns);
    visit("Name", &ExaminedVolume::name);
    visit("HasBackups", &ExaminedVolume::has_backups);
    visit("Backup", &ExaminedVolume::backup);
  }
};

struct SimulatedLoss {
  core::server::Losses losses;
  std::uint64_t omitted = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Losses", &SimulatedLoss::losses);
    visit("Omitted", &SimulatedLoss::omitted);
  }
};

class Examination {
 public:
  Examination(const Call& call, DoctorScope scope) : call_(call), scope_(scope), api_(call.api) {
    api_.use_timeout(kDoctorTimeout);
  }

  std::vector<Finding> run() {
    if (const auto asked = ask({}); !asked.ok()) {
      auto out = core::server::examine_machine(agent::machine_facts());
      out.insert(out.begin(), {"agent", Verdict::failure, asked.error().detail,
                               asked.error().code == core::Errc::unavailable
                                   ? "Start the agent, or set one up: nomad cluster init"
                                   : "The token must be able to read agents."});
      return out;
    }
    ask_servers();
    ask_nodes();
    if (const auto backup = decoded<core::server::BackupStatus>(api_.get("/v1/cluster/backup")); backup.ok())
      facts_.backup = *backup;
    else
      unknown("backup", "the backups", backup.error());
    if (auto problems = read_problems(api_); problems.ok())
      facts_.problems = std::move(*problems);
    else
      unknown("problems", "the list of problems", problems.error());
    facts_.now = call_.context.now();
    for (auto& finding : core::server::examine_cluster(facts_)) findings_.push_back(std::move(finding));
    if (scope_.production)
      for (auto& finding : core::server::examine_readiness(ask_readiness()))
        findings_.push_back(std::move(finding));
    ask_replicas();
    if (scope_.losses) ask_losses();
    std::ranges::stable_sort(findings_, std::ranges::greater(), &Finding::verdict);
    return findings_;
  }
  const std::vector<LossFinding>& losses() const { return losses_; }

 private:
  core::Status ask(Api::Parameters whom) {
    const auto asked = call_.context.now();
    TRY(const auto reply, api_.get("/v1/agent/diagnosis", std::move(whom)));
    TRY(auto facts, call_.shown<core::server::AgentFacts>("the agent's answer", reply.body.root()));
    facts_.agents.push_back({std::move(facts), asked, call_.context.now()});
    return core::ok_status();
  }

  void ask_once(const std::string& name, const char* parameter, const std::string& id) {
    if (std::ranges::any_of(facts_.agents, [&](const auto& agent) { return agent.facts.name == name; }))
      return;
    if (const auto asked = ask({{parameter, id}}); !asked.ok()) unknown("agent", name, asked.error());
  }

  void unknown(const char* check, const std::string& what, const core::Error& error) {
    findings_.push_back({check, Verdict::warning, "cannot check " + what + ": " + error.detail});
  }

  void ask_servers() {
    const auto servers = server_health(api_);
    if (!servers.ok())
      return findings_.push_back(
          {"servers", Verdict::failure, servers.error().detail,
           "More than half of the servers must run, and the token needs operator:read."});
    for (const auto& server : *servers) {
      facts_.voters += server.voter ? 1 : 0;
      if (server.healthy)
        ask_once(server.name, "server_id", server.id);
      else
        facts_.unhealthy_servers.push_back(server.name);
    }
  }

  void ask_nodes() {
    const auto nodes = decoded<std::vector<NodeStub>>(api_.get("/v1/nodes"));
    if (!nodes.ok()) return unknown("nodes", "the nodes", nodes.error());
    const auto most = scope_.nodes;
    std::int64_t up = 0;
    for (const auto& node : *nodes) {
      if (node.status == "down" || node.status == "disconnected")
        facts_.down_nodes.push_back(node.name);
      else if (++up <= most)
        checked_.push_back(node);
    }
    for (const auto& node : checked_) ask_once(node.name, "node_id", node.id);
    simulates_ = std::cmp_less_equal(up, core::limits::kLossesSimulatedMax);
    if (facts_.down_nodes.empty() || up > most)
      findings_.push_back({"nodes", Verdict::ok,
                           std::format("{} up, {} checked", up, std::clamp<std::int64_t>(most, 0, up))});
  }

  // A token that may not ask is no reason for a warning: the finding is about jobs that it cannot read.
  void ask_replicas() {
    const auto proposed = decoded<core::server::ProposedMoves>(api_.get("/v1/system/rebalance"));
    for (const auto& move : proposed.ok() ? proposed->moves : std::vector<core::server::ProposedMove>())
      if (move.parts_replicas)
        findings_.push_back({"replicas", Verdict::warning,
                             "all instances of group " + move.group + " of job " + move.job_id.text +
                                 " run on " + move.from_name,
                             "Part them, without a failed request: nomad system rebalance -apply"});
  }

  // An outage, or the loss of recent writes, is no fault, so it stays out of the exit code.
  void add_loss(LossFinding loss) {
    findings_.push_back({kLossCheck, Verdict::ok, loss.sentence()});
    losses_.push_back(std::move(loss));
  }

  // Unlike other losses, these are what an owner who has set up the protection does not expect.
  void warn_of_surprises(const NodeStub& node, const core::server::JobLoss& loss) {
    const auto job = "job " + loss.job.id.text;
    if (!loss.fenced.empty())
      findings_.push_back(
          {"standby", Verdict::warning,
           job + " stops when " + node.name + " is lost, which has its standby and a needed server",
           "run three servers: nomad cluster ticket -server"});
    if (loss.mixes_moments)
      findings_.push_back(
          {"volumes", Verdict::warning,
           "the volumes of " + job + " on " + node.name + " would come back from different moments",
           "if they must fit together, mount them all in one service, and give one a standby"});
  }

  void ask_losses() {
    if (!simulates_)
      return add_loss({.text = "not checked for so many nodes; for one: nomad simulate -remove-node NAME"});
    std::ranges::sort(checked_, {}, &NodeStub::name);
    for (const auto& node : checked_) {
      const auto answer = decoded<SimulatedLoss>(
          api_.put("/v1/operator/simulate", R"({"RemoveNodes":[)" + core::to_json(node.id) + "]}"));
      if (!answer.ok()) return unknown(kLossCheck, "the loss of " + node.name, answer.error());
      const auto before = losses_.size();
      add_losses(node, answer->losses);
      if (answer->omitted > 0)
        add_loss({LossFinding::Kind::unknown, node.name,
                  "jobs or volumes that the token may not read are affected"});
      if (losses_.size() == before && answer->losses.volumes.empty())
        add_loss({LossFinding::Kind::harmless, node.name, "no service stops, and no host volume is lost"});
      for (const auto& job : answer->losses.jobs) warn_of_surprises(node, job);
    }
  }

  void add_losses(const NodeStub& node, const core::server::Losses& losses) {
    for (const auto& loss : losses.jobs)
      add_loss({LossFinding::Kind::outage, node.name, loss.text(),
                (loss.job.ns == "default" ? "" : loss.job.ns + "/") + loss.job.id.text});
    auto left = core::limits::kLostVolumesMeasuredMax;
    for (const auto& volume : losses.volumes) {
      std::string shown;
      if (left > 0) {
        const auto size = decoded<MeasuredVolume>(
            api_.get("/v1/client/volume/size",
                     {{"node_id", node.id}, {"namespace", volume.ns}, {"name", volume.name}}));
        if (size.ok()) shown = size->text();
        // A node that has just died would cost a timeout for each volume.
        left = size.ok() || size.error().code == core::Errc::not_found ? left - 1 : 0;
      }
      const LossFinding loss{LossFinding::Kind::data, node.name, volume.text(facts_.now, shown)};
      if (volume.copy || volume.pinned)
        add_loss(loss);
      else
        findings_.push_back(
            {kLossCheck, Verdict::warning, loss.sentence(),
             "Give the volume a backup or a standby: x-backup or x-standby in a Compose file, "
             "or a backup or standby block in the volume's file."});
    }
    if (losses.proxy) add_loss({LossFinding::Kind::outage, node.name, core::server::kProxyLossText});
  }

  core::server::ReadinessFacts ask_readiness() {
    core::server::ReadinessFacts out;
    if (facts_.voters != 0) out.voters = facts_.voters;
    for (const auto* feature : features())
      for (const auto& probe : feature->readiness_probes)
        if (const auto asked = probe.ask(api_, out); !asked.ok())
          unknown(probe.check, probe.subject, asked.error());
    if (auto volumes = ask_volumes(); volumes.ok())
      out.volumes = std::move(*volumes);
    else
      unknown("volume-backups", "the volumes", volumes.error());
    return out;
  }

  core::Result<std::vector<core::server::VolumeProtection>> ask_volumes() {
    TRY(auto volumes, decoded<std::vector<ExaminedVolume>>(
                          api_.get("/v1/volumes", {{"type", "host"}, {"namespace", "*"}})));
    std::vector<core::server::VolumeProtection> out;
    for (auto& volume : volumes) {
      if (volume.has_backups) {
        TRY(volume, decoded<ExaminedVolume>(
                        api_.get("/v1/volume/host/" + path_id(volume.id), {{"namespace", volume.ns}})));
      }
      out.push_back({volume.ns, volume.name, volume.backup.to});
    }
    return out;
  }

  const Call& call_;
  DoctorScope scope_;
  Api api_;
  core::server::ClusterFacts facts_;
  std::vector<NodeStub> checked_;
  bool simulates_ = true;
  std::vector<Finding> findings_;
  std::vector<LossFinding> losses_;
};

core::Result<int> doctor(Call& call) {
  Examination examination(
      call, {.production = call.has("production"), .nodes = call.number("nodes", DoctorScope().nodes)});
  Report report{.findings = examination.run()};
  for (const auto& finding : report.findings) report.verdict = std::max(report.verdict, finding.verdict);
  if (call.has("json")) {
    TRY(const auto json, core::json::parse(core::to_json(report)));
    TRY(call.show_json(json.root()));
  } else {
    auto rows = call.on_terminal() ? finding_rows(report.findings, examination.losses(), !call.has("verbose"))
                                   : finding_rows(report.findings);
    call.out(table(std::move(rows), "", {.columns = call.context.columns, .may_go = {}}));
  }
  return static_cast<int>(report.verdict);
}

}  // namespace

std::vector<Finding> examine(const Call& call, DoctorScope scope) { return Examination(call, scope).run(); }

}  // namespace cli::enroll

namespace cli {

Commands doctor_commands() {
  return {
      {{"doctor",
        "Checks the machines and the cluster, and says what to do",
        {},
        {number("nodes", "The maximum number of clients to check. Default: 100."),
         flag("production",
              "Also warn of fewer than three servers, no alerts, and host volumes without backups to S3."),
         flag("verbose", "On a terminal too, print every finding."),
         flag("json", "Print the findings as JSON.")},
        "Prints the cluster's problems, as `nomad why` does, and suggests fixes. Also checks control groups, "
        "missing packages, the TCP ports between servers, clocks, disks, the number of servers, releases, "
        "open RPC or HTTP, certificates and backups. Says which sites and data the loss of each node would "
        "cost. Without an agent it "
        "checks this machine.\n\nExit code 0: no problems; 1: warnings; 2: failures; 3: wrong usage."},
       enroll::doctor,
       3}};
}

}  // namespace cli
