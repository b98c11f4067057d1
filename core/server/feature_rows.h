// SPDX-License-Identifier: MPL-2.0
// Makes the rows of a feature's commands, requests and queries from their structs and functions.
#pragma once

#include "core/model/feature_table.h"
#include "core/server/feature_table.h"

namespace core::server {

template <class T>
concept Prompt = T::kPrompt;

// A command is a struct as those of commands/command.h, with one of these functions:
//
//   Result<Prepared> prepare(T&&, Setting&);
//   Result<model::Event> decide(const T&, const model::StateView&, WallTime);
//   Status take_report(State&, const T&);
//
// It may declare kPrompt, and have a names_unknown_order(). CommandRow says what each means.
template <class T>
constexpr CommandRow command_row() {
  CommandRow row{.method = T::kMethod,
                 .name = T::kName,
                 .since = T::kSince,
                 .prompt = Prompt<T>,
                 .codec = model::kCodecOf<T>};
  if constexpr (requires { T::kCaller; }) row.caller = T::kCaller;
  if constexpr (requires(State & s, const T& report) { take_report(s, report); })
    row.take_report = [](State& s, const std::any& report) {
      return take_report(s, std::any_cast<const T&>(report));
    };
  else if constexpr (requires(const T& command, const model::StateView& view) {
                       decide(command, view, WallTime{});
                     })
    row.decide = [](const std::any& command, const model::StateView& view, WallTime now) {
      return decide(std::any_cast<const T&>(command), view, now);
    };
  else
    row.prepare = [](std::any& command, Setting& s) {
      return prepare(std::move(std::any_cast<T&>(command)), s);
    };
  if constexpr (requires(const T& command, const model::StateView& view) {
                  names_unknown_order(command, view);
                })
    row.names_unknown_order = [](const std::any& command, const model::StateView& view) {
      return names_unknown_order(std::any_cast<const T&>(command), view);
    };
  return row;
}

template <class T>
constexpr RpcRequest request_row() {
  RpcRequest row{T::kMethod, T::kName, Caller::none, Prompt<T>};
  if constexpr (requires { T::kCaller; }) row.caller = T::kCaller;
  return row;
}

// A query has kInfo, a view_answer() as those of queries/view_answers.h, and either a field list or only an
// `id`. It may declare kTaskNamespace.
template <class T>
constexpr QueryRow query_row() {
  static_assert(T::kInfo.source == ReadFrom::view);
  QueryRow row{};
  row.info = &T::kInfo;
  if constexpr (requires { T::kTaskNamespace; }) row.task_namespace = T::kTaskNamespace;
  if constexpr (HasFields<T>) {
    row.id = [](const std::any&) { return std::string_view(); };
    row.arguments = [](const std::any& query) -> std::string {
      return to_compact_json(std::any_cast<const T&>(query));
    };
    row.decode = [](const std::string&, const std::string& arguments) -> Result<std::any> {
      TRY(auto query, from_json<T>(arguments.empty() ? "{}" : arguments));
      return std::any(std::move(query));
    };
  } else {
    row.id = [](const std::any& query) -> std::string_view { return std::any_cast<const T&>(query).id; };
    row.arguments = [](const std::any&) { return std::string(); };
    row.decode = [](const std::string& id, const std::string&) -> Result<std::any> {
      return std::any(T{id});
    };
  }
  row.answer = [](const model::StateView& view, const std::any& request, const Query& query) {
    return view_answer(view, std::any_cast<const T&>(request), query);
  };
  return row;
}

}  // namespace core::server
