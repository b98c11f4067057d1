// SPDX-License-Identifier: MPL-2.0
#include "core/client/services/consul_messages.h"

#include "core/base/text/url.h"

namespace core::client::services {
namespace {

using json::Writer;

// Consul marks a script check as failed if no result arrives in the check's interval plus this time.
constexpr Duration kReportSlack = std::chrono::seconds(31);

void put(Writer& w, const char* key, const std::string& value) {
  if (value.empty()) return;
  w.key(key);
  w.string(value);
}
void put(Writer& w, const char* key, std::int64_t value) {
  if (value == 0) return;
  w.key(key);
  w.int64(value);
}
void put(Writer& w, const char* key, bool value) {
  if (!value) return;
  w.key(key);
  w.boolean(true);
}
template <class T>
void put_all(Writer& w, const char* key, const T& values) {
  if (values.empty()) return;
  w.key(key);
  encode(w, values);
}

void encode_http(Writer& w, const Check& check, const std::string& at) {
  const auto& as = check.as;
  const auto protocol = as.protocol.empty() ? std::string("http") : as.protocol;
  put(w, "HTTP", protocol + "://" + at + (as.path.starts_with('/') ? "" : "/") + as.path);
  put(w, "Method", as.method);
  put(w, "Body", as.body);
  put_all(w, "Header", check.headers);
}

void encode_check(Writer& w, const Check& check) {
  const auto& as = check.as;
  const auto at = join_host_port(check.host, check.port);
  w.begin_object();
  put(w, "CheckID", check.id);
  put(w, "Name", as.name);
  put(w, "Notes", as.notes);
  put(w, "Status", as.initial_status);
  if (as.type == model::CheckType::script) {
    put(w, "TTL", format_duration(as.interval + kReportSlack));
  } else {
    put(w, "Interval", format_duration(as.interval));
    put(w, "Timeout", format_duration(as.timeout));
    put(w, "TLSSkipVerify", as.tls_skip_verify);
    put(w, "TLSServerName", as.tls_server_name);
  }
  if (as.type == model::CheckType::http) encode_http(w, check, at);
  if (as.type == model::CheckType::tcp) put(w, "TCP", at);
  if (as.type == model::CheckType::grpc) {
    put(w, "GRPC", at + (as.grpc_service.empty() ? "" : "/" + as.grpc_service));
    put(w, "GRPCUseTLS", as.grpc_use_tls);
  }
  put(w, "SuccessBeforePassing", as.success_before_passing);
  put(w, "FailuresBeforeCritical", as.failures_before_critical);
  put(w, "FailuresBeforeWarning", as.failures_before_warning);
  w.end_object();
}

// The value is like "10.0.0.1:80", or only an address, which gets the service's port.
void encode_tagged(Writer& w, const Instance& instance) {
  if (instance.tagged_addresses.empty()) return;
  w.key("TaggedAddresses");
  w.begin_object();
  for (const auto& [tag, address] : instance.tagged_addresses) {
    const auto parsed = parse_host_port(address, instance.port);
    w.key(tag);
    w.begin_object();
    put(w, "Address", parsed.ok() ? parsed->host : address);
    put(w, "Port", std::int64_t{parsed.ok() ? parsed->port : instance.port});
    w.end_object();
  }
  w.end_object();
}

std::map<std::string, std::string> meta_of(const Instance& instance, const NodeId& node) {
  auto meta = instance.meta;
  meta["external-source"] = "nomad";
  meta[kNodeKey] = node.text;
  return meta;
}

template <class T>
Result<T> read_reply(ByteView body) {
  auto out = from_json<T>(body);
  if (!out.ok()) return Error{Errc::corrupt, "cannot parse Consul's response: " + out.error().detail};
  return out;
}

}  // namespace

std::string encode_instance(const Instance& instance, const NodeId& node) {
  Writer w;
  w.begin_object();
  put(w, "ID", instance.id);
  put(w, "Kind", instance.kind);
  put(w, "Name", instance.name);
  put(w, "Address", instance.address);
  put(w, "Port", std::int64_t{instance.port});
  put_all(w, "Tags", instance.tags);
  put_all(w, "Meta", meta_of(instance, node));
  put(w, "EnableTagOverride", instance.enable_tag_override);
  encode_tagged(w, instance);
  if (instance.weights != model::ServiceWeights{}) {
    w.key("Weights");
    encode(w, instance.weights);
  }
  if (instance.proxy.given()) {
    w.key("Proxy");
    w.raw(instance.proxy.text);
  }
  if (instance.mesh.given()) {
    w.key("Connect");
    w.raw(instance.mesh.text);
  }
  if (!instance.checks.empty()) {
    w.key("Checks");
    w.begin_array();
    for (const auto& check : instance.checks) encode_check(w, check);
    w.end_array();
  }
  w.end_object();
  return w.take();
}

Result<AllInConsul> decode_services(ByteView body) { return read_reply<AllInConsul>(body); }

Result<ChecksInConsul> decode_checks(ByteView body) { return read_reply<ChecksInConsul>(body); }

bool same(const Instance& instance, const NodeId& node, const InConsul& there) {
  return there.name == instance.name && there.address == instance.address && there.port == instance.port &&
         there.meta == meta_of(instance, node) &&
         (instance.enable_tag_override || there.tags == instance.tags);
}

}  // namespace core::client::services
