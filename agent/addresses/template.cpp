// SPDX-License-Identifier: MPL-2.0
#include "agent/addresses/template.h"

#include <any>

#include "agent/addresses/choose.h"
#include "core/template/functions/function.h"

namespace agent::addresses {
namespace {

using core::Result;
using core::tmpl::Args;
using core::tmpl::Context;
using core::tmpl::text_at;
using core::tmpl::Value;

constexpr std::pair<std::string_view, bool Flags::*> kFlagFields[] = {
    {"Up", &Flags::up},
    {"Broadcast", &Flags::broadcast},
    {"Loopback", &Flags::loopback},
    {"PointToPoint", &Flags::point_to_point},
    {"Multicast", &Flags::multicast}};

const Host& host_of(const Context& context) { return *std::any_cast<const Host*>(context.outside.extension); }

Value to_value(const HostAddress& address) {
  Value::Record record{
      .fields = {{"Name", Value(address.interface)}, {"SockAddr", Value(format_network(address.network))}},
      .text_field = "SockAddr"};
  for (const auto& [name, flag] : kFlagFields) record.fields.emplace_back(name, Value(address.flags.*flag));
  return Value(std::move(record), "sockaddr.IfAddr");
}

Result<Value> to_value(const Result<List>& list) {
  if (!list.ok()) return list.error();
  Value::List values;
  for (const auto& address : *list) values.push_back(to_value(address));
  return Value(std::move(values), "sockaddr.IfAddrs");
}

Result<Value> to_value(const Result<std::string>& text) {
  if (!text.ok()) return text.error();
  return Value(*text);
}

// The last argument of a function. A single address counts as a list of one.
Result<List> addresses_in(Args args) {
  const auto& given = args.back();
  List list;
  for (const auto& value : given.list() != nullptr ? *given.list() : Value::List{given}) {
    if (value.type() != "sockaddr.IfAddr")
      return core::invalid("the last argument must be a list of addresses");
    const auto& record = *value.record();
    list.push_back({*record.find("Name")->text(), {}, *parse_network(*record.find("SockAddr")->text())});
    for (const auto& [name, flag] : kFlagFields) list.back().flags.*flag = *record.find(name)->boolean();
  }
  return list;
}

Result<std::string> first_of(std::string_view name, const List& list) {
  return list.empty() ? Result<std::string>(std::string()) : attribute(name, list.front());
}

List all_addresses(const Host& host) { return host.addresses; }

List default_addresses(const Host& host) {
  auto list = host.addresses;
  std::erase_if(list,
                [&](const HostAddress& address) { return address.interface != host.default_interface; });
  return list;
}

template <List (*select)(const Host&)>
Result<Value> interfaces(Args, Context& context) {
  return to_value(Result<List>(select(host_of(context))));
}

template <bool all>
Result<Value> ips_of(const Result<List>& list) {
  if (!list.ok()) return list.error();
  return to_value(all ? join("address", " ", *list) : first_of("address", *list));
}

template <List (*select)(const Host&), bool all>
Result<Value> ips(Args, Context& context) {
  return ips_of<all>(select(host_of(context)));
}

template <bool all>
Result<Value> interface_ips(Args args, Context& context) {
  return ips_of<all>(addresses_of(text_at(args, 0), host_of(context)));
}

template <auto function>
Result<Value> with_text(Args args, Context&) {
  TRY(const auto list, addresses_in(args));
  return to_value(function(text_at(args, 0), list));
}

template <auto function>
Result<Value> with_texts(Args args, Context&) {
  TRY(const auto list, addresses_in(args));
  return to_value(function(text_at(args, 0), text_at(args, 1), list));
}

template <auto function>
Result<Value> with_count(Args args, Context&) {
  TRY(const auto list, addresses_in(args));
  return to_value(function(*args[0].whole(), list));
}

Result<Value> sorted(Args args, Context& context) {
  TRY(auto list, addresses_in(args));
  return to_value(sort(text_at(args, 0), std::move(list), host_of(context).default_interface));
}

constexpr core::tmpl::Function kAddressFunctions[] = {
    {"GetAllInterfaces", "", interfaces<all_addresses>},
    {"GetDefaultInterfaces", "", interfaces<default_addresses>},
    {"GetPrivateInterfaces", "", interfaces<private_addresses>},
    {"GetPublicInterfaces", "", interfaces<public_addresses>},
    {"GetPrivateIP", "", ips<private_addresses, false>},
    {"GetPrivateIPs", "", ips<private_addresses, true>},
    {"GetPublicIP", "", ips<public_addresses, false>},
    {"GetPublicIPs", "", ips<public_addresses, true>},
    {"GetInterfaceIP", "s", interface_ips<false>},
    {"GetInterfaceIPs", "s", interface_ips<true>},
    {"include", "ssa", with_texts<include>},
    {"exclude", "ssa", with_texts<exclude>},
    {"join", "ssa", with_texts<join>},
    {"math", "ssa", with_texts<math>},
    {"attr", "sa", with_text<first_of>},
    {"unique", "sa", with_text<unique>},
    {"sort", "sa", sorted},
    {"limit", "ia", with_count<limit>},
    {"offset", "ia", with_count<offset>},
};

// The caller quotes the whole template, which is one line.
core::Error without_position(core::Error error) {
  constexpr std::string_view kPosition = "parse: template: :1: ";
  if (error.detail.starts_with(kPosition)) error.detail.erase(0, kPosition.size());
  return error;
}

}  // namespace

Result<std::string> render(std::string_view text, const Host& host) {
  const auto parsed = core::tmpl::Template::parse(text, {.own_functions = kAddressFunctions});
  if (!parsed.ok()) return without_position(parsed.error());
  TRY(auto rendering, parsed->render({}, {.extension = &host}, *to_value(Result<List>(host.addresses))));
  return std::move(rendering.text);
}

}  // namespace agent::addresses
