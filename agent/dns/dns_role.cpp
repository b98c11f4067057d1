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

constexpr std::size_t kStreamRoom = 65535;

Bytes refusal(const Question& question, Code code, std::size_t room) {
  return core::dns::write_reply(question, {.code = code}, room);
}

}  // namespace

DnsRole::DnsRole(net::uv::Loop& loop, const config::Dns& config, Gateway& gateway, core::Rng rng)
    : zone_(config.domain), rng_(rng), directory_(loop, gateway) {}

core::Result<std::unique_ptr<DnsRole>> DnsRole::start(net::uv::Loop& loop, const config::Dns& config,
                                                      Gateway& gateway, core::Rng rng) {
  std::unique_ptr<DnsRole> role(new DnsRole(loop, config, gateway, rng));
  auto* self = role.get();
  net::uv::Address address{config.address, static_cast<std::uint16_t>(config.port)};
  TRY(auto udp, net::uv::UdpServer::bind(
                    loop, address, [self](ByteView message, const net::uv::UdpServer::Route& from) {
                      self->answer(message, 0, self->lifetime_.guard([self, from](const Bytes& reply) {
                        self->udp_->reply(from, reply);  // a lost reply is asked for again
                      }));
                    }));
  role->udp_ = std::make_unique<net::uv::UdpServer>(std::move(udp));
  address.port = role->udp_->local().port;
  TRY(role->streams_, DnsStreams::listen(loop, address, [self](ByteView message, DnsStreams::Reply reply) {
        self->answer(message, kStreamRoom, std::move(reply));
      }));
  return role;
}

void DnsRole::answer(ByteView message, std::size_t room, Reply reply) {
  const auto question = core::dns::read_question(message);
  if (!question.ok()) return;
  if (room == 0) room = question->room;
  if (question->fault != Code::ok) return reply(refusal(*question, question->fault, room));
  const auto meaning = zone_.meaning(question->name);
  const auto* service = std::get_if<core::dns::Service>(&meaning);
  if (service == nullptr)
    return reply(core::dns::write_reply(*question, zone_.answer(*question, meaning), room));
  look_up(*service, service->name,
          [this, question = *question, service = *service, room,
           reply = std::move(reply)](const core::Result<Directory::Instances>& found) {
            if (!found.ok()) return reply(refusal(question, Code::server_failure, room));
            std::vector<const core::model::ServiceRegistration*> instances;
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
  directory_.find(service.ns, name,
                  lifetime_.guard([this, service, name,
                                   done = std::move(done)](const core::Result<Directory::Instances>& found) {
                    if ((!found.ok() || (*found)->empty()) && name != service.written)
                      return look_up(service, service.written, done);
                    done(found);
                  }));
}

}  // namespace agent::dns
