// SPDX-License-Identifier: MPL-2.0
#include "agent/client/task_hooks.h"

#include <utility>

#include "agent/addresses/template.h"
#include "agent/client/attachments/attached.h"
#include "agent/client/identities/token_file.h"
#include "agent/client/templates/rendering.h"
#include "core/base/limits.h"
#include "core/client/task_events.h"
#include "core/model/alloc/proxy.h"
#include "store/env_posix.h"
#include "store/replace_file.h"

namespace agent::client {
namespace {

namespace cc = core::client;

constexpr std::size_t kHookJobsMax = 65536, kHookStateBytesMax = 64 * 1024;

hooks::Settings hook_settings(const config::Config& config, bool has_vault, bool consul_logins,
                              bool rehearsal) {
  const auto& templates = config.client.templates;
  hooks::Settings settings{
      .consul_logins = consul_logins, .wait = templates.wait, .wait_bounds = templates.wait_bounds};
  if (templates.vault_default_lease_duration.count() > 0)
    settings.secret_refresh = templates.vault_default_lease_duration;
  settings.rehearsal = rehearsal;
  if (has_vault)
    settings.vault = {config.vault.jwt_auth_backend_path, config.vault.create_from_role, config.vault.ns};
  return settings;
}

core::Result<std::string> read_hook_state(const std::string& path) {
  store::PosixEnv env;
  TRY(auto file, env.open(path, store::Open::read));
  TRY(const auto size, file->size());
  return file->read_exactly(0, std::min<std::size_t>(size, kHookStateBytesMax));
}

}  // namespace

class TaskHookDriver::Step final : public SetupStep {
 public:
  Step(TaskHookDriver& driver, hooks::Stage stage, TaskSpec& spec, SetupOutlets outlets)
      : driver_(driver), task_(spec.id) {
    const auto finish =
        lifetime_.guard([this, stage, &spec, done = std::move(outlets.done)](hooks::Readiness result) {
          finished_ = true;
          if (const auto* failure = std::get_if<hooks::PrestartFailure>(&result))
            return done(SetupFailure{.error = failure->error,
                                     .recoverable = failure->recoverable,
                                     .event = cc::events::remark(failure->event_type, failure->error.detail,
                                                                 driver_.loop_.wall())});
          const auto& env = std::get<hooks::Env>(result);
          for (const auto& [name, value] : env) spec.env.set(name, value);
          if (driver_.rehearsal_) return done(std::nullopt);
          driver_.keep_env(spec, env);
          const auto mounted = stage == hooks::Stage::tokens ? mount_attachments(spec) : core::ok_status();
          done(mounted.ok() ? std::nullopt : std::optional(SetupFailure{.error = mounted.error()}));
        });
    driver_.starting_[task_] = finish;
    if (driver_.rehearsal_) driver_.rehearsed_env_.insert_or_assign(task_, spec.env);
    driver_.machine_.tell(hooks::Prestart{task_, spec.run, spec.alloc, stage});
  }
  // The cancellation is deferred: the node may be in its destructor.
  ~Step() override {
    if (driver_.rehearsed_env_.erase(task_) > 0) {
      driver_.starting_.erase(task_);
      driver_.machine_.tell(cc::TaskTransition{cc::TaskTransition::Kind::stopped, task_, nullptr});
    }
    if (finished_ || driver_.rehearsal_) return;
    driver_.starting_.erase(task_);
    driver_.machine_.tell_soon(hooks::PrestartCancelled{task_});
  }

 private:
  TaskHookDriver& driver_;
  cc::TaskId task_;
  bool finished_ = false;
  net::uv::Lifetime lifetime_;
};

TaskHookDriver::TaskHookDriver(net::uv::Loop& loop, const config::Config& config,
                               std::unique_ptr<vault::Api> vault, services::ConsulTokens* consul,
                               ServerLink& link, Gateway& servers, core::Rng rng, const core::Logger& logger,
                               bool rehearsal)
    : loop_(loop),
      vault_(std::move(vault)),
      consul_(consul),
      link_(link),
      servers_(servers),
      denied_functions_(config.client.templates.function_denylist.begin(),
                        config.client.templates.function_denylist.end()),
      log_(logger),
      rehearsal_(rehearsal),
      sources_(loop, config, servers),
      token_files_(loop, {.name = "task-tokens", .queue_max = kHookJobsMax}),
      renderings_(loop,
                  {.name = "templates", .queue_max = kHookJobsMax, .threads = core::limits::kRenderThreads}),
      machine_(
          loop, [this](hooks::Output& out) { carry_out(out); },
          hook_settings(config, vault_ != nullptr, consul != nullptr, rehearsal),
          [this](const core::AllocId& alloc, core::WallTime restarted) {
            return hooks::condition_of(node_->runner(alloc), node_->checks(alloc), restarted, loop_.wall());
          },
          rng, logger.named("task_hooks")) {}

TaskHookDriver::~TaskHookDriver() = default;

StartSteps TaskHookDriver::steps() {
  StartSteps out;
  for (auto which = cc::kFirstStartStep; which != cc::StartStep::driver; which = following(which))
    if (const auto stage = hook_stage(which)) out[which] = step(*stage);
  return out;
}

MakeStep TaskHookDriver::step(hooks::Stage stage) {
  return [this, stage](TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    const bool logs_in = stage == hooks::Stage::tokens && consul_ != nullptr &&
                         hooks::wants_consul_token(*spec.alloc, *spec.task);
    if (!logs_in && !hooks::has_hooks(*spec.task, stage)) return nullptr;
    return std::make_unique<Step>(*this, stage, spec, std::move(outlets));
  };
}

void TaskHookDriver::keep_env(const TaskSpec& spec, const HookEnv& env) {
  node_->set_hook_env(spec.id, env);
  if (spec.task->templates.empty() || env.empty()) return;
  token_files_.submit([alloc = spec.alloc, task = spec.task, dirs = spec.dirs,
                       env] { return save_token_env(*task, dirs, env); },
                      net::uv::Done<core::Unit>([log = log_, id = spec.id](const core::Status& saved) {
                        if (!saved.ok())
                          LOG(log, warn, "cannot store a task's tokens for its templates",
                              {"alloc_id", id.alloc}, {"task", id.task}, {"error", saved.error()});
                      }));
}

void TaskHookDriver::serve(NodeDriver& node) {
  node_ = &node;
  if (rehearsal_) return;
  node.follow_tasks([this](const cc::TaskTransition& transition) { machine_.tell(transition); });
  node.follow_allocs([this](const core::AllocId&, const cc::AllocRunner* runner) {
    if (runner != nullptr && runner->alloc()->job && has_attachments(*runner->alloc()->job))
      machine_.tell(hooks::AllocUpdated{runner->alloc()});
  });
  if (vault_)
    vault_health_.emplace(
        loop_, *vault_, node, log_.named("vault"),
        [this](std::optional<core::Error> fault) { machine_.tell(hooks::VaultChecked{std::move(fault)}); });
}

void TaskHookDriver::carry_out(hooks::Output& out) {
  for (const auto& call : out.calls.started)
    std::visit([&](const auto& request) { start(call.id, request); }, call.request);
  for (const auto call : out.calls.cancelled)
    if (const auto cancel = cancels_.extract(call)) cancel.mapped()();
  for (auto& input : out.to_client) node_->tell(std::move(input));
  // A setup step must not end before MakeStep has returned.
  for (auto& done : out.done)
    if (const auto step = starting_.extract(done.task))
      loop_.defer([finish = step.mapped(), result = std::move(done.result)] { finish(result); });
}

template <class T>
net::uv::Done<T> TaskHookDriver::reply(CallId call) {
  return lifetime_.guard([this, call](core::Result<T> result) {
    cancels_.erase(call);
    machine_.reply_to<hooks::Replied>(call)(std::move(result));
  });
}

// ---- tokens --------------------------------------------------------------------------------------

void TaskHookDriver::start(CallId call, const hooks::SignIdentity& request) {
  link_.sign({{request.task.alloc, request.task.task, request.name}},
             [done = reply<hooks::SignedToken>(call)](
                 const core::Result<core::server::SignedIdentities>& answer) mutable {
               if (!answer.ok()) return done(answer.error());
               if (answer->identities.size() != 1)
                 return done(hooks::SignedToken{"", "the servers run another release"});
               const auto& identity = answer->identities.front();
               done(hooks::SignedToken{identity.token, identity.refused, identity.expires});
             });
}

void TaskHookDriver::start(CallId call, const hooks::DeriveVaultToken& request) {
  link_.derive(request.task, reply<core::vault::Grant>(call));
}

void TaskHookDriver::start(CallId call, const hooks::CallVault& request) {
  vault_->send(request.request, reply<std::string>(call));
}

void TaskHookDriver::start(CallId call, const hooks::LogInToConsul& request) {
  consul_->of_task(request.task, reply<std::string>(call));
}

void TaskHookDriver::start(CallId call, const hooks::WriteToken& request) {
  token_files_.submit(
      [request, dirs = dirs_of(request.task), alloc = node_->alloc(request.task.alloc)]() -> core::Status {
        const auto* task = alloc ? cc::task_of(*alloc, request.task.task) : nullptr;
        if (task == nullptr) return core::Error{core::Errc::not_found, "the task is no longer on this node"};
        return write_token(dirs, request.path, request.token, *task);
      },
      reply<core::Unit>(call));
}

void TaskHookDriver::start(CallId call, const hooks::SaveState& request) {
  token_files_.submit(
      [request, control = dirs_of(request.task).control]() -> core::Status {
        store::PosixEnv env;
        TRY(env.make_directories(control));
        return store::replace_file(env, control + "/" + request.name, request.text);
      },
      reply<core::Unit>(call));
}

void TaskHookDriver::start(CallId call, const hooks::LoadState& request) {
  token_files_.submit(
      [path = dirs_of(request.task).control + "/" + request.name] { return read_hook_state(path); },
      reply<std::string>(call));
}

void TaskHookDriver::start(CallId call, const hooks::NotifyClient& request) {
  ASSERT(!request.inputs.empty());
  for (std::size_t i = 0; i + 1 < request.inputs.size(); ++i) node_->tell(request.inputs[i]);
  node_->ask(request.inputs.back(), lifetime_.guard([this, call] { reply<core::Unit>(call)(core::Unit{}); }));
}

// ---- attachments ---------------------------------------------------------------------------------

void TaskHookDriver::start(CallId call, const hooks::FetchAttachments& request) {
  using Contents = core::model::AttachmentContents;
  link_.ask(
      core::server::FetchAttachments{{}, {}, request.task.alloc, request.task.task}, std::chrono::minutes(1),
      [done = reply<Contents>(call)](const core::Result<core::Bytes>& body) mutable {
        body.ok() ? done(core::from_json<Contents>(*body, {.bytes = body->size()})) : done(body.error());
      });
}

void TaskHookDriver::start(CallId call, const hooks::PlaceAttachments& request) {
  if (request.running) return deliver(call, request);
  token_files_.submit(
      [request, dirs = dirs_of(request.task)] {
        return place_attachments(*cc::task_of(*request.alloc, request.task.task), dirs, request.fetched);
      },
      reply<hooks::Env>(call));
}

// Uses the threads of a task's start, so a start that follows a cancellation finds no write under way.
void TaskHookDriver::deliver(CallId call, const hooks::PlaceAttachments& request) {
  cancels_[call] = [this, call] { seedings_.erase(call); };
  const auto tell = [this, task = request.task](std::string type, std::string text) {
    node_->tell_soon(cc::TaskRemark{task, std::move(type), std::move(text)});
  };
  const auto seeded = [this, call, request](const std::optional<SetupFailure>& failure) {
    end_delivery(call, request, failure ? core::Status(failure->error) : core::ok_status());
  };
  const auto seed = [this, call, request, tell, seeded](const core::Status& updated) {
    if (!cancels_.contains(call)) return;
    if (!updated.ok()) return end_delivery(call, request, updated);
    auto step = node_->seed_again(request.alloc, request.task.task, {tell, seeded});
    if (!step) return seeded(std::nullopt);
    seedings_[call] = std::move(step);
  };
  token_files_.submit(
      [request, dirs = dirs_of(request.task)] {
        return update_attachments(*cc::task_of(*request.alloc, request.task.task), dirs, request.fetched);
      },
      net::uv::Done<core::Unit>(lifetime_.guard(seed)));
}

// An attempt that only lacks the contents is not over yet, so it is not recorded.
void TaskHookDriver::end_delivery(CallId call, const hooks::PlaceAttachments& request,
                                  const core::Status& outcome) {
  loop_.defer(lifetime_.guard([this, call] { seedings_.erase(call); }));  // it may be executing this call
  token_files_.submit(
      [request, outcome, dirs = dirs_of(request.task)]() -> core::Result<hooks::Env> {
        if (!outcome.ok() && !request.fetched && outcome.error().code == core::Errc::not_found)
          return outcome.error();
        const auto& task = *cc::task_of(*request.alloc, request.task.task);
        const auto recorded = record_delivery(
            dirs, {core::model::mounted_revisions(task), outcome.ok() ? "" : outcome.error().detail});
        TRY(outcome);
        TRY(recorded);
        return hooks::Env();
      },
      reply<hooks::Env>(call));
}

// ---- templates -----------------------------------------------------------------------------------

void TaskHookDriver::start(CallId call, const hooks::QuerySource& request) {
  if (!request.login) {
    cancels_[call] = sources_.send(request, node_->node(), "", reply<hooks::SourceData>(call));
    return;
  }
  cancels_[call] = [] {};
  consul_->of_task(
      *request.login, lifetime_.guard([this, call, request](const core::Result<std::string>& token) {
        if (!cancels_.contains(call)) return;
        auto done = reply<hooks::SourceData>(call);
        if (!token.ok()) return done(token.error());
        cancels_[call] = sources_.send(request, node_->node(), *token,
                                       [this, done = std::move(done),
                                        token = *token](const core::Result<hooks::SourceData>& data) mutable {
                                         if (!data.ok() && discovery::is_unknown_token(data.error()))
                                           consul_->lost(token);
                                         done(data);
                                       });
      }));
}

void TaskHookDriver::start(CallId call, const hooks::RenderTemplates& request) {
  const auto env = rehearsal_ ? rehearsed_env_.at(request.task)
                              : node_->env_for_templates(request.alloc, request.task.task);
  const auto wanted = std::make_shared<char>();
  cancels_[call] = [wanted] {};
  TemplateJob job{.templates = cc::task_of(*request.alloc, request.task.task)->templates,
                  .dirs = dirs_of(request.task),
                  .outside = {.now = loop_.wall()},
                  .denied = denied_functions_,
                  .done = request.final,
                  .running_since = request.running_since,
                  .abandoned = [weak = std::weak_ptr(wanted)] { return weak.expired(); },
                  .writes = request.writes,
                  .keeps_copies = !rehearsal_ && core::model::is_proxy(*request.alloc)};
  job.uses_copies = job.keeps_copies && node_->is_alone();
  for (auto& file : job.templates) {
    file.source = env.replace(file.source);
    // Only `secret` blocks have no destination.
    if (auto replaced = env.replace(file.destination); !replaced.empty())
      file.destination = std::move(replaced);
  }
  job.outside.environment.insert(env.variables().begin(), env.variables().end());
  job.outside.environment.insert(env.node_facts().begin(), env.node_facts().end());
  job.outside.addresses = [](const std::string& text) {
    return addresses::render(text, addresses::this_host());
  };
  renderings_.submit([job = std::move(job), known = request.known] { return render_files(job, known); },
                     reply<hooks::RenderedFiles>(call));
}

void TaskHookDriver::start(CallId call, const hooks::RunScript& request) {
  auto done = reply<hooks::ScriptExit>(call);
  const auto alloc = node_->alloc(request.task.alloc);
  if (!alloc) return done(core::Error{core::Errc::not_found, "the task is no longer on this node"});
  const auto env = node_->env(alloc, request.task.task);
  InsideCommand command{
      .words = {env.replace(request.script.command)}, .env = {}, .timeout = request.script.timeout};
  for (const auto& argument : request.script.args) command.words.push_back(env.replace(argument));
  auto run = node_->run_inside(request.task, std::move(command), [this, call](const CommandEnd& end) {
    loop_.defer(lifetime_.guard([this, call] { scripts_.erase(call); }));  // it is executing this callback
    reply<hooks::ScriptExit>(call)(hooks::ScriptExit{end.exit_code, end.timed_out});
  });
  if (!run.ok()) return done(run.error());
  scripts_[call] = std::move(*run);
}

void TaskHookDriver::start(CallId call, const hooks::TakeTurn& request) {
  servers_.command(
      core::server::TakeTurn{.node = node_->node().id,
                             .secret_id = node_->node().secret_id,
                             .alloc = request.alloc,
                             .has_one = request.held,
                             .over = request.done},
      [done = reply<core::Unit>(call)](const core::Result<core::server::Answer>& answer) mutable {
        done(answer.ok() ? core::ok_status() : core::Status(answer.error()));
      });
}

void TaskHookDriver::on_consul(bool present) { machine_.tell(hooks::ConsulDetected{present}); }

}  // namespace agent::client
