// SPDX-License-Identifier: MPL-2.0
#include "agent/dns/catalogue_copy.h"

#include <algorithm>
#include <chrono>

#include "core/base/fields.h"
#include "net/http/headers.h"

namespace agent::dns {
namespace {

using core::model::CheckedRegistration;
using core::server::QueryAnswer;

constexpr core::Duration kListWait = std::chrono::minutes(5), kPauseMin = std::chrono::seconds(1),
                         kPausePerInstance = std::chrono::milliseconds(1);

struct ServiceVersion {
  std::string ns, name;
  std::uint64_t instances = 0, modify_index = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Namespace", &ServiceVersion::ns);
    visit("ServiceName", &ServiceVersion::name);
    visit("Instances", &ServiceVersion::instances);
    visit("ModifyIndex", &ServiceVersion::modify_index);
  }
};

template <class T>
core::Result<std::vector<T>> list_in(const core::Result<QueryAnswer>& answer) {
  if (!answer.ok()) return answer.error();
  std::vector<T> out;
  if (!answer->json) return out;
  TRY(const auto document, core::json::parse(*answer->json, {.bytes = answer->json->size()}));
  TRY(core::decode(document.root(), out));
  return out;
}

bool is_current(const std::vector<CheckedRegistration>& known, const ServiceVersion& version) {
  std::uint64_t newest = 0;
  for (const auto& one : known) newest = std::max(newest, one.modify_index.value);
  return known.size() == version.instances && newest == version.modify_index;
}

}  // namespace

core::server::Query query_of(const ServiceName& name) {
  core::server::Query query{
      .request = core::server::GetService{name.second}, .ns = name.first, .stale = true};
  return query;
}

core::Result<Instances> instances_in(const core::Result<QueryAnswer>& answer) {
  TRY(auto all, list_in<CheckedRegistration>(answer));
  // The agent keeps a copy of all instances; their ids would take most of its memory.
  std::vector<CheckedRegistration> out(all.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    out[i].datacenter = std::move(all[i].datacenter);
    out[i].tags = std::move(all[i].tags);
    out[i].address = std::move(all[i].address);
    out[i].port = all[i].port;
    out[i].failing = all[i].failing;
    out[i].modify_index = all[i].modify_index;
  }
  return std::make_shared<const std::vector<CheckedRegistration>>(std::move(out));
}

CatalogueCopy::CatalogueCopy(net::uv::Loop& loop, Gateway& gateway)
    : loop_(loop), gateway_(gateway), timer_(loop, [this] { go_on(); }) {
  timer_.arm(loop.now());
}

Instances CatalogueCopy::find(const ServiceName& name) const {
  const auto found = services_.find(name);
  return found == services_.end() || found->second->empty() ? nullptr : found->second;
}

ServiceName CatalogueCopy::spelling_of(const ServiceName& name) const {
  if (services_.contains(name)) return name;
  const auto found = std::ranges::find_if(services_, [&](const auto& one) {
    return net::http::same_name(one.first.second, name.second) &&
           net::http::same_name(one.first.first, name.first);
  });
  return found == services_.end() ? name : found->first;
}

void CatalogueCopy::go_on() {
  if (!changed_.empty())
    return gateway_.query(query_of(changed_.back()),
                          lifetime_.guard([this](const core::Result<QueryAnswer>& answer) { read(answer); }));
  core::server::Query query{.request = core::server::ListServices{.versions = true},
                            .ns = "*",
                            .stale = true,
                            .min_index = index_.value};
  if (index_.value != 0) query.wait = kListWait;
  gateway_.query(std::move(query),
                 lifetime_.guard([this](const core::Result<QueryAnswer>& answer) { listed(answer); }));
}

void CatalogueCopy::listed(const core::Result<QueryAnswer>& answer) {
  const auto versions = list_in<ServiceVersion>(answer);
  if (!versions.ok()) return timer_.arm(loop_.now() + kPauseMin);
  // If the index decreases, the state was restored from a snapshot.
  index_ = answer->index < index_ ? core::Index{} : answer->index;
  auto before = std::exchange(services_, {});
  pause_ = kPauseMin;
  for (const auto& version : *versions) {
    pause_ += kPausePerInstance * static_cast<std::int64_t>(version.instances);
    ServiceName name{version.ns, version.name};
    auto known = before.extract(name);
    if (known.empty() || !is_current(*known.mapped(), version)) changed_.push_back(std::move(name));
    if (!known.empty()) services_.insert(std::move(known));
  }
  proceed();
}

void CatalogueCopy::read(const core::Result<QueryAnswer>& answer) {
  auto instances = instances_in(answer);
  if (!instances.ok()) {
    // The others come first, in case it is this one that cannot be read.
    std::rotate(changed_.begin(), changed_.end() - 1, changed_.end());
    return timer_.arm(loop_.now() + kPauseMin);
  }
  services_.insert_or_assign(std::move(changed_.back()), std::move(*instances));
  changed_.pop_back();
  proceed();
}

// By the timer, because a gateway may answer before its call returns.
void CatalogueCopy::proceed() {
  timer_.arm(loop_.now() + (changed_.empty() ? pause_ : core::Duration::zero()));
}

}  // namespace agent::dns
