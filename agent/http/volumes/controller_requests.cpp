// SPDX-License-Identifier: MPL-2.0
#include "agent/http/volumes/controller_requests.h"

#include <utility>

#include "agent/http/streams.h"
#include "core/base/text/integer.h"
#include "core/model/access/variable.h"
#include "core/model/job/resources/csi.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

using core::server::ChangeCsiVolume;
using core::server::CsiListing;
using core::server::CsiOperation;
using core::server::QueryAnswer;
using Answered = std::function<void(CsiListing, core::Index)>;

constexpr core::Duration kControllerWait = std::chrono::minutes(5);

void forget_listing(const Call& call, const std::string& name) {
  ChangeCsiVolume over;
  over.operation = CsiOperation::forget_list;
  over.volume.id = name;
  call.submit(std::move(over), [](const core::Result<core::server::Answer>&) {});
}

// `over` is called when no answer is waited for any longer.
void await_listing(const Call& call, const std::string& name, core::Instant until, core::Index seen,
                   const Next& over, const Answered& then) {
  core::server::Query query{.request = cs::GetCsiListing{name}, .min_index = seen.value, .wait = kLookAfter};
  call.gateway().query(std::move(query), [=](const core::Result<QueryAnswer>& answer) {
    if (answer.ok() && !answer->json && call.api().streams.loop.now() < until)
      return await_listing(call, name, until, answer->index, over, then);
    over();
    if (!answer.ok()) return call.fail(answer.error());
    if (!answer->json) return call.fail(500, "the CSI controller plugin has not responded yet");
    auto listing = core::from_json<CsiListing>(*answer->json);
    if (!listing.ok()) return call.fail(listing.error());
    if (!listing->error.empty()) return call.fail(500, listing->error);
    then(std::move(*listing), answer->index);
  });
}

}  // namespace

core::Instant controller_deadline(const Call& call) {
  return call.api().streams.loop.now() + kControllerWait;
}

core::Result<Secrets> secrets_in_header(const Call& call) {
  Secrets out;
  std::string_view text = call.request().headers.find("X-Nomad-CSI-Secrets").value_or("");
  while (!text.empty()) {
    const auto one = text.substr(0, text.find(','));
    const auto equals = one.find('=');
    if (equals == one.npos || equals == 0) return core::invalid("X-Nomad-CSI-Secrets: expected KEY=VALUE");
    out.emplace(one.substr(0, equals), one.substr(equals + 1));
    text.remove_prefix(std::min(one.size() + 1, text.size()));
  }
  return out;
}

void keep_secrets(const Call& call, const VolumeName& volume, Secrets secrets, Next then) {
  if (secrets.empty()) return then();
  core::server::SetVariable command;
  command.variable = {volume.ns, core::model::csi_secrets_path(volume.id)};
  command.items = std::move(secrets);
  call.submit(std::move(command),
              [call, then = std::move(then)](const core::Result<core::server::Answer>& kept) {
                kept.ok() ? then() : call.fail(kept.error());
              });
}

void read_secrets(const Call& call, const VolumeName& volume, std::function<void(Secrets)> then) {
  core::server::Query query{.request = cs::GetVariable{core::model::csi_secrets_path(volume.id)},
                            .ns = volume.ns};
  call.gateway().query(
      std::move(query), [call, then = std::move(then)](const core::Result<QueryAnswer>& answer) {
        if (!answer.ok()) return call.fail(answer.error());
        auto stored = core::from_json<core::model::OpenVariable>(answer->json ? *answer->json : "{}");
        stored.ok() ? then(std::move(stored->items)) : call.fail(stored.error());
      });
}

void restore_secrets(const Call& call, const VolumeName& volume, Secrets before, Next then) {
  if (before.empty()) return forget_secrets(call, volume, std::move(then));
  core::server::SetVariable command;
  command.variable = {volume.ns, core::model::csi_secrets_path(volume.id)};
  command.items = std::move(before);
  call.submit(std::move(command),
              [then = std::move(then)](const core::Result<core::server::Answer>&) { then(); });
}

void forget_secrets(const Call& call, const VolumeName& volume, Next then) {
  core::model::VariableDeleted gone;
  gone.variable = {volume.ns, core::model::csi_secrets_path(volume.id)};
  call.submit(core::server::DeleteVariable{std::move(gone)},
              [then = std::move(then)](const core::Result<core::server::Answer>&) { then(); });
}

core::Result<ChangeCsiVolume> listing_command(const Call& call, core::server::CsiVerb verb) {
  const auto& query = call.request().query;
  ChangeCsiVolume request;
  request.verb = verb;
  request.volume.plugin_id = query.get("plugin_id").value_or("");
  if (request.volume.plugin_id.empty()) return core::invalid("missing plugin ID");
  const auto most = core::parse_integer<std::int64_t>(query.get("per_page").value_or("0"));
  if (!most || *most < 0) return core::invalid("Expect a number for `per_page` query string parameter");
  request.max_entries = *most;
  request.next_token = query.get("next_token").value_or("");
  return request;
}

void ask_controller(const Call& call, ChangeCsiVolume request, Secrets secrets, Answered then) {
  request.operation = CsiOperation::list;
  const auto name = request.volume.id = net::secure::random_uuid();
  const auto forget = [call, name, secret = !secrets.empty()] {
    if (secret) forget_secrets(call, {.id = name}, [] {});
  };
  const auto over = [call, name, forget] {
    forget_listing(call, name);
    forget();
  };
  keep_secrets(call, {.id = name}, std::move(secrets), [=] {
    call.submit(request, [=](const core::Result<core::server::Answer>& asked) {
      if (asked.ok()) return await_listing(call, name, controller_deadline(call), {}, over, then);
      forget();
      call.fail(asked.error());
    });
  });
}

}  // namespace agent::http
