// SPDX-License-Identifier: MPL-2.0
#include "agent/client/networks/firewall.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <chrono>
#include <cstddef>
#include <format>
#include <set>
#include <utility>

#include "agent/client/networks/nft_session.h"
#include "agent/client/networks/program.h"
#include "agent/client/networks/resolver.h"
#include "core/base/digests/digest.h"
#include "core/base/text/ascii.h"
#include "core/client/firewall/input_filter.h"
#include "net/uv/address.h"

namespace agent::client {
namespace {

constexpr core::Duration kFirewallPatience = std::chrono::seconds(20);
constexpr const char* kUsedFile = "firewall";  // in the state directory
constexpr int kHoldTries = 3;                  // kernels before 5.13 have no tables with an owner
static_assert(std::string_view(kTaskDnsAddress) == fw::kLocalResolvers.front());

// Returns the program's output. `package`: Debian's that has it. `whole`: a part of it is an error.
core::Result<std::string> run_tool(std::vector<std::string> command, const char* package,
                                   const std::string& input = "", bool whole = false) {
  const auto name = command.front();
  command.front() = find_system_program(name);
  if (command.front().empty())
    return core::Error{core::Errc::unsupported,
                       "this node lacks " + name + " (Debian package " + package + ")"};
  TRY(auto end, run_program(command, {"PATH=" + program_path(), "LC_ALL=C"}, input,
                            {.patience = kFirewallPatience, .errors_apart = true}));
  if (end.cut && whole) return core::Error{core::Errc::unsupported, name + " prints too much"};
  if (end.code == 0) return std::move(end.out);
  const auto& said = end.err.empty() ? end.out : end.err;
  return core::Error{
      core::Errc::io,
      name + ": " + (said.empty() ? std::format("exit code {}", end.code) : said.substr(0, said.find('\n')))};
}

core::Status run_nft(const std::string& script) {
  TRY(run_tool({"nft", "-f", "-"}, "nftables", script));
  return core::ok_status();
}

core::Status trust_bridge(const std::string& bridge) {
  TRY(run_tool({"firewall-cmd", "--zone=trusted", "--change-interface=" + bridge}, "firewalld"));
  return core::ok_status();
}

core::Status trust_cluster(const fw::ClusterSite& site) {
  TRY(run_tool({"firewall-cmd", "--zone=trusted", "--add-source=" + site.range.text()}, "firewalld"));
  if (site.port != 0)
    TRY(run_tool({"firewall-cmd", std::format("--add-port={}/udp", site.port)}, "firewalld"));
  return core::ok_status();
}

core::Status mend_table(const std::string& program, const char* table,
                        const std::function<std::string(std::string_view listing)>& changes) {
  TRY(const auto listing, run_tool({program, "-w", "10", "-t", table, "-S"}, "iptables"));
  if (const auto script = changes(listing); !script.empty())
    TRY(run_tool({program + "-restore", "-w", "10", "--noflush"}, "iptables", script));
  return core::ok_status();
}

bool is_bound(const fw::PortMapping& port, std::int64_t number) {
  addrinfo hints{}, *found = nullptr;
  hints.ai_flags = AI_NUMERICHOST | AI_NUMERICSERV | AI_PASSIVE;
  hints.ai_socktype = port.protocol == "udp" ? SOCK_DGRAM : SOCK_STREAM;
  if (::getaddrinfo(port.ip.empty() ? nullptr : port.ip.c_str(), std::to_string(number).c_str(), &hints,
                    &found) != 0)
    return false;
  bool taken = false;
  for (const auto* one = found; one != nullptr && !taken; one = one->ai_next) {
    const posix::Descriptor socket(::socket(one->ai_family, one->ai_socktype | SOCK_CLOEXEC, 0));
    const int reuse = hints.ai_socktype == SOCK_STREAM ? 1 : 0;
    ::setsockopt(socket.number(), SOL_SOCKET, SO_REUSEADDR, &reuse, sizeof reuse);
    taken = ::bind(socket.number(), one->ai_addr, one->ai_addrlen) != 0 && errno == EADDRINUSE;
  }
  ::freeaddrinfo(found);
  return taken;
}

// `place` is as in /proc/net/tcp, which prints the bytes of an address as one number of this machine.
bool is_local_resolver(std::string_view place) {
  return std::ranges::any_of(fw::kLocalResolvers, [&](const char* ip) {
    in_addr address{};
    ::inet_pton(AF_INET, ip, &address);
    return place == std::format("{:08X}:{:04X}", address.s_addr, fw::kDnsPort);
  });
}

// The numbers on which some socket waits for peers, at any address that the mapping does not spare. Nothing:
// they cannot be read.
std::optional<std::set<std::string>> listening_ports(const fw::PortMapping& port) {
  const auto& protocol = port.protocol;
  const std::string_view waiting = protocol == "tcp" ? "0A" : "07";
  std::set<std::string> out;  // four hexadecimal digits each
  for (const std::string version : {"", "6"}) {
    const auto sockets = posix::read_file("/proc/net/" + protocol + version);
    if (!sockets.ok() && version.empty()) return std::nullopt;
    if (!sockets.ok()) continue;
    for (const auto line : core::ascii::fields(*sockets, "\n"))
      if (const auto columns = core::ascii::fields(line);
          columns.size() > 3 && columns[3] == waiting &&
          !(spares_local_resolvers(port) && is_local_resolver(columns[1])))
        out.emplace(columns[1].substr(columns[1].find(':') + 1));
  }
  return out;
}

}  // namespace

// iptables-legacy has no generation. What cannot be listed closes nothing.
std::map<std::int64_t, std::string> ClosedPortReader::read(const std::set<std::int64_t>& ports) {
  const bool legacy = has_legacy_filter(fw::Family::ipv4);
  const std::pair wanted(ruleset_generation(), ports);
  if (std::exchange(read_for_, wanted) == wanted && !legacy) return closed_;
  const auto list = [&](std::vector<std::string> command, const char* package) {
    auto text = run_tool(std::move(command), package, "", true);
    if (!text.ok() && text.error().code != core::Errc::unsupported) read_for_ = {};
    return text.ok() ? std::move(*text) : "";
  };
  fw::FilterListings listings;
  if (wanted.first != 0)
    listings = {list({"nft", "-j", "list", "ruleset"}, "nftables"),
                {list({"iptables-nft", "-S"}, "iptables")}};
  if (legacy) listings.iptables.push_back(list({"iptables-legacy", "-w", "10", "-S"}, "iptables"));
  return closed_ = fw::closed_ports(listings, ports);
}

bool has_nft() { return !find_system_program("nft").empty(); }

core::Status check_port_free(const fw::PortMapping& port, const std::vector<fw::PortMapping>& own_ports) {
  const auto taken = [&](std::int64_t number, const char* how) {
    const auto place = net::uv::join_host_port(port.ip, static_cast<std::uint16_t>(number));
    return core::Error{core::Errc::in_use, "port " + place + " is taken on this node" + how};
  };
  for (const auto& own : own_ports)
    if (overlap(own, port)) return taken(own.host, " by the agent");
  // The task would get the queries of all other tasks, also while the agent does not listen there.
  if (port.ip == kTaskDnsAddress) return taken(port.host, " by the agent");
  std::vector<std::int64_t> bound;
  for (auto number = port.host; number < port.host + port.count; ++number)
    if (is_bound(port, number)) bound.push_back(number);
  if (bound.empty()) return core::ok_status();
  // An outgoing connection that happens to have the number loses nothing.
  const auto listening = listening_ports(port);
  for (const auto number : bound)
    if (!listening || listening->contains(std::format("{:04X}", number)))
      return taken(number, port.protocol == "udp" ? " for UDP" : "");
  return core::ok_status();
}

// The actions, which block.
struct Firewall::Kernel {
  fw::Settings settings;
  NetfilterReader reader = {};
  std::unique_ptr<NftSession> holder = {};  // of the table's copy
  std::optional<fw::Table> held = {};
  int failed_holds = 0;         // in a row, while the table itself could be written
  std::string hold_fault = {};  // for the loop's thread, once there were too many

  using Input = Reconciler::Input;
  using Done = Reconciler::Done;
  Input run(const Reconciler::Look&) {
    return Reconciler::Looked{reader.look(settings, !find_system_program("iptables").empty())};
  }
  Input run(const Reconciler::ReplaceTable& table) { return Done{replace(table)}; }
  Input run(const Reconciler::StartForwarding& start) const { return Done{start_forwarding(start.family)}; }
  Input run(const Reconciler::ForgetFlows& forget) const {
    return Done{forget_flows(forget.flows, forget.translations)};
  }
  Input run(const Reconciler::OpenChains& chains) const { return Done{run_nft(chains.script)}; }
  Input run(const Reconciler::TrustBridge&) const { return Done{trust_bridge(settings.bridge)}; }
  Input run(const Reconciler::TrustCluster& trust) const { return Done{trust_cluster(trust.site)}; }
  Input run(const Reconciler::MendIptables& mend) const { return Done{mend_iptables(mend.passage)}; }
  core::Status mend_iptables(const fw::Passage& passage) const;
  core::Status replace(const Reconciler::ReplaceTable& action);
  core::Status replace_both(const Reconciler::ReplaceTable& action);
};

core::Status Firewall::Kernel::replace_both(const Reconciler::ReplaceTable& action) {
  if (!holder) {
    TRY(holder, NftSession::start());
  }
  TRY(holder->run(action.script + held_table_changes(settings, held ? &*held : nullptr, action.table),
                  kFirewallPatience));
  held = action.table;
  failed_holds = 0;
  return core::ok_status();
}

// A copy that could not be changed must go, because a packet has to pass both.
core::Status Firewall::Kernel::replace(const Reconciler::ReplaceTable& action) {
  const bool holds = !action.table.held_script.empty() && failed_holds < kHoldTries;
  const auto both = holds ? replace_both(action) : core::ok_status();
  if (holds && both.ok()) return both;
  holder.reset();
  held.reset();
  TRY(run_nft(action.script));
  if (holds && ++failed_holds == kHoldTries) hold_fault = both.error().detail;
  return core::ok_status();
}

// The kernel has two implementations, and a packet passes both. `iptables` is one of them.
core::Status Firewall::Kernel::mend_iptables(const fw::Passage& passage) const {
  for (const auto family : fw::kFamilies) {
    const bool v4 = family == fw::Family::ipv4;
    if (!v4 && passage.tunnel_port == 0 && (!passage.bridge || settings.subnet.ipv6.empty())) continue;
    const std::string usual = v4 ? "iptables" : "ip6tables";
    std::vector<std::string> programs{usual};
    if (has_legacy_filter(family)) programs.push_back(usual + "-legacy");
    if (has_legacy_filter(family) && reader.saw_iptables_nft(family)) programs.push_back(usual + "-nft");
    for (const auto& program : programs) {
      if (find_system_program(program).empty()) continue;
      const auto mended = mend_table(program, "filter", [&](std::string_view listing) {
        return iptables_filter_changes(settings, passage, family, listing);
      });
      if (v4 || !settings.subnet.ipv6.empty()) TRY(mended);  // otherwise the kernel may have no IPv6
      if (program == usual && !passage.taken_over.empty() && !settings.subnet[family].empty())
        TRY(mend_table(program, "nat", [&](std::string_view listing) {
          return iptables_nat_changes(settings, passage, family, listing);
        }));
    }
  }
  return core::ok_status();
}

Firewall::Firewall(net::uv::Loop& loop, Options options, core::Logger logger)
    : loop_(loop),
      options_(std::move(options)),
      log_(std::move(logger)),
      used_(posix::exists(options_.state_dir + "/" + kUsedFile)) {
  worker_.emplace(loop, net::uv::Worker::Options{.name = "firewall"});
}

Firewall::~Firewall() {
  worker_.reset();
  if (const auto script = machine_ ? machine_->machine().parting_script() : std::nullopt)
    if (const auto written = run_nft(*script); !written.ok())
      LOG(log_, warn, "cannot remove the firewall rules of ended tasks", {"error", written.error()});
}

// The first agent of a host gets the usual table. An abstract socket belongs to the network namespace, as the
// tables do, and ends with its process.
fw::Settings Firewall::claim_table() {
  const auto checked = bridge_settings(options_.bridge);  // if they are wrong, nothing joins the bridge
  auto settings = checked.ok() ? *checked : fw::Settings{};
  settings.own_ports = options_.own_ports;
  settings.former_table =
      std::format("nomad-{:08x}", core::checksum(core::ByteView(options_.state_dir)) >> 32);
  constexpr std::string_view kName = "nomad-firewall";
  sockaddr_un address{};
  address.sun_family = AF_UNIX;
  kName.copy(address.sun_path + 1, kName.size());
  claim_ = posix::Descriptor(::socket(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0));
  const auto size = static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + 1 + kName.size());
  settings.secondary =
      ::bind(claim_.number(), reinterpret_cast<const sockaddr*>(&address), size) != 0 && errno == EADDRINUSE;
  if (settings.secondary) settings.table = std::exchange(settings.former_table, "");
  return settings;
}

net::uv::StepDriver<fw::Reconciler>& Firewall::machine() {
  if (machine_) return *machine_;
  kernel_ = std::make_shared<Kernel>(Kernel{claim_table()});
  return machine_.emplace(
      loop_, [this](Reconciler::Output& out) { carry_out(out); }, kernel_->settings, used_);
}

void Firewall::adopt(fw::Endpoint endpoint) { machine().tell(Reconciler::Found{std::move(endpoint)}); }

void Firewall::begin(Changed changed) {
  changed_ = std::move(changed);
  if (machine_ || (used_ && ::geteuid() == 0)) machine().tell(Reconciler::Wake{});
}

void Firewall::serve_dns(std::string address) { machine().tell(Reconciler::ServeDns{std::move(address)}); }

void Firewall::set_cluster(std::shared_ptr<const fw::ClusterPart> part) {
  if (!std::exchange(used_, true)) (void)posix::replace_file(options_.state_dir, kUsedFile, "", false);
  machine().tell(Reconciler::SetCluster{std::move(part)});
}

void Firewall::read_refusals(net::uv::Done<Refusals> done) {
  machine();
  worker_->submit(
      [settings = kernel_->settings]() -> core::Result<Refusals> { return refused_connections(settings); },
      std::move(done));
}

void Firewall::attach(const std::optional<fw::Endpoint>& endpoint, net::uv::Done<core::Unit> done) {
  if (!endpoint) return done(core::ok_status());
  if (!std::exchange(used_, true)) (void)posix::replace_file(options_.state_dir, kUsedFile, "", false);
  waiting_[++tickets_] = std::move(done);
  machine().tell(Reconciler::Attach{tickets_, *endpoint});
}

void Firewall::detach(const std::string& id) {
  if (machine_) machine_->tell(Reconciler::Detach{id});
}

void Firewall::carry_out(Reconciler::Output& out) {
  if (out.action) act(std::move(*out.action));
  report(machine_->machine().fault());
  for (const auto& answer : out.answers) {
    auto done = std::move(waiting_.extract(answer.ticket).mapped());
    done(answer.status.ok() ? answer.status
                            : core::within("apply the firewall rules", answer.status.error()));
  }
}

// There is one action at a time, so the worker's queue is never full.
void Firewall::act(Reconciler::Action action) {
  if (std::holds_alternative<Reconciler::ReplaceTable>(action))
    LOG(log_, debug, "writing the firewall rules");
  if (std::holds_alternative<Reconciler::OpenChains>(action))
    LOG(log_, info, "adding rules for tasks to the chains of another firewall");
  if (std::holds_alternative<Reconciler::StartForwarding>(action))
    LOG(log_, info,
        "switching on forwarding for tasks only; the node does not route between its other networks");
  worker_->submit(
      [kernel = kernel_, action = std::move(action)]() -> core::Result<Reconciler::Input> {
        return std::visit([&](const auto& one) { return kernel->run(one); }, action);
      },
      [this](core::Result<Reconciler::Input> reply) {
        if (const auto fault = std::exchange(kernel_->hold_fault, ""); !fault.empty())
          LOG(log_, warn,
              "after a flush of the firewall, the cluster network will be open for up to a second",
              {"error", fault});
        machine_->tell(std::move(reply).value());
      });
}

void Firewall::report(const std::optional<Reconciler::Fault>& fault) {
  if (std::exchange(fault_, fault) == fault) return;
  if (!fault) {
    LOG(log_, info, "the firewall rules are applied again");
    if (changed_) changed_(std::nullopt);
    return;
  }
  LOG(log_, error, "cannot apply the firewall rules; will retry", {"error", fault->cause});
  if (changed_)
    changed_(core::model::Condition{.kind = core::model::ConditionKind::firewall,
                                    .severe = fault->hits_tasks,
                                    .detail = "its firewall rules cannot be applied: " + fault->cause});
}

}  // namespace agent::client
