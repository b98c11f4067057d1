// SPDX-License-Identifier: MPL-2.0
// Volumes of storage plugins (CSI), and the plugins. A request that needs the controller is answered once the
// controller has finished or failed.
#include <utility>

#include "agent/http/controller_requests.h"
#include "agent/http/routes.h"
#include "agent/http/streams.h"
#include "core/base/integer.h"
#include "core/model/variable.h"
#include "core/server/csi_work.h"
#include "core/server/view_answers.h"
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

// ---- register and create -------------------------------------------------------------------------

// Registers or creates volumes one after the other, and stops at the first failure.
class Enrolment : public std::enable_shared_from_this<Enrolment> {
 public:
  Enrolment(const Call& call, std::vector<VolumeBody> volumes, bool create)
      : call_(call), volumes_(std::move(volumes)), create_(create) {}

  void next() {
    if (at_ == volumes_.size()) return finish();
    const auto self = shared_from_this();
    core::server::Query query;
    query.ask = Ask::csi_volume;
    query.ns = volumes_[at_].ns;
    query.id = volumes_[at_].id;
    call_.gateway().query(std::move(query), [self](const core::Result<QueryAnswer>& before) {
      if (!before.ok()) return self->call_.fail(before.error());
      self->known_ = before->json != nullptr;
      auto& volume = self->volumes_[self->at_];
      auto secrets = std::exchange(volume.secrets, {});
      self->brought_secrets_ = !secrets.empty();
      keep_secrets(self->call_, {volume.ns, volume.id}, std::move(secrets), [self] { self->enrol(); });
    });
  }

 private:
  void enrol() {
    const auto self = shared_from_this();
    core::server::ChangeCsiVolume command;
    command.wish = create_ ? CsiWish::create : CsiWish::enroll;
    command.volume = volumes_[at_];
    call_.submit(std::move(command), [self](const core::Result<core::server::Answer>& done) {
      if (!done.ok()) return self->give_up(done.error(), false);
      self->index_ = done->index;
      const auto& volume = self->volumes_[self->at_];
      await_controller(self->call_, volume.ns, volume.id, patience(self->call_), {},
                       [self](const core::Result<QueryAnswer>& settled) { self->settled(settled); });
    });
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

  // If the volume did not exist before, removes it and the secrets that came with it again.
  void give_up(const Error& why, bool stored) {
    const auto self = shared_from_this();
    if (known_) return call_.fail(why);
    const auto& volume = volumes_[at_];
    const auto forget = [self, why] {
      if (!self->brought_secrets_) return self->call_.fail(why);
      const auto& gone = self->volumes_[self->at_];
      forget_secrets(self->call_, {gone.ns, gone.id}, [self, why] { self->call_.fail(why); });
    };
    if (!stored) return forget();
    core::server::ChangeCsiVolume command;
    command.wish = CsiWish::deregister;
    command.volume.ns = volume.ns;
    command.volume.id = volume.id;
    call_.submit(std::move(command), [forget](const core::Result<core::server::Answer>&) { forget(); });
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
  bool known_ = false;            // the current volume existed before
  bool brought_secrets_ = false;  // the request has secrets for it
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

void delete_volume(const Call& call) {
  auto secrets = secrets_in_header(call);
  if (!secrets.ok()) return call.fail(secrets.error());
  const auto wish = wish_for(call, CsiWish::remove);
  const bool brought_secrets = !secrets->empty();
  const VolumeName volume{call.ns(), call.id()};
  add_secrets(call, volume, std::move(*secrets), [call, wish, brought_secrets] {
    call.submit(wish, [call, brought_secrets](const core::Result<core::server::Answer>& asked) {
      if (!asked.ok() && asked.error().code == Errc::not_found && brought_secrets)
        return forget_secrets(call, {call.ns(), call.id()}, [call, why = asked.error()] { call.fail(why); });
      if (!asked.ok()) return call.fail(asked.error());
      await_controller(
          call, call.ns(), call.id(), patience(call), {},
          [call, index = asked->index](const core::Result<QueryAnswer>& settled) {
            if (!settled.ok()) return call.fail(settled.error());
            if (!settled->json)
              return forget_secrets(call, {call.ns(), call.id()}, [call, index] { call.ok_empty(index); });
            const auto now = core::from_json<Progress>(*settled->json);
            call.fail(500, "volume " + call.id() +
                               " was not deleted: " + (now.ok() ? now->failure : now.error().detail));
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
