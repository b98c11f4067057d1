// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/hooks_host.h"

#include "core/client/env/env.h"
#include "core/client/hooks/attachments.h"
#include "core/client/hooks/secret_blocks.h"
#include "core/model/job/derived/revisions.h"
#include "core/template/template.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/client/neighbour_checkers.h"

namespace sim::client {

namespace hooks = core::client::hooks;

HooksHost::HooksHost(Machine& machine, ClientPort client, LoginsHost& logins, hooks::ConditionOf condition,
                     bool rehearsal)
    : machine_(machine),
      client_(std::move(client)),
      logins_(logins),
      rehearsal_(rehearsal),
      timers_(machine.world),
      stepper_(
          machine.world, [this](hooks::Output& out) { carry_out(out); },
          hooks::Settings{.vault = hooks::Settings::Vault{}, .consul_logins = true, .rehearsal = rehearsal},
          std::move(condition), timers_.rng().fork(), core::Logger{}) {}

void HooksHost::prestart(const core::client::StartTask& order,
                         std::function<void(const core::Status&)> done) {
  starts_.insert_or_assign(order.task, Start{order, std::move(done)});
  go_on(order.task);
}

void HooksHost::go_on(const TaskId& task) {
  using core::client::StartStep;
  auto& start = starts_.at(task);
  const auto order = start.order;
  const auto& spec = *core::client::task_of(*order.alloc, task.task);
  while (start.at != StartStep::driver) {
    const auto which = std::exchange(start.at, following(start.at));
    if (const auto stage = hook_stage(which); stage && (which != StartStep::secrets || !spec.secrets.empty()))
      return stepper_.tell(hooks::Prestart{task, order.run, order.alloc, *stage});
    if (which == StartStep::proxy && !spec.services.empty())
      logins_.ask(LoginsHost::For::proxy, task, spec.services.back().name, [](const auto&) {});
    if (which != StartStep::artifacts) continue;
    const bool downloads = machine_.world.now() < machine_.disturbed_until && timers_.rng().chance(200);
    return timers_.in(timers_.rng().jitter(downloads ? 20s : 50ms), [this, order] {
      if (const auto it = starts_.find(order.task); it != starts_.end() && it->second.order.run == order.run)
        go_on(order.task);
    });
  }
  const auto ended = starts_.extract(task);
  machine_.directory(order.task).env = ended.mapped().env;
  if (auto breach = check_credentials_at_start(order, machine_); !breach.empty())
    machine_.world.fail(std::move(breach));
  ended.mapped().done(core::ok_status());
}

std::shared_ptr<void> HooksHost::rehearse(const hooks::Prestart& order, Done<core::Unit> done) {
  starts_[order.task].done = std::move(done);
  stepper_.tell(order);
  return {
      nullptr, timers_.guard([this, task = order.task](const void*) {
        if (starts_.erase(task) > 0)
          stepper_.tell(core::client::TaskTransition{core::client::TaskTransition::Kind::stopped, task, {}});
      })};
}

std::string HooksHost::rehearsed_password(const TaskId& task) const {
  const auto name = std::string(core::client::kSecretPrefix) + "login.password";
  return starts_.contains(task) && starts_.at(task).env.contains(name) ? starts_.at(task).env.at(name)
                                                                       : kSecretLogin;
}

bool HooksHost::cancel(const TaskId& task) {
  stepper_.tell(hooks::PrestartCancelled{task});
  return starts_.erase(task) > 0;
}

void HooksHost::on_done(const hooks::PrestartDone& done) {
  auto& start = starts_.at(done.task);
  const auto* env = std::get_if<hooks::Env>(&done.result);
  if (env != nullptr) start.env = *env;
  if (env != nullptr) return rehearsal_ ? start.done(core::ok_status()) : go_on(done.task);
  const auto failed = start.done;
  if (!rehearsal_) starts_.erase(done.task);
  failed(std::get<hooks::PrestartFailure>(done.result).error);
}

void HooksHost::carry_out(hooks::Output& out) {
  for (const auto& call : out.calls.started) begin(call.id, call.request);
  cancelled_.insert(out.calls.cancelled.begin(), out.calls.cancelled.end());
  if (rehearsal_ && !out.to_client.empty()) return machine_.world.fail("a prefetch disturbs the client");
  for (auto& input : out.to_client) client_.tell(std::move(input));
  for (const auto& done : out.done) on_done(done);
}

void HooksHost::begin(core::CallId call, const hooks::Request& request) {
  const auto reply = stepper_.reply_to<hooks::Replied>(call);
  // One thread writes all token files, in order.
  const auto on_disk = [&](auto job) {
    last_write_ = std::max(last_write_, machine_.world.now() + timers_.rng().jitter(30ms));
    timers_.in(last_write_ - machine_.world.now(), [reply, job] { reply(job()); });
  };
  std::visit(
      core::Overloaded{
          [&](const hooks::SignIdentity& asked) { timers_.soon([=, this] { reply(sign(asked)); }); },
          [&](const hooks::CallVault& asked) { machine_.vault.send(asked.request, reply); },
          [&](const hooks::WriteToken& asked) {
            on_disk([=, this] { return write(asked.task, false, asked.path, asked.token); });
          },
          [&](const hooks::SaveState& asked) {
            on_disk([=, this] { return write(asked.task, true, asked.name, asked.text); });
          },
          [&](const hooks::LoadState& asked) {
            on_disk([=, this]() -> core::Result<std::string> {
              if (!machine_.directories.contains(asked.task.alloc)) return core::invalid("no directory");
              return machine_.directory(asked.task).control[asked.name].text;
            });
          },
          [&](const hooks::NotifyClient& asked) {
            for (const auto& input : asked.inputs) client_.tell(input);
            client_.after_save([reply] { reply(core::ok_status()); });
          },
          [&](const hooks::LogInToConsul& asked) {
            logins_.ask(LoginsHost::For::task, asked.task, "", reply);
          },
          [&](const hooks::QuerySource& asked) {
            const auto watch = [=, this] { machine_.consul.watch_key(asked.index, reply); };
            if (!asked.login) return watch();
            logins_.with_token(
                LoginsHost::For::task, *asked.login, "", watch,
                [reply](const core::Error& error) { reply(core::Result<hooks::SourceData>(error)); });
          },
          [&](const hooks::RenderTemplates& asked) {
            timers_.in(timers_.rng().jitter(300ms), [=, this] {
              if (!cancelled_.contains(call)) reply(render(asked));
            });
          },
          [&](const hooks::FetchAttachments& asked) { reply(fetch(asked)); },
          [&](const hooks::PlaceAttachments& asked) { on_disk([=, this] { return place(asked); }); },
          [&](const hooks::TakeTurn&) { reply(machine_.servers.away() ? no_server() : core::ok_status()); },
          [](const auto&) { UNREACHABLE(); },
      },
      request);
}

core::Result<hooks::SignedToken> HooksHost::sign(const hooks::SignIdentity&) {
  if (machine_.servers.away()) return no_server();
  const auto expires = machine_.world.wall() + kIdentityTtl;
  return hooks::SignedToken{sign_identity(expires), "", expires};
}

core::Result<core::model::AttachmentContents> HooksHost::fetch(const hooks::FetchAttachments& request) {
  if (machine_.servers.away() || (machine_.processes.failing() && timers_.rng().chance(200)))
    return no_server();
  core::model::AttachmentContents out{{"password", core::model::attached_value("secret")},
                                      {"site", core::model::attached_value("page")}};
  add_revisions(*core::client::task_of(machine_.servers.allocs().at(request.task.alloc), request.task.task),
                out);
  return out;
}

core::Result<hooks::Env> HooksHost::place(const hooks::PlaceAttachments& request) {
  constexpr const char* kKept = "attached";
  const auto& task = *core::client::task_of(*request.alloc, request.task.task);
  const auto& use = task.attachments.back();
  if (request.running && request.fetched && revision_in(*request.fetched, use) != use.revision)
    return core::Error{core::Errc::conflict, "the servers have another version of the job"};
  if (request.fetched) TRY(write(request.task, true, kKept, core::to_json(*request.fetched)));
  if (!machine_.directories.contains(request.task.alloc) ||
      !machine_.directory(request.task).control.contains(kKept))
    return core::Error{core::Errc::not_found, "nothing is kept"};
  TRY(const auto contents, core::from_json<core::model::AttachmentContents>(
                               machine_.directory(request.task).control.at(kKept).text));
  if (!request.fetched && revision_in(contents, use) != use.revision)
    return core::Error{core::Errc::not_found, "other revisions are kept"};
  if (request.running && machine_.processes.failing() && timers_.rng().chance(200))
    return core::Error{core::Errc::no_space, "the disk is full"};
  if (!use.destination.empty()) TRY(write(request.task, true, kMountedFile, revision_in(contents, use)));
  return hooks::attached_variables(task, contents);
}

core::Status HooksHost::write(const TaskId& task, bool control, const std::string& path,
                              const std::string& text) {
  if (!machine_.directories.contains(task.alloc)) return core::Error{core::Errc::not_found, "no directory"};
  if (rehearsal_) machine_.world.fail("a prefetch writes " + path + " of the running " + task.alloc.text);
  auto& directory = machine_.directory(task);
  machine_.world.say(task.alloc.text + ": " + path + " = " + text);
  (control ? directory.control : directory.files)[path] = {text, machine_.world.wall()};
  return core::ok_status();
}

core::Result<hooks::RenderedFiles> HooksHost::render(const hooks::RenderTemplates& request) {
  hooks::RenderedFiles out;
  for (const auto& wanted : core::client::task_of(*request.alloc, request.task.task)->templates) {
    TRY(const auto parsed, core::tmpl::Template::parse(wanted.data));
    TRY(const auto rendered, parsed.render(request.known, {}));
    out.needs.insert(rendered.needs.begin(), rendered.needs.end());
    out.missing.insert(rendered.missing.begin(), rendered.missing.end());
    if (wanted.destination.empty()) {  // a `secret` block
      if (rendered.missing.empty()) {
        TRY(out.env, hooks::secret_values(rendered.text));
      }
      out.written.push_back(false);
      out.changed.push_back(false);
      continue;
    }
    const auto& file = machine_.directory(request.task).files[wanted.destination];
    const bool complete = rendered.missing.empty(), differs = complete && file.text != rendered.text;
    if (differs) TRY(write(request.task, false, wanted.destination, rendered.text));
    out.written.push_back(complete);
    out.changed.push_back(differs ||
                          (complete && request.running_since && file.written > *request.running_since));
  }
  return out;
}

}  // namespace sim::client
