// SPDX-License-Identifier: MPL-2.0
#include "agent/config/read.h"

#include "agent/config/later.h"
#include "core/hcl/parser.h"

namespace agent::config {

using core::hcl::BodyReader;
using core::hcl::Label;

namespace {

void read_ports(BodyReader& in, Ports& out) {
  in.attribute("http", out.http);
  in.attribute("rpc", out.rpc);
  in.attribute("serf", out.serf);
  in.attribute("wireguard", out.wireguard);
}

void read_addresses(BodyReader& in, Addresses& out) {
  in.attribute("http", out.http);
  in.attribute("rpc", out.rpc);
  in.attribute("serf", out.serf);
}

void read_logging(BodyReader& in, Config& out) {
  in.attribute("log_level", out.log_level);
  in.attribute("log_json", out.log_json);
  in.attribute("log_file", out.log_file);
  in.attribute("log_rotate_bytes", out.log_rotate_bytes);
  in.attribute("log_rotate_duration", out.log_rotate_duration);
  in.attribute("log_rotate_max_files", out.log_rotate_max_files);
  in.attribute("enable_syslog", out.enable_syslog);
  in.attribute("syslog_facility", out.syslog_facility);
}

void read_top(BodyReader& in, Config& out, Texts& notes) {
  in.attribute("region", out.region);
  in.attribute("datacenter", out.datacenter);
  in.attribute("name", out.node_name);
  in.attribute("data_dir", out.data_dir);
  in.attribute("plugin_dir", out.plugin_dir);
  in.attribute("bind_addr", out.bind_addr);
  in.attribute("enable_debug", out.enable_debug);
  in.attribute("leave_on_interrupt", out.leave_on_interrupt);
  in.attribute("leave_on_terminate", out.leave_on_terminate);
  in.attribute("disable_update_check", out.disable_update_check);
  in.attribute("disable_anonymous_signature", out.disable_anonymous_signature);
  in.attribute("compat", out.compat);
  in.map("http_api_response_headers", out.http_api_response_headers);
  read_ignored(in, "interfaces", "interfaces", notes);
  read_logging(in, out);
}

core::json::Raw free_form(BodyReader& in, std::string_view name) {
  auto members = in.free_form(name);
  if (members.empty()) return {};
  return {core::hcl::to_json(core::hcl::Value(std::move(members)))};
}

void read_blocks(BodyReader& in, Config& out, Texts& notes) {
  in.block("ports", [&](BodyReader& block) { read_ports(block, out.ports); });
  in.block("addresses", [&](BodyReader& block) { read_addresses(block, out.addresses); });
  in.block("advertise", [&](BodyReader& block) { read_addresses(block, out.advertise); });
  in.block("server", [&](BodyReader& block) { read_server(block, out.server, notes); });
  in.block("client", [&](BodyReader& block) { read_client(block, out.client, notes); });
  in.block("telemetry", [&](BodyReader& block) {
    read_telemetry(block, out.telemetry);
    read_later(block, "telemetry", notes);
  });
  in.block("acl", [&](BodyReader& block) {
    read_acl(block, out.acl);
    read_later(block, "acl", notes);
  });
  in.block("tls", [&](BodyReader& block) { read_tls(block, out.tls); });
  in.block("ui", [&](BodyReader& block) {
    block.attribute("enabled", out.ui.enabled);
    block.block("label", [&](BodyReader& label) {
      label.attribute("text", out.ui.label.text);
      label.attribute("background_color", out.ui.label.background_color);
      label.attribute("text_color", out.ui.label.text_color);
    });
    read_later(block, "ui", notes);
  });
  in.labelled("alert", [&](const core::hcl::Label& label, BodyReader& block) {
    out.alerts.emplace_back().name = label.text;
    read_alert(block, out.alerts.back());
  });
  in.block("snapshot_schedule",
           [&](BodyReader& block) { read_snapshot_schedule(block, out.snapshot_schedule.emplace()); });
  in.block("dns", [&](BodyReader& block) { read_dns(block, out.dns); });
  in.block("consul", [&](BodyReader& block) {
    read_consul(block, out.consul);
    read_later(block, "consul", notes);
  });
  in.block("vault", [&](BodyReader& block) {
    read_vault(block, out.vault);
    read_later(block, "vault", notes);
  });
  in.block("autopilot", [&](BodyReader& block) { read_autopilot(block, out.autopilot); });
  in.block("limits", [&](BodyReader& block) { read_limits(block, out.limits); });
  in.block("atlas", [&](BodyReader& block) { read_atlas(block, out.atlas); });
  in.block("atlas_rendezvous",
           [&](BodyReader& block) { read_atlas_rendezvous(block, out.atlas_rendezvous); });
  in.labelled("plugin", [&](const Label& label, BodyReader& block) {
    auto& plugin = out.plugins.emplace_back();
    plugin.name = label.text;
    read_plugin(block, plugin);
  });
  in.labelled("keyring", [](const Label& label, BodyReader& block) {
    block.rest();
    if (label.text != "aead")  // with another type the key must not be on the servers' disks, but it would be
      block.error(label.range, "Unsupported keyring",
                  "keyring \"" + label.text +
                      "\" is not supported: root keys are kept on the servers' disks, which is \"aead\".");
  });
  out.sentinel = free_form(in, "sentinel");
  out.audit = free_form(in, "audit");
  read_later(in, "", notes);
}

core::Result<Config> read_text(std::string_view text, std::string_view filename, Texts& notes,
                               core::hcl::Survey* survey) {
  using core::hcl::Grammar;
  const core::hcl::Source source{.name = std::string(filename), .text = std::string(text)};
  const auto grammar = core::hcl::looks_like_json(text) ? Grammar::json_literal() : Grammar::hcl1();
  core::hcl::Diagnostics diagnostics;
  const auto body = core::hcl::parse_body(source, grammar, diagnostics);
  if (!diagnostics.ok()) return diagnostics.to_error();
  const core::hcl::Outside nothing;
  core::hcl::Evaluator evaluator(source, grammar, diagnostics, nothing);
  const core::hcl::Scope scope;
  BodyReader in(evaluator, body, scope);
  if (survey != nullptr) in.survey_into(*survey);
  Config out;
  read_top(in, out, notes);
  read_blocks(in, out, notes);
  in.finish();
  if (!diagnostics.ok()) return diagnostics.to_error();
  return out;
}

}  // namespace

core::Result<Config> parse(std::string_view text, std::string_view filename, Texts& notes) {
  return read_text(text, filename, notes, nullptr);
}

core::hcl::Survey all_keys() {
  core::hcl::Survey survey;
  Texts notes;
  static_cast<void>(read_text("", "", notes, &survey));  // empty blocks may lack what is required
  return survey;
}

core::Result<Config> parse(std::string_view text, std::string_view filename) {
  Texts notes;
  return parse(text, filename, notes);
}

}  // namespace agent::config
