// SPDX-License-Identifier: MPL-2.0
#include "agent/features/maintenance/role.h"

#include <unistd.h>

#include <cstdlib>

#include "agent/client/client_role.h"
#include "agent/client/posix.h"
#include "agent/features/ingress/client/close_proxy.h"
#include "agent/features/maintenance/package_locks.h"
#include "agent/features/maintenance/server/uploads.h"
#include "agent/process/service_manager.h"
#include "agent/server/server_role.h"
#include "core/base/text/ascii.h"
#include "core/base/version.h"
#include "core/features/maintenance/server/commands.h"
#include "core/features/maintenance/server/orders.h"

namespace agent::maintenance {
namespace {

namespace cm = core::maintenance;
namespace posix = client::posix;

constexpr const char *kJournalFile = "journal.json", *kErrorsFile = "trial-errors";
// A file is sent before its upgrade begins.
constexpr core::Duration kUploadSpared = std::chrono::hours(1);

#ifdef __aarch64__
constexpr const char* kOwnArchitecture = "arm64";
#else
constexpr const char* kOwnArchitecture = "amd64";
#endif

std::string obstacle_to_upgrades() {
  return has_launcher() || (ServiceManager(::getenv).started_us() && ::getenv("NOTIFY_SOCKET") != nullptr)
             ? ""
             : "nothing would start its old agent again; that needs -foreground, or systemd with Type=notify";
}

std::string last_words_in(const std::string& path) {
  const auto text = posix::read_file(path);
  std::string out;
  for (const auto line : core::ascii::fields(text.ok() ? std::string_view(*text) : "", "\n"))
    if (!line.starts_with("==> WARNING"))
      out += (out.empty() ? "" : " ") + std::string(line.substr(line.starts_with("==> ") ? 4 : 0));
  return out;
}

// A journal that cannot be read counts as none: the next upgrade then prepares the machine anew.
cm::Host with_disk(cm::Host host, const std::string& folder, const Programs& programs) {
  const auto text = posix::read_file(folder + "/" + kJournalFile);
  if (auto journal = text.ok() ? core::from_json<cm::Journal>(*text) : text.error(); journal.ok())
    host.journal = std::move(*journal);
  host.has_next = programs.has_next();
  host.runs_next = programs.runs_next();
  if (!host.runs_next) host.last_words = last_words_in(folder + "/" + kErrorsFile);
  host.facts.packaged = programs.is_packaged();
  host.facts.boot = posix::boot_id();
  host.facts.reboot_required = posix::exists("/run/reboot-required");
  host.installs_packages = package_manager_runs();
  host.facts.has_previous = programs.has_previous();
  return host;
}

template <class T>
net::uv::Done<T> only_status(net::uv::Done<core::Unit> done) {
  return [done = std::move(done)](const core::Result<T>& answer) mutable {
    answer.ok() ? done(core::Unit{}) : done(answer.error());
  };
}

// A server that is restarting or busy is no reason to give the upgrade up.
core::Error as_passing(core::Error error) {
  if (error.code != core::Errc::not_found) error.code = core::Errc::busy;
  return error;
}

std::unique_ptr<FeatureRole> start_maintenance_role(const AgentParts& parts, const core::Logger& logger) {
  return std::make_unique<MaintenanceRole>(parts, logger.named("maintenance"));
}

}  // namespace

extern const FeatureTable kMaintenanceAgentTable{.start_role = start_maintenance_role};

MaintenanceRole::MaintenanceRole(const AgentParts& parts, const core::Logger& logger)
    : parts_(parts),
      log_(logger),
      folder_((parts.client != nullptr ? parts.config.client.state_dir : parts.config.server.data_dir) + "/" +
              cm::kFolder),
      obstacle_(obstacle_to_upgrades()),
      machine_(parts.loop, [this](const Maintainer::Output& calls) {
        for (const auto& call : calls.started)
          std::visit(
              [&](const auto& request) { start(request, machine_.reply_to<Maintainer::Replied>(call.id)); },
              call.request);
      }) {
  if (parts.config.dev_mode || !posix::make_directories(folder_, 0700).ok()) return;
  if (auto opened = posix::open_directory(folder_); opened.ok()) open_folder_ = std::move(*opened);
  machine_.tell_soon(Maintainer::Changed{});
}

template <class Work, class T>
void MaintenanceRole::in_worker(Work work, Done<T> done) {
  if (!worker_) worker_.emplace(parts_.loop, net::uv::Worker::Options{.name = "maintenance"});
  worker_->submit_or_refuse(std::move(work), std::move(done));
}

void MaintenanceRole::start(const Maintainer::Observe&, Done<cm::Host> done) {
  reap_inherited_children();
  cm::Host host{.allowed = is_allowed(), .announced = posix::exists(folder_ + "/" + cm::kAnnouncedFile)};
  if (!host.allowed && !host.announced && !is_on_trial_) return done(host);
  host.connected = (parts_.client == nullptr || parts_.client->registered()) &&
                   (parts_.server == nullptr || parts_.server->has_leader());
  host.facts = {.name = parts_.config.node_name,
                .node = parts_.client != nullptr ? parts_.client->node().node().id : core::NodeId{},
                .server = parts_.server != nullptr ? parts_.server->id() : core::ServerId{},
                .release = std::string(core::kOwnVersion),
                .architecture = kOwnArchitecture,
                .obstacle = obstacle_};
  in_worker([host, folder = folder_,
             programs = programs_] { return core::Result<cm::Host>(with_disk(host, folder, programs)); },
            std::move(done));
}

bool MaintenanceRole::is_allowed() const { return posix::exists(folder_ + "/" + cm::kAllowedFile); }

void MaintenanceRole::delete_unused_uploads(const core::model::StateView& view) {
  std::vector<std::string> needed;
  if (const auto* campaign = cm::campaign_of(view); campaign != nullptr && campaign->active())
    for (const auto& file : campaign->request.files) needed.push_back(file.digest);
  in_worker([uploads = server::Uploads(parts_.config.server.data_dir),
             needed] { return uploads.keep_only(needed, kUploadSpared), core::ok_status(); },
            Done<core::Unit>([](const core::Status&) {}));
}

void MaintenanceRole::start(const Maintainer::AskOrder&, Done<cm::Order> done) {
  if (parts_.server != nullptr)
    return parts_.server->gateway().current_state(
        lifetime_.guard([this, done = std::move(done)](const auto& view) mutable {
          if (!view.ok()) return done(view.error());
          delete_unused_uploads(**view);
          done(cm::order_for(**view, cm::MachineStatus::machine_id({}, parts_.server->id())));
        }));
  const auto& node = parts_.client->node().node();
  const core::server::FetchMaintenanceOrder ask{node.id, node.secret_id};
  parts_.client->ask_servers(ask.kMethod, core::to_compact_json(ask),
                             [done = std::move(done)](const core::Result<core::Bytes>& body) mutable {
                               done(body.ok() ? core::from_json<cm::Order>(*body) : body.error());
                             });
}

void MaintenanceRole::start(const Maintainer::Report& report, Done<core::Unit> done) {
  if (parts_.server != nullptr)
    return parts_.server->gateway().command(core::server::ReportServerMachine{report.status, report.allowed},
                                            only_status<core::server::Answer>(std::move(done)));
  const auto& node = parts_.client->node().node();
  const core::server::ReportClientMachine command{node.id, node.secret_id, report.status, report.allowed};
  parts_.client->ask_servers(command.kMethod, core::to_compact_json(command),
                             only_status<core::Bytes>(std::move(done)));
}

void MaintenanceRole::start(const Maintainer::NoteAnnounced& note, Done<core::Unit> done) {
  in_worker(
      [note, folder = folder_]() -> core::Status {
        if (note.announced) return posix::replace_file(folder, cm::kAnnouncedFile, "", true);
        const auto path = folder + "/" + cm::kAnnouncedFile;
        return ::unlink(path.c_str()) == 0 ? core::ok_status() : posix::failure("delete " + path);
      },
      std::move(done));
}

void MaintenanceRole::start(const Maintainer::Save& save, Done<core::Unit> done) {
  if (!save.journal.failure.empty())
    LOG(log_, warn, "an order of the servers has failed", {"error", save.journal.failure});
  in_worker([text = core::to_json(save.journal),
             folder = folder_] { return posix::replace_file(folder, kJournalFile, text, true); },
            std::move(done));
}

void MaintenanceRole::fetch_piece(const std::string& digest, std::uint64_t offset, Done<core::Bytes> done) {
  if (parts_.server != nullptr)
    return in_worker([=, uploads = server::Uploads(
                             parts_.config.server.data_dir)] { return uploads.piece(digest, offset); },
                     std::move(done));
  const auto& node = parts_.client->node().node();
  const core::server::FetchProgramPiece ask{node.id, node.secret_id, digest, offset};
  parts_.client->ask_servers(ask.kMethod, core::to_compact_json(ask), std::move(done));
}

void MaintenanceRole::fetch(const Maintainer::Prepare& prepare, std::uint64_t offset,
                            Done<std::string> done) {
  if (offset >= prepare.file.bytes)
    return in_worker(
        [prepare, programs = programs_, files = parts_.config.files] {
          return programs.prepare(prepare.file, prepare.level, files);
        },
        std::move(done));
  fetch_piece(prepare.file.digest, offset,
              lifetime_.guard([=, this, done = std::move(done)](core::Result<core::Bytes> piece) mutable {
                if (!piece.ok()) return done(as_passing(piece.error()));
                if (piece->empty())
                  return done(core::Error{core::Errc::corrupt, "a server has only a part of the file"});
                Done<core::Unit> written = [=, this, next = offset + piece->size(),
                                            done = std::move(done)](const core::Status& status) mutable {
                  status.ok() ? fetch(prepare, next, std::move(done)) : done(status.error());
                };
                in_worker([offset, programs = programs_,
                           bytes = std::move(*piece)] { return programs.add_piece(offset, bytes); },
                          std::move(written));
              }));
}

void MaintenanceRole::start(const Maintainer::Restart& restart, const Done<core::Unit>&) {
  const bool on_trial = restart.trial > core::Duration::zero();
  if (std::exchange(is_on_trial_, false)) end_trial();
  parts_.loop.defer(lifetime_.guard(
      [this, next = NextProgram{on_trial ? programs_.next() : programs_.installed(), restart.trial,
                                folder_ + "/" + kErrorsFile}] { parts_.replace_program(next); }));
}

void MaintenanceRole::start(const Maintainer::Install&, Done<core::Unit> done) {
  Done<core::Unit> installed = [this, done = std::move(done)](const core::Status& status) mutable {
    if (status.ok()) {
      if (std::exchange(is_on_trial_, false)) end_trial();
      LOG(log_, info, "the new program is installed", {"path", programs_.installed()});
    }
    done(status);
  };
  in_worker([programs = programs_] { return programs.install(); }, std::move(installed));
}

void MaintenanceRole::start(const Maintainer::RestorePrevious&, Done<core::Unit> done) {
  in_worker([programs = programs_] { return programs.restore_previous(); }, std::move(done));
}

void MaintenanceRole::start(const Maintainer::DeletePrograms&, Done<core::Unit> done) {
  in_worker([programs = programs_] { return programs.delete_others(); }, std::move(done));
}

void MaintenanceRole::start(const Maintainer::InstallPackage&, Done<core::Unit> done) {
  in_worker([programs = programs_] { return programs.install_package(); }, std::move(done));
}

void MaintenanceRole::start(const Maintainer::CloseProxy& close, Done<core::Unit> done) {
  if (close.time == core::Duration::zero()) package_locks_.clear();  // no reboot comes
  if (parts_.client == nullptr) return done(core::Unit{});
  client::close_proxy(parts_.client->node(), close.time,
                      [done = std::move(done)]() mutable { done(core::Unit{}); });
}

void MaintenanceRole::start(const Maintainer::Reboot&, Done<core::Unit> done) {
  auto locks = lock_packages();
  if (!locks.ok()) return done(locks.error());
  package_locks_ = std::move(*locks);
  LOG(log_, warn, "rebooting this machine, as `nomad cluster reboot` has asked");
  in_worker(reboot_machine, std::move(done));
}

}  // namespace agent::maintenance
