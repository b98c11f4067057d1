// SPDX-License-Identifier: MPL-2.0
// Runs the firewall's step function (core/client/firewall) on the loop, and its actions on a worker. Nothing
// runs until there is something to keep. The rules stay when the agent stops.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>

#include "agent/client/networks/bridge.h"
#include "agent/client/networks/netfilter.h"
#include "agent/client/posix.h"
#include "core/base/log.h"
#include "core/model/node/condition.h"
#include "net/uv/lazy_worker.h"
#include "net/uv/step_driver.h"

namespace agent::client {

class Firewall {
 public:
  struct Options {
    BridgeOptions bridge;
    std::vector<fw::PortMapping> own_ports;
    std::string state_dir;
  };
  Firewall(net::uv::Loop& loop, Options options, core::Logger logger);
  // Removes the rules of endpoints that were detached last.
  ~Firewall();

  // An endpoint that an earlier agent made. Call it for all of them before begin().
  void adopt(fw::Endpoint endpoint);
  // `changed` gets the node's condition whenever the rules begin or cease to fail.
  using Changed = std::function<void(std::optional<core::model::Condition>)>;
  void begin(Changed changed);
  void serve_dns(std::string address);
  // See Reconciler::SetCluster.
  void set_cluster(std::shared_ptr<const fw::ClusterPart> part);
  void set_closed(std::set<std::string> allocs) { machine().tell(Reconciler::SetClosed{std::move(allocs)}); }
  using Refusals = std::vector<fw::Refused>;
  void read_refusals(net::uv::Done<Refusals> done);

  // `done` is called when the rules are in the kernel, or at once if there is no endpoint.
  void attach(const std::optional<fw::Endpoint>& endpoint, net::uv::Done<core::Unit> done);
  void detach(const std::string& id);

 private:
  using Reconciler = fw::Reconciler;
  struct Kernel;
  net::uv::StepDriver<Reconciler>& machine();
  fw::Settings claim_table();
  void carry_out(Reconciler::Output& out);
  void act(Reconciler::Action action);
  void report(const std::optional<Reconciler::Fault>& fault);

  net::uv::Loop& loop_;
  Options options_;
  core::Logger log_;
  bool used_;  // by this agent or by an earlier one with this state
  Changed changed_;
  std::optional<Reconciler::Fault> fault_;
  std::map<Reconciler::Ticket, net::uv::Done<core::Unit>> waiting_;
  Reconciler::Ticket tickets_ = 0;
  posix::Descriptor claim_{-1};
  std::shared_ptr<Kernel> kernel_;  // only the worker looks into it
  std::optional<net::uv::StepDriver<Reconciler>> machine_;
  std::optional<net::uv::LazyWorker> worker_;
};

// Finds the ports that the host's own firewall closes; see fw::closed_ports(). Blocking.
class ClosedPortReader {
 public:
  std::map<std::int64_t, std::string> read(const std::set<std::int64_t>& ports);

 private:
  std::pair<std::uint64_t, std::set<std::int64_t>> read_for_;  // a generation of nftables, and the ports
  std::map<std::int64_t, std::string> closed_;
};

// Whether the program that applies the rules is installed.
bool has_nft();
// A published port would silently take the traffic of a program that listens on it, or of this agent, which
// may not listen yet. Blocking.
core::Status check_port_free(const fw::PortMapping& port, const std::vector<fw::PortMapping>& own_ports);

}  // namespace agent::client
