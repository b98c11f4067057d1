// SPDX-License-Identifier: MPL-2.0
// Snapshots of volumes. They are in the storage of a plugin; the servers keep nothing about them.
#include <utility>

#include "agent/http/request_body.h"
#include "agent/http/routes.h"
#include "agent/http/volumes/controller_requests.h"

namespace agent::http {
namespace {

using core::server::CsiListing;
using core::server::CsiSnapshot;
using core::server::CsiVerb;

struct SnapshotBody : CsiSnapshot {
  Secrets secrets;
  template <class Visit>
  static void fields(Visit&& visit) {
    CsiSnapshot::fields(visit);
    visit("Secrets", &SnapshotBody::secrets);
  }
};
struct SnapshotsBody {
  std::vector<SnapshotBody> snapshots;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Snapshots", &SnapshotsBody::snapshots);
  }
};
struct SnapshotList {
  std::vector<CsiSnapshot> snapshots;
  std::string next_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Snapshots", &SnapshotList::snapshots);
    visit("NextToken", &SnapshotList::next_token);
  }
};

// The members of the source volume that its controller needs.
struct Source {
  std::string external_id, plugin_id;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ExternalID", &Source::external_id);
    visit("PluginID", &Source::plugin_id);
  }
};

// Takes snapshots one after the other, and stops at the first failure.
class Taking : public std::enable_shared_from_this<Taking> {
 public:
  Taking(const Call& call, std::vector<SnapshotBody> wanted) : call_(call), wanted_(std::move(wanted)) {}

  void next() {
    if (taken_.size() == wanted_.size()) return finish();
    const auto self = shared_from_this();
    core::server::Query query{.request = cs::GetCsiVolume{now().source_id}, .ns = call_.ns()};
    call_.gateway().query(std::move(query), [self](const core::Result<core::server::QueryAnswer>& answer) {
      if (!answer.ok()) return self->call_.fail(answer.error());
      if (!answer->json)
        return self->call_.fail(404, "no such volume " + core::quoted(self->now().source_id));
      const auto source = core::from_json<Source>(*answer->json);
      source.ok() ? self->take(*source) : self->call_.fail(source.error());
    });
  }

 private:
  const SnapshotBody& now() const { return wanted_[taken_.size()]; }

  void take(const Source& source) {
    core::server::ChangeCsiVolume request;
    request.verb = CsiVerb::create_snapshot;
    request.volume.plugin_id = source.plugin_id;
    request.snapshot = now();
    request.snapshot.external_source_id = source.external_id;
    const auto self = shared_from_this();
    read_secrets(call_, {call_.ns(), now().source_id}, [self, request](Secrets stored) {
      auto secrets = self->now().secrets;
      secrets.merge(stored);
      ask_controller(self->call_, request, std::move(secrets),
                     [self](CsiListing made, core::Index index) { self->took(std::move(made), index); });
    });
  }

  void took(CsiListing made, core::Index index) {
    if (made.snapshots.empty()) return call_.fail(500, "the plugin's response has no snapshot ID");
    auto snapshot = std::move(made.snapshots.front());
    snapshot.source_id = now().source_id;
    snapshot.plugin_id = made.plugin_id;
    snapshot.name = now().name;
    snapshot.parameters = now().parameters;
    taken_.push_back(std::move(snapshot));
    index_ = index;
    next();
  }

  void finish() { call_.ok(core::to_json(SnapshotList{std::move(taken_), ""}), index_); }

  Call call_;
  std::vector<SnapshotBody> wanted_;
  std::vector<CsiSnapshot> taken_;
  core::Index index_;
};

}  // namespace

core::Status create_volume_snapshots(const Call& call) {
  TRY(auto body, body_as<SnapshotsBody>(call));
  if (body.snapshots.empty()) return core::invalid("missing snapshot: expected {\"Snapshots\": [...]}");
  for (const auto& snapshot : body.snapshots)
    if (snapshot.source_id.empty()) return core::invalid("a snapshot needs a SourceVolumeID");
  std::make_shared<Taking>(call, std::move(body.snapshots))->next();
  return core::ok_status();
}

core::Status delete_volume_snapshot(const Call& call) {
  TRY(auto request, listing_command(call, CsiVerb::remove_snapshot));
  request.snapshot.id = call.request().query.get("snapshot_id").value_or("");
  if (request.snapshot.id.empty()) return core::invalid("missing snapshot ID");
  TRY(auto secrets, secrets_in_header(call));
  ask_controller(call, std::move(request), std::move(secrets),
                 [call](const CsiListing&, core::Index index) { call.ok_empty(index); });
  return core::ok_status();
}

core::Status list_volume_snapshots(const Call& call) {
  TRY(auto request, listing_command(call, CsiVerb::list_snapshots));
  TRY(auto secrets, secrets_in_header(call));
  ask_controller(call, std::move(request), std::move(secrets), [call](CsiListing found, core::Index index) {
    for (auto& snapshot : found.snapshots) snapshot.plugin_id = found.plugin_id;
    call.ok(core::to_json(SnapshotList{std::move(found.snapshots), std::move(found.next_token)}), index);
  });
  return core::ok_status();
}

}  // namespace agent::http
