// SPDX-License-Identifier: MPL-2.0
// The servers of a scenario, on the loopback interface.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "net/tls/certificates.h"
#include "tests/bench/load/measure.h"
#include "tests/bench/load/players.h"
#include "tests/integration/harness/cluster.h"

namespace bench {

class Cluster {
 public:
  enum class Kind {
    plain,  // one server without TLS and ACLs
    // Three servers with the TLS, ACLs and gossip encryption of `cluster init`, in a configuration that
    // HashiCorp Nomad accepts too.
    portable,
    initialized  // three servers that `cluster init` and `cluster join` have set up
  };
  // Returns when all servers vote. Failures go to `round`, also later ones. `more` is added to the server
  // block. An initialized cluster admits `clients` with a ticket. That takes long, so later clusters begin as
  // a copy of the first: in this process, or in any with the same directory BENCH_ENROLLED.
  Cluster(Kind kind, Round& round, const std::string& more = "", std::uint64_t clients = 0);
  ~Cluster();
  Cluster(const Cluster&) = delete;
  Cluster& operator=(const Cluster&) = delete;

  std::size_t size() const { return servers_.size(); }
  integration::Agent& server(std::size_t number) const { return *servers_[number]; }
  // Waits until all servers vote, and finds out which one leads.
  bool await_voters();
  // As await_voters() has last found them. A single server is both.
  std::size_t leader() const { return leader_; }
  std::size_t follower() const { return (leader_ + 1) % size(); }
  std::vector<int> rpc_ports() const;
  // The processor time of all servers so far.
  Seconds cpu() const;
  // The highest of Raft's terms; each election raises it.
  std::uint64_t term() const;

  // With a token whose policy lets it run jobs and read nodes.
  Target api(std::size_t server) const;
  Target managed_api(std::size_t server) const;
  // The same as api(), but a new connection resumes the TLS session of an earlier one.
  Target resuming_api(std::size_t server) const;
  // Runs `nomad <arguments>` as the user of api().
  Output command(std::size_t server, std::vector<std::string> arguments) const;

  // What played clients dial with, one for each; none for a plain cluster.
  std::vector<net::tls::ContextPtr> certify_clients(std::uint64_t count) const;
  // HCL that lets a real client into a plain or portable cluster; `more` is added to its client block.
  std::string client_config(const std::string& more) const;

 private:
  void configure(const std::vector<integration::Ports>& ports, const std::string& more);
  void initialize(const std::vector<integration::Ports>& ports, const std::string& more);
  void add_initialized(const integration::Ports& ports, const std::string& more);
  void read_credentials();
  void enroll(std::uint64_t count);
  void keep_at(const std::string& kept);
  void copy_from(const std::string& kept, const std::string& more);
  void make_certificates();
  std::string secured_config(const std::string& role) const;
  void make_user();
  std::string ca_file() const { return files_.path() + "/ca.pem"; }

  Kind kind_;
  Round& round_;
  integration::Directory files_;
  net::tls::Certificate authority_, client_;  // the keys and `client_` only if it is portable
  net::tls::ContextPtr trust_;
  std::string management_token_, user_token_;
  std::vector<std::unique_ptr<integration::Agent>> servers_;
  std::size_t leader_ = 0;
};

// Returns a new token whose policy lets it run jobs and read nodes. `managed` has a management token.
std::string make_user_token(const Target& managed);

// The text of the first member with this name, at any depth of compact JSON; empty if there is none.
std::string text_member(const std::string& json, const std::string& name);
std::size_t count_of(const std::string& text, const std::string& part);

}  // namespace bench
