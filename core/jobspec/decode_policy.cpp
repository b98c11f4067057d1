// SPDX-License-Identifier: MPL-2.0
// The `update`, `migrate`, `restart`, `reschedule`, `vault` and `scaling` blocks.
#include "core/jobspec/decode_parts.h"

namespace core::jobspec {
namespace {

// A stagger without a unit is in seconds in the first job files, and in nanoseconds in later ones. No one
// needs a stagger below a millisecond, so numbers below this limit are seconds.
constexpr std::int64_t kSecondsBelow = 1'000'000;

void read_stagger(BodyReader& in, Duration& out) {
  Value value;
  if (!in.attribute("stagger", value, type_word<Duration>())) return;
  std::int64_t seconds = 0;
  if (value.number() != nullptr && assign(value, seconds).ok() && seconds < kSecondsBelow)
    out = std::chrono::seconds(seconds);
  else if (!assign(value, out).ok())
    in.error("stagger", "Unsuitable value type",
             "invalid stagger time '" + to_text(value).value_or("") + "'; write a duration such as \"30s\"");
}

}  // namespace

void read_update(BodyReader& in, model::UpdateStrategy& out) {
  read_stagger(in, out.stagger);
  in.attribute("max_parallel", out.max_parallel);
  in.attribute("health_check", out.health_check);
  in.attribute("min_healthy_time", out.min_healthy_time);
  in.attribute("healthy_deadline", out.healthy_deadline);
  in.attribute("progress_deadline", out.progress_deadline);
  in.attribute("auto_revert", out.auto_revert);
  in.attribute("auto_promote", out.auto_promote);
  in.attribute("canary", out.canary);
}

void read_migrate(BodyReader& in, model::MigrateStrategy& out) {
  in.attribute("max_parallel", out.max_parallel);
  in.attribute("health_check", out.health_check);
  in.attribute("min_healthy_time", out.min_healthy_time);
  in.attribute("healthy_deadline", out.healthy_deadline);
  in.attribute("surge", out.surge);
}

void read_restart(BodyReader& in, model::RestartPolicy& out) {
  in.attribute("attempts", out.attempts);
  in.attribute("interval", out.interval);
  in.attribute("delay", out.delay);
  in.attribute("mode", out.mode);
  in.attribute("render_templates", out.render_templates);
  in.attribute("unhealthy_after", out.unhealthy_after);
}

void read_reschedule(BodyReader& in, model::ReschedulePolicy& out) {
  in.attribute("attempts", out.attempts);
  in.attribute("interval", out.interval);
  in.attribute("delay", out.delay);
  in.attribute("delay_function", out.delay_function);
  in.attribute("max_delay", out.max_delay);
  in.attribute("unlimited", out.unlimited);
}

Value read_vault(BodyReader& in) {
  ApiObject out(in);
  out.list("policies", "Policies").text("namespace", "Namespace").boolean("env", "Env");
  out.text("change_mode", "ChangeMode").text("change_signal", "ChangeSignal");
  out.text("role", "Role").text("cluster", "Cluster").boolean("disable_file", "DisableFile");
  out.boolean("allow_token_expiration", "AllowTokenExpiration");
  return std::move(out).value();
}

Value read_scaling(BodyReader& in, std::string_view type) {
  ApiObject out(in);
  out.set("Type", Value(std::string(type)));
  out.text("type", "Type").whole("min", "Min").whole("max", "Max").boolean("enabled", "Enabled");
  out.free_form("policy", "Policy");
  return std::move(out).value();
}

}  // namespace core::jobspec
