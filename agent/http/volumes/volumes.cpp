// SPDX-License-Identifier: MPL-2.0
// Volumes of storage plugins (CSI), and the plugins. A request that needs the controller is answered once the
// controller has finished or failed.
#include <algorithm>
#include <optional>
#include <utility>

#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "agent/http/volumes/controller_requests.h"
#include "core/base/text/integer.h"
#include "core/model/access/variable.h"
#include "core/model/volume/csi_rules.h"
#include "core/server/commands/csi_work.h"
#include "core/server/queries/view_answers.h"
#include "net/secure/keys.h"

namespace agent::http {
namespace {

namespace model = core::model;
using core::Errc;
using core::Error;
using core::server::Ask;
using core::server::CsiWish;
using core::server::QueryAnswer;

struct VolumeBody : model::CsiVolume {
  Secrets secrets;
  template <class Visit>
  static void fields(Visit&& visit) {
    CsiVolume::fields(visit);
    visit("Secrets", &VolumeBody::secrets);
  }
};
struct VolumesBody {
  std::vector<VolumeBody> volumes;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &VolumesBody::volumes);
  }
};
// The members of a volume that are read while its controller works.
struct Progress {
  model::CsiVolumeState state = model::CsiVolumeState::ready;
  std::string failure;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("State", &Progress::state);
    visit("Failure", &Progress::failure);
  }
};

bool is_under_way(model::CsiVolumeState state) {
  return state == model::CsiVolumeState::creating || state == model::CsiVolumeState::validating ||
         state == model::CsiVolumeState::deleting;
}

// Called with the volume's JSON once no controller is working on it; null if the volume is gone.
using Settled = std::function<void(const core::Result<QueryAnswer>&)>;
void await_controller(const Call& call, const std::string& ns, const std::string& id, core::Instant until,
                      core::Index seen, Settled then) {
  core::server::Query query;
  query.ask = Ask::csi_volume;
  query.ns = ns;
  query.id = id;
  query.min_index = seen.value;
  query.wait = kLookAfter;
  call.gateway().query(std::move(query), [=](const core::Result<QueryAnswer>& answer) {
    if (!answer.ok() || !answer->json) return then(answer);
    const auto now = core::from_json<Progress>(*answer->json);
    if (!now.ok() || !is_under_way(now->state)) return then(answer);
    if (call.api().streams.loop.now() >= until)
      return then(Error{Errc::timeout, "the controller has not answered yet: volume " + id + " is still " +
                                           std::string(core::to_word(now->state))});
    await_controller(call, ns, id, until, answer->index, then);
  });
}

// What a request finds of a volume before it changes anything.
struct VolumeBefore {
  std::optional<model::CsiVolume> stored;
  Secrets secrets;
  bool has_controller = false;  // the plugin has a healthy one
};
struct Controllers {
  std::int64_t healthy = 0;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("ControllersHealthy", &Controllers::healthy);
  }
};

// `plugin`: empty for that of the stored volume. A failure is answered to the client.
void read_before(const Call& call, const VolumeName& volume, const std::string& plugin,
                 const std::function<void(VolumeBefore)>& then) {
  const auto with_volume = [=](const std::optional<model::CsiVolume>& stored) {
    core::server::Query query;
    query.ask = Ask::csi_plugin;
    query.id = plugin.empty() && stored ? stored->plugin_id : plugin;
    call.gateway().query(std::move(query), [=](const core::Result<QueryAnswer>& found) {
      if (!found.ok()) return call.fail(found.error());
      const auto controllers = core::from_json<Controllers>(found->json ? *found->json : "{}");
      const bool healthy = controllers.ok() && controllers->healthy > 0;
      read_secrets(call, volume, [=](Secrets secrets) { then({stored, std::move(secrets), healthy}); });
    });
  };
  core::server::Query query;
  query.ask = Ask::record;
  query.kind = model::RecordKind::csi_volume;
  query.id = model::csi_key(volume.ns, volume.id).name;
  call.gateway().query(std::move(query), [call, with_volume](const core::Result<QueryAnswer>& found) {
    if (!found.ok()) return call.fail(found.error());
    if (!found->json) return with_volume(std::nullopt);
    const auto stored = core::from_json<model::CsiVolume>(*found->json);
    stored.ok() ? with_volume(*stored) : call.fail(stored.error());
  });
}

// ---- register and create -------------------------------------------------------------------------

// Registers or creates volumes one after the other, and stops at the first failure.
//
// A volume that is refused stays as it was. The secrets of an existing one are replaced only once the leader
// has accepted it, unless its controller needs them to validate it; if that refuses, they are put back.
class Enrolment : public std::enable_shared_from_this<Enrolment> {
 public:
  Enrolment(const Call& call, std::vector<VolumeBody> volumes, bool create)
      : call_(call), volumes_(std::move(volumes)), create_(create) {}

  void next() {
    if (at_ == volumes_.size()) return finish();
    read_before(call_, name(), volumes_[at_].plugin_id, [self = shared_from_this()](VolumeBefore before) {
      self->before_ = std::move(before);
      self->secrets_replaced_ = false;
      self->needs_secrets_first() ? self->replace_secrets([self] { self->enrol(); }) : self->enrol();
    });
  }

 private:
  VolumeName name() const { return {volumes_[at_].ns, volumes_[at_].id}; }

  bool needs_secrets_first() const {
    const auto& stored = before_.stored;
    if (!stored) return true;
    return before_.has_controller &&
           (create_ ? stored->state == model::CsiVolumeState::failed : stored->claims.empty());
  }

  void replace_secrets(Next then) {
    auto secrets = std::exchange(volumes_[at_].secrets, {});
    secrets_replaced_ = secrets_replaced_ || !secrets.empty();
    keep_secrets(call_, name(), std::move(secrets), std::move(then));
  }

  void enrol() {
    const auto self = shared_from_this();
    core::server::ChangeCsiVolume command;
    command.wish = create_ ? CsiWish::create : CsiWish::enroll;
    command.volume = volumes_[at_];
    call_.submit(std::move(command), [self](const core::Result<core::server::Answer>& done) {
      if (!done.ok()) return self->give_up(done.error(), false);
      self->index_ = done->index;
      self->replace_secrets([self] {
        self->await([self](const core::Result<QueryAnswer>& settled) { self->settled(settled); });
      });
    });
  }

  void await(Settled then) {
    await_controller(call_, name().ns, name().id, patience(call_), {}, std::move(then));
  }

  void settled(const core::Result<QueryAnswer>& answer) {
    if (!answer.ok()) return call_.fail(answer.error());
    if (!answer->json) return call_.fail(500, "the volume was deregistered meanwhile");
    const auto now = core::from_json<Progress>(*answer->json);
    if (now.ok() && now->state == model::CsiVolumeState::failed)
      return give_up({Errc::rejected, "volume " + volumes_[at_].id + ": " + now->failure}, true);
    made_.push_back(*answer->json);
    ++at_;
    next();
  }

  // `stored`: the leader has accepted the volume, and its controller has not.
  void give_up(const Error& why, bool stored) {
    const auto self = shared_from_this();
    const auto fail = [self, why] { self->call_.fail(why); };
    const auto undo = [self, stored, fail] { stored ? self->restore_volume(fail) : fail(); };
    secrets_replaced_ ? restore_secrets(call_, name(), before_.secrets, undo) : undo();
  }

  void restore_volume(const Next& then) {
    const auto& stored = before_.stored;
    if (stored && stored->state == model::CsiVolumeState::failed) return then();
    core::server::ChangeCsiVolume command;
    command.wish = stored ? CsiWish::enroll : CsiWish::deregister;
    command.volume = stored.value_or(volumes_[at_]);
    call_.submit(std::move(command),
                 [self = shared_from_this(), then](const core::Result<core::server::Answer>&) {
                   self->await([then](const core::Result<QueryAnswer>&) { then(); });
                 });
  }

  void finish() {
    std::string all;
    for (const auto& one : made_) all += (all.empty() ? "" : ",") + one;
    call_.ok("{\"Volumes\":[" + all + "],\"Warnings\":\"\",\"Index\":" + core::to_string(index_) + "}",
             index_);
  }

  Call call_;
  std::vector<VolumeBody> volumes_;
  bool create_;
  std::size_t at_ = 0;
  VolumeBefore before_;  // of the current volume
  bool secrets_replaced_ = false;
  core::Index index_;
  std::vector<std::string> made_;
};

core::Result<std::vector<VolumeBody>> volumes_in(const Call& call) {
  TRY(const auto document, call.body());
  VolumesBody body;
  TRY(core::decode(document.root(), body));
  if (body.volumes.empty()) return core::invalid("missing volume: expected {\"Volumes\": [...]}");
  for (auto& volume : body.volumes) {
    if (volume.id.empty() && body.volumes.size() == 1) volume.id = call.id();
    if (volume.ns.empty() || volume.ns == "default") volume.ns = call.ns();
    if (volume.ns == "*") return core::invalid("a volume is in one namespace: \"*\" is none");
    volume.state = {};
    volume.claims.clear();
  }
  return std::move(body.volumes);
}

void enrol(const Call& call, bool create) {
  auto volumes = volumes_in(call);
  if (!volumes.ok()) return call.fail(volumes.error());
  for (const auto& volume : *volumes) {
    if (!call.permits(volume.ns)) return;
    if (const auto fits = model::validate(volume, create); !fits.ok()) return call.fail(fits.error());
  }
  std::make_shared<Enrolment>(call, std::move(*volumes), create)->next();
}

core::server::ChangeCsiVolume wish_for(const Call& call, CsiWish wish) {
  core::server::ChangeCsiVolume command;
  command.wish = wish;
  command.volume.ns = call.ns();
  command.volume.id = call.id();
  return command;
}

// `refuse` answers the client if the volume is not deleted.
void remove_from_storage(const Call& call, const std::function<void(const Error&)>& refuse) {
  call.submit(wish_for(call, CsiWish::remove), [call,
                                                refuse](const core::Result<core::server::Answer>& asked) {
    if (!asked.ok()) return refuse(asked.error());
    await_controller(
        call, call.ns(), call.id(), patience(call), {},
        [call, refuse, index = asked->index](const core::Result<QueryAnswer>& settled) {
          if (!settled.ok()) return call.fail(settled.error());
          if (!settled->json)
            return forget_secrets(call, {call.ns(), call.id()}, [call, index] { call.ok_empty(index); });
          const auto now = core::from_json<Progress>(*settled->json);
          refuse({Errc::rejected, "volume " + call.id() +
                                      " was not deleted: " + (now.ok() ? now->failure : now.error().detail)});
        });
  });
}

// Whether the leader would ask the controller to delete it.
bool is_deletable(const VolumeBefore& before) {
  const auto& stored = before.stored;
  return stored && before.has_controller && stored->state != model::CsiVolumeState::creating &&
         std::all_of(stored->claims.begin(), stored->claims.end(),
                     [](const auto& claim) { return claim.second.state == model::CsiClaimState::failed; });
}

// There are only plugins of type "csi". For "host" the list is empty.
bool is_csi(const Call& call, std::string_view what) {
  const auto type = call.request().query.get("type").value_or("");
  if (type == "csi") return true;
  if (type.empty() || type == "host")
    call.ok("[]", core::Index{1});
  else
    call.fail(404, "no " + std::string(what) + " of type " + core::quoted(type));
  return false;
}

}  // namespace

bool lists_host_volumes(const Call& call) { return call.request().query.get("type") == "host"; }

void list_volumes(const Call& call) {
  if (lists_host_volumes(call)) return list_host_volumes(call);
  auto query = call.query(Ask::csi_volumes, "");
  if (!query.ok()) return call.fail(query.error());
  if (!is_csi(call, "volumes")) return;
  const auto parameter = [&](const char* name) {
    return std::string(call.request().query.get(name).value_or(""));
  };
  query->wish = core::to_json(
      core::server::CsiVolumesWish{.plugin = parameter("plugin_id"), .node = parameter("node_id")});
  call.read(std::move(*query), "");
}

void read_volume(const Call& call) { call.read(Ask::csi_volume, call.id(), "volume not found"); }
void register_volume(const Call& call) { enrol(call, false); }
void create_volume(const Call& call) { enrol(call, true); }

void deregister_volume(const Call& call) {
  const auto force = bool_parameter(call.request(), "force", false);
  if (!force.ok()) return call.fail(force.error());
  auto command = wish_for(call, CsiWish::deregister);
  command.force = *force;
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& done) {
    if (!done.ok()) return call.fail(done.error());
    forget_secrets(call, {call.ns(), call.id()}, [call, index = done->index] { call.ok_empty(index); });
  });
}

// The request's secrets are added to the stored ones only while the controller works.
void delete_volume(const Call& call) {
  const auto given = secrets_in_header(call);
  if (!given.ok()) return call.fail(given.error());
  const auto refuse = [call](const Error& why) { call.fail(why); };
  if (given->empty()) return remove_from_storage(call, refuse);
  const VolumeName volume{call.ns(), call.id()};
  read_before(call, volume, "", [call, volume, refuse, given = *given](const VolumeBefore& before) {
    if (!is_deletable(before)) return remove_from_storage(call, refuse);
    auto all = given;
    all.insert(before.secrets.begin(), before.secrets.end());
    keep_secrets(call, volume, std::move(all), [call, volume, stored = before.secrets] {
      remove_from_storage(call, [call, volume, stored](const Error& why) {
        restore_secrets(call, volume, stored, [call, why] { call.fail(why); });
      });
    });
  });
}

void detach_volume(const Call& call) {
  const auto node = call.request().query.get("node").value_or("");
  if (node.empty()) return call.fail(400, "detach requires node ID");
  auto command = wish_for(call, CsiWish::detach);
  command.node.text = node;
  call.submit(std::move(command), [call](const core::Result<core::server::Answer>& done) {
    done.ok() ? call.ok_empty(done->index) : call.fail(done.error());
  });
}

// ---- volumes in the storage, registered or not ------------------------------------------------------

namespace {

struct ExternalVolumes {
  std::vector<core::server::CsiListed> volumes;
  std::string next_token;
  template <class Visit>
  static void fields(Visit&& visit) {
    visit("Volumes", &ExternalVolumes::volumes);
    visit("NextToken", &ExternalVolumes::next_token);
  }
};

}  // namespace

void list_external_volumes(const Call& call) {
  auto wish = listing_wish(call, core::server::CsiVerb::list);
  if (!wish.ok()) return call.fail(wish.error());
  ask_controller(call, std::move(*wish), {}, [call](core::server::CsiListing listing, core::Index index) {
    call.ok(core::to_json(ExternalVolumes{std::move(listing.volumes), std::move(listing.next_token)}), index);
  });
}

void list_plugins(const Call& call) {
  auto query = call.query(Ask::csi_plugins, "");
  if (!query.ok()) return call.fail(query.error());
  if (is_csi(call, "plugins")) call.read(std::move(*query), "");
}

// Shows the plugin's allocations only in namespaces whose jobs the asker may read.
void read_plugin(const Call& call) {
  auto query = call.query(Ask::csi_plugin, call.id());
  if (!query.ok()) return call.fail(query.error());
  if (!call.asker().free())
    query->wish = core::to_json(call.names_with(model::RecordKind::name_space, Right::read_job));
  call.read(std::move(*query), "plugin not found");
}

}  // namespace agent::http
