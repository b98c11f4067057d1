// SPDX-License-Identifier: MPL-2.0
#include "agent/server/csi_service.h"

#include <algorithm>
#include <utility>

#include "core/model/volume/csi_rules.h"
#include "core/server/commands/csi_work.h"

namespace agent::server {
namespace {

namespace cs = core::server;
namespace model = core::model;
using core::Errc;
using core::Error;

// How long a client is kept waiting for a controller before it is told to ask again.
constexpr core::Duration kAttachWait = std::chrono::seconds(60);
// Work moves to another node when the node that did it is gone. No volume changes then, so no watch fires:
// look again this often.
constexpr core::Duration kLookForWork = std::chrono::seconds(10);
constexpr core::Duration kWorkWaitMax = std::chrono::minutes(5);

std::vector<std::string> ids_of(const std::vector<cs::CsiWork>& work) {
  std::vector<std::string> out;
  for (const auto& one : work) out.push_back(one.id);
  return out;
}

}  // namespace

struct CsiService::Claiming {
  cs::ClaimCsiVolume request;
  core::Instant until;
  Done done;
};
struct CsiService::Fetching {
  cs::FetchCsiWork request;
  core::Instant until;
  std::vector<std::string> known;  // ids of the work that the node already knows
  bool looked = false;
  Done done;
};

void CsiService::claim(cs::ClaimCsiVolume request, Done done) {
  auto claiming =
      std::make_shared<Claiming>(Claiming{std::move(request), loop_.now() + kAttachWait, std::move(done)});
  forwarder_.submit(
      claiming->request, lifetime_.guard([this, claiming](const core::Result<cs::Answer>& taken) {
        if (!taken.ok()) return claiming->done(taken.error());
        driver_.barrier(lifetime_.guard([this, claiming](const core::Result<cs::Answer>& current) {
          current.ok() ? look(claiming) : claiming->done(current.error());
        }));
      }));
}

void CsiService::look(const std::shared_ptr<Claiming>& claiming) {
  const auto& view = *driver_.view();
  const auto alloc = view.alloc(claiming->request.alloc);
  const auto* group = alloc && alloc->job ? alloc->job->group(alloc->task_group) : nullptr;
  const auto request =
      group == nullptr ? decltype(group->volumes.begin()){} : group->volumes.find(claiming->request.volume);
  if (group == nullptr || request == group->volumes.end())
    return claiming->done(Error{Errc::not_found, "allocation not found"});
  const auto volume =
      model::find_csi_volume(view, alloc->ns, model::volume_source_of(request->second, alloc->name));
  const auto claim = volume ? volume->claims.find(alloc->id) : decltype(volume->claims.begin()){};
  if (!volume || claim == volume->claims.end())
    return claiming->done(Error{Errc::unavailable, "the volume was released meanwhile"});
  if (claim->second.state == model::CsiClaimState::attaching && loop_.now() < claiming->until) {
    driver_.watch({cs::Topic::records, ""}, claiming->until - loop_.now(),
                  lifetime_.guard([this, claiming] { look(claiming); }));
    return;
  }
  if (claim->second.state != model::CsiClaimState::taken)
    return claiming->done(Error{
        Errc::unavailable, claim->second.failure.empty()
                               ? "volume " + volume->id + " is not attached yet"
                               : "volume " + volume->id + " was not attached: " + claim->second.failure});
  cs::ClaimedCsiVolume out{*volume, claim->second, {}};
  out.volume.claims.clear();
  secrets_of(*volume, [claiming, out = std::move(out)](const core::Result<Items>& secrets) mutable {
    if (!secrets.ok()) return claiming->done(secrets.error());
    out.secrets = *secrets;
    claiming->done(core::to_json(out));
  });
}

void CsiService::fetch(const cs::FetchCsiWork& request, Done done) {
  const auto wait = std::clamp(request.wait, core::Duration::zero(), kWorkWaitMax);
  look(std::make_shared<Fetching>(Fetching{request, loop_.now() + wait, {}, false, std::move(done)}));
}

void CsiService::look(const std::shared_ptr<Fetching>& fetching) {
  const auto& view = *driver_.view();
  // A plugin that has just become healthy is a change of its node, and may bring work that waited for it.
  const auto node = view.node(fetching->request.node);
  const auto index = std::max(view.records_index(), node ? node->modify_index : core::Index{});
  auto work = cs::csi_work(view, fetching->request.node);
  auto ids = ids_of(work);
  const bool first = !std::exchange(fetching->looked, true);
  if (first) fetching->known = ids;
  if (fetching->request.min_index == index && ids == fetching->known && loop_.now() < fetching->until) {
    driver_.watch({cs::Topic::records, ""}, std::min(kLookForWork, fetching->until - loop_.now()),
                  lifetime_.guard([this, fetching] { look(fetching); }));
    return;
  }
  auto out = std::make_shared<cs::FetchedCsiWork>(cs::FetchedCsiWork{index, std::move(work)});
  add_secrets(out, 0, std::move(fetching->done));
}

// One volume at a time: there are few, and most have no secrets.
void CsiService::add_secrets(const std::shared_ptr<cs::FetchedCsiWork>& fetched, std::size_t next,
                             Done done) {
  while (next < fetched->work.size() && fetched->work[next].verb == cs::CsiVerb::list) ++next;
  if (next >= fetched->work.size()) return done(core::to_json(*fetched));
  secrets_of(fetched->work[next].volume, lifetime_.guard([this, fetched, next, done = std::move(done)](
                                                             const core::Result<Items>& secrets) mutable {
    if (!secrets.ok()) return done(secrets.error());
    fetched->work[next].secrets = *secrets;
    add_secrets(fetched, next + 1, std::move(done));
  }));
}

// A volume without secrets has no such variable: the map is empty then.
void CsiService::secrets_of(const model::CsiVolume& volume, net::uv::Done<Items> done) {
  cs::Query query{
      .request = cs::GetVariable{model::csi_secrets_path(volume.id)}, .ns = volume.ns, .stale = true};
  queries_.ask(std::move(query),
               [done = std::move(done)](const core::Result<cs::QueryAnswer>& found) mutable {
                 if (!found.ok()) return done(found.error());
                 if (!found->json) return done(Items{});
                 auto variable = core::from_json<model::OpenVariable>(*found->json);
                 if (!variable.ok()) return done(variable.error());
                 done(std::move(variable->items));
               });
}

}  // namespace agent::server
