// SPDX-License-Identifier: MPL-2.0
#include "agent/server/rpc_service.h"

#include <chrono>
#include <utility>

#include "agent/server/node_requests.h"
#include "core/base/fields.h"
#include "core/base/limits.h"
#include "core/model/alloc/kept_container.h"
#include "core/model/log/payload.h"
#include "core/model/node/instance.h"
#include "core/model/settings/cluster_level.h"
#include "core/model/settings/server_conditions.h"
#include "core/model/stored_record.h"
#include "core/server/cluster/member_names.h"
#include "core/server/nodes/identity.h"
#include "core/server/queries/query_wire.h"
#include "core/server/rpc/attachment_grant.h"
#include "core/server/rpc/cluster_identity.h"
#include "core/server/rpc/command_wire.h"
#include "core/server/rpc/data_source.h"
#include "core/server/rpc/job_sender.h"
#include "core/server/rpc/methods.h"
#include "core/server/rpc/rpc_rights.h"
#include "net/secure/keys.h"
#include "net/uv/address.h"

namespace agent::server {
namespace {

namespace cs = core::server;
using core::Errc;
using core::Error;

// An idle watch is renewed only this often, to keep the number of timers small.
constexpr core::Duration kWatchAgain = std::chrono::minutes(10);

core::Result<cs::Query> decode_query(core::ByteView body, bool only_of_nodes) {
  TRY(auto wire, decode_body<cs::WireQuery>(body));
  if (only_of_nodes && !cs::is_node_query(wire.name)) return Error{Errc::denied, "Permission denied"};
  return cs::from_wire(std::move(wire));
}

bool is_removed_member(const core::model::StateView& view, const std::string& id) {
  const auto record = view.record(cs::member_key(id));
  const auto* member = record ? core::model::contents_of<cs::ClusterMember>(*record) : nullptr;
  return member != nullptr && member->removed;
}

std::string orders_stamp(const core::model::StateView& view, const core::NodeId& node) {
  std::string out;
  for (const auto* feature : features())
    if (const auto* table = feature->server; table != nullptr && table->orders_stamp != nullptr)
      out += table->orders_stamp(view, node);
  return out;
}

}  // namespace

void RpcService::call(std::uint16_t method, core::ByteView body, const Sender& sender,
                      std::shared_ptr<cs::Cancellation> cancellation, Done done) {
  driver_.meters().rpc_requests.add();
  if (acl_.enforced() && cs::caller_of(method) == cs::Caller::none)
    return done(Error{Errc::denied, "Permission denied"});
  if (method == cs::Query::kMethod) return query(body, std::move(cancellation), std::move(done));
  if (method == cs::FetchAllocs::kMethod) return fetch(body, std::move(done));
  if (method == cs::AskStatus::kMethod) {
    // `cluster join` takes an answer as proof of membership, and the listener learns of a revocation up to a
    // second late.
    if (is_removed_member(*driver_.view(), sender.member.id))
      return done(
          Error{Errc::denied, "the certificate belongs to a machine that was removed from the cluster"});
    return status(body, std::move(done));
  }
  if (method == cs::SignIdentities::kMethod) return sign(body, std::move(done));
  if (method == cs::DeriveVaultToken::kMethod) return derive(body, std::move(done));
  if (method == cs::ClaimCsiVolume::kMethod) return claim(body, std::move(done));
  if (method == cs::FetchCsiWork::kMethod) return fetch_csi_work(body, std::move(done));
  if (method == cs::FetchAttachments::kMethod) return fetch_attachments(body, std::move(done));
  if (method == core::model::FindObsoleteContainers::kMethod)
    return find_obsolete_containers(body, std::move(done));
  for (auto* feature : features_)
    if (feature->answer(method, body, done)) return;
  auto command = cs::command_from_wire(method, body);
  if (!command.ok()) return done(command.error());
  if (auto* registration = command->get_if<cs::RegisterNode>())
    return register_node(std::move(*registration), sender, std::move(done));
  if (auto* heartbeat = command->get_if<cs::UpdateNodeStatus>()) {
    heartbeat->witnessed = {sender.member};
    return submit_of_node(std::move(*command), std::move(done));
  }
  // The leader cannot check this secret: operators drain nodes without it.
  if (const auto* drain = command->get_if<cs::DrainNode>(); drain != nullptr && acl_.enforced())
    if (const auto known = authenticate(drain->node, drain->secret_id); !known.ok())
      return done(known.error());
  if (const auto* job = command->get_if<cs::RegisterJob>())
    if (const auto whole = cs::check_job_sender(*job, body, *driver_.view()); !whole.ok())
      return done(whole.error());
  // With ACLs, client agents pass requests on whole, and what a node says of who asked is not believed.
  core::model::Origin origin;
  if (!acl_.enforced()) origin.address = core::model::origin_in(body).address;
  if (!origin.empty() && !net::uv::is_ip(origin.address)) origin = {};
  forwarder_.submit(
      std::move(*command),
      [done = std::move(done)](core::Result<cs::Answer>&& answer) mutable {
        answer.ok() ? done(core::to_compact_json(*answer)) : done(answer.error());
      },
      std::move(origin));
}

void RpcService::register_node(cs::RegisterNode command, const Sender& sender, Done done) {
  command.witnessed = {sender.member};
  const auto node = command.node.id;
  Done answer = [this, node, ip = sender.ip, done = std::move(done)](core::Result<core::Bytes> body) mutable {
    if (!body.ok() && body.error().code == Errc::in_use)
      forwarder_.submit(cs::ReportDuplicate{node, ip}, [](const auto&) {});
    done(std::move(body));
  };
  if (!cs::must_ask_holder(command, *driver_.view()))
    return submit_of_node(std::move(command), std::move(answer));
  call_node_(node, lifetime_.guard([this, command = std::move(command),
                                    answer = std::move(answer)](const core::Status& called) mutable {
    auto asked = command;
    if (called.ok())
      asked.witnessed.holder = cs::Holder::answers;
    else if (called.error().code != Errc::busy)
      asked.witnessed.holder = cs::Holder::silent;
    submit_of_node(std::move(asked), std::move(answer));
  }));
}

void RpcService::submit_of_node(cs::Command command, Done done) {
  forwarder_.submit(
      std::move(command), [this, done = std::move(done)](core::Result<cs::Answer>&& answer) mutable {
        if (!answer.ok()) return done(answer.error());
        answer->cluster_id = driver_.cluster_id();
        answer->level = std::max(core::model::cluster_level(*driver_.view()), core::kOldestLevel);
        if (!core::model::has_wrong_clock(*driver_.view(), driver_.self().text)) answer->time = loop_.wall();
        done(core::to_compact_json(*answer));
      });
}

// A task's rights are looked at last, because they may change while a query blocks.
core::Result<std::string> RpcService::shown_of(const cs::Query& asked, const std::string* whole) {
  if (acl_.enforced() && cs::asks_for_variables(asked)) {
    const auto task = identities_.of_task(asked.sender.task);
    if (asked.is<cs::ListVariables>())
      return core::acl::listable_variables(task->rights, whole != nullptr ? *whole : "[]");
    if (!task->rights.variable(asked.ns, std::string(asked.id()), core::acl::VariableAct::read))
      return Error{Errc::denied, "Permission denied"};
  }
  if (whole == nullptr) return std::string();
  return acl_.enforced() ? cs::answer_for_node(asked, *whole) : *whole;
}

void RpcService::query(core::ByteView body, std::shared_ptr<cs::Cancellation> cancellation, Done done) {
  auto asked = decode_query(body, acl_.enforced());
  if (!asked.ok()) return done(asked.error());
  if (asked->is<cs::ResolveToken>())
    return identities_.report(*asked, [&driver = driver_, done = std::move(done)](
                                          const core::Result<core::acl::Report>& report) mutable {
      if (!report.ok()) return done(report.error());
      done(core::to_compact_json(cs::QueryReply{.found = true,
                                                .json = core::to_json(*report),
                                                .index = driver.view()->index(),
                                                .next_token = {},
                                                .selects = true}));
    });
  if (asked->is<cs::GetRecord, cs::ListRecords>()) return done(Error{Errc::denied, "Permission denied"});
  if (const auto may = acl_.enforced() ? cs::check_query(*driver_.view(), *asked) : core::ok_status();
      !may.ok())
    return done(may.error());
  asked->cancellation = std::move(cancellation);
  queries_.ask(*asked,
               [this, asked = *asked, done = std::move(done)](core::Result<cs::QueryAnswer> answer) mutable {
                 if (!answer.ok()) return done(answer.error());
                 auto json = shown_of(asked, answer->json.get());
                 if (!json.ok()) return done(json.error());
                 cs::QueryReply reply{.found = answer->json != nullptr,
                                      .json = std::move(*json),
                                      .index = answer->index,
                                      .known_leader = answer->known_leader,
                                      .last_contact = answer->last_contact,
                                      .next_token = answer->next_token,
                                      .selects = true};
                 done(core::to_compact_json(reply));
               });
}

void RpcService::status(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::AskStatus>(body);
  if (!asked.ok()) return done(asked.error());
  if (asked->stale) {
    auto cluster = driver_.cluster();
    if (cluster.cluster_id.empty()) cluster.cluster_id = cs::kNoClusterYet;
    return done(core::to_compact_json(cluster));
  }
  driver_.barrier([this, done = std::move(done)](core::Result<cs::Answer> current) mutable {
    if (!current.ok()) return done(current.error());
    done(core::to_compact_json(driver_.cluster()));
  });
}

core::Status RpcService::authenticate(const core::NodeId& id, const std::string& secret) const {
  return cs::check_node(*driver_.view(), id, secret);
}

void RpcService::fetch(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::FetchAllocs>(body);
  if (!asked.ok()) return done(asked.error());
  if (const auto known = authenticate(asked->node, asked->secret_id); !known.ok()) return done(known.error());
  const auto allocs = cs::allocs_to_send(*asked, *driver_.view());
  core::json::Writer w(true);
  w.begin_object();
  packer_.write_members(w, allocs);
  core::encode_members(w, cs::data_sources(allocs, *driver_.view()));
  w.end_object();
  done(w.take());
}

void RpcService::sign(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::SignIdentities>(body);
  if (!asked.ok()) return done(asked.error());
  if (const auto known = authenticate(asked->node, asked->secret_id); !known.ok()) return done(known.error());
  cs::SignedIdentities out;
  std::vector<std::string> claims;
  for (const auto& wanted : asked->identities) {
    const auto alloc = driver_.view()->alloc(wanted.alloc);
    const auto node = driver_.view()->node(asked->node);
    const bool lives = node && alloc && alloc->node_id == asked->node && !alloc->client_terminal();
    const auto made = lives ? cs::claims_of(*alloc, wanted.task, wanted.identity, tokens_,
                                            net::secure::random_uuid(), loop_.wall(), *node)
                            : core::Result<cs::Claims>(Error{Errc::not_found, "allocation not found"});
    out.identities.push_back({.token = {},
                              .refused = made.ok() ? "" : made.error().detail,
                              .expires = made.ok() ? made->expires : core::WallTime{}});
    if (made.ok()) claims.push_back(made->json);
  }
  secrets_.sign(std::move(claims), [out = std::move(out), done = std::move(done)](
                                       const core::Result<std::vector<std::string>>& tokens) mutable {
    if (!tokens.ok()) return done(tokens.error());
    std::size_t next = 0;
    for (auto& one : out.identities)
      if (one.refused.empty()) one.token = (*tokens)[next++];
    done(core::to_json(out));
  });
}

void RpcService::derive(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::DeriveVaultToken>(body);
  if (!asked.ok()) return done(asked.error());
  if (const auto known = authenticate(asked->node, asked->secret_id); !known.ok()) return done(known.error());
  const auto alloc = driver_.view()->alloc(asked->alloc);
  if (!alloc || alloc->node_id != asked->node || alloc->client_terminal())
    return done(Error{Errc::not_found, "allocation not found"});
  const auto* group = alloc->job->group(alloc->task_group);
  const core::model::Task* task = nullptr;
  if (group != nullptr)
    for (const auto& one : group->tasks)
      if (one.name == asked->task) task = &one;
  const auto access =
      task == nullptr
          ? core::Result<std::optional<core::model::VaultAccess>>(std::optional<core::model::VaultAccess>())
          : core::model::vault_access(*task);
  if (!access.ok() || !*access) return done(Error{Errc::not_found, "the task has no vault block"});
  vault_.make(*alloc, asked->task, **access,
              [done = std::move(done)](const core::Result<core::vault::Grant>& grant) mutable {
                if (grant.ok())
                  done(core::to_json(*grant));
                else
                  done(grant.error());
              });
}

void RpcService::fetch_attachments(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::FetchAttachments>(body);
  if (!asked.ok()) return done(asked.error());
  if (const auto known = authenticate(asked->node, asked->secret_id); !known.ok()) return done(known.error());
  secrets_.when_ready(
      lifetime_.guard([this, asked = *asked, done = std::move(done)](const core::Status& ready) mutable {
        if (!ready.ok()) return done(ready.error());
        const auto contents = cs::attachments_for(asked, *driver_.view(), secrets_.attachment_keys());
        contents.ok() ? done(contents->empty() ? "{}" : core::to_json(*contents)) : done(contents.error());
      }));
}

// The leader checks the node's secret.
void RpcService::claim(core::ByteView body, Done done) {
  auto asked = decode_body<cs::ClaimCsiVolume>(body);
  asked.ok() ? csi_.claim(std::move(*asked), std::move(done)) : done(asked.error());
}

void RpcService::fetch_csi_work(core::ByteView body, Done done) {
  const auto asked = decode_body<cs::FetchCsiWork>(body);
  if (!asked.ok()) return done(asked.error());
  if (const auto known = authenticate(asked->node, asked->secret_id); !known.ok()) return done(known.error());
  csi_.fetch(*asked, std::move(done));
}

void RpcService::find_obsolete_containers(core::ByteView body, Done done) {
  answer_from_current_state<core::model::FindObsoleteContainers>(
      driver_, body, std::move(done), [](const auto& view, const auto& asked) -> core::Result<core::Bytes> {
        return core::to_json(core::model::obsolete_containers(view, asked));
      });
}

core::Result<std::unique_ptr<RpcService::Watch>> RpcService::watch(core::ByteView body, OnItem on_item) {
  driver_.meters().rpc_requests.add();
  TRY(const auto asked, decode_body<cs::WatchAssignment>(body));
  TRY(authenticate(asked.node, asked.secret_id));
  TRY(core::model::check_instance(*driver_.view()->node(asked.node), asked.instance));
  return std::make_unique<Watch>(driver_, asked, std::move(on_item));
}

RpcService::Watch::Watch(ServerDriver& driver, const cs::WatchAssignment& asked, OnItem on_item)
    : driver_(driver), stream_(asked), instance_(asked.instance), on_item_(std::move(on_item)) {
  look();
}

RpcService::Watch::~Watch() { driver_.unwatch(ticket_); }

bool RpcService::Watch::holds_node() const {
  const auto stored = driver_.view()->node(node());
  return !stored || core::model::instance_of(*stored) == instance_;
}

void RpcService::Watch::look() {
  const auto& view = *driver_.view();
  if (const auto stored = view.node(node()))
    if (const auto holds = core::model::check_instance(*stored, instance_); !holds.ok())
      return on_item_(holds.error());
  if (std::exchange(records_, view.records_index()) != view.records_index())
    volumes_ = orders_stamp(view, node());
  const auto item = stream_.next(view, volumes_);
  const auto again = stream_.waiting() ? cs::AssignmentStream::kWaitsPoll : kWatchAgain;
  ticket_ = driver_.watch({cs::Topic::assignment, node().text}, again, [this] {
    driver_.work().run(cs::Lane::assignments, lifetime_.guard([this] { look(); }));
  });
  if (item) on_item_(core::to_compact_json(*item));  // last, since it may destroy this watch
}

}  // namespace agent::server
