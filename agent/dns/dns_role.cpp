// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/dns_role.h"

#include <utility>
#include <variant>

namespace agent::dns {
namespace {

using core::Bytes;
using core::ByteView;
using core::dns::Code;
using core::dns::Question;

constexpr std::size_t kStreamRoom = 65535, kAskersMax = 4096;
constexpr int kPortTries = 8;
constexpr core::Duration kMachineCacheTime = std::chrono::seconds(5);

Bytes refusal(const Question& question, Code code, std::size_t room) {
  return core::dns::write_reply(question, {.code = code}, room);
}

}  // namespace

DnsRole::DnsRole(net::uv::Loop& loop, const config::Dns& config, core::Rng rng, Machine machine)
    : loop_(loop),
      config_(config),
      machine_(std::move(machine)),
      zone_(config.domain),
      rng_(rng),
      forwarder_(loop) {}

core::Result<std::unique_ptr<DnsRole>> DnsRole::start(net::uv::Loop& loop, const config::Dns& config,
                                                      Gateway& gateway, core::Rng rng, Machine machine) {
  std::unique_ptr<DnsRole> role(new DnsRole(loop, config, rng, std::move(machine)));
  role->directory_.emplace(loop, gateway);
  TRY(role->listen({config.address, static_cast<std::uint16_t>(config.port)}, false));
  return role;
}

core::Result<std::unique_ptr<DnsRole>> DnsRole::forward_only(net::uv::Loop& loop, const config::Dns& config,
                                                             core::Rng rng, Machine machine) {
  return std::unique_ptr<DnsRole>(new DnsRole(loop, config, rng, std::move(machine)));
}

core::Status DnsRole::listen(net::uv::Address address, bool only_own) {
  auto port = std::make_unique<Port>();
  const auto on_datagram = [this, only_own, port = port.get()](ByteView message,
                                                               const net::uv::UdpServer::Route& from) {
    // A lost reply is asked for again.
    answer(message, {from.peer_ip(), false, only_own},
           lifetime_.guard([port, from](const Bytes& reply) { port->udp->reply(from, reply); }));
  };
  TRY(auto udp, net::uv::UdpServer::bind(loop_, address, on_datagram));
  address.port = port->udp.emplace(std::move(udp)).local().port;
  TRY(port->streams,
      DnsStreams::listen(loop_, address,
                         [this, only_own](ByteView message, const std::string& from, Reply reply) {
                           answer(message, {from, true, only_own}, std::move(reply));
                         }));
  ports_.push_back(std::move(port));
  return core::ok_status();
}

// The port that is free for UDP may be taken for TCP.
core::Result<std::uint16_t> DnsRole::serve_groups(const std::string& ip) {
  auto opened = listen({ip, 0}, true);
  for (int tries = 1; tries < kPortTries && !opened.ok(); ++tries) opened = listen({ip, 0}, true);
  TRY(opened);
  return ports_.back()->udp->local().port;
}

bool DnsRole::is_own(const std::string& ip) {
  if (machine_.is_group && machine_.is_group(ip)) return true;
  if (loop_.now() >= askers_until_) {
    askers_.clear();
    askers_until_ = loop_.now() + kMachineCacheTime;
  }
  if (const auto known = askers_.find(ip); known != askers_.end()) return known->second;
  const bool own = machine_.is_own && machine_.is_own(ip);
  if (askers_.size() < kAskersMax) askers_.emplace(ip, own);
  return own;
}

const Forwarder::Servers& DnsRole::recursors() {
  if (loop_.now() < recursors_until_ || !config_.forward.value_or(true)) return recursors_;
  recursors_until_ = loop_.now() + kMachineCacheTime;
  recursors_.clear();
  const auto own = local();
  for (const auto& text :
       config_.recursors.empty() && machine_.name_servers ? machine_.name_servers() : config_.recursors) {
    const auto server =
        net::uv::is_ip(text) ? net::uv::HostPort{text, 53} : net::uv::parse_host_port(text, 53).value();
    const bool is_self =
        server.port == own.port &&
        (server.host == own.ip || (is_own(server.host) && (own.ip == "0.0.0.0" || own.ip == "::")));
    if (!is_self) recursors_.push_back({server.host, server.port});
  }
  return recursors_;
}

void DnsRole::note_forwarded(const core::Result<Bytes>& outcome) {
  if (!machine_.forwarded) return;
  if (outcome.ok()) return machine_.forwarded(true, "");
  if (outcome.error().code == core::Errc::busy) return;  // it was not sent
  std::string servers;
  for (const auto& server : recursors_) servers += (servers.empty() ? "" : ", ") + server.ip;
  machine_.forwarded(false, servers);
}

void DnsRole::answer(ByteView message, const Asker& asker, Reply reply) {
  const auto question = core::dns::read_question(message);
  if (!question.ok() || (asker.must_be_own && !is_own(asker.ip))) return;
  const auto room = asker.over_tcp ? kStreamRoom : question->room;
  if (question->fault != Code::ok) return reply(refusal(*question, question->fault, room));
  if (const auto own = machine_.answer ? machine_.answer(asker.ip, *question) : std::nullopt)
    return reply(core::dns::write_reply(*question, *own, room));
  const auto meaning = directory_ ? zone_.meaning(question->name) : core::dns::Outside{};
  // Strangers get no recursion: an open resolver amplifies attacks.
  if (std::holds_alternative<core::dns::Outside>(meaning) && is_own(asker.ip) && !recursors().empty())
    return forwarder_.ask(
        recursors(), Bytes(message), asker.over_tcp,
        [this, question = *question, room, reply = std::move(reply)](core::Result<Bytes> answer) {
          note_forwarded(answer);
          reply(answer.ok() ? std::move(*answer) : refusal(question, Code::server_failure, room));
        });
  const auto* service = std::get_if<core::dns::Service>(&meaning);
  if (service == nullptr)
    return reply(core::dns::write_reply(*question, zone_.answer(*question, meaning), room));
  look_up(*service, service->name,
          [this, question = *question, service = *service, room,
           reply = std::move(reply)](const core::Result<Directory::Instances>& found) {
            if (!found.ok()) return reply(refusal(question, Code::server_failure, room));
            std::vector<const core::model::CheckedRegistration*> instances;
            instances.reserve((*found)->size());
            for (const auto& one : **found) instances.push_back(&one);
            rng_.shuffle(instances);  // so that clients, which try the first one, are spread over all
            reply(core::dns::write_reply(question, zone_.answer(question, service, instances), room));
          });
}

// DNS ignores case, services do not. The directory knows the spelling of all but the newest services; these
// are found as they are written.
void DnsRole::look_up(const core::dns::Service& service, const std::string& name,
                      net::uv::Done<Directory::Instances> done) {
  directory_->find(service.ns, name,
                   lifetime_.guard([this, service, name, done = std::move(done)](
                                       const core::Result<Directory::Instances>& found) mutable {
                     if ((!found.ok() || (*found)->empty()) && name != service.written)
                       return look_up(service, service.written, std::move(done));
                     done(found);
                   }));
}

}  // namespace agent::dns
