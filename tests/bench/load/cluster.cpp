// SPDX-License-Identifier: MPL-2.0
#include "tests/bench/load/cluster.h"

#include <unistd.h>

#include <algorithm>
#include <atomic>
#include <csignal>
#include <filesystem>
#include <format>
#include <fstream>
#include <list>
#include <thread>

#include "core/base/digests/digest.h"
#include "core/features/machines/membership/enrollment.h"
#include "net/secure/keys.h"
#include "tests/integration/harness/other_process.h"
#include "tests/integration/harness/secluded.h"

namespace bench {
namespace {

using namespace std::chrono_literals;
using integration::Agent;
using integration::await;
using integration::Ports;

constexpr auto kStartPatience = 2min;
constexpr std::size_t kJoiningAtOnce = 8, kLogBytesShown = 1500;

// All played clients and users have one address. Unless it is told not to, HashiCorp Nomad looks for a newer
// release.
std::string common_config() {
  return integration::without_consul() + R"(
log_level            = "WARN"
disable_update_check = true
limits {
  rpc_max_conns_per_client  = 0
  http_max_conns_per_client = 0
}
)";
}

constexpr const char* kOnLoopback = R"(
bind_addr = "127.0.0.1"
advertise {
  http = "127.0.0.1"
  rpc  = "127.0.0.1"
  serf = "127.0.0.1"
}
)";

std::string addresses(const std::vector<int>& ports) {
  std::vector<std::string> out;
  for (const int port : ports) out.push_back("127.0.0.1:" + std::to_string(port));
  return core::to_json(out);
}

// The ticket of this role in the output of a command.
std::string ticket_in(const std::string& text, const std::string& role) {
  const auto at = text.find("nomad-" + role + "-");
  return at == text.npos ? "" : text.substr(at, text.find_first_of(" \n\"", at) - at);
}

net::tls::ContextPtr dialing(const std::string& authority, const net::tls::Certificate& own) {
  return net::tls::Context::of_client({.any_name = true,
                                       .ca_pem = authority,
                                       .resume = true,
                                       .cert_pem = own.certificate,
                                       .key_pem = own.key})
      .value();
}

// Another program may not read the data.
std::string place_of_enrolled(std::uint64_t clients) {
  static const integration::Directory kOwn;
  const char* asked = std::getenv("BENCH_ENROLLED");
  return std::format("{}/{}-{}", asked != nullptr ? asked : kOwn.path(),
                     core::hex(core::sha256(integration::nomad({})[0]).substr(0, 4)), clients);
}

// Each of several threads makes a function, and calls it with numbers below `count` until one returns false.
template <class MakeWork>
bool side_by_side(std::uint64_t count, MakeWork make_work) {
  std::atomic<std::uint64_t> next = 0, failed = 0;
  std::vector<std::jthread> threads;
  while (threads.size() < kJoiningAtOnce)
    threads.emplace_back([&] {
      auto work = make_work();
      for (auto number = next++; number < count && failed == 0; number = next++)
        if (!work(number)) ++failed;
    });
  threads.clear();
  return failed == 0;
}

}  // namespace

std::string text_member(const std::string& json, const std::string& name) {
  const auto key = "\"" + name + "\":\"";
  const auto at = json.find(key);
  return at == json.npos ? ""
                         : json.substr(at + key.size(), json.find('"', at + key.size()) - at - key.size());
}

std::size_t count_of(const std::string& text, const std::string& part) {
  std::size_t count = 0;
  for (auto at = text.find(part); at != text.npos; at = text.find(part, at + part.size())) ++count;
  return count;
}

std::string make_user_token(const Target& managed) {
  User manager(managed);
  manager.ask(
      "/v1/acl/policy/deploy",
      R"({"Name":"deploy","Rules":"namespace \"default\" {\n policy = \"write\"\n}\nnode {\n policy = \"read\"\n}"})");
  return text_member(manager.ask("/v1/acl/token", R"({"Type":"client","Policies":["deploy"]})").body,
                     "SecretID");
}

Cluster::Cluster(Kind kind, Round& round, const std::string& more, std::uint64_t clients)
    : kind_(kind), round_(round) {
  allow_open_files();
  std::vector<Ports> ports(kind == Kind::plain ? 1 : 3);
  std::ranges::generate(ports, integration::free_ports);
  const auto kept = kind == Kind::initialized && clients > 0 ? place_of_enrolled(clients) : "";
  const bool copied = !kept.empty() && std::filesystem::exists(kept + "/origin");
  copied                      ? copy_from(kept, more)
  : kind == Kind::initialized ? initialize(ports, more)
                              : configure(ports, more);
  for (const auto& one : servers_) one->start();
  if (!round_.valid()) return;
  const auto first_token = R"({"BootstrapSecret":")" + management_token_ + "\"}";
  if (kind == Kind::portable)
    await([&] { return User(api(0)).ask("/v1/acl/bootstrap", first_token).ok(); }, kStartPatience);
  if (round_.expect(await_voters(), "the start of the servers") && kind != Kind::plain) make_user();
  if (kept.empty() || copied || !round_.valid()) return;
  enroll(clients);
  if (round_.valid()) keep_at(kept);
}

// The servers' configuration has their ports and their directory.
void Cluster::keep_at(const std::string& kept) {
  for (const auto& one : servers_) one->signal(SIGKILL);
  for (const auto& one : servers_) one->wait();
  std::filesystem::create_directories(kept);
  if (round_.expect(run_and_read({"/bin/cp", "-aT", files_.path(), kept}, {}).ok, "copying the cluster")) {
    std::ofstream origin(kept + "/origin");
    origin << files_.path();
    for (const auto& one : servers_) origin << ' ' << one->ports().http;
  }
  for (const auto& one : servers_) one->start();
  round_.expect(await_voters(), "the restart of the servers");
}

void Cluster::copy_from(const std::string& kept, const std::string& more) {
  std::ifstream origin(kept + "/origin");
  std::string directory;
  origin >> directory;
  for (int port = 0; origin >> port;) add_initialized({port, port + 1, port + 2}, more);
  const std::string script = R"(cp -aT "$1" "$3" && sed -i "s,$2,$3,g" "$3"/server-?/config/*.hcl)";
  if (round_.expect(run_and_read({"/bin/sh", "-c", script, "sh", kept, directory, files_.path()}, {}).ok,
                    "copying the cluster"))
    read_credentials();
}

// A server that is asked to end would wait for its clients, and one that is stopped would not answer.
Cluster::~Cluster() {
  for (const auto& one : servers_) {
    if (const auto log = one->log(); !round_.valid())
      std::fprintf(stderr, "the log of the server at port %d ends:\n%s", one->ports().rpc,
                   log.substr(log.size() - std::min(log.size(), kLogBytesShown)).c_str());
    if (one->pid() < 0) continue;
    // A program in training writes its counts when it exits.
    one->signal(std::getenv("BENCH_TRAINING") != nullptr ? SIGINT : SIGKILL);
    one->wait();
  }
}

void Cluster::make_certificates() {
  authority_ = net::tls::make_authority({.name = "", .days = 30}).value();
  files_.file("ca.pem", authority_.certificate);
  for (const std::string role : {"server", "client"}) {
    const auto name = role + ".global.nomad";
    const auto made =
        net::tls::make_certificate(
            {.name = name, .names = {name, "localhost"}, .addresses = {"127.0.0.1"}, .days = 30}, authority_)
            .value();
    files_.file(role + ".pem", made.certificate);
    files_.file(role + "-key.pem", made.key);
    if (role == "client") client_ = made;
  }
  trust_ = net::tls::Context::of_client({.ca_pem = authority_.certificate}).value();
  management_token_ = net::secure::random_uuid();
}

std::string Cluster::secured_config(const std::string& role) const {
  if (kind_ == Kind::plain) return "";
  return std::format(R"(
acl {{
  enabled = true
}}
tls {{
  http                   = true
  rpc                    = true
  verify_server_hostname = true
  ca_file                = "{0}/ca.pem"
  cert_file              = "{0}/{1}.pem"
  key_file               = "{0}/{1}-key.pem"
}}
)",
                     files_.path(), role);
}

void Cluster::configure(const std::vector<Ports>& ports, const std::string& more) {
  auto block = std::format("server {{\n  enabled = true\n  bootstrap_expect = {}\n{}", ports.size(), more);
  if (kind_ == Kind::portable) {
    make_certificates();
    block += std::format(
        "  encrypt = \"{}\"\n  server_join {{\n    retry_join = {}\n    retry_interval = \"1s\"\n  }}\n",
        net::secure::generate_key(), addresses({ports[0].serf, ports[1].serf, ports[2].serf}));
  }
  for (const auto& own : ports) {
    const auto name = "server-" + std::to_string(size());
    servers_.push_back(std::make_unique<Agent>(
        Agent::Options{.arguments = {},
                       .config = "name = \"" + name + "\"\n" + common_config() + kOnLoopback +
                                 secured_config("server") + block + "}\n",
                       .data_dir = files_.path() + "/" + name,
                       .ports = own,
                       .patience = 5min}));
  }
}

void Cluster::add_initialized(const Ports& ports, const std::string& more) {
  const auto directory = files_.path() + "/server-" + std::to_string(size());
  servers_.push_back(
      std::make_unique<Agent>(Agent::Options{.arguments = {"-config", directory + "/config"},
                                             .config = common_config() + "server {\n" + more + "}\n",
                                             .data_dir = "",
                                             .ports = ports,
                                             .patience = 5min}));
}

// The commands refuse further configuration files. So their agents are ended, and started again with one.
void Cluster::initialize(const std::vector<Ports>& ports, const std::string& more) {
  std::list<integration::OtherProcess> commands;
  std::string ticket;
  for (const auto& own : ports) {
    const auto name = "server-" + std::to_string(size());
    const auto directory = files_.path() + "/" + name;
    const bool first = servers_.empty();
    add_initialized(own, more);
    if (!round_.valid()) continue;
    auto words = integration::nomad({"cluster", first ? "init" : "join", "-foreground", "-no-client",
                                     "-advertise", "127.0.0.1", "-name", name, "-dir", directory, "-port",
                                     std::to_string(own.http)});
    if (!first) words.insert(words.end(), {"-server", ticket});
    // The default range has too few subnets for 5,000 nodes.
    if (first) words.insert(words.end(), {"-network-range", "10.64.0.0/11"});
    const auto& command = commands.emplace_back(
        words, std::vector<std::string>{"XDG_CONFIG_HOME=" + directory + "-home", "SUDO_USER=",
                                        "CONSUL_HTTP_ADDR=unix://" + directory + "/nothing.sock"});
    const auto done = [&] { return count_of(command.log(), first ? "makes new tickets" : "has joined") > 0; };
    if (!round_.expect(await(done, kStartPatience), "setting up " + name))
      std::fprintf(stderr, "%s", command.log().c_str());
    if (first) ticket = ticket_in(command.log(), "server");
  }
  for (const auto pid : descendants(::getpid()))
    if (count_of(command_of(pid), "agent -config " + files_.path()) > 0) {
      ::kill(pid, SIGKILL);
      await([&] { return ::kill(pid, 0) != 0; });
    }
  if (round_.valid()) read_credentials();
}

void Cluster::read_credentials() {
  authority_.certificate = net::tls::read_pem(files_.path() + "/server-0/config/tls/ca.pem").value();
  files_.file("ca.pem", authority_.certificate);
  trust_ = net::tls::Context::of_client({.ca_pem = authority_.certificate}).value();
  std::string contexts;
  std::ifstream file(files_.path() + "/server-0-home/nomad/contexts.json");
  for (std::string word; file >> word;) contexts += word;
  management_token_ = text_member(contexts, "Token");
}

bool Cluster::await_voters() {
  User user(managed_api(0));
  const auto finds_leader = [&] {
    if (count_of(user.ask("/v1/operator/raft/configuration").body, "\"Voter\":true") != size()) return false;
    const auto address = user.ask("/v1/status/leader").body;
    for (std::size_t i = 0; i < size(); ++i)
      if (count_of(address, ":" + std::to_string(server(i).ports().rpc)) > 0) return leader_ = i, true;
    return false;
  };
  return await(finds_leader, kStartPatience);
}

void Cluster::make_user() {
  user_token_ = make_user_token(managed_api(leader_));
  for (std::size_t i = 0; i < size() && round_.valid(); ++i)
    round_.expect(await([&] { return User(api(i)).ask("/v1/jobs").ok(); }), "making a token");
}

std::vector<int> Cluster::rpc_ports() const {
  std::vector<int> out;
  for (const auto& one : servers_) out.push_back(one->ports().rpc);
  return out;
}

Seconds Cluster::cpu() const {
  Seconds sum{};
  for (const auto& one : servers_)
    if (one->pid() > 0) sum += cpu_of(one->pid());
  return sum;
}

std::uint64_t Cluster::term() const {
  std::uint64_t highest = 0;
  for (std::size_t i = 0; i < size(); ++i)
    highest = std::max<std::uint64_t>(
        highest, std::stoull("0" + text_member(User(managed_api(i)).ask("/v1/agent/self").body, "term")));
  return highest;
}

Target Cluster::api(std::size_t number) const { return {server(number).ports().http, trust_, user_token_}; }

Target Cluster::managed_api(std::size_t number) const {
  return {server(number).ports().http, trust_, management_token_};
}

Target Cluster::resuming_api(std::size_t number) const {
  return {server(number).ports().http,
          net::tls::Context::of_client({.ca_pem = authority_.certificate, .resume = true}).value(),
          user_token_};
}

Output Cluster::command(std::size_t number, std::vector<std::string> arguments) const {
  const bool secured = kind_ != Kind::plain;
  return run_and_read(
      integration::nomad(std::move(arguments)),
      {std::format("NOMAD_ADDR={}://127.0.0.1:{}", secured ? "https" : "http", server(number).ports().http),
       "NOMAD_TOKEN=" + user_token_, "NOMAD_CACERT=" + (secured ? ca_file() : ""),
       "XDG_CONFIG_HOME=" + files_.path(), "XDG_CACHE_HOME=" + files_.path()});
}

void Cluster::enroll(std::uint64_t count) {
  const auto issued = User(managed_api(leader_)).ask("/v1/cluster/tickets", R"({"Role":"client"})");
  const auto ticket = core::server::parse_ticket(ticket_in(issued.body, "client"));
  if (!round_.expect(ticket.ok(), "making a ticket")) return;
  const auto machine = [&] {
    return [&, user = User({server(leader_).ports().http, trust_})](std::uint64_t number) mutable {
      const auto key = net::tls::make_key(), name = "node-" + std::to_string(number);
      const core::server::AskCertificate ask{core::hex(ticket->secret), name, node_ip(number) + ":4646",
                                             net::tls::public_key_of(key).value()};
      const auto admission =
          core::from_json<core::server::Admission>(user.ask("/v1/cluster/join", core::to_json(ask)).body);
      if (admission.ok()) files_.file(name + ".pem", admission->certificate + key);
      return admission.ok();
    };
  };
  round_.expect(side_by_side(count, machine), "joining the clients");
}

std::vector<net::tls::ContextPtr> Cluster::certify_clients(std::uint64_t count) const {
  std::vector<net::tls::ContextPtr> out;
  while (kind_ != Kind::plain && round_.valid() && out.size() < count) {
    auto own = client_;
    if (kind_ == Kind::initialized) {
      const auto both = net::tls::read_pem(std::format("{}/node-{}.pem", files_.path(), out.size())).value();
      const auto key = both.rfind("-----BEGIN");
      own = {both.substr(0, key), both.substr(key)};
    }
    out.push_back(dialing(authority_.certificate, own));
  }
  return out;
}

// Unless it is told not to, a client asks the metadata services of clouds.
std::string Cluster::client_config(const std::string& more) const {
  return common_config() + kOnLoopback + secured_config("client") +
         std::format(R"(
client {{
  enabled           = true
  servers           = {}
  network_interface = "lo"
  options = {{
    "fingerprint.denylist"   = "env_aws,env_azure,env_digitalocean,env_gce"
    "driver.allowlist"       = "raw_exec"
    "driver.raw_exec.enable" = "1"
  }}
{}}}
)",
                     addresses(rpc_ports()), more);
}

}  // namespace bench
