// SPDX-License-Identifier: MPL-2.0
#include "agent/features/images/client/depot_role.h"

#include "agent/client/drivers/oci/images/layer_ids.h"
#include "agent/client/link/peer_port.h"
#include "agent/client/paths/remove_tree.h"
#include "core/base/limits/images.h"
#include "core/features/images/server/image_commands.h"
#include "net/http/target.h"
#include "net/http/zip.h"
#include "net/rpc/answer.h"

namespace agent::client::images {
namespace {

constexpr core::Duration kDepotAnswerTime = std::chrono::seconds(30);
// After this timeout a pull continues without the login, so that tasks can restart while the servers are
// down.
constexpr core::Duration kLoginAnswerTime = std::chrono::seconds(3);

struct SupplyWait final : SetupStep {
  ~SupplyWait() override { release(); }
  std::function<void()> release;
  net::uv::Lifetime lifetime;
};

core::Result<core::Bytes> gunzipped_part(core::ByteView compressed) {
  core::Bytes out;
  net::http::Gunzip gunzip;
  TRY(gunzip.add(compressed, [&](core::ByteView piece) -> core::Status {
    out += piece;
    if (out.size() <= core::limits::kImagePieceBytesMax) return core::ok_status();
    return core::Error{core::Errc::too_large, "the part of the layer is too large"};
  }));
  TRY(gunzip.finish());
  return out;
}

}  // namespace

DepotRole::DepotRole(net::uv::Loop& loop, std::string directory, ServerLink& link,
                     std::function<net::tls::ContextPtr()> other_agents, core::Logger logger)
    : loop_(loop),
      exports_(directory + "-exports"),
      store_(std::move(directory)),
      link_(link),
      other_agents_(std::move(other_agents)),
      log_(std::move(logger)),
      writer_(loop, {.name = "image-write", .queue_max = core::limits::kImagePartsQueuedMax}),
      reader_(loop, {.name = "image-read", .queue_max = core::limits::kImagePartsQueuedMax, .threads = 4}),
      direct_(loop),
      tunneled_(loop),
      machine_(
          loop, [this](depot::Output& out) { carry_out(out); }, store_.stocked()) {
  (void)paths::remove_tree(exports_);
  link_.follow_images(
      lifetime_.guard([this](const std::string& stamp) { machine_.tell(depot::Announced{stamp}); }));
}

std::unique_ptr<SetupStep> DepotRole::get(const core::model::ImageKey& image,
                                          std::function<void(const std::string&)> progress,
                                          net::uv::Done<Supplied> done) {
  const auto ticket = ++last_ticket_;
  auto wait = std::make_unique<SupplyWait>();
  wait->release = lifetime_.guard([this, ticket] {
    waiters_.erase(ticket);
    machine_.tell_soon(depot::Release{ticket});
  });
  waiters_[ticket] = {image.ns, wait->lifetime.guard(std::move(progress)),
                      wait->lifetime.guard(std::move(done))};
  machine_.tell(depot::Need{ticket, image});
  return wait;
}

void DepotRole::login(const core::AllocId& alloc, const std::string& registry,
                      net::uv::Done<core::model::RegistryLogin> done) {
  link_.ask(core::model::FetchRegistryLogin{alloc, registry}, kLoginAnswerTime,
            [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
              done(net::rpc::decoded<core::model::RegistryLogin>(body));
            });
}

void DepotRole::find_kept(const core::AllocId& alloc, const std::string& name,
                          net::uv::Done<core::model::ImageKey> done) {
  link_.ask(core::model::FindKeptImage{alloc, name}, kLoginAnswerTime,
            [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
              if (body.ok()) return done(net::rpc::decoded<core::model::ImageKey>(body));
              const auto& error = body.error();
              if (error.code == core::Errc::not_found) return done(error);
              done(core::Error{core::Errc::unavailable, "the servers do not answer: " + error.detail});
            });
}

void DepotRole::export_with(FindExporter find) {
  exporting_.clear();
  find_exporter_ = std::move(find);
}

// The sweep that makes room is queued before the first part of the push.
void DepotRole::missing(const std::string& ns, depot::Blobs blobs, net::uv::Done<depot::Missing> done) {
  machine_.tell(depot::Uploading{ns, blobs});
  writer_.submit([store = store_, ns, blobs = std::move(blobs)] { return store.missing(ns, blobs, false); },
                 [this, done = std::move(done)](const core::Result<depot::Missing>& missing) mutable {
                   if (missing.ok() && missing->shortage > 0)
                     machine_.tell(depot::NeedRoom{missing->shortage});
                   done(missing);
                 });
}

void DepotRole::write(const std::string& ns, const core::model::ImageBlob& blob, std::uint64_t offset,
                      core::Bytes part, bool gzipped, net::uv::Done<std::uint64_t> done) {
  machine_.tell(depot::Uploading{ns, {blob}});
  writer_.submit(
      [store = store_, ns, blob, offset, part = std::move(part), gzipped]() -> core::Result<std::uint64_t> {
        if (!gzipped) return store.write(ns, blob, offset, part);
        TRY(const auto plain, gunzipped_part(part));
        return store.write(ns, blob, offset, plain);
      },
      std::move(done));
}

void DepotRole::read(const std::string& ns, const std::string& digest, std::uint64_t offset,
                     std::size_t length, net::uv::Done<core::Bytes> done) {
  reader_.submit(
      [store = store_, ns, digest, offset, length] { return store.read(ns, digest, offset, length); },
      std::move(done));
}

void DepotRole::carry_out(depot::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { begin(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled)
    if (exporting_.contains(call)) end_export(call, core::Error{core::Errc::unavailable, "cancelled"});
  for (const auto& [image, error] : out.failures)
    LOG(log_, warn, "cannot get a copy of a pushed image", {"namespace", image.ns}, {"digest", image.digest},
        {"error", error});
  for (const auto& said : out.progress)
    if (const auto waiter = waiters_.find(said.first); waiter != waiters_.end())
      loop_.defer([say = waiter->second.progress, text = said.second] { say(text); });
  for (const auto& [ticket, content] : out.ready)
    if (auto waiter = waiters_.extract(ticket))
      reader_.submit(
          [store = store_, ns = waiter.mapped().ns, got = content]() -> core::Result<Supplied> {
            if (!got.ok()) return got.error();
            TRY(check_layer_ids(std::bind_front(&BlobStore::read, &store, ns), *got));
            return Supplied{store.directory_of(ns), *got};
          },
          std::move(waiter.mapped().done));
}

template <class Answer, class Request>
void DepotRole::ask(core::CallId call, Request request) {
  link_.ask(std::move(request), kDepotAnswerTime,
            [reply = machine_.reply_to<depot::Replied>(call)](const core::Result<core::Bytes>& body) mutable {
              reply(net::rpc::decoded<Answer>(body));
            });
}

void DepotRole::begin(core::CallId call, const depot::List&) {
  ask<core::model::ListedNodeImages>(call, core::model::ListNodeImages{});
}

void DepotRole::begin(core::CallId call, const depot::Locate& request) {
  ask<core::model::LocatedImage>(call, core::model::LocateImage{request.image});
}

void DepotRole::begin(core::CallId call, const depot::Report& request) {
  ask<core::Unit>(call, core::server::ReportImage{request.image, request.error});
}

void DepotRole::begin(core::CallId call, const depot::Check& request) {
  writer_.submit([store = store_, request] { return store.missing(request.ns, request.blobs, true); },
                 machine_.reply_to<depot::Replied>(call));
}

void DepotRole::begin(core::CallId call, const depot::Sweep& request) {
  writer_.submit([store = store_, request] { return store.sweep(request.kept); },
                 machine_.reply_to<depot::Replied>(call));
}

void DepotRole::begin(core::CallId call, const depot::MeasureDisk&) {
  reader_.submit([store = store_] { return store.shortage_for_spare(); },
                 machine_.reply_to<depot::Replied>(call));
}

void DepotRole::begin(core::CallId call, const depot::ReportExport& request) {
  ask<core::Unit>(call, core::server::ReportImageExport{request.result});
}

void DepotRole::begin(core::CallId call, const depot::Export& request) {
  exporting_[call] = nullptr;
  const auto prepare = [own = export_directory(call)] { return make_export_directory(own); };
  writer_.submit(prepare, [this, call, order = request.order](const core::Status& prepared) {
    if (!exporting_.contains(call)) return;
    if (!prepared.ok()) return end_export(call, prepared.error());
    auto* const exporter = find_exporter_ ? find_exporter_(order.driver) : nullptr;
    if (exporter == nullptr)
      return end_export(call,
                        core::Error{core::Errc::unavailable, "the node lacks the driver " + order.driver});
    exporting_[call] = exporter->export_image(
        {order.ns, order.name, order.alloc, this, order.known, export_directory(call),
         store_.directory_of(order.ns), order.bytes_max},
        [this, call](const core::Result<Exported>& result) { end_export(call, result); });
  });
}

void DepotRole::end_export(core::CallId call, const core::Result<Exported>& result) {
  exporting_.erase(call);
  if (!result.ok() || !result->content)
    writer_.submit([own = export_directory(call)] { return paths::remove_tree(own); },
                   [](const core::Status&) {});
  if (!result.ok()) return machine_.tell_soon(depot::Replied{call, result.error()});
  machine_.tell_soon(depot::Replied{call, depot::Response(depot::Exported{result->digest, result->content})});
}

// An image whose layers a task would refuse is better reported now.
void DepotRole::begin(core::CallId call, const depot::Adopt& request) {
  const auto adopt = [store = store_, request, from = export_directory(request.exported)]() -> core::Status {
    const auto adopted = store.adopt(request.ns, request.content.blobs(), from);
    (void)paths::remove_tree(from);
    return adopted;
  };
  writer_.submit(adopt, [this, call, request](const core::Status& adopted) {
    reader_.submit(
        [store = store_, request, adopted]() -> core::Status {
          TRY(adopted);
          return check_layer_ids(std::bind_front(&BlobStore::read, &store, request.ns), request.content);
        },
        machine_.reply_to<depot::Replied>(call));
  });
}

void DepotRole::begin(core::CallId call, const depot::Copy& request) {
  const auto peer =
      peer_at(request.source.node, request.source.address, request.source.tokens.at(request.blob.digest),
              other_agents_ ? other_agents_() : nullptr);
  if (!peer.ok()) return store_part(call, request, peer.error());
  net::http::Outgoing outgoing;
  outgoing.target = "/v1/client/images/blob?namespace=" + net::http::percent_encode(request.ns) +
                    "&digest=" + net::http::percent_encode(request.blob.digest) +
                    "&offset=" + std::to_string(request.offset) + "&length=" + std::to_string(request.length);
  outgoing.timeout = request.timeout;
  outgoing.body_bytes_max = core::limits::kImagePieceBytesMax;
  address_to(*peer, link_, request.through_servers, outgoing);
  // Nodes behind different NATs may have the same address, so a tunneled connection is never reused.
  outgoing.only_detour = outgoing.connect_anew = request.through_servers;
  (request.through_servers ? tunneled_ : direct_)
      .send(peer->url.server, std::move(outgoing),
            [this, call, request](const core::Result<net::http::Response>& answer) {
              store_part(call, request, answer);
            });
}

// The other node is not trusted, so all its failures become Errc::unavailable. They must not be mistaken for
// errors of this node's disk.
void DepotRole::store_part(core::CallId call, const depot::Copy& request,
                           const core::Result<net::http::Response>& answer) {
  auto part = answer.ok() ? answer->body.text() : answer.error().detail;
  if (!answer.ok() || answer->status != 200 || part.size() != request.length) {
    const auto why = answer.ok() && answer->status == 200 ? "its copy has another size" : part.substr(0, 200);
    return machine_.tell(depot::Replied{call, core::Error{core::Errc::unavailable, why}});
  }
  writer_.submit(
      [store = store_, request, part = std::move(part)]() -> core::Result<depot::Copied> {
        TRY(const auto offset, store.write(request.ns, request.blob, request.offset, part, request.spare));
        return depot::Copied{offset};
      },
      machine_.reply_to<depot::Replied>(call));
}

}  // namespace agent::client::images
