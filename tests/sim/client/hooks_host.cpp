// SPDX-License-Identifier: MPL-2.0
#include "tests/sim/client/hooks_host.h"

#include "core/template/template.h"
#include "tests/sim/client/allocs.h"
#include "tests/sim/client/neighbour_checkers.h"

namespace sim::client {

namespace hooks = core::client::hooks;

HooksHost::HooksHost(Machine& machine, ClientPort client, hooks::ConditionOf condition)
    : machine_(machine),
      client_(std::move(client)),
      timers_(machine.world),
      stepper_(
          machine.world, [this](hooks::Output& out) { carry_out(out); },
          hooks::Settings{.vault = hooks::Settings::Vault{}}, std::move(condition), timers_.rng().fork(),
          core::Logger{}) {}

void HooksHost::prestart(const core::client::StartTask& order,
                         std::function<void(const core::Status&)> done) {
  starts_.insert_or_assign(order.task, Start{order, std::move(done)});
  stepper_.tell(hooks::Prestart{order.task, order.run, order.alloc, hooks::Stage::tokens});
}

bool HooksHost::cancel(const TaskId& task) {
  stepper_.tell(hooks::PrestartCancelled{task});
  return starts_.erase(task) > 0;
}

void HooksHost::on_done(const hooks::PrestartDone& done) {
  auto& start = starts_.at(done.task);
  const auto* env = std::get_if<hooks::Env>(&done.result);
  if (env != nullptr && std::exchange(start.stage, hooks::Stage::templates) == hooks::Stage::tokens) {
    const bool downloads = machine_.world.now() < machine_.disturbed_until && timers_.rng().chance(200);
    return timers_.in(timers_.rng().jitter(downloads ? 20s : 50ms), [this, order = start.order] {
      if (const auto it = starts_.find(order.task); it != starts_.end() && it->second.order.run == order.run)
        stepper_.tell(hooks::Prestart{order.task, order.run, order.alloc, hooks::Stage::templates});
    });
  }
  const auto ended = starts_.extract(done.task);
  if (env == nullptr) return ended.mapped().done(std::get<hooks::PrestartFailure>(done.result).error);
  machine_.directory(done.task).env = *env;
  if (auto breach = check_credentials_at_start(ended.mapped().order, machine_); !breach.empty())
    machine_.world.fail(std::move(breach));
  ended.mapped().done(core::ok_status());
}

void HooksHost::carry_out(hooks::Output& out) {
  for (const auto& call : out.calls.started) begin(call.id, call.request);
  cancelled_.insert(out.calls.cancelled.begin(), out.calls.cancelled.end());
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
          [&](const hooks::QuerySource& asked) { machine_.consul.watch_key(asked.index, reply); },
          [&](const hooks::RenderTemplates& asked) {
            timers_.in(timers_.rng().jitter(300ms), [=, this] {
              if (!cancelled_.contains(call)) reply(render(asked));
            });
          },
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

core::Status HooksHost::write(const TaskId& task, bool control, const std::string& path,
                              const std::string& text) {
  if (!machine_.directories.contains(task.alloc)) return core::Error{core::Errc::not_found, "no directory"};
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
