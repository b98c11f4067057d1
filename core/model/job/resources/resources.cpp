// SPDX-License-Identifier: MPL-2.0
#include "core/model/job/resources/resources.h"

#include <algorithm>

namespace core::model {

Status decode(json::Value v, Port& out) {
  if (v.kind() == json::Kind::string) {
    out.label = v.string();
    return Unit{};
  }
  if (v.kind() == json::Kind::number) {
    TRY(out.value, v.int64());
    out.label = "static_" + std::to_string(out.value);
  } else {
    if (v.kind() != json::Kind::object) return core::detail::mismatch("a port", v);
    MemberReader reader(v);
    Port::fields(reader.into(out));
    TRY(std::move(reader).status());
  }
  if (out.value < 0 || out.value > kPortMax || out.to < -1 || out.to > kPortMax)
    return Error{Errc::invalid, "port number is not in [0, 65535]"};
  if (out.count < 0 || out.count > kPortMax) return Error{Errc::invalid, "port count is not in [0, 65535]"};
  return Unit{};
}

void encode(json::Writer& w, const Port& port) {
  static const Port kUsual;
  w.begin_object();
  Port::fields([&](json::Name name, auto at, auto... level) {
    core::detail::encode_member(w, name, port.*at, kUsual.*at,
                                sizeof...(level) > 0 ? Zeros::omit : Zeros::keep);
  });
  w.end_object();
}

bool NetworkResource::publishes(const Port& port) const {
  return !in_cluster() || port.publish ||
         std::ranges::find(reserved_ports, port.label, &Port::label) != reserved_ports.end();
}

void encode(json::Writer& w, const NetworkResource& network) {
  static const NetworkResource kUsual;
  w.begin_object();
  NetworkResource::fields([&](json::Name name, auto at, auto...) {
    using Member = std::remove_cvref_t<decltype(network.*at)>;
    const bool late =
        std::is_same_v<Member, std::vector<Allow>> || std::is_same_v<Member, std::vector<Segment>>;
    core::detail::encode_member(w, name, network.*at, kUsual.*at, late ? Zeros::omit : Zeros::keep);
  });
  w.end_object();
}

std::int64_t common_port(const Port& a, const Port& b) {
  if (a.value <= 0 || b.value <= 0) return 0;
  if (!a.protocol.empty() && !b.protocol.empty() && a.protocol != b.protocol) return 0;
  const auto first = std::max(a.value, b.value);
  return first <= std::min(a.last(), b.last()) ? first : 0;
}

std::string host_ports_text(const Port& port) {
  auto out = std::to_string(port.value);
  if (port.size() > 1) out += "-" + std::to_string(port.last());
  return port.protocol.empty() ? out : out + "/" + port.protocol.text();
}

Result<Dns> dns_of(const NetworkResource& network) {
  Dns dns;
  if (!network.dns.given()) return dns;
  TRY(const auto document, json::parse(network.dns.text));
  TRY(core::decode(document.root(), dns));
  return dns;
}

Result<std::map<std::string, std::string>> cni_args_of(const NetworkResource& network) {
  std::map<std::string, std::string> args;
  if (!network.cni.given()) return args;
  TRY(const auto document, json::parse(network.cni.text));
  const auto found = document.root().find("Args");
  if (found.present && !found.value.is_null()) TRY(core::decode(found.value, args));
  return args;
}

Amount amount(const Resources& resources) {
  return {.cpu = resources.cpu,
          .memory_mb = resources.memory_mb,
          .disk_mb = resources.disk_mb,
          .cores = resources.cores};
}

std::string_view over(const Amount& used, const Amount& capacity) {
  if (used.cores > capacity.cores) return "cores";
  if (used.cpu > capacity.cpu) return "cpu";
  if (used.memory_mb > capacity.memory_mb) return "memory";
  if (used.disk_mb > capacity.disk_mb) return "disk";
  return {};
}

}  // namespace core::model
