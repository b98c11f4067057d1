// SPDX-License-Identifier: MPL-2.0
// Ports and bandwidth of one node: what is taken, and concrete networks for what a task asks for.
// Static ports are given as asked or not at all; dynamic ones are drawn from a range. Schedulers build
// an index for the nodes they are about to use; the leader builds one to check a plan against the
// newest state, so that both answer by the same code.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "core/base/result.h"
#include "core/base/rng.h"
#include "core/model/alloc/alloc.h"
#include "core/model/alloc/plan.h"
#include "core/model/node/host_networks.h"
#include "core/model/node/node.h"

namespace core::sched {

using model::PortRange;

// Networks by task name, "" for the group's: the form of Placement::networks.
using Networks = std::map<std::string, std::vector<model::NetworkResource>>;

class PortIndex {
 public:
  // Starts with the node's addresses, its reserved ports (on all addresses when the reservation names none)
  // and its reserved bandwidth.
  explicit PortIndex(const model::Node& node);

  void add(const model::Allocation& alloc);
  void add(const Networks& networks);
  void remove(const model::Allocation& alloc);

  // True when `networks` cannot be added: one of their ports is taken or named twice, or is on an address
  // that the node does not have, or a device would carry more than it can. If its bandwidth was exceeded
  // before, that is no collision for networks that ask for none.
  bool collides(const Networks& networks) const;

  // Concrete networks for `ask`, or Nomad's reason why there are none: "no networks available", "bandwidth
  // exceeded", "reserved port collision LABEL=PORT", "dynamic port selection failed". There is one for each
  // network asked for, followed by one for each host network that its ports name. Nothing is taken: add() the
  // answer to take it. `rng` decides which dynamic ports are given, but not whether there is an answer.
  // `withheld` count as taken on every address.
  Result<Networks> offer(const Networks& ask, PortRange dynamic, Rng& rng,
                         const std::vector<model::Port>& withheld = {}) const;

 private:
  // The ports of one address that are in use.
  class Taken {
   public:
    Taken();
    bool has(std::int64_t number) const;  // for any protocol
    // The first of the port's numbers that is in use for its protocol; 0 if none is.
    std::int64_t collision(const model::Port& port) const;
    void set(const model::Port& port, bool taken);
    void set(std::int64_t number);

   private:
    std::vector<std::uint64_t> bits_;                     // one for each number
    std::map<std::int64_t, model::PortProtocol> halves_;  // numbers that are in use for one protocol only
  };
  struct Address {
    std::string ip;
    std::size_t device;
    Taken taken = {};
    bool usual = true;  // for ports that name no network
  };
  struct Device {
    std::string name;
    std::int64_t mbits;
    std::int64_t used = 0;
  };

  struct Draw {  // of dynamic ports
    PortRange range;
    std::vector<const model::Port*> spared;  // asked for by number, maybe by another task: never drawn
  };

  static std::optional<std::int64_t> draw(const Taken& taken, std::int64_t size, PortRange range, Rng& rng);
  std::size_t device(const std::string& name, std::int64_t mbits);
  void reserve(const model::NetworkResource& reserved);
  void set(const model::NetworkResource& network, bool taken);
  bool try_add(const model::NetworkResource& network);
  Result<model::NetworkResource> offer_one(const model::NetworkResource& ask, const Draw& how,
                                           Rng& rng) const;
  Result<model::NetworkResource> offer_named(const std::string& name, const model::NetworkResource& ask,
                                             const Draw& how, Rng& rng) const;
  Result<model::NetworkResource> offer_at(const Address& address, const model::NetworkResource& ask,
                                          const Draw& how, Rng& rng) const;

  std::vector<Address> addresses_;
  model::HostNetworks named_;
  std::vector<Device> devices_;
};

// The ask with "${meta.NAME}" and other properties of the node replaced in the names of host networks.
Networks with_host_networks_of(const model::Node& node, Networks ask);

// What a group asks of the network, by task; empty when it asks for nothing.
Networks network_ask(const model::PlanGroup& group);

}  // namespace core::sched
