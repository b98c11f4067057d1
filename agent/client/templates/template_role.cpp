// SPDX-License-Identifier: MPL-2.0
#include "agent/client/templates/template_role.h"

#include <algorithm>
#include <utility>

#include "agent/addresses/template.h"
#include "agent/client/templates/cluster_answers.h"
#include "agent/discovery/consul_options.h"
#include "core/client/health.h"
#include "core/client/task_events.h"
#include "core/model/access/workload.h"

namespace agent::client {
namespace {

namespace cc = core::client;

constexpr const char* kEvent = "Template";
// Usual values of block_query_wait and vault_default_lease_duration.
constexpr core::Duration kNewsWithin = std::chrono::minutes(5), kReadAgain = std::chrono::minutes(5);
// Templates of different tasks are rendered side by side, so that a slow one holds up no other.
constexpr unsigned kRenderThreads = 8;
// A server may answer a blocking query later than it was asked to: so long it is given.
constexpr core::Duration kAnswerSlack = std::chrono::seconds(40);

class AwaitTemplates final : public SetupStep {
 public:
  AwaitTemplates(net::uv::Loop& loop, TaskTemplates& templates, TaskSpec& spec, SetupOutlets outlets)
      : templates_(templates) {
    templates_.await(
        [this, &loop, &spec, outlets = std::move(outlets)](core::Result<TaskTemplates::Environment> env) {
          done_ = true;
          if (!env.ok()) {
            const auto why = "Template failed: " + env.error().detail;
            return outlets.done(SetupFailure{.error = {env.error().code, why},
                                             .recoverable = false,
                                             .event = cc::events::remark(kEvent, why, loop.wall())});
          }
          for (auto& [name, value] : *env) spec.env.set(name, std::move(value));
          outlets.done(std::nullopt);
        });
  }
  ~AwaitTemplates() override {
    if (!done_) templates_.give_up();
  }

 private:
  TaskTemplates& templates_;
  bool done_ = false;
};

// The job's `wait` is kept within the node's limits; without one the node's applies.
core::model::TemplateWait wait_of(const std::optional<core::model::TemplateWait>& wanted,
                                  const config::TemplateSettings& node) {
  if (!wanted) return node.wait;
  auto out = *wanted;
  const auto& [least, most] = node.wait_bounds;
  if (least && out.min) out.min = std::max(*out.min, *least);
  if (most && out.max) out.max = std::min(*out.max, *most);
  return out;
}

core::model::Template replaced(core::model::Template wanted, const cc::TaskEnv& env) {
  wanted.source = env.replace(wanted.source);
  wanted.destination = env.replace(wanted.destination);
  if (auto& script = wanted.change_script) {
    script->command = env.replace(script->command);
    for (auto& argument : script->args) argument = env.replace(argument);
  }
  return wanted;
}

}  // namespace

TemplateRole::TemplateRole(net::uv::Loop& loop, const config::Config& config, Gateway& cluster,
                           VaultRole& vault, core::Rng rng, const core::Logger& logger)
    : loop_(loop),
      cluster_(cluster),
      vault_(vault),
      region_(config.region),
      log_(logger.named("template")),
      rng_(rng),
      settings_(config.client.templates),
      news_within_(settings_.block_query_wait.count() > 0 ? settings_.block_query_wait : kNewsWithin),
      consul_(core::invalid("there is none")),
      http_(loop),
      sources_(
          loop, [this](const auto& need, auto index, auto done) { return ask(need, index, std::move(done)); },
          log_, [this](const auto& task, const auto& need) { return meant(task, need); }),
      scripts_(loop, {.run_inside =
                          [this](const cc::TaskId& task, InsideCommand command,
                                 std::function<void(CommandEnd)> done) {
                            return node_->run_inside(task, std::move(command), std::move(done));
                          },
                      .tell = [this](cc::Input input) { node_->tell(std::move(input)); }}),
      turns_(loop, turn_hooks()) {
  auto consul = discovery::consul_options(config.consul);
  if (consul.ok())
    consul_ = std::move(consul->where), consul_headers_ = std::move(consul->headers),
    consul_tls_ = std::move(consul->tls);
  else
    consul_ = consul.error();
}

TemplateRole::~TemplateRole() = default;

void TemplateRole::serve(NodeDriver& node) {
  node_ = &node;
  node.follow([this](const std::vector<core::AllocId>& allocs) {
    for (const auto& alloc : allocs) look_at(alloc);
  });
}

void TemplateRole::consul_is(bool there) {
  if (std::exchange(has_consul_, there) != there) sources_.reconsider();
}

MakeStep TemplateRole::step() {
  return [this](TaskSpec& spec, SetupOutlets outlets) -> std::unique_ptr<SetupStep> {
    if (spec.task->templates.empty()) return nullptr;
    if (const auto& restart = spec.task->restart_policy; restart && restart->render_templates.value_or(false))
      tasks_.erase(spec.id);
    const auto rolling = [](const core::model::Template& file) { return file.change_mode == "rolling"; };
    if (spec.run == 1 && !spec.alloc->previous_allocation->empty() &&
        std::any_of(spec.task->templates.begin(), spec.task->templates.end(), rolling))
      turns_.inherit(spec.id.alloc);
    return std::make_unique<AwaitTemplates>(loop_, templates_of(spec.alloc, *spec.task), spec,
                                            std::move(outlets));
  };
}

TaskTemplates& TemplateRole::templates_of(const core::model::AllocPtr& alloc, const core::model::Task& task) {
  const cc::TaskId id{alloc->id, task.name};
  auto& templates = tasks_[id];
  if (templates) return *templates;
  if (!worker_)
    worker_ = std::make_unique<net::uv::Worker>(
        loop_, net::uv::Worker::Options{.name = "templates", .threads = kRenderThreads});
  const auto env = node_->env(alloc, task.name);
  TemplateJob job{.templates = {},
                  .dirs = node_->directory(alloc->id).dirs_of(task.name),
                  .outside = {},
                  .denied = {settings_.function_denylist.begin(), settings_.function_denylist.end()},
                  .done = {}};
  const auto runner = node_->runners().find(alloc->id);
  const auto* known = runner == node_->runners().end() ? nullptr : runner->second.task(task.name);
  if (known != nullptr && known->has_process()) job.running_since = known->state().started_at.at;
  for (const auto& wanted : task.templates) {
    job.templates.push_back(replaced(wanted, env));
    job.templates.back().wait = wait_of(wanted.wait, settings_);
  }
  job.outside.environment.insert(env.variables().begin(), env.variables().end());
  job.outside.environment.insert(env.node_facts().begin(), env.node_facts().end());
  job.outside.addresses = [](const std::string& text) {
    return addresses::render(text, addresses::this_host());
  };
  templates = std::make_unique<TaskTemplates>(
      TaskTemplates::Lent{loop_, *worker_, sources_}, id, std::move(job), rng_.fork(),
      TaskTemplates::Hooks{.tell =
                               [this, id](const std::string& text) {
                                 node_->tell(cc::TaskRemark{.task = id, .type = kEvent, .text = text});
                               },
                           .react = [this, id](const Reaction& reaction) { react(id, reaction); }});
  return *templates;
}

// Drops the templates of tasks that have ended, and starts those of tasks that an earlier agent started.
void TemplateRole::look_at(const core::AllocId& id) {
  const auto runner = node_->runners().find(id);
  const auto over = [&](const std::string& name) {
    const auto* task = runner == node_->runners().end() ? nullptr : runner->second.task(name);
    return task == nullptr || task->dead();
  };
  for (auto it = tasks_.lower_bound({id, ""}); it != tasks_.end() && it->first.alloc == id;) {
    if (!over(it->first.task)) {
      ++it;
      continue;
    }
    over_.push_back(std::move(it->second));
    loop_.defer(lifetime_.guard([this] { over_.clear(); }));
    it = tasks_.erase(it);
  }
  if (runner == node_->runners().end()) return;
  const auto& alloc = runner->second.alloc();
  const auto* group = alloc->job == nullptr ? nullptr : alloc->job->group(alloc->task_group);
  if (group == nullptr) return;
  for (const auto& task : group->tasks) {
    const auto* found = runner->second.task(task.name);
    if (task.templates.empty() || found == nullptr || !found->has_process()) continue;
    auto& templates = templates_of(alloc, task);
    if (found->phase() != cc::Phase::running) continue;
    if (const auto first = templates.take_first()) react({id, task.name}, *first);
  }
}

void TemplateRole::react(const cc::TaskId& task, const Reaction& reaction) {
  if (reaction.restart)
    return node_->tell(cc::RestartAsked{
        .alloc = task.alloc, .task = task.task, .reason = "Template with change_mode restart re-rendered"});
  for (const auto& signal : reaction.signals) {
    node_->tell(cc::TaskRemark{.task = task, .type = kEvent, .text = "Template re-rendered"});
    node_->tell(cc::SignalAsked{.alloc = task.alloc, .task = task.task, .signal = signal});
  }
  for (const auto& script : reaction.scripts) scripts_.run(task, script);
  if (reaction.restart_in_turn) turns_.want(task);
}

RestartTurns::Hooks TemplateRole::turn_hooks() {
  return {.ask =
              [this](const core::AllocId& alloc, bool has_one, bool over, net::uv::Done<core::Unit> done) {
                cluster_.command(core::server::TakeTurn{.node = node_->node().id,
                                                        .secret_id = node_->node().secret_id,
                                                        .alloc = alloc,
                                                        .has_one = has_one,
                                                        .over = over},
                                 [done = std::move(done)](const core::Result<core::server::Answer>& answer) {
                                   done(answer.ok() ? core::ok_status() : core::Status(answer.error()));
                                 });
              },
          .restart =
              [this](const cc::TaskId& task) {
                node_->tell(cc::RestartAsked{.alloc = task.alloc,
                                             .task = task.task,
                                             .reason = "Template with change_mode rolling re-rendered"});
              },
          .waits =
              [this](const cc::TaskId& task, const std::string& reason) {
                node_->tell(cc::TaskRemark{
                    .task = task, .type = kEvent, .text = "Template re-rendered, restart waits: " + reason});
              },
          .stand = [this](const core::AllocId& alloc, core::WallTime since) { return stand(alloc, since); }};
}

RestartTurns::Stand TemplateRole::stand(const core::AllocId& id, core::WallTime restarted) const {
  using Stand = RestartTurns::Stand;
  const auto found = node_->runners().find(id);
  if (found == node_->runners().end() || found->second.ending() || found->second.done()) return Stand::ended;
  const auto tasks = found->second.tasks_for_health();
  const auto enough = cc::min_healthy_time(*found->second.alloc());
  if (!tasks.running || loop_.wall() - std::max(tasks.since, restarted) < enough) return Stand::broken;
  const auto checks = node_->checks(id);
  const bool served = std::all_of(checks.begin(), checks.end(), [](const auto& item) {
    const auto status = item.second.status;
    return status == core::model::CheckStatus::success || status == core::model::CheckStatus::warning ||
           item.second.mode == "readiness";
  });
  return served ? Stand::works : Stand::broken;
}

// Services and variables are read from the job's namespace, unless the template names another. Servers decide
// by the task which variables it may read.
std::optional<core::tmpl::Need> TemplateRole::meant(const cc::TaskId& task, core::tmpl::Need need) const {
  using Source = core::tmpl::Need::Source;
  if (!has_consul_ && (need.source == Source::service || need.source == Source::services))
    need = {.source = need.source == Source::service ? Source::nomad_service : Source::nomad_services,
            .path = need.path,
            .has_secret = need.has_secret};
  if (!is_variable(need) && need.source != Source::nomad_service && need.source != Source::nomad_services)
    return need;
  const auto alloc = node_->alloc(task.alloc);
  if (!alloc || !alloc->job) return std::nullopt;
  if (need.space.empty()) need.space = alloc->ns;
  if (const auto reader = core::model::workload_of(*alloc, task.task); is_variable(need))
    need.reader = {reader.ns, reader.job, reader.group, reader.task};
  return need;
}

std::function<void()> TemplateRole::ask(const core::tmpl::Need& need, std::uint64_t index,
                                        net::uv::Done<SourceAnswer> done) {
  if (is_secret(need)) {
    const auto usual = settings_.vault_default_lease_duration;
    vault_.read(need, [done = std::move(done), usual](core::Result<SourceAnswer> answer) {
      if (answer.ok() && answer->again.count() == 0) answer->again = usual.count() > 0 ? usual : kReadAgain;
      done(std::move(answer));
    });
    return {};
  }
  if (auto query = cluster_query(need, index, news_within_)) {
    if (!need.datacenter.empty() && need.datacenter != region_) {
      loop_.defer([done, region = need.datacenter] {
        done(core::Error{core::Errc::unsupported,
                         "templates are told of their own region, not of " + core::quoted(region)});
      });
      return {};
    }
    query->node = node_->node().id;
    query->secret_id = node_->node().secret_id;
    const auto cancellation = query->cancellation = std::make_shared<core::server::Cancellation>();
    cluster_.query(std::move(*query), [need, done](const core::Result<core::server::QueryAnswer>& answer) {
      if (!answer.ok()) return done(answer.error());
      auto value = cluster_answer(need, answer->json.get());
      if (value.ok())
        done(SourceAnswer{.value = std::move(*value), .index = answer->index.value});
      else
        done(value.error());
    });
    return [cancellation] { cancellation->cancel(core::server::Cancellation::Mode::drop); };
  }
  const auto target = consul_target(need, index, news_within_);
  const auto refuse = [&](core::Error error) {
    loop_.defer([done, error = std::move(error)] { done(error); });
    return std::function<void()>();
  };
  if (!target) return refuse({core::Errc::unsupported, "this release cannot answer it"});
  if (!consul_.ok()) return refuse(consul_.error());
  const auto call = http_.send(consul_->server,
                               {.target = consul_->base_path + *target,
                                .headers = consul_headers_,
                                .tls = consul_tls_,
                                .timeout = news_within_ + kAnswerSlack},
                               [need, done](const core::Result<net::http::Response>& response) {
                                 if (response.ok())
                                   done(consul_answer(need, *response));
                                 else
                                   done(response.error());
                               });
  return [this, call] { http_.cancel(call); };
}

}  // namespace agent::client
