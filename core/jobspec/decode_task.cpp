// SPDX-License-Identifier: MPL-2.0
// The `task` block, and blocks that only tasks have.
#include "core/jobspec/decode_parts.h"
#include "core/model/job/resources/csi.h"

namespace core::jobspec {
namespace {

void read_config(BodyReader& in, model::Task& out) {
  for (const auto& [key, value] : in.free_form("config", BodyReader::Objects::lists))
    out.config.insert_or_assign(key, raw(value));
}

void read_template(BodyReader& in, model::Template& out) {
  in.attribute("source", out.source);
  in.attribute("destination", out.destination);
  in.attribute("data", out.data);
  in.attribute("change_mode", out.change_mode);
  in.attribute("change_signal", out.change_signal);
  in.attribute("splay", out.splay);
  in.attribute("perms", out.perms);
  in.attribute("uid", out.uid);
  in.attribute("gid", out.gid);
  in.attribute("left_delimiter", out.left_delimiter);
  in.attribute("right_delimiter", out.right_delimiter);
  in.attribute("env", out.env);
  in.attribute("error_on_missing_key", out.error_on_missing_key);
  in.attribute("once", out.once);
  in.attribute("vault_grace", out.vault_grace);
  in.block("wait", [&](BodyReader& block) {
    auto& wait = out.wait.emplace();
    block.attribute("min", wait.min);
    block.attribute("max", wait.max);
  });
  in.block("change_script", [&](BodyReader& block) {
    auto& script = out.change_script.emplace();
    block.attribute("command", script.command);
    block.attribute("args", script.args);
    block.attribute("timeout", script.timeout);
    block.attribute("fail_on_error", script.fail_on_error);
    block.attribute("run_on_first_render", script.run_on_first_render);
  });
}

void read_artifact(BodyReader& in, model::Artifact& out) {
  in.attribute("source", out.source);
  in.attribute("destination", out.destination);
  in.attribute("mode", out.mode);
  in.map("options", out.options);
  in.map("headers", out.headers);
  in.attribute("insecure", out.insecure);
  in.attribute("chown", out.chown);
}

void read_volume_mount(BodyReader& in, model::VolumeMount& out) {
  in.attribute("volume", out.volume);
  in.attribute("destination", out.destination);
  in.attribute("read_only", out.read_only);
  in.attribute("propagation_mode", out.propagation_mode);
  in.attribute("selinux_label", out.selinux_label);
  in.attribute("subpath", out.subpath);
  in.attribute("populate", out.populate);
}

void read_stanzas(BodyReader& in, model::Task& out) {
  in.block("restart", [&](BodyReader& block) { read_restart(block, out.restart_policy.emplace()); });
  in.block("logs", [&](BodyReader& block) {
    auto& logs = out.log_config.emplace();
    block.attribute("max_files", logs.max_files);
    block.attribute("max_file_size", logs.max_file_size_mb);
    block.attribute("disabled", logs.disabled);
    read_later(block, "LogConfig");
  });
  in.block("lifecycle", [&](BodyReader& block) {
    auto& lifecycle = out.lifecycle.emplace();
    block.attribute("hook", lifecycle.hook);
    block.attribute("sidecar", lifecycle.sidecar);
  });
  in.blocks("identity", [&](BodyReader& block) {
    auto identity = read_identity(block);
    if (identity.name == model::kDefaultIdentity && !out.identity)
      out.identity = std::move(identity);
    else
      out.identities.push_back(std::move(identity));
  });
  in.block("vault", [&](BodyReader& block) { out.vault = raw(read_vault(block)); });
  in.block("dispatch_payload",
           [&](BodyReader& block) { block.attribute("file", out.dispatch_payload.emplace().file); });
  in.block("csi_plugin", [&](BodyReader& block) {
    ApiObject object(block);
    object.text("id", "ID").text("type", "Type").text("mount_dir", "MountDir");
    object.text("stage_publish_base_dir", "StagePublishBaseDir").duration("health_timeout", "HealthTimeout");
    out.csi_plugin_config = raw(std::move(object).value());
  });
}

}  // namespace

model::WorkloadIdentity read_identity(BodyReader& block) {
  model::WorkloadIdentity identity;
  block.attribute("name", identity.name);
  block.attribute("aud", identity.audience);
  block.attribute("env", identity.env);
  block.attribute("file", identity.file);
  block.attribute("filepath", identity.file_path);
  block.attribute("change_mode", identity.change_mode);
  block.attribute("change_signal", identity.change_signal);
  block.attribute("ttl", identity.ttl);
  return identity;
}

void read_consul(BodyReader& in, json::Raw& out) {
  in.block("consul", [&](BodyReader& block) {
    ApiObject object(block);
    object.text("namespace", "Namespace").text("cluster", "Cluster").text("partition", "Partition");
    out = raw(std::move(object).value());
  });
}

void read_secrets(BodyReader& in, std::vector<model::SecretSource>& out) {
  in.labelled("secret", [&](const Label& label, BodyReader& block) {
    auto& secret = out.emplace_back();
    secret.name = label.text;
    block.attribute("provider", secret.provider);
    block.attribute("path", secret.path);
    block.map("config", secret.config);
    block.map("env", secret.env);
  });
}

ConfigPlace read_task(BodyReader& in, std::string_view name, model::Task& out) {
  out.name = name;
  in.attribute("name", out.name);
  in.attribute("driver", out.driver);
  in.attribute("user", out.user);
  in.attribute("kill_timeout", out.kill_timeout);
  in.attribute("kill_signal", out.kill_signal);
  in.attribute("shutdown_delay", out.shutdown_delay);
  in.attribute("leader", out.leader);
  in.attribute("may_complete", out.may_complete);
  in.attribute("kind", out.kind);
  read_config(in, out);
  in.map("env", out.env);
  in.map("meta", out.meta);
  read_constraints(in, out.constraints);
  read_affinities(in, out.affinities);
  in.block(
      "resources", [&](BodyReader& block) { read_resources(block, out.resources.emplace(), out.name); },
      " for task '" + out.name + "'");
  in.blocks("service", [&](BodyReader& block) { read_service(block, out.services); });
  in.blocks("template", [&](BodyReader& block) { read_template(block, out.templates.emplace_back()); });
  in.blocks("artifact", [&](BodyReader& block) { read_artifact(block, out.artifacts.emplace_back()); });
  in.blocks("volume_mount",
            [&](BodyReader& block) { read_volume_mount(block, out.volume_mounts.emplace_back()); });
  in.labelled("scaling", [&](const Label& label, BodyReader& block) {
    const bool known = label.text == "cpu" || label.text == "mem";
    if (!known)
      block.error(label.range, "Invalid scaling policy name",
                  "The label of a task's scaling block must be \"cpu\" or \"mem\".");
    append_raw(out.scaling_policies, read_scaling(block, "vertical_" + label.text));
  });
  in.labelled("action", [&](const Label& label, BodyReader& block) {
    auto& action = out.actions.emplace_back();
    action.name = label.text;
    block.attribute("command", action.command);
    block.attribute("args", action.args);
  });
  read_stanzas(in, out);
  read_secrets(in, out.secrets);
  read_attach_blocks(in, out.attachments);
  read_consul(in, out.consul);
  read_later(in, "Task");
  return {.block = in.range_of("config"), .options = in.names_in("config")};
}

}  // namespace core::jobspec
