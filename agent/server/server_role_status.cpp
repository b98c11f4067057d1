// SPDX-License-Identifier: MPL-2.0
// The status of a server: statistics, gauges, schedulers and the Raft configuration.
#include "agent/server/cluster/server_tags.h"
#include "agent/server/server_role.h"
#include "core/base/fields.h"

namespace agent::server {

std::map<std::string, std::map<std::string, std::string>> ServerRole::stats() const {
  const auto status = driver_->status();
  const auto text = [](auto number) { return std::to_string(number); };
  std::map<std::string, std::map<std::string, std::string>> out;
  auto& nomad = out["nomad"];
  nomad["server"] = "true";
  nomad["leader"] = leads() ? "true" : "false";
  nomad["bootstrap"] = status.configuration.peers.size() == 1 ? "true" : "false";
  nomad["known_regions"] = text(regions_->names().size());
  for (const auto& peer : status.configuration.peers)
    if (status.leader && peer.id == *status.leader) nomad["leader_addr"] = peer.address;
  auto& raft = out["raft"];
  raft["state"] = status.role == core::raft::Role::leader     ? "Leader"
                  : status.role == core::raft::Role::follower ? "Follower"
                                                              : "Candidate";
  raft["term"] = text(status.term.value);
  raft["last_log_index"] = text(status.last.index.value);
  raft["last_log_term"] = text(status.last.term.value);
  raft["commit_index"] = text(status.commit.value);
  raft["applied_index"] = text(status.applied.value);
  raft["fsm_pending"] = text(status.commit.value - status.applied.value);
  raft["last_snapshot_index"] = text(status.snapshot.index.value);
  raft["last_snapshot_term"] = text(status.snapshot.term.value);
  raft["num_peers"] = text(status.peers.size());
  raft["last_contact"] = leads() ? "0" : "never";
  out["serf"] = gossip_->stats();
  return out;
}

void ServerRole::set_gauges() {
  gauges_.set(*driver_, loop_.now());
  driver_->work().record(driver_->meters());
  job_gauges_->set(leads());
  feature_roles_.set_gauges();
  leads() ? health_gauges_.set(*driver_->view(), autopilot_->report().health) : health_gauges_.clear();
}

// Only the leader's workers have work.
std::string ServerRole::schedulers_json() const {
  core::json::Writer w;
  const auto text = [&](const char* key, std::string_view value) {
    w.key(key);
    w.string(value);
  };
  w.begin_object();
  text("server_id", id_.text);
  w.key("schedulers");
  w.begin_array();
  for (std::uint32_t worker = 0; worker < driver_->scheduler_workers(); ++worker) {
    w.begin_object();
    text("id", id_.text + "-" + std::to_string(worker));
    w.key("enabled_schedulers");
    core::encode(w, schedulers_.on());
    text("started", core::format_rfc3339(started_));
    text("status", leads() ? "Started" : "Paused");
    text("workload_status", !leads()                     ? "Paused"
                            : driver_->schedules(worker) ? "Scheduling"
                                                         : "WaitingToDequeue");
    w.end_object();
  }
  w.end_array();
  w.end_object();
  return w.take();
}

std::string ServerRole::raft_json() const {
  const auto status = driver_->status();
  std::map<core::ServerId, std::string> names;
  gossip_->members().for_each([&](const core::gossip::Member& member) {
    if (const auto server = server_in(member)) names.emplace(server->id, member.name);
  });
  core::json::Writer w;
  const auto text = [&](const char* key, std::string_view value) {
    w.key(key);
    w.string(value);
  };
  const auto flag = [&](const char* key, bool value) {
    w.key(key);
    w.boolean(value);
  };
  w.begin_object();
  w.key("Index");
  w.uint64(0);
  w.key("Servers");
  w.begin_array();
  for (const auto& peer : status.configuration.peers) {
    w.begin_object();
    text("ID", peer.id.text);
    const auto name = names.find(peer.id);
    text("Node", name != names.end() ? std::string_view(name->second) : std::string_view("(unknown)"));
    text("Address", peer.address);
    flag("Leader", status.leader == peer.id);
    flag("Voter", peer.voter);
    text("RaftProtocol", "3");
    w.end_object();
  }
  w.end_array();
  w.end_object();
  return w.take();
}

}  // namespace agent::server
