// SPDX-License-Identifier: MPL-2.0
#include "core/features/compose/read/schema.h"

#include "core/features/compose/read/short_forms.h"

namespace core::compose {
namespace {

using Rules = std::vector<Rule>;
constexpr unsigned kKeepsZero = Rule::kKeepsZero, kAlways = Rule::kAlways, kRequired = Rule::kRequired,
                   kNullable = Rule::kNullable, kReplaced = Rule::kReplaced, kNumbers = Rule::kNumbers,
                   kSingle = Rule::kSingle, kUnsigned = Rule::kUnsigned;

std::string by_text(const Node& entry) { return entry.text; }
std::string by_name(const Node& entry) { return entry.text.substr(0, entry.text.find('=')); }
std::string by_path(const Node& entry) { return entry["path"].text; }
std::string by_subnet(const Node& entry) { return entry["subnet"].text; }
std::string text_or(const Node& node, const std::string& otherwise) {
  return node.is_null() ? otherwise : node.text;
}
std::string by_target(const Node& entry) {
  return entry.is_string() ? entry.text : text_or(entry["target"], entry["source"].text);
}
std::string by_config_target(const Node& entry) {
  return text_or(entry["target"], "/" + entry["source"].text);
}
std::string by_secret_target(const Node& entry) {
  return text_or(entry["target"], "/run/secrets/" + entry["source"].text);
}
std::string by_port(const Node& entry) {
  return entry.text + text_or(entry["host_ip"], "0.0.0.0") + ":" + entry["published"].text + ":" +
         entry["target"].text + "/" + text_or(entry["protocol"], "tcp");
}

Rule word_rule(std::string_view key, std::string_view words, unsigned traits = 0) {
  return {key, Form::text, traits, {}, nullptr, nullptr, words};
}
Rule set_rule(std::string_view key, unsigned traits = 0, Rule::Identity identity = by_text) {
  return {key, Form::texts, traits, {}, nullptr, identity};
}
Rule hosts_rule() { return {"extra_hosts", Form::texts, 0, {}, expand_hosts, by_text}; }

Rule ulimits_rule() {
  return {
      "ulimits", Form::ulimits, 0, {{"soft", Form::integer, kRequired}, {"hard", Form::integer, kRequired}}};
}

Rule file_mounts_rule(std::string_view key, Rule::Identity identity) {
  return {key,
          Form::objects,
          0,
          {{"source", Form::text, kRequired},
           {"target"},
           {"uid"},
           {"gid"},
           {"mode", Form::file_mode, kKeepsZero}},
          expand_file_mounts,
          identity};
}

Rule build_rule() {
  return {"build",
          Form::object,
          0,
          {{"context"},
           {"dockerfile"},
           {"dockerfile_inline"},
           {"entitlements", Form::texts},
           {"args", Form::variables},
           {"provenance", Form::text, 0, {}, expand_flag_as_text},
           {"sbom", Form::text, 0, {}, expand_flag_as_text},
           {"ssh", Form::variables},
           {"labels", Form::pairs},
           {"cache_from", Form::texts},
           {"cache_to", Form::texts},
           {"no_cache", Form::flag},
           {"no_cache_filter", Form::texts, kSingle},
           {"additional_contexts", Form::pairs},
           {"pull", Form::flag},
           hosts_rule(),
           {"isolation"},
           {"network"},
           {"target"},
           file_mounts_rule("secrets", nullptr),
           {"shm_size", Form::bytes},
           set_rule("tags"),
           ulimits_rule(),
           {"platforms", Form::texts},
           {"privileged", Form::flag}},
          expand_build};
}

Rules hook_rules() {
  return {{"command", Form::command, kAlways | kNullable},
          {"image"},
          {"user"},
          {"privileged", Form::flag},
          {"working_dir"},
          {"environment", Form::variables},
          {"per_replica", Form::flag}};
}

Rule develop_rule() {
  Rules trigger{{"path", Form::text, kRequired},
                word_rule("action", "rebuild sync restart sync+restart sync+exec", kRequired),
                {"target"},
                {"exec", Form::object, kAlways, hook_rules()},
                {"include", Form::texts, kSingle},
                {"ignore", Form::texts, kSingle},
                {"initial_sync", Form::flag}};
  return {"develop", Form::object, kNullable, {{"watch", Form::objects, 0, std::move(trigger)}}};
}

Rule blkio_rule() {
  const Rules rate{{"path"}, {"rate", Form::bytes, kKeepsZero}};
  return {"blkio_config",
          Form::object,
          0,
          {{"weight", Form::integer, kUnsigned},
           {"weight_device", Form::objects, 0, {{"path"}, {"weight", Form::integer, kUnsigned | kKeepsZero}}},
           {"device_read_bps", Form::objects, 0, rate},
           {"device_read_iops", Form::objects, 0, rate},
           {"device_write_bps", Form::objects, 0, rate},
           {"device_write_iops", Form::objects, 0, rate}}};
}

Rules device_request_rules(unsigned capabilities) {
  return {set_rule("capabilities", capabilities),
          {"driver"},
          {"count", Form::integer, 0, {}, expand_device_count},
          set_rule("device_ids"),
          {"options", Form::pairs}};
}

Rule deploy_rule() {
  const Rules update{{"parallelism", Form::integer, kKeepsZero | kUnsigned},
                     {"delay", Form::duration},
                     {"failure_action"},
                     {"monitor", Form::duration},
                     {"max_failure_ratio", Form::real},
                     word_rule("order", "start-first stop-first")};
  const Rule discrete{"discrete_resource_spec",
                      Form::object,
                      0,
                      {{"kind", Form::text, kKeepsZero}, {"value", Form::integer, kKeepsZero}}};
  const Rule limits{
      "limits", Form::object, 0, {{"cpus", Form::real}, {"memory", Form::bytes}, {"pids", Form::integer}}};
  const Rule reservations{"reservations",
                          Form::object,
                          0,
                          {{"cpus", Form::real},
                           {"memory", Form::bytes},
                           {"devices", Form::objects, 0, device_request_rules(kRequired)},
                           {"generic_resources", Form::objects, 0, Rules(1, discrete)}}};
  const Rules restart{{"condition"},
                      {"delay", Form::duration, kKeepsZero},
                      {"max_attempts", Form::integer, kKeepsZero | kUnsigned},
                      {"window", Form::duration, kKeepsZero}};
  const Rules placement{{"constraints", Form::texts},
                        {"preferences", Form::objects, 0, Rules(1, Rule{"spread"})},
                        {"max_replicas_per_node", Form::integer, kUnsigned}};
  return {"deploy",
          Form::object,
          kNullable,
          {{"mode"},
           {"replicas", Form::integer, kKeepsZero | kUnsigned},
           {"labels", Form::pairs},
           {"update_config", Form::object, 0, update},
           {"rollback_config", Form::object, 0, update},
           {"resources", Form::object, kAlways, {limits, reservations}},
           {"restart_policy", Form::object, 0, restart},
           {"placement", Form::object, kAlways, placement},
           {"endpoint_mode"}}};
}

Rule depends_on_rule() {
  return {
      "depends_on",
      Form::named,
      0,
      {word_rule("condition", "service_started service_healthy service_completed_successfully", kRequired),
       {"restart", Form::flag},
       {"required", Form::flag, kKeepsZero}},
      expand_depends_on};
}

Rule healthcheck_rule() {
  return {"healthcheck",
          Form::object,
          0,
          {{"test", Form::texts, kReplaced, {}, expand_test},
           {"timeout", Form::duration, kKeepsZero},
           {"interval", Form::duration, kKeepsZero},
           {"retries", Form::integer, kKeepsZero | kUnsigned},
           {"start_period", Form::duration, kKeepsZero},
           {"start_interval", Form::duration, kKeepsZero},
           {"disable", Form::flag}}};
}

Rule attachments_rule() {
  return {"networks",
          Form::named,
          kNullable,
          {set_rule("aliases"),
           {"driver_opts", Form::pairs},
           {"gw_priority", Form::integer},
           {"interface_name"},
           {"ipv4_address"},
           {"ipv6_address"},
           set_rule("link_local_ips"),
           {"mac_address"},
           {"priority", Form::integer}},
          expand_names};
}

Rule ports_rule() {
  return {"ports",
          Form::objects,
          0,
          {{"name"},
           {"mode"},
           {"host_ip"},
           {"target", Form::integer, kRequired | kUnsigned},
           {"published", Form::text, kNumbers},
           {"protocol"},
           {"app_protocol"}},
          expand_ports,
          by_port};
}

Rule mounts_rule() {
  const Rules bind{word_rule("selinux", "z Z"),
                   {"propagation"},
                   {"create_host_path", Form::flag, kKeepsZero},
                   word_rule("recursive", "enabled disabled writable readonly")};
  return {"volumes",
          Form::objects,
          0,
          {word_rule("type", "bind volume tmpfs cluster npipe image", kRequired),
           {"source"},
           {"target", Form::text, kRequired},
           {"read_only", Form::flag},
           {"consistency"},
           {"bind", Form::object, 0, bind},
           {"volume", Form::object, 0, {{"labels", Form::pairs}, {"nocopy", Form::flag}, {"subpath"}}},
           {"tmpfs", Form::object, 0, {{"size", Form::bytes}, {"mode", Form::integer, kUnsigned}}},
           {"image", Form::object, 0, Rules(1, Rule{"subpath"})}},
          expand_mounts,
          by_target};
}

Rules service_rules() {
  return {set_rule("profiles"),
          {"annotations", Form::pairs},
          {"attach", Form::flag, kKeepsZero},
          build_rule(),
          develop_rule(),
          blkio_rule(),
          set_rule("cap_add"),
          set_rule("cap_drop"),
          {"cgroup_parent"},
          word_rule("cgroup", "host private"),
          {"cpu_count", Form::integer, kUnsigned},
          {"cpu_percent", Form::real, kUnsigned},
          {"cpu_period", Form::integer},
          {"cpu_quota", Form::integer},
          {"cpu_rt_period", Form::integer},
          {"cpu_rt_runtime", Form::integer},
          {"cpus", Form::real},
          {"cpuset"},
          {"cpu_shares", Form::integer},
          {"command", Form::command, kAlways | kNullable | kReplaced},
          file_mounts_rule("configs", by_config_target),
          {"container_name"},
          {"credential_spec", Form::object, 0, {{"config"}, {"file"}, {"registry"}}},
          depends_on_rule(),
          deploy_rule(),
          set_rule("device_cgroup_rules"),
          {"devices",
           Form::objects,
           0,
           {{"source", Form::text, kRequired}, {"target"}, {"permissions"}},
           expand_devices,
           by_target},
          set_rule("dns", kSingle),
          set_rule("dns_opt", 0, by_name),
          set_rule("dns_search", kSingle),
          {"domainname"},
          {"entrypoint", Form::command, kAlways | kNullable | kReplaced},
          {"provider",
           Form::object,
           0,
           {{"type", Form::text, kRequired}, {"options", Form::pairs, 0, {}, expand_provider_options}}},
          {"environment", Form::variables},
          {"env_file",
           Form::objects,
           kSingle,
           {{"path", Form::text, kRequired},
            {"required", Form::flag, kKeepsZero},
            word_rule("format", "raw .env")},
           expand_env_files,
           by_path},
          set_rule("expose", kNumbers),
          {"extends", Form::object, 0, {{"file"}, {"service"}}, expand_extends},
          set_rule("external_links"),
          hosts_rule(),
          set_rule("group_add", kNumbers),
          {"gpus", Form::objects, 0, device_request_rules(0), expand_gpus},
          {"hostname"},
          healthcheck_rule(),
          {"image"},
          {"init", Form::flag, kKeepsZero},
          {"ipc"},
          {"isolation"},
          {"labels", Form::pairs},
          {"label_file", Form::texts, kSingle},
          set_rule("links"),
          {"logging", Form::object, 0, {{"driver"}, {"options", Form::pairs}}},
          {"mem_limit", Form::bytes},
          {"mem_reservation", Form::bytes},
          {"memswap_limit", Form::bytes},
          {"mem_swappiness", Form::bytes},
          {"mac_address"},
          {"models", Form::named, kNullable, {{"endpoint_var"}, {"model_var"}}, expand_names},
          {"network_mode"},
          attachments_rule(),
          {"oom_kill_disable", Form::flag},
          {"oom_score_adj", Form::integer},
          {"pid", Form::text, kNullable},
          {"pids_limit", Form::integer},
          {"platform"},
          ports_rule(),
          {"privileged", Form::flag},
          {"pull_policy"},
          {"pull_refresh_after"},
          {"read_only", Form::flag},
          {"restart"},
          {"runtime"},
          {"scale", Form::integer, kKeepsZero | kUnsigned},
          file_mounts_rule("secrets", by_secret_target),
          set_rule("security_opt"),
          {"shm_size", Form::bytes},
          {"stdin_open", Form::flag},
          {"stop_grace_period", Form::duration, kKeepsZero},
          {"stop_signal"},
          {"storage_opt", Form::pairs},
          {"sysctls", Form::pairs},
          set_rule("tmpfs", kSingle, by_name),
          {"tty", Form::flag},
          ulimits_rule(),
          {"use_api_socket", Form::flag},
          {"user"},
          {"userns_mode"},
          {"uts"},
          mounts_rule(),
          set_rule("volumes_from"),
          {"working_dir"},
          {"pre_start", Form::objects, 0, hook_rules()},
          {"post_start", Form::objects, 0, hook_rules()},
          {"pre_stop", Form::objects, 0, hook_rules()}};
}

Rule networks_rule() {
  const Rules pool{{"subnet"}, {"gateway"}, {"ip_range"}, {"aux_addresses", Form::pairs}};
  return {"networks",
          Form::named,
          kNullable,
          {{"name"},
           {"driver"},
           {"driver_opts", Form::pairs},
           {"ipam",
            Form::object,
            kAlways,
            {{"driver"}, {"config", Form::objects, 0, pool, nullptr, by_subnet}, {"options", Form::pairs}}},
           {"external", Form::flag},
           {"internal", Form::flag},
           {"attachable", Form::flag},
           {"labels", Form::pairs},
           {"enable_ipv4", Form::flag, kKeepsZero},
           {"enable_ipv6", Form::flag, kKeepsZero}},
          expand_external};
}

Rule whole_file_rule() {
  const Rules include{
      {"path", Form::texts, kSingle}, {"project_directory"}, {"env_file", Form::texts, kSingle}};
  const Rules volume{
      {"name"}, {"driver"}, {"driver_opts", Form::pairs}, {"external", Form::flag}, {"labels", Form::pairs}};
  const Rules secret{{"name"},
                     {"file"},
                     {"environment"},
                     {"external", Form::flag},
                     {"labels", Form::pairs},
                     {"driver"},
                     {"driver_opts", Form::pairs},
                     {"template_driver"}};
  const Rules config{{"name"},
                     {"file"},
                     {"environment"},
                     {"content"},
                     {"external", Form::flag},
                     {"labels", Form::pairs},
                     {"template_driver"}};
  const Rules model{{"name"},
                    {"model", Form::text, kRequired},
                    {"context_size", Form::integer},
                    {"runtime_flags", Form::texts}};
  return {"",
          Form::object,
          0,
          {{"version", Form::text, kNumbers},
           {"name"},
           {"include", Form::objects, 0, include, expand_includes},
           {"services", Form::named, kAlways, service_rules()},
           networks_rule(),
           {"volumes", Form::named, kNullable, volume, expand_external},
           {"secrets", Form::named, 0, secret, expand_external},
           {"configs", Form::named, 0, config, expand_external},
           {"models", Form::named, 0, model}}};
}

}  // namespace

const Rule* Rule::member(std::string_view name) const {
  for (const auto& one : members)
    if (one.key == name) return &one;
  return nullptr;
}

const Rule& file_rule() {
  static const Rule kRule = whole_file_rule();
  return kRule;
}

}  // namespace core::compose
