// SPDX-License-Identifier: MPL-2.0
// The steps of core/features/volumes/client/backups/io.h.
#include "agent/client/alloc_dir/volumes.h"
#include "agent/client/networks/program.h"
#include "agent/client/posix.h"
#include "agent/features/volumes/client/backups/backup_role.h"
#include "agent/features/volumes/client/backups/task_streams.h"
#include "core/features/volumes/client/snapshots/staging.h"

namespace agent::client {
namespace {

using BackupResponse = core::client::backups::Response;

struct ProbedNode {
  core::client::backups::Repository repository;
  bool sparse = false;
};

// Adds the Landlock rules for restic's cache, its temporary files and a local repository.
void allow_repository(ResticCommand& command, const core::model::BackupOrder& order,
                      const std::string& state) {
  command.rules.push_back("w:" + state + "/cache");
  command.rules.push_back("w:" + state + "/tmp");
  if (const auto directory = repository_directory(order); !directory.empty())
    command.rules.push_back("w:" + directory);
}

}  // namespace

// The servers' path is outdated when an operator has moved the node's volumes.
paths::Place BackupRole::place_of(const Work& work) const {
  const auto& volume = work.order->volume;
  const auto& node = node_->node();
  if (volume.is_mkdir()) return {options_.volumes.volumes + "/" + volume.id, ""};
  const auto offered = node.host_volumes.find(volume.name);
  return place_of_host_volume(offered != node.host_volumes.end() && offered->second.id == volume.id
                                  ? offered->second.path
                                  : volume.host_path,
                              node);
}

template <class Job>
core::Status BackupRole::on_worker(net::uv::LazyWorker& worker, const Reply& reply, Job job) {
  worker.submit(
      [job = std::move(job)]() -> core::Result<BackupResponse> {
        TRY(auto value, job());
        return BackupResponse(std::move(value));
      },
      reply);
  return core::ok_status();
}

core::Result<ResticCommand> BackupRole::restic_command(
    const Work& work, const core::client::backups::ResticPaths& paths) const {
  ResticCommand command{restic_arguments(work, paths), {}};
  TRY(command.environment, repository_environment(*work.order));
  command.environment.insert(command.environment.end(), {"RESTIC_PASSWORD=" + work.password,
                                                         "RESTIC_CACHE_DIR=" + options_.state + "/cache",
                                                         "TMPDIR=" + options_.state + "/tmp"});
  return command;
}

core::Status BackupRole::run_restic(core::CallId call, const Work& work, const ResticCommand& command,
                                    const Reply& reply) {
  TRY(const std::shared_ptr<ResticProcess> process,
      ResticProcess::start(loop_, command, [work, reply](const auto& end) {
        end.ok() ? reply(restic_result(work, *end)) : reply(end.error());
      }));
  running_[call] = process;
  if (const auto& run = work.order->run.id; holds_.contains(run)) held_passes_[run] = process;
  return core::ok_status();
}

core::Status BackupRole::probe(const Work& work, const Reply& reply) {
  BackupPlaces places{options_.allowed, options_.volumes.reserved};
  places.reserved.push_back(options_.volumes.volumes);
  waits_.submit(
      [order = work.order, places, state = options_.state]() -> core::Result<ProbedNode> {
        ProbedNode out;
        TRY(const auto program, find_restic());
        TRY(const auto version, run_program({program, "version"}, {}));
        TRY(out.sparse, core::client::backups::restic_has_sparse(version.out));
        for (const char* name : {"/cache", "/tmp"}) TRY(posix::make_directories(state + name, 0700));
        TRY(out.repository, probe_repository(*order, places));
        return out;
      },
      lifetime_.guard([this, reply](const core::Result<ProbedNode>& found) {
        if (!found.ok()) return reply(found.error());
        sparse_ = found->sparse;
        reply(BackupResponse(found->repository));
      }));
  return core::ok_status();
}

// The snapshot has the volume's directory itself, with its owner and mode, also if it is empty.
core::Status BackupRole::save_files(core::CallId call, const Work& work, const Reply& reply) {
  TRY(const auto directory,
      paths::exact_path(work.of_snapshot
                            ? tools_.disk->pool().frozen(work.order->run.id, work.order->volume.id)
                            : place_of(work),
                        paths::Links::follow));
  const auto [above, name] = paths::split_last(directory);
  TRY(auto command, restic_command(work, {.source = name}));
  command.directory = above;
  command.rules = {"R:" + directory};
  allow_repository(command, *work.order, options_.state);
  // Without quiescing or a snapshot, Landlock is required: a running task could lead restic out of the volume
  // by a link. With quiescing, the last pass replaces whatever the first pass was misled into reading.
  const auto& policy = work.order->policy();
  if (policy.quiesce == core::model::Quiesce::none && !policy.by_operator && !work.of_snapshot)
    command.rules.emplace_back("!");
  return run_restic(call, work, command, reply);
}

core::Status BackupRole::save_dump(core::CallId call, const Work& work, const Reply& reply) {
  TRY(auto restic, restic_command(work, {}));
  const RemoteCommand command{.task = work.tasks.at(0),
                              .words = work.order->policy().command,
                              .from = "a backup",
                              .has_secrets = true};
  TRY(running_[call],
      dump_from_task(
          loop_, *node_, command, std::move(restic), [work, reply](const auto& end, std::uint64_t bytes) {
            const auto result = end.ok() ? restic_result(work, *end) : end.error();
            if (!result.ok()) return reply(result);
            for (const auto& made : std::get<core::client::backups::Snapshots>(*result))
              if (made.bytes != bytes)
                return reply(core::Error{core::Errc::io, "restic has not saved all of the command's output"});
            reply(result);
          }));
  return core::ok_status();
}

// The entry in running_ shows whether the call is still wanted when the workplace is ready.
core::Status BackupRole::fetch(core::CallId call, const Work& work, const Reply& reply) {
  struct Target {
    std::string path;
    std::shared_ptr<paths::Descriptor> file;
  };
  const auto prepare = [files = files_of(work),
                        kind = work.order->run.backup.kind]() -> core::Result<Target> {
    if (kind == core::model::BackupKind::files) {
      TRY(auto path, files.begin_files());
      return Target{std::move(path), nullptr};
    }
    TRY(auto file, files.begin_dump());
    return Target{"", std::make_shared<paths::Descriptor>(std::move(file))};
  };
  const auto run = [this, call, work, reply](const core::Result<Target>& target) -> core::Status {
    if (!target.ok()) return target.error();
    TRY(auto command, restic_command(work, {.target = target->path, .sparse = sparse_}));
    if (target->file) command.output = target->file->number();
    if (!target->file) command.rules = {"W:" + target->path};
    allow_repository(command, *work.order, options_.state);
    return run_restic(call, work, command, reply);
  };
  running_[call] = nullptr;
  disk_.submit(prepare, lifetime_.guard([this, call, run, reply](const core::Result<Target>& target) {
    if (!running_.contains(call)) return;
    if (const auto started = run(target); !started.ok()) reply(started.error());
  }));
  return core::ok_status();
}

core::Status BackupRole::shelve(const Work& work, const Reply& reply) {
  using core::client::backups::Switched;
  const auto& order = *work.order;
  auto target = *order.run.extracts;
  if (order.run.backup.kind == core::model::BackupKind::dump)
    target.path = "dump";  // it can never be the volume
  const auto entry = core::client::snapshots::staged_entry({order.volume, order.run.backup.time}, target,
                                                           order.run.node, order.run.id, loop_.wall());
  const auto job = [files = files_of(work), entry, disk = tools_.disk]() -> core::Result<Switched> {
    if (!core::client::snapshots::find_entry(*disk, {entry.volume.ns, entry.copy_of}, entry.id).ok()) {
      TRY(const auto directory, files.extracted());
      TRY(disk->shelve(entry, directory));
    }
    return Switched{"", entry.id};
  };
  tools_.worker.submit(job, lifetime_.guard([this, reply](core::Result<Switched> done) {
    done.ok() ? reply(BackupResponse(std::move(*done))) : reply(done.error());
    tools_.on_trashed();
  }));
  return core::ok_status();
}

core::Status BackupRole::exchange(const Work& work, const Reply& reply) {
  return on_worker(disk_, reply,
                   [files = files_of(work), order = work.order, disk = tools_.disk, now = loop_.wall()] {
                     core::client::volumes::Copies copies(*disk, now);
                     return files.replaces_directory()
                                ? copies.replace(*order, std::bind_front(&RestoreFiles::rename_to, files))
                                : copies.rewrite(*order, std::bind_front(&RestoreFiles::exchange, files));
                   });
}

core::Status BackupRole::keep(core::CallId call, const Work& work, const Reply& reply) {
  const auto& order = *work.order;
  running_[call] = nullptr;
  go_on_keeping(call,
                std::make_shared<PresentData>(
                    tools_.disk, place_of(work), files_of(work),
                    core::client::snapshots::overwritten_entry(order.volume, order.run.id, loop_.wall())),
                reply);
  return core::ok_status();
}

void BackupRole::go_on_keeping(core::CallId call, const std::shared_ptr<PresentData>& data,
                               const Reply& reply) {
  disk_.submit([data] { return data->advance(); },
               lifetime_.guard([this, call, data, reply](const core::Result<bool>& complete) {
                 if (complete.ok() && *complete) tools_.on_trashed();
                 if (!running_.contains(call)) return;
                 if (!complete.ok()) return reply(complete.error());
                 if (!*complete) return go_on_keeping(call, data, reply);
                 reply(BackupResponse(core::client::backups::Switched{"", data->path()}));
               }));
}

core::Status BackupRole::feed(core::CallId call, const Work& work, const Reply& reply) {
  using Dump = std::shared_ptr<paths::Descriptor>;
  const auto run = [this, call, work, reply](const core::Result<Dump>& dump) -> core::Status {
    if (!dump.ok()) return dump.error();
    const RemoteCommand command{.task = work.tasks.at(0),
                                .words = work.order->policy().restore_command,
                                .from = "a restore",
                                .has_secrets = true};
    TRY(running_[call],
        feed_to_task(loop_, *node_, command, std::move(**dump), waits_, [reply](const core::Status& fed) {
          fed.ok() ? reply(BackupResponse()) : reply(fed.error());
        }));
    return core::ok_status();
  };
  running_[call] = nullptr;
  disk_.submit(
      [files = files_of(work)]() -> core::Result<Dump> {
        TRY(auto file, files.take_dump());
        return std::make_shared<paths::Descriptor>(std::move(file));
      },
      lifetime_.guard([this, call, run, reply](const core::Result<Dump>& dump) {
        if (!running_.contains(call)) return;
        if (const auto started = run(dump); !started.ok()) reply(started.error());
      }));
  return core::ok_status();
}

core::Status BackupRole::start(core::CallId call, const Work& work, const Reply& reply) {
  using core::client::backups::Step;
  const auto& order = work.order;
  switch (work.step) {
    case Step::confirm:
      tools_.with_copies([order](auto copies) { return copies.confirm(order->volume); },
                         machine_.reply_to<core::client::backups::Replied>(call));
      return core::ok_status();
    case Step::probe:
      return probe(work, reply);
    case Step::list:
    case Step::init:
    case Step::unlock:
    case Step::check:
    case Step::mark:
    case Step::forget: {
      TRY(const auto command, restic_command(work, {}));
      return run_restic(call, work, command, reply);
    }
    case Step::store_key:
      return on_worker(waits_, reply, [work] { return store_own_files(work); });
    case Step::find_users:
      reply(BackupResponse(users_of(order->volume)));
      return core::ok_status();
    case Step::snapshot:
      return on_worker(disk_, reply, [disk = tools_.disk, order] {
        return disk->pool().freeze(order->run.id, order->volume.id);
      });
    case Step::sync:
      return on_worker(waits_, reply, [place = place_of(work)] { return sync_volume(place); });
    case Step::touch:
      return on_worker(waits_, reply, [place = place_of(work), since = work.since] {
        return touch_recent_files(place, since);
      });
    case Step::first_pass:
    case Step::last_pass:
      return save_files(call, work, reply);
    case Step::dump:
      return save_dump(call, work, reply);
    case Step::hold:
      holds_[order->run.id] = order;
      break;
    case Step::pause:
      TRY(pause(work));
      break;
    case Step::stop:
      for (const auto& task : work.tasks)
        node_->tell_soon(core::client::RestartAsked{task.alloc, task.task,
                                                    "Stopped for a backup of volume " + order->volume.name});
      break;
    case Step::look:
      return on_worker(disk_, reply, [files = files_of(work)] { return files.look(); });
    case Step::fetch:
      return fetch(call, work, reply);
    case Step::seal:
      return on_worker(disk_, reply, [files = files_of(work)] { return files.seal(); });
    case Step::discard:
      return on_worker(disk_, reply, [files = files_of(work)] { return files.discard(); });
    case Step::shelve:
      return shelve(work, reply);
    case Step::exchange:
      return exchange(work, reply);
    case Step::keep:
      return keep(call, work, reply);
    case Step::feed:
      return feed(call, work, reply);
  }
  reply(BackupResponse());
  return core::ok_status();
}

}  // namespace agent::client
