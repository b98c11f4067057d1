// SPDX-License-Identifier: MPL-2.0
// An agent's requests to the servers. Does what agent/client/link and agent/server/rpc_service do around the
// functions of core/server/rpc.
#pragma once

#include <functional>
#include <memory>

#include "core/server/rpc/assignment_stream.h"
#include "core/server/rpc/data_source.h"
#include "tests/sim/fleet/fleet.h"
#include "tests/sim/fleet/process.h"

namespace sim::fleet {

class Link {
 public:
  using Tell = std::function<void(const core::client::Input&)>;
  using View = core::model::StateView;
  Link(Machine& machine, AgentProcess& process, Tell tell);

  void send(const core::client::Request& request);
  // All of these are answered once, if only by a timeout.
  void command(Command command, Done<Answer> done);
  void claim(const core::AllocId& alloc, Done<core::server::ClaimedCsiVolume> done);
  // `done` gets the server's state, if that knows this node.
  void read(Done<std::shared_ptr<const View>> done);
  // The same with all that the leader has committed.
  void read_current(Done<std::shared_ptr<const View>> done);

  // For the renewal of the certificate.
  void serve(Renewer::Serve serve, Done<const Node*> done);

  // Gets NodeOrders::stamp with each assignment.
  std::function<void(const std::string&)> on_stamp;
  bool is_duplicate() const { return duplicate_.has_value(); }

 private:
  // What a server says, with its state at that moment.
  struct Said {
    Answer answer;
    std::shared_ptr<const View> view;
    const Node* server;
  };
  using Serve = Renewer::Serve;
  struct Stream;

  void call(core::Duration timeout, Serve serve, Done<Said> done);
  Node* choose_server();
  void report_life(Serve serve, Done<Answer> done);
  void on(const core::client::Register& request);
  void on(const core::client::Heartbeat& request);
  void on(const core::client::Watch&);
  void on(const core::client::Fetch& fetch);
  void on(const core::client::Report& report);
  void on_item(core::server::Assignment item);
  void keep_alive();

  Machine& machine_;
  AgentProcess& process_;
  Tell tell_;
  Node* server_ = nullptr;  // in use
  std::shared_ptr<Stream> stream_;
  std::map<core::AllocId, core::Index> whole_;
  std::optional<core::Index> epoch_;
  std::optional<core::Error> duplicate_;  // the refusal of the last registration
};

}  // namespace sim::fleet
